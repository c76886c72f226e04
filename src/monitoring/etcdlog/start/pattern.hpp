// etcdlog/start/pattern.hpp: searches untrusted text, in time that grows only with its length.
#pragma once

#include <string>
#include <string_view>

#include <re2/re2.h>

namespace etcdmon::etcdlog {

/// A regular expression for text that may contain any bytes.
class Pattern {
 public:
  explicit Pattern(const char* expression) : expression_(expression, RE2::Latin1) {}

  /// Stores the groups of the first match. Without a match, they stay as they are.
  template <class... Strings>
  bool find(std::string_view text, Strings&... groups) const {
    return RE2::PartialMatch({text.data(), text.size()}, expression_, &groups...);
  }

 private:
  RE2 expression_;
};

inline bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

}  // namespace etcdmon::etcdlog

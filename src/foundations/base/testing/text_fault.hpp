// base/testing/text_fault.hpp: for tests: whether a text of an alert can be read on a phone at
// once.
#pragma once

#include <array>
#include <cctype>
#include <string>
#include <string_view>

namespace etcdmon {

/// What is wrong with the summary of a finding or an alert; empty: nothing. `subject` may begin it
/// in lower case.
inline std::string text_fault(std::string_view text, std::string_view cluster,
                              std::string_view subject) {
  constexpr std::size_t kLongest = 200;
  const auto has = [text](std::string_view part) {
    return text.find(part) != std::string_view::npos;
  };
  const auto in_quotes = [text](std::string_view fault) {
    return std::string(fault) + ": " + std::string(text);
  };
  if (text.empty()) return "it is empty";
  const bool begins_with_name = !subject.empty() && text.starts_with(subject);
  if (std::islower(static_cast<unsigned char>(text.front())) != 0 && !begins_with_name)
    return in_quotes("begins with a small letter");
  if (text.back() != '.') return in_quotes("has no full stop");
  if (text.size() > kLongest) return in_quotes("has more than 200 characters");
  if (!has(cluster)) return in_quotes("does not name the cluster");
  for (const auto* part :
       std::array{"..", "  ", "\n", "{", "}", " ,", ": .", "e+0", "e+1", "e-0", " nan ", " inf "}) {
    if (has(part)) return in_quotes(std::string("contains \"") + part + '"');
  }
  return {};
}

}  // namespace etcdmon

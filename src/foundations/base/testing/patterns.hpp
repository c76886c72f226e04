// base/testing/patterns.hpp: for tests: matchers with RE2's syntax. GoogleTest's own have no
// classes, groups or alternatives on Windows.
#pragma once

#include <memory>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>

#include <re2/re2.h>

namespace etcdmon {

/// A GoogleMock matcher of strings. A dot also matches a line break. An invalid pattern throws, so
/// that a negated matcher cannot pass because of it.
class PatternMatcher {
 public:
  // NOLINTBEGIN(readability-identifier-naming): GoogleMock requires these names
  using is_gtest_matcher = void;

  explicit PatternMatcher(const std::string& pattern)
      : pattern_(std::make_shared<const RE2>("(?s)" + pattern)) {
    if (!pattern_->ok()) throw std::invalid_argument(pattern_->error());
  }

  bool MatchAndExplain(std::string_view text, std::ostream* /*explanation*/) const {
    return RE2::PartialMatch({text.data(), text.size()}, *pattern_);
  }
  void DescribeTo(std::ostream* out) const { *out << "matches " << pattern_->pattern(); }
  void DescribeNegationTo(std::ostream* out) const {
    *out << "does not match " << pattern_->pattern();
  }
  // NOLINTEND(readability-identifier-naming)

 private:
  std::shared_ptr<const RE2> pattern_;
};

inline PatternMatcher contains_pattern(const std::string& pattern) {
  return PatternMatcher(pattern);
}

/// The whole text must match.
inline PatternMatcher matches_pattern(const std::string& pattern) {
  return PatternMatcher("^(?:" + pattern + ")$");
}

}  // namespace etcdmon

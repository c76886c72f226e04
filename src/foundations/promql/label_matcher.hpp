// promql/label_matcher.hpp: conditions on an alert's labels, "severity=critical", in the syntax of
// Alertmanager and Prometheus.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace re2 {
class RE2;
}

namespace etcdmon::promql {

using Labels = std::map<std::string, std::string>;

/// A missing label counts as empty. Patterns are RE2 and match the whole value, so that the time is
/// proportional to the value's length.
///
/// Threads: immutable, may be shared.
class LabelMatcher {
 public:
  enum class Op : std::uint8_t { kEqual, kNotEqual, kMatches, kMatchesNot };

  /// One matcher: `severity="critical"`, `alertname=~Member.*`, `cluster!=test`,
  /// `subject!~"infra[12]"`. Quotes are optional. `rule` is another name for `alertname`. Errors:
  /// kInvalidArgument with the text and what is expected.
  static Result<LabelMatcher> parse(std::string_view text);
  /// Errors: kInvalidArgument: an invalid label name or pattern.
  static Result<LabelMatcher> make(std::string name, Op op, std::string value);

  bool matches(const Labels& labels) const;

  const std::string& name() const { return name_; }
  Op op() const { return op_; }
  const std::string& value() const { return value_; }
  /// The text that parse() reads: `severity="critical"`.
  std::string text() const;

 private:
  LabelMatcher() = default;

  std::string name_;
  Op op_ = Op::kEqual;
  std::string value_;
  std::shared_ptr<const re2::RE2> pattern_;
};

/// True if all matchers match; an empty list matches everything.
bool all_match(const std::vector<LabelMatcher>& matchers, const Labels& labels);
/// Up to 64 matchers: `severity=critical, cluster="prod"`, also in braces.
Result<std::vector<LabelMatcher>> parse_matcher_list(std::string_view text);
/// Those of all texts. Errors: the first invalid matcher.
Result<std::vector<LabelMatcher>> parse_matchers(const std::vector<std::string>& texts);

}  // namespace etcdmon::promql

// alert/rules/readings.hpp: values that are one metric of each member, or one as a percentage of
// another.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/rule.hpp"
#include "model/periods.hpp"

namespace etcdmon::alert {

/// The metric's value, for every member that has one.
template <model::Metric M>
void value_of(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    if (const auto value = input.members[i].values.get(M))
      readings.push_back({.member = i, .value = *value});
  }
}

/// A quantile of an operation's time in the last minute; nullopt: unknown.
std::optional<double> last_minute(const model::MemberView& view, model::Timed timed,
                                  double share = 0.99);

/// For Reading::latest.
inline std::optional<double> last_interval(const model::MemberView& view, model::Metric metric) {
  return value_in(model::Period::kLastInterval, view, metric);
}

/// The value that a summary states. A rule's window of minutes may still contain an earlier
/// problem, or the quiet time before this one. So it is the present value, which the status shows
/// too, if that exceeds the limit. Otherwise it is the rule's value, and the summary names its
/// period.
struct StatedValue {
  double value = 0;
  std::string_view period{};  ///< " over the last 5 min"; empty: the present
};
StatedValue stated_value(const Breach& breach, std::optional<double> now,
                         std::string_view period = " over the last 5 min");
/// For a rule whose value is that of `metric`.
StatedValue stated_value(const Breach& breach, model::Metric metric);

/// "0.24 s (limit 0.1 s)" and the period, with more digits if both numbers would look the same.
std::string seconds_above(const StatedValue& stated, double limit);

/// A rate over five minutes, for every member that has it.
template <model::Metric M, std::optional<double> model::RecentRates::* Recent>
void rate_of(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    if (const auto value = input.members[i].values.get(M))
      readings.push_back({.member = i,
                          .value = *value,
                          .recent = input.members[i].recent.*Recent,
                          .latest = last_interval(input.members[i], M)});
  }
}

/// The 99th percentile of an operation's time over five minutes, for every member that has one.
template <model::Metric M, model::Timed T>
void slowest_of(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    if (const auto value = input.members[i].values.get(M))
      readings.push_back({.member = i,
                          .value = *value,
                          .recent = last_minute(input.members[i], T),
                          .latest = last_interval(input.members[i], M)});
  }
}

/// `Part` as a percentage of `Whole`, for every member that has both.
template <model::Metric Part, model::Metric Whole>
void percent_of(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto part = input.members[i].values.get(Part);
    const auto whole = input.members[i].values.get(Whole);
    if (part && whole && *whole > 0)
      readings.push_back({.member = i, .value = 100 * *part / *whole});
  }
}

}  // namespace etcdmon::alert

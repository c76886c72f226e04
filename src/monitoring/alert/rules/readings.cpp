#include "alert/rules/readings.hpp"

#include <cmath>
#include <limits>

#include <boost/container/small_vector.hpp>
#include <fmt/format.h>

#include "base/units.hpp"
#include "series/windows.hpp"

namespace etcdmon::alert {

std::optional<double> last_minute(const model::MemberView& view, model::Timed timed, double share) {
  if (view.durations == nullptr) return std::nullopt;
  // Each step calls this several times for every member.
  constexpr std::size_t kUsualBuckets = 64;
  boost::container::small_vector<double, kUsualBuckets> bounds;
  boost::container::small_vector<double, kUsualBuckets> counts;
  for (const auto& bucket : *view.durations) {
    if (bucket.timed != timed) continue;
    bounds.push_back(bucket.up_to);
    counts.push_back(bucket.count);
  }
  if (bounds.empty()) return std::nullopt;
  if (bounds.back() != std::numeric_limits<double>::infinity()) {
    bounds.push_back(std::numeric_limits<double>::infinity());
    counts.push_back(0);
  }
  return series::histogram_quantile(share, {bounds.data(), bounds.size()},
                                    {counts.data(), counts.size()});
}

StatedValue stated_value(const Breach& breach, std::optional<double> now, std::string_view period) {
  return now && *now > breach.limit ? StatedValue{*now} : StatedValue{breach.value, period};
}

StatedValue stated_value(const Breach& breach, model::Metric metric) {
  return stated_value(breach, value_in(model::Period::kNow, breach.view(), metric));
}

std::string seconds_above(const StatedValue& stated, double limit) {
  const double value = stated.value;
  auto text = human_seconds(value);
  const auto limit_text = human_seconds(limit);
  if (text == limit_text) {
    text = text.ends_with("ms") ? fmt::format("{} ms", std::ceil(value * 1e5) / 100)
                                : fmt::format("{} s", std::ceil(value * 1e3) / 1e3);
  }
  return fmt::format("{} (limit {}){}", text, limit_text, stated.period);
}

}  // namespace etcdmon::alert

#include "store/history/merged_quantiles.hpp"

#include <algorithm>
#include <chrono>
#include <map>

namespace etcdmon::store {

namespace {

void set_quantile(MetricsPoint& point, double seconds) {
  point.average = seconds;
  point.min = std::min(point.min, seconds);
  point.max = std::max(point.max, seconds);
}

bool needs_slowest_member(const MetricsQuery& range, EpochMs step) {
  return merged_quantile(range.metric, step) && range.member.value_or(MemberId{}).none();
}

// The value of the cluster, which is the first series, becomes that of its slowest member.
void set_to_slowest_member(std::vector<MetricsSeries>& series) {
  if (series.empty() || !series[0].member.none()) return;
  std::map<WallTime, double> slowest;
  for (std::size_t i = 1; i < series.size(); ++i) {
    for (const auto& point : series[i].points) {
      auto& seconds = slowest.try_emplace(point.at, point.average).first->second;
      seconds = std::max(seconds, point.average);
    }
  }
  for (auto& point : series[0].points) {
    if (const auto found = slowest.find(point.at); found != slowest.end())
      set_quantile(point, found->second);
  }
}

}  // namespace

std::optional<model::QuantileOf> merged_quantile(model::Metric metric, EpochMs step) {
  if (std::chrono::milliseconds(step) < std::chrono::minutes(1)) return std::nullopt;
  return model::quantile_of(metric);
}

void set_quantiles(std::vector<MetricsPoint>& points, const DurationSums& sums,
                   const model::QuantileOf& quantile) {
  for (auto& point : points) {
    if (const auto merged = sums.quantile(to_ms(point.at), quantile))
      set_quantile(point, rounded(*merged));
  }
}

bool is_series_needed(const MetricsQuery& range, EpochMs step, MemberId member) {
  return !range.member || member == *range.member || needs_slowest_member(range, step);
}

void finish_series(const MetricsQuery& range, EpochMs step, std::vector<MetricsSeries>& series) {
  if (needs_slowest_member(range, step)) set_to_slowest_member(series);
  if (range.member)
    std::erase_if(series, [&](const auto& each) { return each.member != *range.member; });
}

}  // namespace etcdmon::store

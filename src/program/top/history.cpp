#include "top/detail/history.hpp"

#include <algorithm>
#include <tuple>

namespace etcdmon::top {

namespace {

// A point of the API is a list: its time, the average, and more.
Series points_in(const openapi::HistorySeries& series) {
  Series out;
  for (const auto& point : series.points) {
    const auto& [at, average] = std::tie(std::get<0>(point), std::get<1>(point));
    if (at && average) out.push_back({*at, *average});
  }
  return out;
}

void append(Series& series, WallTime at, std::optional<double> value, Duration keep) {
  if (value) series.push_back({at, *value});
  const auto first = std::ranges::lower_bound(series, at - keep, {}, &Point::at);
  series.erase(series.begin(), first);
}

}  // namespace

const MetricSeries& History::of(std::string_view metric) const {
  static const MetricSeries kNone;
  const auto found = metrics.find(metric);
  return found == metrics.end() ? kNone : found->second;
}

void History::add(const std::string& metric, const openapi::MetricHistory& answer) {
  MetricSeries all;
  for (const auto& series : answer.series) {
    if (!series.member_id) {
      all.cluster = points_in(series);
    } else {
      all.members[series.member] = points_in(series);
    }
  }
  metrics[metric] = std::move(all);
  in_memory_since = answer.history_since;
  if (const auto seconds = answer.step_seconds)
    step = std::chrono::duration_cast<Duration>(std::chrono::duration<double>(*seconds));
}

void History::record(const openapi::CurrentMetrics& current, Duration keep) {
  const auto& at = current.timestamp;
  if (!at || *at - recorded < step * 9 / 10) return;
  recorded = *at;
  for (const auto name : kChartMetrics) {
    const auto key = std::string(name);
    auto& all = metrics[key];
    append(all.cluster, *at, current.totals[key], keep);
    for (const auto& member : current.members)
      append(all.members[member.name], *at, member.metrics[key], keep);
  }
}

std::vector<std::optional<double>> averages(const Series& series, WallTime from, WallTime to,
                                            std::size_t count, Duration hold) {
  std::vector<std::optional<double>> out(count);
  if (count == 0 || to <= from) return out;
  const double part = static_cast<double>((to - from).count()) / static_cast<double>(count);
  std::vector<double> points(count);
  for (const auto& point : series) {
    if (point.at < from || point.at > to) continue;
    const auto index = std::min(
        count - 1, static_cast<std::size_t>(static_cast<double>((point.at - from).count()) / part));
    out[index] = out[index].value_or(0) + point.value;
    ++points[index];
  }
  const auto held = static_cast<std::size_t>(static_cast<double>(hold.count()) / part) + 1;
  std::size_t last = count;
  for (std::size_t i = 0; i < count; ++i) {
    if (out[i]) {
      *out[i] /= points[i];
      last = i;
    } else if (last != count && i - last <= held) {
      out[i] = out[last];
    }
  }
  return out;
}

}  // namespace etcdmon::top

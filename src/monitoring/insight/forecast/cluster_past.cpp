#include "insight/forecast/cluster_past.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

namespace etcdmon::insight {

namespace {

using model::LimitForecast;
using model::Metric;
using series::forecast::Drops;
using series::forecast::PastValues;
using series::forecast::Point;
using series::forecast::TimeToLimit;

using Extreme = double store::MetricsPoint::*;

constexpr Duration kOldestLast = std::chrono::minutes(10);
constexpr Duration kRecentSizes = std::chrono::seconds(30);
// A file grows in steps, so a shorter time does not show a rate.
constexpr Duration kShortestGrowth = std::chrono::seconds(5);
// etcd refuses the write that would exceed the quota, so a full database can be a little smaller.
constexpr double kFullShare = 0.98;

// A member's points: those of a metric, and the first of each process.
const store::MetricsSeries* series_of(const store::MetricsResult& stored, MemberId id) {
  const auto found = std::ranges::find(stored.series, id, &store::MetricsSeries::member);
  return found == stored.series.end() ? nullptr : &*found;
}

std::vector<Point> points_of(const store::MetricsResult& stored, MemberId id, Extreme extreme,
                             double sign = 1) {
  std::vector<Point> points;
  const auto* const series = series_of(stored, id);
  if (series == nullptr) return points;
  points.reserve(series->points.size());
  for (const auto& point : series->points) points.push_back({point.at, sign * (point.*extreme)});
  return points;
}

void mark_restarts(std::vector<Point>& points, const store::MetricsResult& start_times,
                   MemberId id) {
  const auto* const series = series_of(start_times, id);
  if (series == nullptr) return;
  for (std::size_t i = 1; i < series->points.size(); ++i) {
    if (series->points[i].last == series->points[i - 1].last) continue;
    const auto at = std::ranges::lower_bound(points, series->points[i].at, {}, &Point::at);
    if (at != points.end()) at->restarted = true;
  }
}

void add_value(PastValues& past, WallTime at, std::optional<double> value, double sign = 1,
               bool restarted = false) {
  if (value) past.add({.at = at, .value = sign * *value, .restarted = restarted});
}

std::optional<LimitForecast> to_forecast(const std::optional<TimeToLimit>& time, WallTime at,
                                         const std::string& member) {
  if (!time) return std::nullopt;
  const auto date = [at](std::optional<Duration> after) {
    return after ? std::optional(at + *after) : std::nullopt;
  };
  return LimitForecast{.earliest = date(time->earliest),
                       .expected = date(time->expected),
                       .latest = date(time->latest),
                       .member = member,
                       .horizon = time->horizon,
                       .based_on = time->based_on};
}

// Whether most of the growth that `file` continues is free again, as after a burst of writes that
// was compacted. The file keeps its size, but does not grow before those pages are used.
bool has_grown_by_free_pages(const TimeToLimit& file, double quota,
                             const model::MetricValues& latest) {
  const auto size = latest.get(Metric::kDbSize);
  const auto in_use = latest.get(Metric::kDbSizeInUse);
  if (!size || !in_use || file.expected <= Duration(0)) return false;
  const auto share = std::chrono::duration<double>(file.based_on) / *file.expected;
  return *size - *in_use > (quota - *size) * share / 2;
}

std::optional<LimitForecast> first_of(std::optional<LimitForecast> a,
                                      std::optional<LimitForecast> b) {
  if (!a || !b) return a ? std::move(a) : std::move(b);
  const auto order = [](const LimitForecast& forecast) {
    return std::tuple(forecast.expected.value_or(WallTime::max()),
                      forecast.earliest.value_or(WallTime::max()));
  };
  return order(*b) < order(*a) ? std::move(b) : std::move(a);
}

}  // namespace

void ClusterPast::add(const model::ClusterView& view) {
  const auto at = view.assessment.at.wall;
  at_ = at;
  std::map<MemberId, MemberPast> members;
  const auto count = std::min(view.members.size(), view.observation.members.size());
  for (std::size_t i = 0; i < count; ++i) {
    const auto& entry = view.observation.members[i].entry;
    if (entry.id.none()) continue;
    auto known = members_.extract(entry.id);
    auto& member = known ? members.insert(std::move(known)).position->second : members[entry.id];
    const auto& values = view.members[i].values;
    const auto started = values.get(Metric::kProcessStartTime);
    const auto started_before = member.latest.get(Metric::kProcessStartTime);
    const bool restarted = started && started_before && *started != *started_before;
    member.name = entry.name.empty() ? to_hex(entry.id) : entry.name;
    add_value(member.db_size, at, values.get(Metric::kDbSize));
    add_value(member.db_size_in_use, at, values.get(Metric::kDbSizeInUse));
    add_value(member.disk_used, at, values.get(Metric::kDiskFree), -1);
    add_value(member.open_fds, at, values.get(Metric::kOpenFds), 1, restarted);
    if (started) member.latest = values;
  }
  members_ = std::move(members);
}

void ClusterPast::add_older(const StoredPast& stored) {
  using P = store::MetricsPoint;
  const auto full_at = is_full_ ? std::nullopt : last_full(stored.db_size);
  const auto since_repair = [full_at](std::vector<Point> points) {
    std::erase_if(points, [full_at](const Point& point) { return point.at <= full_at; });
    return points;
  };
  for (auto& [id, member] : members_) {
    member.db_size.add_older(since_repair(points_of(stored.db_size, id, &P::max)));
    member.db_size_in_use.add_older(since_repair(points_of(stored.db_size_in_use, id, &P::max)));
    member.disk_used.add_older(since_repair(points_of(stored.disk_free, id, &P::min, -1)));
    auto files = points_of(stored.open_fds, id, &P::max);
    mark_restarts(files, stored.start_time, id);
    member.open_fds.add_older(files);
  }
}

std::optional<WallTime> ClusterPast::last_full(const store::MetricsResult& sizes) const {
  std::optional<WallTime> last;
  for (const auto& [id, member] : members_) {
    const auto quota = member.latest.get(Metric::kDbQuota).value_or(0);
    // A database that is still that large was not repaired, and may not be full yet.
    if (quota <= 0 || member.latest.get(Metric::kDbSize) >= kFullShare * quota) continue;
    for (const auto& point : points_of(sizes, id, &store::MetricsPoint::max)) {
      if (point.value >= kFullShare * quota && point.at > last) last = point.at;
    }
  }
  return last;
}

bool ClusterPast::forget_if_repaired(const model::ClusterView& view) {
  const bool is_full = std::ranges::count(view.assessment.verdicts, model::Check::kAlarmNospace,
                                          &model::Verdict::check) > 0;
  if (!std::exchange(is_full_, is_full) || is_full) return false;
  for (auto& [id, member] : members_)
    member.db_size = member.db_size_in_use = member.disk_used = {};
  return true;
}

bool ClusterPast::is_current(const PastValues& past) const {
  const auto last = past.last_at();
  return last && std::chrono::abs(at_ - *last) < kOldestLast;
}

std::vector<MemberId> ClusterPast::members() const {
  std::vector<MemberId> ids;
  for (const auto& [id, member] : members_) ids.push_back(id);
  return ids;
}

model::Forecasts ClusterPast::forecast(MemberId id) const {
  model::Forecasts out;
  const auto found = members_.find(id);
  if (found == members_.end()) return out;
  const auto& member = found->second;
  const auto predict = [this, &member](const PastValues& past, double limit, Drops drops) {
    if (!is_current(past)) return std::optional<LimitForecast>();
    return to_forecast(past.time_to(limit, drops), past.last_at().value_or(WallTime{}),
                       member.name);
  };
  const auto quota = member.latest.get(Metric::kDbQuota);
  if (quota && *quota > 0 && is_current(member.db_size)) {
    auto time = member.db_size.time_to(*quota, Drops::kAlwaysReset);
    // While the file has free pages, only the part in use grows. Neither forecast is better alone.
    const auto in_use = member.db_size_in_use.time_to(*quota, Drops::kMayBeUsual);
    if (time && has_grown_by_free_pages(*time, *quota, member.latest))
      time = in_use;
    else if (time && in_use)
      time = series::forecast::combine(*time, *in_use);
    out.db_full = to_forecast(time, member.db_size.last_at().value_or(WallTime{}), member.name);
  }
  if (member.latest.get(Metric::kDiskFree))
    out.disk_full = predict(member.disk_used, 0, Drops::kMayBeUsual);
  if (const auto most = member.latest.get(Metric::kMaxFds); most && *most > 0)
    out.fd_limit = predict(member.open_fds, *most, Drops::kMayBeUsual);
  return out;
}

void RecentGrowth::add(const model::ClusterView& view) {
  const auto at = view.assessment.at.wall;
  // The second condition: the clock was set back.
  std::erase_if(sizes_,
                [at](const Point& size) { return at - size.at > kRecentSizes || size.at > at; });
  const auto& metrics = view.metrics;
  if (!metrics.db_size || (!sizes_.empty() && at - sizes_.back().at < std::chrono::seconds(1)))
    return;
  sizes_.push_back({at, static_cast<double>(*metrics.db_size)});
  quota_ = static_cast<double>(metrics.db_quota.value_or(0));
}

model::Forecasts RecentGrowth::correct(model::Forecasts forecasts) const {
  auto& full = forecasts.db_full;
  if (!full || sizes_.empty() || quota_ <= 0) return forecasts;
  const auto& last = sizes_.back();
  for (const auto& size : sizes_) {
    const Duration within = last.at - size.at;
    if (within < kShortestGrowth || size.value >= last.value) continue;
    const auto left = within * (std::max(0.0, quota_ - last.value) / (last.value - size.value));
    if (left >= series::forecast::kShortestPast) continue;
    const WallTime at = last.at + std::chrono::duration_cast<Duration>(left);
    if (full->earliest && *full->earliest <= at) continue;
    full->earliest = full->expected = at;
    // With more time left, the storm may end first.
    if (left < std::chrono::minutes(1)) full->latest = at;
    full->based_on = within;
  }
  return forecasts;
}

model::Forecasts first_of(model::Forecasts a, model::Forecasts b) {
  return {.db_full = first_of(std::move(a.db_full), std::move(b.db_full)),
          .disk_full = first_of(std::move(a.disk_full), std::move(b.disk_full)),
          .fd_limit = first_of(std::move(a.fd_limit), std::move(b.fd_limit))};
}

}  // namespace etcdmon::insight

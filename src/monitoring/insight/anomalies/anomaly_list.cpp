#include "insight/anomalies/anomaly_list.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>

#include <fmt/format.h>

namespace etcdmon::insight {

namespace {

// Three values: what begins later has probably another cause.
constexpr std::chrono::minutes kTogether{15};
constexpr std::chrono::minutes kUsualAgain{15};
constexpr std::chrono::days kKept{30};
constexpr std::size_t kMostKept = 200;

WallTime last_of(const Anomaly& anomaly) {
  return std::ranges::max(anomaly.series, {}, &UnusualSeries::last).last;
}

// Means stay unusual for hours after a single peak. Half hours are only compared at their end.
bool is_over(const UnusualValue& value) {
  using enum series::anomaly::Deviation::Kind;
  const auto& [score, alarm, alert, deviation] = value.reading;
  const bool is_mean = deviation->kind == kRecentMean || deviation->kind == kChange;
  return is_mean && deviation->value_is_usual && !alarm && !alert;
}

void update(UnusualSeries& series, WallTime at, const UnusualValue& value) {
  series.last = at;
  if (value.reading.score <= series.score) return;
  series.value = value.value;
  series.score = value.reading.score;
  series.deviation = *value.reading.deviation;
}

}  // namespace

Anomaly* AnomalyList::find_open(const UnusualValue& value) {
  for (auto& anomaly : all_) {
    if (anomaly.ended) continue;
    const auto is_same = [&](const UnusualSeries& one) {
      return one.is_same(value.metric, value.member_id);
    };
    if (std::ranges::any_of(anomaly.series, is_same)) return &anomaly;
  }
  return nullptr;
}

Anomaly& AnomalyList::place_for(WallTime at, std::size_t members) {
  if (!all_.empty() && !all_.back().ended) {
    auto& newest = all_.back();
    if (newest.series.empty() || at - newest.series.back().began <= kTogether) return newest;
  }
  const auto seconds = std::chrono::floor<std::chrono::seconds>(at).time_since_epoch().count();
  return all_.emplace_back(
      Anomaly{.id = fmt::format("{:08x}", seconds), .cluster = cluster_, .members = members});
}

void AnomalyList::correct_times(WallTime now) {
  for (auto& anomaly : all_) {
    if (anomaly.ended) continue;
    for (auto& series : anomaly.series) {
      series.began = std::min(series.began, now);
      series.last = std::min(series.last, now);
    }
  }
}

AnomalyChanges AnomalyList::add(WallTime at, std::vector<UnusualValue> values,
                                std::size_t members) {
  correct_times(at);
  // Of those that begin at the same time, the strongest is named first.
  std::ranges::stable_sort(values, std::greater(),
                           [](const UnusualValue& value) { return value.reading.score; });
  std::set<std::string> changed;
  std::set<std::string> alerts;
  for (const auto& value : values) {
    if (is_over(value)) continue;
    auto* anomaly = find_open(value);
    if (anomaly == nullptr && !value.reading.alarm && !value.reading.alert) continue;
    if (anomaly == nullptr) {
      anomaly = &place_for(at, members);
      anomaly->series.push_back({.metric = value.metric,
                                 .member_id = value.member_id,
                                 .member = value.member,
                                 .began = at});
    }
    const auto series = std::ranges::find_if(anomaly->series, [&](const UnusualSeries& one) {
      return one.is_same(value.metric, value.member_id);
    });
    update(*series, at, value);
    changed.insert(anomaly->id);
    if (!value.reading.alert || anomaly->is_alert) continue;
    anomaly->is_alert = true;
    alerts.insert(anomaly->id);
  }
  for (auto& anomaly : all_) {
    if (anomaly.ended || at - last_of(anomaly) < kUsualAgain) continue;
    anomaly.ended = last_of(anomaly);
    changed.insert(anomaly.id);
  }
  AnomalyChanges changes{.removed = remove_old(at)};
  for (const auto& anomaly : all_) {
    if (changed.contains(anomaly.id)) changes.changed.push_back(anomaly);
    if (alerts.contains(anomaly.id)) changes.alerts.push_back(anomaly);
  }
  return changes;
}

std::vector<std::string> AnomalyList::remove_old(WallTime now) {
  std::vector<std::string> removed;
  while (!all_.empty() && (all_.size() > kMostKept || now - last_of(all_.front()) > kKept)) {
    removed.push_back(all_.front().id);
    all_.pop_front();
  }
  return removed;
}

void AnomalyList::restore(Anomaly anomaly) {
  const auto place = std::ranges::upper_bound(all_, anomaly.began(), {}, &Anomaly::began);
  all_.insert(place, std::move(anomaly));
}

}  // namespace etcdmon::insight

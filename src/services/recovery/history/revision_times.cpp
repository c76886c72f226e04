#include "recovery/history/revision_times.hpp"

#include <algorithm>

#include "base/time_text.hpp"
#include "base/units.hpp"

namespace etcdmon::recovery {

bool may_follow_within(const std::optional<ChangeTime>& before,
                       const std::optional<ChangeTime>& after, Duration pause) {
  return before && after && before->latest - before->earliest <= kMaxUncertainty &&
         after->latest - after->earliest <= kMaxUncertainty &&
         after->earliest - before->latest <= pause;
}

std::chrono::seconds margin_of(const ChangeTime& time) {
  return std::chrono::ceil<std::chrono::seconds>((time.latest - time.earliest) / 2);
}

std::string middle_of(const ChangeTime& time) {
  if (time.earliest == time.latest) return exact_time(time.latest);
  return to_rfc3339(std::chrono::floor<std::chrono::seconds>(time.earliest + margin_of(time)));
}

std::string time_text(const ChangeTime& time) {
  if (time.earliest == time.latest) return middle_of(time);
  return middle_of(time) + " ± " + human_duration(margin_of(time));
}

void RevisionTimes::add(std::vector<Interval> series) {
  // A restore lowers the revision, and the same numbers then stand for other changes.
  for (auto i = series.size(); i > 1; --i) {
    if (series[i - 1].min >= series[i - 2].max) continue;
    series.erase(series.begin(), series.begin() + static_cast<std::ptrdiff_t>(i - 1));
    break;
  }
  series_.push_back(std::move(series));
}

std::optional<ChangeTime> RevisionTimes::of(std::int64_t revision) const {
  if (const auto logged = logged_.find(revision); logged != logged_.end())
    return narrow(revision, logged->second);
  return narrow(revision, {revision > log_end_.first ? log_end_.second : WallTime(), now_});
}

std::optional<ChangeTime> RevisionTimes::narrow(std::int64_t revision, ChangeTime logged) const {
  if (logged.is_exact() && logged.latest != WallTime()) return logged;
  auto time = logged;
  for (const auto& series : series_) {
    const auto after = std::ranges::lower_bound(series, revision, {}, &Interval::min);
    if (after != series.begin()) time.earliest = std::max(time.earliest, std::prev(after)->from);
    const auto reached = std::ranges::lower_bound(series, revision, {}, &Interval::max);
    if (reached != series.end()) time.latest = std::min(time.latest, reached->to);
  }
  if (time.earliest == WallTime() || time.earliest > time.latest) return std::nullopt;
  return time;
}

RevisionRange RevisionTimes::revisions_at(WallTime time, RevisionRange possible) const {
  auto range = possible;
  for (const auto& series : series_) {
    for (const auto& each : series) {
      if (each.to <= time) range.first = std::max(range.first, each.max);
      if (each.from >= time) range.last = std::min(range.last, each.min);
    }
  }
  // Observations of a lagging member, or of another history, prove nothing.
  return range.first <= range.last ? range : possible;
}

}  // namespace etcdmon::recovery

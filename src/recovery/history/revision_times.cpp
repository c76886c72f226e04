#include "recovery/history/revision_times.hpp"

#include <algorithm>
#include <utility>

#include "base/time_text.hpp"
#include "base/units.hpp"

namespace etcdmon::recovery {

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
  ChangeTime time{.latest = now_};
  if (const auto logged = logged_.find(revision); logged != logged_.end()) {
    time = logged->second;
    if (time.earliest == time.latest) return time;
  } else if (revision > log_end_.first) {
    time.earliest = log_end_.second;
  }
  for (const auto& series : series_) {
    const auto after = std::ranges::lower_bound(series, revision, {}, &Interval::min);
    if (after != series.begin()) time.earliest = std::max(time.earliest, std::prev(after)->from);
    const auto reached = std::ranges::lower_bound(series, revision, {}, &Interval::max);
    if (reached != series.end()) time.latest = std::min(time.latest, reached->to);
  }
  if (time.earliest == WallTime() || time.earliest > time.latest) return std::nullopt;
  return time;
}

}  // namespace etcdmon::recovery

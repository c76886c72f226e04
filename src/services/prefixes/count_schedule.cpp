#include "prefixes/count_schedule.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

// Until the monitor knows the cluster, and how often its keys are written.
constexpr auto kFirstCountAfter = 3min;
// Also if a count takes longer than the interval.
constexpr auto kBetweenScheduledCounts = 10min;
constexpr Duration kFirstBackoff = 10s;
// Allows about eight more counts a day.
constexpr int kBackoffFactor = 3;
constexpr Duration kAgeOfOutdatedCount = 48h;
constexpr std::int64_t kNoticeableKeys = 100;
constexpr std::int64_t kNoticeableBytes = 8 << 20;

// By a factor of 1.5.
bool differ_much(std::int64_t a, std::int64_t b, std::int64_t least) {
  return std::abs(a - b) >= std::max(least, std::min(a, b) / 2);
}

// The fewest keys that have half of the data, by the average size in each prefix.
std::optional<std::int64_t> count_heavy_keys(const UsageHistory& history) {
  constexpr std::int64_t kLeastData = 1 << 20;
  auto left = history.total().back().bytes / 2;
  if (left < kLeastData) return std::nullopt;
  std::vector<Usage> groups;
  for (const auto& [prefix, series] : history.prefixes()) {
    auto rest = series.back();
    if (const auto parts = history.parts().find(prefix); parts != history.parts().end()) {
      for (const auto& part : parts->second) {
        groups.push_back(part.usage);
        rest.keys -= part.usage.keys;
        rest.bytes -= part.usage.bytes;
      }
    }
    groups.push_back(rest);
  }
  std::erase_if(groups, [](const Usage& each) { return each.keys <= 0 || each.bytes <= 0; });
  std::ranges::sort(groups, std::greater(),
                    [](const Usage& each) { return each.bytes / each.keys; });
  std::int64_t keys = 0;
  for (const auto& group : groups) {
    if (group.bytes >= left) return keys + 1 + left / (1 + group.bytes / group.keys);
    keys += group.keys;
    left -= group.bytes;
  }
  return std::nullopt;
}

std::string size_text(std::int64_t bytes) {
  return human_bytes(static_cast<std::uint64_t>(bytes));
}

}  // namespace

CountSchedule::CountSchedule(const UsageHistory& history, SteadyTime start)
    : not_before_(start + kFirstCountAfter) {
  take_last_count(history);
}

void CountSchedule::take_last_count(const UsageHistory& history) {
  if (history.empty()) return;
  last_ = Count{.begun = history.times().back(),
                .total = history.total().back(),
                .database = history.database(),
                .heavy_keys = count_heavy_keys(history)};
  change_ = find_change();
}

bool CountSchedule::follow(const model::ClusterView& view) {
  if (!view.metrics.db_size_in_use) return false;
  const bool was_full = size_.is_full;
  size_.bytes = static_cast<std::int64_t>(*view.metrics.db_size_in_use);
  // A metrics page may contain any number.
  if (const auto keys = view.metrics.totals.get(model::Metric::kKeys); keys >= 0 && keys < 1e15)
    size_.keys = static_cast<std::int64_t>(*keys);
  size_.is_full = std::ranges::any_of(view.assessment.verdicts, [](const model::Verdict& verdict) {
    return verdict.check == model::Check::kAlarmNospace;
  });
  quota_ = static_cast<std::int64_t>(view.metrics.db_quota.value_or(0));
  // Other keys may fill it the next time.
  if (last_ && was_full && !size_.is_full) last_->database.is_full = false;
  // The gauge was up to a scrape old when the count began.
  if (last_ && size_.keys == last_->total.keys) last_->database.keys = size_.keys;
  const auto before = std::exchange(change_, find_change());
  return change_ != Change::kNone && (change_ != before || size_.is_full != was_full);
}

CountSchedule::Change CountSchedule::find_change() const {
  if (!last_ || !size_.bytes) return Change::kNone;
  const auto& then = last_->database;
  // etcd's gauge is up to a scrape old, so it must differ from both numbers.
  if (size_.keys && differ_much(*size_.keys, last_->total.keys, kNoticeableKeys) &&
      (!then.keys || differ_much(*size_.keys, *then.keys, kNoticeableKeys)))
    return Change::kKeys;
  // A deletion does not shrink the database before its next compaction.
  if (size_.keys && last_->heavy_keys &&
      std::min(last_->total.keys, then.keys.value_or(last_->total.keys)) - *size_.keys >=
          *last_->heavy_keys)
    return Change::kKeys;
  if (then.bytes && *size_.bytes > *then.bytes &&
      (differ_much(*size_.bytes, *then.bytes, kNoticeableBytes) ||
       (quota_ > 0 && *size_.bytes - *then.bytes >= quota_ / 10)))
    return Change::kGrown;
  // Every compaction shrinks a database. Only a size below that of the counted keys proves a
  // change.
  if (*size_.bytes < last_->total.bytes &&
      differ_much(*size_.bytes, last_->total.bytes, kNoticeableBytes))
    return Change::kShrunk;
  return size_.is_full && !then.is_full ? Change::kFull : Change::kNone;
}

void CountSchedule::request(SteadyTime now) {
  is_requested_ = true;
  not_before_ = now;
}

void CountSchedule::counted(const UsageHistory& history, SteadyTime now) {
  std::erase_if(recounts_, [now](SteadyTime each) { return now - each > 24h; });
  if (!std::exchange(is_requested_, false) && change_ != Change::kNone) recounts_.push_back(now);
  ended_ = now;
  take_last_count(history);
}

Duration CountSchedule::backoff() const {
  auto pause = kFirstBackoff;
  if (size_.is_full && !last_->database.is_full) return pause;
  for (std::size_t i = 0; i < recounts_.size() && pause < 24h; ++i) pause *= kBackoffFactor;
  return pause;
}

std::optional<WallTime> CountSchedule::next_at(Now now, Duration interval) const {
  if (interval == 0s) return std::nullopt;
  const auto wall_of = [now](SteadyTime time) -> WallTime {
    return now.wall + std::chrono::duration_cast<WallTime::duration>(time - now.steady);
  };
  const auto earliest = wall_of(not_before_);
  // The last condition: the clock was set back.
  if (is_requested_ || !last_ || last_->begun > now.wall) return earliest;
  WallTime due = last_->begun + std::chrono::duration_cast<WallTime::duration>(interval);
  if (ended_) due = std::max(due, wall_of(*ended_ + kBetweenScheduledCounts));
  if (change_ != Change::kNone)
    due = std::min(due, ended_ ? wall_of(*ended_ + backoff()) : earliest);
  return std::max(earliest, due);
}

std::string CountSchedule::why_outdated(WallTime now, Duration interval) const {
  if (!last_) return {};
  switch (change_) {
    case Change::kKeys:
      return fmt::format("the number of keys has changed from {} to {}",
                         human_number(static_cast<double>(last_->total.keys)),
                         human_number(static_cast<double>(*size_.keys)));
    case Change::kGrown:
      return fmt::format("the database has grown from {} to {}", size_text(*last_->database.bytes),
                         size_text(*size_.bytes));
    case Change::kShrunk:
      return fmt::format("the database has shrunk to {}", size_text(*size_.bytes));
    case Change::kFull:
      return "the database has become full";
    case Change::kNone:
      break;
  }
  const Duration age = now - last_->begun;
  if (age <= std::max(kAgeOfOutdatedCount, 2 * interval)) return {};
  return fmt::format("it is {} days old", std::chrono::floor<std::chrono::days>(age).count());
}

}  // namespace etcdmon::prefixes

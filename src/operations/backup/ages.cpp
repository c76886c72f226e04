#include "backup/ages.hpp"

#include <algorithm>
#include <functional>

namespace etcdmon::backup {

namespace {

// nullopt: the machine was restarted in between, or it is another one.
std::optional<Duration> time_between(const Uptime& earlier, const Uptime& later) {
  if (earlier.boot.empty() || earlier.boot != later.boot || earlier.time > later.time)
    return std::nullopt;
  return later.time - earlier.time;
}

struct Gap {
  Duration length{0};
  bool is_measured = false;  ///< by the machine's uptime; otherwise the clock may have jumped
};

// The time after each backup until the next one, or until now. Expects the newest backup first.
std::vector<Gap> gaps_after(const std::vector<BackupRecord>& backups, WallTime now,
                            const Uptime& uptime) {
  std::vector<Gap> gaps;
  auto next = now;
  const auto* next_uptime = &uptime;
  for (const auto& backup : backups) {
    // A corrected time follows that of an earlier backup, which may be in the future.
    const auto time =
        is_from_future(backup.order_time(), now) ? backup.taken_at : backup.order_time();
    const auto measured = time_between(backup.uptime, *next_uptime);
    next_uptime = &backup.uptime;
    // A time from the future says nothing, but the backup is older than the one before.
    const bool is_known = !is_from_future(time, now);
    const auto by_clock = is_known ? std::max(Duration(0), next - time) : Duration(0);
    gaps.push_back({.length = measured.value_or(by_clock), .is_measured = measured.has_value()});
    if (is_known) next = time;
  }
  return gaps;
}

// The longest time between two backups that is not an exception among those of the clock.
Duration usual_gap(const std::vector<Gap>& gaps) {
  std::vector<Duration> by_clock;
  for (const auto& gap : gaps)
    if (!gap.is_measured) by_clock.push_back(gap.length);
  std::ranges::sort(by_clock, std::greater{});
  const auto exceptions = std::max<std::size_t>(2, by_clock.size() / 10);
  return exceptions < by_clock.size() ? by_clock[exceptions] : Duration(0);
}

}  // namespace

std::vector<Age> ages_of(const std::vector<BackupRecord>& backups, WallTime now,
                         const Uptime& uptime) {
  const auto gaps = gaps_after(backups, now, uptime);
  const auto usual = usual_gap(gaps);
  std::vector<Age> ages;
  Duration sum{0};
  Duration longest{0};
  for (const auto& gap : gaps) {
    const auto length = gap.is_measured ? gap.length : std::min(gap.length, usual);
    sum += length;
    longest = std::max(longest, length);
    ages.push_back({.elapsed = sum, .without_outage = sum - longest});
  }
  return ages;
}

std::map<std::string, Duration> ages_by_name(std::vector<BackupRecord> backups, WallTime now,
                                             const Uptime& uptime) {
  std::ranges::stable_sort(backups, std::greater{}, &BackupRecord::order_time);
  const auto ages = ages_of(backups, now, uptime);
  std::map<std::string, Duration> named;
  for (std::size_t i = 0; i < backups.size(); ++i) named.emplace(backups[i].name, ages[i].elapsed);
  return named;
}

}  // namespace etcdmon::backup

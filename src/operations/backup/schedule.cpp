#include "backup/schedule.hpp"

#include <algorithm>
#include <chrono>

namespace etcdmon::backup {

using namespace std::chrono_literals;

WallTime next_backup(const ScheduleState& state, Duration interval, WallTime now) {
  constexpr Duration kFirstRetry = 5min;
  constexpr Duration kLongestRetry = 1h;
  constexpr int kMaxDoublings = 4;
  // Times from the future, after the clock was set back, must not stop the schedule.
  const bool has_backup = state.newest && !is_from_future(*state.newest, now);
  auto due = has_backup ? *state.newest + interval : now;
  if (state.failures > 0 && !state.retries_at_once && state.last_failure &&
      !is_from_future(*state.last_failure, now)) {
    const auto wait = std::min({kFirstRetry * (1 << std::min(state.failures - 1, kMaxDoublings)),
                                kLongestRetry, interval});
    due = std::max(due, *state.last_failure + wait);
  }
  return std::max(due, now);
}

bool lacks_recipient(const BackupRecord& backup, const EncryptionSettings& encryption) {
  if (!encryption.enabled) return false;
  return !backup.encryption ||
         std::ranges::any_of(encryption.recipients, [&backup](const std::string& recipient) {
           return std::ranges::count(backup.encryption->recipients, recipient) == 0;
         });
}

const BackupRecord* newest_scheduled(const std::vector<BackupRecord>& backups) {
  const auto found = std::ranges::find(backups, Reason::kNone, &BackupRecord::reason);
  return found == backups.end() ? nullptr : &*found;
}

std::set<std::string> due_verifications(const std::vector<BackupRecord>& backups) {
  std::set<std::string> pending;
  const auto* const newest = newest_scheduled(backups);
  for (const auto& backup : backups) {
    if ((&backup == newest || backup.reason != Reason::kNone) &&
        backup.verification.state == Verification::State::kPending)
      pending.insert(backup.name);
  }
  return pending;
}

std::optional<DueBackup> due_backup(const ScheduleState& state, Duration interval,
                                    std::optional<WallTime> needed, WallTime now, bool lacks_base) {
  std::optional<DueBackup> scheduled;
  if (interval > Duration(0)) scheduled = DueBackup{next_backup(state, interval, now)};
  if (!needed) return scheduled;
  const auto failures = lacks_base ? ScheduleState()
                                   : ScheduleState{.failures = state.failures,
                                                   .last_failure = state.last_failure,
                                                   .retries_at_once = state.retries_at_once};
  const auto at =
      std::max(next_backup(failures, scheduled ? interval : Duration(1h), now), *needed);
  if (scheduled && scheduled->at <= at) return scheduled;
  // An extra backup would be followed by the overdue one at once.
  const bool is_overdue = scheduled && next_backup({.newest = state.newest}, interval, now) <= at;
  return DueBackup{at, is_overdue ? Reason::kNone : Reason::kChangeLog};
}

Failures failures_in_a_row(const ScheduleState& state, const std::vector<BackupRecord>& backups) {
  Failures failures{.count = state.failures, .why = state.failures > 0 ? state.why : ""};
  for (const auto& backup : backups) {
    const auto& verification = backup.verification;
    // It does not count until its verification has ended.
    if (&backup == &backups.front() && verification.state == Verification::State::kPending)
      continue;
    if (!verification.has_failed()) break;
    if (++failures.count == 1)
      failures.why = "the verification of " + backup.name + " failed: " + verification.failure();
  }
  return failures;
}

const BackupRecord* next_repeated_verification(const std::vector<BackupRecord>& backups,
                                               const std::set<std::string>& tried,
                                               Duration interval, WallTime now) {
  const BackupRecord* next = nullptr;
  for (const auto& backup : backups) {
    const auto& verified = backup.verification.at;
    if (!verified || !backup.is_good() || &backup == &backups.front()) continue;
    const bool is_recent = now - *verified < interval;
    // The first verification follows soon after the backup.
    if (is_recent && *verified - backup.taken_at >= interval) return nullptr;
    if (is_recent || tried.contains(backup.name)) continue;
    if (next == nullptr || *verified < *next->verification.at) next = &backup;
  }
  return next;
}

}  // namespace etcdmon::backup

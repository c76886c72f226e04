#include "backup/recent_backup.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::backup {

namespace {

using RecentOutcome = RecentBackup::Outcome;

RecentBackup judge_recency(const std::string& name, WallTime taken_at, Duration max_age,
                           WallTime now) {
  if (is_from_future(taken_at, now)) {
    return {RecentOutcome::kUnknown,
            fmt::format("{} has a time in the future, so its age is unknown.", name), name};
  }
  const auto age = std::max<Duration>(Duration(0), now - taken_at);
  if (age <= max_age)
    return {RecentOutcome::kOk, fmt::format("{} is {} old", name, human_duration(age)), name, age};
  return {RecentOutcome::kFailed,
          fmt::format("{} is {} old, but --max-age is {}.", name, human_duration(age),
                      human_duration(max_age)),
          name, age};
}

RecentBackup judge_tested(RecentBackup result, const Verification& test) {
  using State = Verification::State;
  if (result.outcome != RecentOutcome::kOk) return result;
  if (test.state == State::kRestored) {
    result.summary += " and has passed a test restore.";
    return result;
  }
  result.outcome = test.state == State::kPending ? RecentOutcome::kUnknown : RecentOutcome::kFailed;
  result.summary += fmt::format(", but has not passed a test restore ({}).", to_string(test));
  return result;
}

// Only a complete look shows that a recent backup is missing. `found` nullopt: no backup was.
RecentBackup despite_unread(const std::string& unread, std::optional<RecentBackup> found = {}) {
  if (!found)
    return {RecentOutcome::kUnknown,
            fmt::format("It is unknown whether there is a valid backup: {}.", unread)};
  if (unread.empty() || found->outcome == RecentOutcome::kOk) return *std::move(found);
  found->outcome = RecentOutcome::kUnknown;
  found->summary += fmt::format(" There may be a newer backup: {}.", unread);
  return *std::move(found);
}

RecentBackup judge_own_backups(const BackupsPage& page, Duration max_age, WallTime now) {
  const auto backups = restore_candidates(page.backups);
  if (backups.empty() && !page.unread.empty()) return despite_unread(page.unread);
  if (backups.empty()) return {.summary = fmt::format("There is no backup in {}.", page.location)};
  const auto judge = [&](const BackupRecord& backup) {
    return judge_tested(judge_recency(backup.name, backup.taken_at, max_age, now),
                        backup.verification);
  };
  const auto good = std::ranges::find_if(backups, &BackupRecord::is_good);
  if (good != backups.end() && judge(*good).outcome == RecentOutcome::kOk) return judge(*good);
  return despite_unread(page.unread, judge(backups.front()));
}

RecentBackup judge_watched_backups(const WatchedBackups& watched, Duration max_age, WallTime now,
                                   const std::optional<Verification>& test) {
  const auto& newest = watched.newest;
  if (!watched.is_scanned)
    return {RecentOutcome::kUnknown,
            fmt::format("{} has not been scanned yet.", watched.directory)};
  if (!newest.last && !newest.unread.empty()) return despite_unread(newest.unread);
  if (!newest.last)
    return {.summary = fmt::format("There is no valid backup: {}.", newest.trouble)};
  auto result = judge_recency(newest.source, *newest.last, max_age, now);
  if (result.outcome != RecentOutcome::kOk) {
    if (!newest.trouble.empty() && newest.trouble != newest.unread)
      result.summary += fmt::format(" {}.", newest.trouble);
    return despite_unread(newest.unread, std::move(result));
  }
  if (test) return judge_tested(std::move(result), *test);
  result.outcome = RecentOutcome::kUnknown;
  result.summary +=
      ", but the monitor has only compared its checksum. For a test restore, run `etcd-monitor "
      "backup check` on the monitor's machine, without --server.";
  return result;
}

}  // namespace

RecentBackup find_recent_backup(const BackupsPage& page, Duration max_age, WallTime now,
                                const std::optional<Verification>& watched_test) {
  if (page.location.empty() && !page.watched) {
    return {.summary =
                "No backups are configured: set `backup.directory` or `backup.s3`, or "
                "`clusters[].backup_directory` for those of another program."};
  }
  if (!page.watched) return judge_own_backups(page, max_age, now);
  auto watched = judge_watched_backups(*page.watched, max_age, now, watched_test);
  if (page.location.empty()) return watched;
  auto own = judge_own_backups(page, max_age, now);
  if (own.outcome == RecentOutcome::kOk) return own;
  if (watched.outcome == RecentOutcome::kOk) return watched;
  own.outcome = std::max(own.outcome, watched.outcome);
  own.summary += " " + watched.summary;
  return own;
}

}  // namespace etcdmon::backup

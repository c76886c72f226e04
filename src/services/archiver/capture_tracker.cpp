#include "archiver/capture_tracker.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"

namespace etcdmon::archiver {

namespace {

using namespace std::chrono_literals;
using backup::CaptureState;

constexpr Duration kLongestBehind = 30s;
constexpr Duration kLongestSending = 3min;
// Each check also stores a segment and lists the storage.
constexpr Duration kCheckAgainAfter = 5s;
constexpr Duration kFirstBackupWait = 10s;
constexpr std::size_t kMaxWaitDoublings = 8;
// A member spends at most a tenth of its time on extra snapshots.
constexpr int kRestPerBackup = 10;
constexpr Duration kFirstRetry = 2s;
constexpr Duration kLongestRetry = 1min;
constexpr unsigned kMaxRetryDoublings = 5;
// An attempt that fails within this time has hardly loaded a member.
constexpr Duration kTimeBeforeSnapshot = 10s;

bool is_watching(const backup::ChangeLogStatus& log) {
  return log.state == CaptureState::kCapturing || log.state == CaptureState::kCatchingUp ||
         log.state == CaptureState::kAwaitingBackup;
}

bool has_shrunk(const model::Observation& seen, const backup::BacklogBasis& basis) {
  return std::ranges::any_of(seen.members, [&basis](const model::MemberFacts& member) {
    if (member.entry.id != basis.member || member.missed > 0 || !member.status) return false;
    const auto bytes = static_cast<std::int64_t>(member.status->db_size_in_use.value_or(0));
    return bytes > 0 && basis.database_bytes - bytes > backup::BacklogGauge::kMaxBytes / 2;
  });
}

}  // namespace

void CaptureTracker::add(backup::CaptureReport report, std::optional<std::int64_t> leader_revision,
                         const Now& now) {
  report_ = std::move(report);
  // The clock was set back.
  if (backup_ended_ > now.wall) backup_ended_ = {};
  if (complete_until_ && backup::is_from_future(*complete_until_, now.wall))
    complete_until_.reset();
  auto& log = report_.log;
  const auto received = log.revision.value_or(0);
  if (log.revision && leader_revision)
    log.lag_revisions = std::max<std::int64_t>(0, *leader_revision - received);
  const bool is_behind = is_watching(log) && log.lag_revisions > 0;
  if (!is_behind || (behind_ && received >= behind_->revision)) behind_.reset();
  if (is_behind && !behind_) behind_ = {.revision = *leader_revision, .since = now.steady};
  // A new process that fails in the same way must not end the alert.
  if (log.state != CaptureState::kStarting && log.state != CaptureState::kCatchingUp && !is_behind)
    failure_.clear();
  if (!failure_.empty() && is_watching(log) && report_.stored_until > complete_until_)
    failure_.clear();
  is_complete_ = is_watching(log) && log.state != CaptureState::kCatchingUp &&
                 !report_.has_unsaved && log.lag_revisions == 0;
  if (is_complete_ || log.stored_revision != failed_.stored_revision)
    failed_ = {.stored_revision = log.stored_revision};
  complete_until_ =
      is_complete_ ? std::optional(now.wall) : std::max(complete_until_, report_.stored_until);
}

void CaptureTracker::fail(const std::string& why) {
  failure_ = why;
  if (!report_.log.member.empty()) ++failed_.processes;
  report_.log.member.clear();
  report_.log.lag_revisions.reset();
  report_.need = backup::BackupNeed::kNone;
  report_.lacks_cluster = report_.is_refused = false;
  is_complete_ = false;
  behind_.reset();
}

bool CaptureTracker::is_stuck(SteadyTime now) const {
  return behind_ && now - behind_->since >= (pulses_.lags ? kLongestBehind : kLongestSending);
}

bool CaptureTracker::add_pulse(const model::Observation& seen,
                               std::optional<std::int64_t> leader_revision, SteadyTime now) {
  if (std::exchange(pulses_.rounds, seen.pulse_rounds) == seen.pulse_rounds) return false;
  // Within one round, the leader may simply have answered later.
  const auto expected = std::exchange(pulses_.leader_revision, leader_revision);
  const auto& watched = report_.log.member;
  const bool lags =
      !watched.empty() && std::ranges::any_of(seen.members, [&](const model::MemberFacts& member) {
        return member.entry.name == watched &&
               (member.missed > 0 || (member.status && member.status->revision < expected));
      });
  pulses_.lags = lags;
  if (!lags) pulses_.is_checked = false;
  const bool needs_check =
      lags ? !pulses_.is_checked : is_complete_ && has_shrunk(seen, report_.basis);
  if (!needs_check || now < pulses_.next_check) return false;
  pulses_.is_checked = lags;
  pulses_.next_check = now + kCheckAgainAfter;
  return true;
}

void CaptureTracker::note_backup(const Now& began, const Now& ended, bool was_extra,
                                 bool has_succeeded) {
  const Duration took = ended.steady - began.steady;
  if (!has_succeeded) {
    const Duration wait = kFirstRetry * (1U << std::min(failed_backups_++, kMaxRetryDoublings));
    const auto rest = std::min<Duration>(kRestPerBackup * (took - kTimeBeforeSnapshot), 5min);
    next_extra_backup_ = ended.steady + std::max(std::min(wait, kLongestRetry), rest);
    return;
  }
  failed_backups_ = 0;
  backup_ended_ = std::chrono::floor<std::chrono::milliseconds>(ended.wall);
  if (!was_extra) return;
  std::erase_if(extra_backups_, [&ended](SteadyTime at) { return ended.steady - at > 1h; });
  const auto wait = kFirstBackupWait * (1U << std::min(extra_backups_.size(), kMaxWaitDoublings));
  const Duration rest = std::min<Duration>(kRestPerBackup * took, 1h);
  next_extra_backup_ = ended.steady + std::max(wait, rest);
  extra_backups_.push_back(ended.steady);
}

std::optional<SteadyTime> CaptureTracker::backup_due() const {
  if (report_.need == backup::BackupNeed::kNone || report_.listed_at < backup_ended_)
    return std::nullopt;
  return next_extra_backup_;
}

bool CaptureTracker::is_whole() const {
  return failure_.empty() && is_watching(report_.log) && report_.base_revision.has_value();
}

std::optional<std::int64_t> CaptureTracker::logged_since() const {
  const bool works = failure_.empty() && report_.log.state != CaptureState::kStalled;
  return works ? report_.base_revision : std::nullopt;
}

std::optional<Duration> CaptureTracker::lag(WallTime now) const {
  if (is_complete_) return Duration(0);
  if (!complete_until_) return std::nullopt;
  return std::max(Duration(0), now - *complete_until_);
}

backup::ChangeLogStatus CaptureTracker::status(WallTime now) const {
  auto status = report_.log;
  status.lag = lag(now);
  if (!failure_.empty()) {
    status.state = CaptureState::kStalled;
    status.why = failure_;
  }
  return status;
}

model::ChangeLogFacts CaptureTracker::facts(WallTime now) const {
  const auto& log = report_.log;
  model::ChangeLogFacts facts{.is_whole = is_whole(),
                              .lag = lag(now),
                              .lag_revisions = log.lag_revisions,
                              .gaps = log.gaps.size() + (log.open_gap ? 1 : 0),
                              .bytes = log.bytes,
                              .max_bytes = log.max_bytes};
  if (const auto whole = stored_stretches(log); !whole.empty()) {
    facts.covered_from = whole.back().from;
    facts.covered_until = whole.back().until;
  }
  return facts;
}

std::string CaptureTracker::trouble() const {
  const auto& log = report_.log;
  if (report_.is_refused)
    return printable_line("backups have stopped, because etcd refuses their login: " + log.why);
  if (failure_.empty() && (log.state != CaptureState::kStalled || report_.lacks_cluster)) return {};
  return printable_line(fmt::format(
      "the change log has stalled{}: {}",
      log.stored_revision ? fmt::format(" after revision {}", *log.stored_revision) : "",
      failure_.empty() ? log.why : failure_));
}

std::optional<alert::Finding> CaptureTracker::finding(const std::string& cluster, bool has_leader,
                                                      SteadyTime now) const {
  const auto& log = report_.log;
  auto why = failure_;
  if (why.empty() && log.state == CaptureState::kStalled && (has_leader || !report_.lacks_cluster))
    why = log.why;
  // Otherwise the backup is running, or BackupFailing reports it.
  if (why.empty() && lacks_base() && failed_backups_ == 0 && now < next_extra_backup_) {
    why = fmt::format("it waits for a backup to continue, and has needed {} in the last hour",
                      extra_backups_.size());
  }
  if (why.empty()) return std::nullopt;
  alert::Finding finding{.summary = printable_line(
                             fmt::format("The change log of {} has stalled: {}.", cluster, why))};
  if (!log.covered.empty()) {
    finding.detail =
        fmt::format("It can restore the cluster up to {}.", to_rfc3339(log.covered.back().until));
  }
  return finding;
}

}  // namespace etcdmon::archiver

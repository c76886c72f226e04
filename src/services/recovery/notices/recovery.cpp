#include "recovery/notices/recovery.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "base/key_argument.hpp"
#include "base/printable_text.hpp"
#include "base/units.hpp"
#include "model/texts.hpp"
#include "recovery/history/key_history.hpp"

namespace etcdmon::recovery {

namespace {

using namespace std::chrono_literals;
using backup::BackupRecord;
using backup::Reason;

constexpr auto kRetryBackupAfter = 1min;
// By then, a scheduled backup has whatever history is left.
constexpr auto kSavedWithin = 24h;
// Beyond `backup.changes.interval`.
constexpr auto kLoggedWithin = 30s;

bool was_within(WallTime time, Duration span, WallTime now) {
  return time <= now && now - time < span;
}

bool is_limited(const NoticedDeletion& deletion, const DeletionLog& log, const BackupState& backups,
                WallTime now) {
  return std::ranges::count_if(log.attempts, [&](const auto& attempt) {
           return attempt.is_mass == deletion.is_mass() && was_within(attempt.at, 1h, now);
         }) >= backups.settings.on_deletion.max_per_hour;
}

// The time excludes backups from before a restore, which may have any revision.
bool is_after(const BackupRecord& record, const NoticedDeletion& deletion) {
  return !record.is_bad() && record.revision >= deletion.revision &&
         record.taken_at + record.took + 1s >= deletion.from;
}

// The backups of small deletions soon displace each other.
bool suffices(const BackupRecord& record, const NoticedDeletion& deletion) {
  return is_after(record, deletion) && !(deletion.is_mass() && record.reason == Reason::kDeletion);
}

bool lacks_backup(const NoticedDeletion& deletion, std::span<const BackupRecord> records) {
  return !deletion.was_saved && std::ranges::none_of(records, [&](const BackupRecord& record) {
    return suffices(record, deletion);
  });
}

// The log ends with the oldest backup. If that is sooner than asked for, a deletion needs a backup
// of its own, which outlasts the others.
bool relies_on_log(const backup::BackupSettings& settings) {
  if (settings.on_deletion.enabled.has_value()) return !*settings.on_deletion.enabled;
  const auto retention = settings.retention();
  if (retention.keep_count == 0) return true;
  const Duration recent = settings.interval * static_cast<std::int64_t>(retention.keep_count);
  const Duration daily = std::chrono::days(retention.keep_daily);
  return std::max(recent, daily) >= settings.changes.keep_for;
}

bool is_being_logged(const NoticedDeletion& deletion, const BackupState& backups, WallTime now) {
  return backups.logged_since && *backups.logged_since <= deletion.intact_revision &&
         now - deletion.until < backups.settings.changes.interval + kLoggedWithin;
}

std::string what_is_left(const NoticedDeletion& deletion, std::span<const BackupRecord> records) {
  const auto earlier = std::ranges::find_if(records, [&](const BackupRecord& record) {
    return !record.is_bad() && record.revision <= deletion.intact_revision &&
           record.taken_at <= deletion.until;
  });
  if (earlier == records.end()) return "The monitor does not have an earlier backup.";
  return fmt::format("The newest earlier backup is {}.", earlier->name);
}

// Empty: nothing prevents a backup.
std::string why_not_saved(const NoticedDeletion& deletion, const DeletionLog& log,
                          const BackupState& backups, WallTime now) {
  const auto& settings = backups.settings;
  if (!settings.is_configured()) return "Backups are off.";
  if (deletion.was_saved) return "The saved copy of the deleted values has expired or is damaged.";
  if (settings.on_deletion.enabled == false) return "`backup.on_deletion.enabled` is false.";
  if (backups.is_saving && (deletion.is_compacted || !is_limited(deletion, log, backups, now) ||
                            log.attempts.back().at >= deletion.until))
    return {};
  // What prevents a backup now does not explain an old loss.
  if (deletion.is_compacted && now - deletion.until > 1h) return {};
  if (backups.has_failed) return "The last backup failed.";
  if (is_limited(deletion, log, backups, now))
    return fmt::format("The limit `backup.on_deletion.max_per_hour` ({}) was reached.",
                       settings.on_deletion.max_per_hour);
  return {};
}

std::string name_in(const std::string& target) {
  return printable_line(target.substr(target.find('/') + 1));
}

}  // namespace

const BackupRecord* backup_of(const NoticedDeletion& deletion,
                              std::span<const BackupRecord> records) {
  const BackupRecord* oldest = nullptr;
  for (const auto& record : records) {
    if (is_after(record, deletion) && record.compact_revision <= deletion.intact_revision)
      oldest = &record;
  }
  return oldest;
}

bool is_logged(const NoticedDeletion& deletion, const BackupState& backups) {
  return std::ranges::any_of(backups.covered, [&](const backup::CoveredTime& covered) {
    // The times exclude another history with the same revisions.
    return covered.first_revision <= deletion.intact_revision &&
           covered.last_revision >= deletion.revision && covered.from <= deletion.until &&
           covered.until + 1s >= deletion.from;
  });
}

bool is_saved(const NoticedDeletion& deletion, const BackupState& backups) {
  if (relies_on_log(backups.settings) && is_logged(deletion, backups)) return true;
  return std::ranges::any_of(backups.records, [&](const BackupRecord& record) {
    return suffices(record, deletion) && record.is_usable() &&
           record.compact_revision <= deletion.intact_revision;
  });
}

Reason due_backup(const DeletionLog& log, const BackupState& backups, std::int64_t compact_revision,
                  WallTime now) {
  const auto& settings = backups.settings;
  if (!settings.is_configured() || settings.on_deletion.enabled == false || backups.is_saving)
    return Reason::kNone;
  auto due = Reason::kNone;
  for (const auto& deletion : log.deletions) {
    if (relies_on_log(settings) &&
        (is_logged(deletion, backups) || is_being_logged(deletion, backups, now)))
      continue;
    const bool was_just_tried = std::ranges::any_of(log.attempts, [&](const auto& attempt) {
      return attempt.is_mass == deletion.is_mass() && attempt.at >= deletion.until &&
             was_within(attempt.at, kRetryBackupAfter, now);
    });
    // A compaction in the middle of a deletion leaves a part of it.
    if (compact_revision >= deletion.revision || now - deletion.until > kSavedWithin ||
        was_just_tried || !lacks_backup(deletion, backups.records) ||
        is_limited(deletion, log, backups, now))
      continue;
    if (deletion.is_mass()) return Reason::kMassDeletion;
    due = Reason::kDeletion;
  }
  return due;
}

Recovery recovery_of(const NoticedDeletion& deletion, const DeletionLog& log,
                     const BackupState& backups, WallTime now) {
  if (const auto* const record = backup_of(deletion, backups.records))
    return {record->name, fmt::format("The deleted values are saved in backup {}.", record->name)};
  if (is_logged(deletion, backups))
    return {.text = "The deleted values are saved in the change log."};
  if (is_being_logged(deletion, backups, now) && !backups.is_saving)
    return {.text = "The deleted values are being saved in the change log."};
  if (backups.settings.is_configured() && !backups.is_listed)
    return {.text = "The backups have not been read, so it is unknown whether one has the values."};
  auto why = why_not_saved(deletion, log, backups, now);
  if (why.empty() && !deletion.is_compacted) {
    return {.text = backups.is_saving
                        ? "A backup was started to save the deleted values."
                        : "The deleted values are not in a backup yet. etcd keeps them only until "
                          "its next compaction."};
  }
  if (!why.empty()) why += ' ';
  return {.text =
              fmt::format("{}{} {}", why,
                          deletion.is_compacted
                              ? "etcd has compacted its history, so the last values may be lost."
                              : "etcd keeps the deleted values only until its next compaction.",
                          what_is_left(deletion, backups.records))};
}

std::string summary_of(const NoticedDeletion& deletion, std::string_view cluster, Names names) {
  if (!deletion.is_mass()) {
    const auto& target = deletion.target;
    const auto* const kind =
        target.starts_with("crd/") ? "custom resource definition" : "namespace";
    if (names == Names::kHidden) return fmt::format("A {} was deleted from {}.", kind, cluster);
    return fmt::format("The {} {} was deleted from {}.", kind, name_in(target), cluster);
  }
  std::string where;
  if (names == Names::kShown && !deletion.prefixes.empty()) {
    auto places = deletion.prefixes;
    if (deletion.has_other_prefixes) places.emplace_back("elsewhere");
    where = ", under " + printable_line(model::join_names(places));
  }
  return fmt::format("{} of {} {}keys were deleted from {}{}.",
                     human_number(static_cast<double>(deletion.keys)),
                     human_number(static_cast<double>(deletion.lasting_before())),
                     deletion.transient_before > 0 ? "long-lived " : "", cluster, where);
}

model::Command undo_command(const NoticedDeletion& deletion) {
  if (deletion.is_mass() && deletion.folder.empty()) return {model::Verb::kCtlDeletions};
  model::Arguments arguments{
      model::key_word(deletion.is_mass() ? deletion.folder : deletion.target)};
  // A mass deletion is noticed at a later revision. If several match, the command asks.
  if (!deletion.is_mass())
    arguments.push_back(model::flag("deletion", fmt::to_string(deletion.revision)));
  if (const ClusterId id{parse_hex(deletion.cluster_id).value_or(0)}; !id.none())
    arguments.push_back(model::flag("cluster-id", to_hex(id)));
  return {model::Verb::kCtlUndelete, std::move(arguments)};
}

bool alert_ends(const NoticedDeletion& deletion, WallTime now) {
  return std::chrono::abs(now - deletion.until) > 15min || deletion.restored_at.has_value();
}

alert::Finding finding_of(const NoticedDeletion& deletion, std::string_view cluster) {
  if (!deletion.is_mass()) {
    return {.subject = name_in(deletion.target),
            .severity = model::Severity::kInfo,
            .summary = summary_of(deletion, cluster, Names::kShown),
            .detail = fmt::format("The deletion began at revision {}.", deletion.revision)};
  }
  return {.summary = summary_of(deletion, cluster, Names::kShown),
          .detail = fmt::format("The number of keys fell between {} and {}.",
                                to_rfc3339(deletion.from), to_rfc3339(deletion.until)),
          .value = deletion.percent};
}

}  // namespace etcdmon::recovery

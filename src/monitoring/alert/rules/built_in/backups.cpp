// Rules on backups.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/reported.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using std::chrono::duration;

namespace {

// Seconds since the newest verified backup.
void backup_age(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  const auto since = input.last_backup ? input.last_backup : input.no_backup_since;
  if (!since) return;
  const double age = duration<double>(input.seen.at.wall - *since).count();
  readings.push_back({.value = std::max(0.0, age)});
}

void say_backup_age(const Breach& breach, Finding& out) {
  const auto age = human_duration(duration<double>(breach.value));
  if (const auto unread = breach.input.unread_backups; !unread.empty()) {
    out.summary =
        fmt::format("No valid backup of {} from the last {} was found.", breach.cluster(), age);
    out.detail = printable_line(fmt::format("There may be one: {}.", unread));
    return;
  }
  if (!breach.input.last_backup) {
    out.summary =
        fmt::format("There has been no valid backup of {} for {}.", breach.cluster(), age);
    out.detail = "The cluster's status shows why.";
    return;
  }
  out.summary = fmt::format("The newest backup of {} is {} old.", breach.cluster(), age);
  out.detail = fmt::format("It was made at {}.", to_rfc3339(*breach.input.last_backup));
}

}  // namespace

std::vector<Rule> backup_rules() {
  std::vector<Rule> rules{
      {.name = "BackupAge",
       .help = "The newest verified backup is old.",
       .tuning = beyond({kOff, 36.0 * 3600, 72.0 * 3600}, 60s),
       .measure = &backup_age,
       .say = &say_backup_age,
       .unit = Unit::kSeconds,
       .values = {.missing_because = "backups unknown"},
       .meaning = {.headline = "The newest backup is old.", .past = {"The backup was old."}},
       .ended = {Condition::kNone,
                 "The cluster {cluster} has a new backup. It was overdue for {duration}."},
       .next = {Procedure::kMakeBackup}},
      {.name = kBackupFailing,
       .help = "Two backups or verifications in a row have failed.",
       .tuning = after(0s, 10s),
       .meaning = {.headline = "Backups are failing.", .past = {"Backups were failing."}},
       .ended = {Condition::kNone,
                 "Backups of {cluster} are no longer failing. They failed for {duration}."},
       .next = with_command("Fix the cause named in the alert. The monitor retries automatically, "
                            "and this command retries immediately.",
                            {Verb::kBackupNow})},
      {.name = kBackupsMissing,
       .help = "Most of the stored backups have vanished.",
       .tuning = after(0s, 10s),
       .meaning = {.headline = "Backups have vanished.", .past = {"Backups had vanished."}},
       .ended = {Condition::kNone,
                 "The missing backups of {cluster} are back, or a day has passed. They were "
                 "reported for {duration}."},
       .next = without_command("Check that the volume of the backups is mounted, and that no "
                               "cleanup job or lifecycle rule deletes them.")},
      {.name = kBackupDiskLow,
       .help = "Backups are limited or refused, because their disk is low on space.",
       .tuning = after(0s, 10s),
       .meaning = {.headline = "The disk of the backups is low on space.",
                   .past = {"The disk of the backups was low on space."}},
       .ended = {Condition::kNone,
                 "The backups of {cluster} have enough disk space again. It was low for "
                 "{duration}."},
       .next = without_command("Free space on that disk, or move the backups to a larger disk or a "
                               "bucket.")},
      {.name = kBackupsShared,
       .help = "Two clusters store their backups in the same folder.",
       .tuning = after(0s, 10s),
       .meaning = {.headline = "Two clusters share one backup folder.",
                   .past = {"Two clusters shared one backup folder."}},
       .ended = {Condition::kNone,
                 "No other cluster writes to the backups of {cluster} any more. The folder was "
                 "shared for {duration}."},
       .next =
           without_command("Give one of the clusters another name, directory or prefix. If the "
                           "endpoints only led to another cluster for a while, delete its files.")},
      {.name = kBackupsUnencrypted,
       .help = "Encryption is on, but earlier backups or changes are still readable.",
       .tuning = after(0s, 10s),
       .meaning = {.headline = "Earlier backups are not encrypted.",
                   .past = {"Earlier backups were not encrypted."}},
       .ended = {Condition::kNone,
                 "No backups of {cluster} are waiting to be encrypted any more. They waited for "
                 "{duration}."},
       .next = without_command("Fix the cause named in the alert. The monitor retries every hour, "
                               "and after a reload.")},
      {.name = kBackupsUnverified,
       .help = "The monitor cannot test its backups with a restore.",
       .tuning = after(10min, 10s),
       .meaning = {.headline = "Backups cannot be verified.",
                   .past = {"Backups could not be verified."}},
       .ended = {Condition::kNone,
                 "Verification of the backups of {cluster} is no longer blocked. It was blocked "
                 "for {duration}."},
       .next = with_command("Install etcd and its tools, in the cluster's minor version, in the "
                            "monitor's PATH or in `backup.verify.etcd_dir`. Then take a backup.",
                            {Verb::kBackupNow})},
      {.name = kChangeLogShort,
       .help = "The change log lacks the room to reach back as far as configured.",
       .tuning = after(0s, 10s),
       .meaning = {.headline = "The change log is shorter than configured.",
                   .past = {"The change log was shorter than configured."}},
       .ended = {Condition::kNone,
                 "The change log of {cluster} has enough room again. It lacked room for "
                 "{duration}."},
       .next = without_command("Raise `backup.changes.max_size` to the value in the alert, or "
                               "lower `backup.changes.keep_for`.")},
      {.name = kChangeLogStalled,
       .help = "Changes are not being stored in the change log.",
       .tuning = after(2min, 30s),
       .meaning = {.headline = "The change log has stalled.",
                   .past = {"The change log had stalled."}},
       .ended = {Condition::kNone,
                 "The change log of {cluster} is no longer stalled. It stalled for {duration}."},
       .next = without_command("Fix the cause named in the alert before etcd compacts its "
                               "history. The capture then catches up automatically.")}};
  for (auto& rule : rules) {
    rule.scope = Scope::kCluster;
    rule.gap = Gap::kBackups;
  }
  return rules;
}

}  // namespace etcdmon::alert

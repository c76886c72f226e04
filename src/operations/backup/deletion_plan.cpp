#include "backup/deletion_plan.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "backup/changes/coverage.hpp"
#include "backup/changes/room.hpp"
#include "backup/data_loss.hpp"
#include "backup/retention.hpp"

namespace etcdmon::backup {

namespace {

struct LostStates {
  std::string text{};
  bool has_changes = false;  ///< also states that only the change log adds to the backup
};

LostStates lost_in_stretch(const Stretch& stretch,
                           std::vector<BackupRecord>::const_iterator backup) {
  // Changes that have failed their proof do not lead to this backup.
  if (backup != stretch.backups.begin() && !backup->verification.changes.has_failed()) {
    return {
        fmt::format("Its keys can still be restored from {} and the change log, until those "
                    "expire.",
                    std::prev(backup)->name)};
  }
  const auto next = std::next(backup);
  const bool is_last = next == stretch.backups.end();
  if (!is_last && next->revision == backup->revision)
    return {fmt::format("{} has the same keys.", next->name)};
  const auto last = is_last ? stretch.last : next->revision - 1;
  return {fmt::format(
              "The states from {} to {} ({}) can no longer be restored.",
              to_rfc3339(backup->taken_at), to_rfc3339(is_last ? stretch.until : next->taken_at),
              last == backup->revision ? fmt::format("revision {}", last)
                                       : fmt::format("revisions {} to {}", backup->revision, last)),
          stretch.last > backup->revision};
}

LostStates lost_states(const Coverage& coverage, const BackupRecord& backup) {
  if (backup.is_damaged()) return {"It is damaged, and cannot be restored."};
  for (const auto& stretch : coverage.stretches) {
    const auto found = std::ranges::find(stretch.backups, backup.name, &BackupRecord::name);
    if (found != stretch.backups.end()) return lost_in_stretch(stretch, found);
  }
  return {
      fmt::format("The state of {} (revision {}) can no longer be restored from it, and the change "
                  "log does not have that state.",
                  to_rfc3339(backup.taken_at), backup.revision)};
}

// Whether retention then deletes changes that it has kept so far.
bool orphans_changes(const StoredFiles& files, const BackupRecord& backup) {
  auto others = files.backups;
  std::erase(others, backup);
  const auto orphans = [&files](const std::vector<BackupRecord>& backups) {
    return segments_before_backups(coverage_of(files.segments, backups), backups).size();
  };
  return orphans(others) > orphans(files.backups);
}

}  // namespace

Result<DeletionPlan> plan_deletion(const StoredFiles& files, const std::string& name) {
  const auto found = std::ranges::find_if(files.backups, [&name](const BackupRecord& backup) {
    return backup.name == name || backup.file_name() == name;
  });
  if (found == files.backups.end()) {
    return Error{
        ErrorCode::kNotFound,
        fmt::format("no backup is named {}: use a name from `etcd-monitor backup list`", name)};
  }
  const auto& backup = *found;
  const auto verified = last_verified_backup(files.backups);
  const auto refuse = [&backup](std::string_view why) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{} is not deleted, because {}. It can be deleted once a newer backup "
                             "has been verified",
                             backup.name, why)};
  };
  if (verified && verified->name == backup.name) {
    return refuse(backup.is_good() ? "it is the last verified backup"
                                   : "it is the newest usable backup");
  }
  const auto lost = lost_states(coverage_of(files.segments, files.backups), backup);
  if (lost.has_changes && verified && backup.order_time() > verified->order_time())
    return refuse("the newest part of the change log begins with it");

  DeletionPlan plan{.backup = backup, .effects = {lost.text}};
  if (orphans_changes(files, backup)) {
    plan.effects.emplace_back(
        "The changes before the next backup then expire, so `ctl undelete` and `ctl history` lose "
        "them too.");
  }
  for (const auto& loss : find_losses(files.backups)) {
    if (loss.backup == backup.name)
      plan.effects.push_back(
          fmt::format("It is the last backup before a loss of data: {}.", loss.what));
  }
  if (backup.follows_deletion())
    plan.effects.emplace_back("It was taken to save deleted values, and may be their only copy.");
  return plan;
}

}  // namespace etcdmon::backup

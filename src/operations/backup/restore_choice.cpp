#include "backup/restore_choice.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "backup/data_loss.hpp"

namespace etcdmon::backup {

namespace {

using Records = std::vector<BackupRecord>;

Records::const_iterator newest_for_restore(const Records& backups) {
  const auto usable = std::ranges::find_if(backups, &BackupRecord::is_usable);
  return usable != backups.end() ? usable
                                 : std::ranges::find(backups, false, &BackupRecord::is_bad);
}

Error damaged_backup(const Records& backups, const BackupRecord& backup) {
  const auto better = newest_for_restore(backups);
  const auto hint = better == backups.end()
                        ? std::string("There is no other good backup")
                        : fmt::format("The newest good backup is {}", better->name);
  if (backup.is_doubtful()) {
    return {ErrorCode::kDataLoss,
            fmt::format("{} is doubtful: {}. {}. To use it anyway, specify its name", backup.name,
                        backup.verification.why, hint)};
  }
  return {ErrorCode::kDataLoss,
          fmt::format("{} is damaged: {}. {}", backup.name, backup.verification.why, hint)};
}

std::string contents_of(const BackupRecord& backup) {
  return fmt::format("{} ({} keys, revision {})", backup.name, backup.keys, backup.revision);
}

// Whether the cluster was restored after `before`: it got a new ID, and began with as much data as
// an earlier backup has. With the same ID, a restore looks like disks that were lost or rolled
// back.
bool is_restored_after(const Records& backups, const BackupRecord& before) {
  const auto after = std::find_if(backups.rbegin(), backups.rend(), [&before](const auto& each) {
    return !each.is_bad() && each.order_time() > before.order_time();
  });
  if (after == backups.rend() || !after->cluster_id || !before.cluster_id ||
      *after->cluster_id == *before.cluster_id)
    return false;
  return std::any_of(backups.rbegin(), after, [&after](const BackupRecord& each) {
    return each.keys > 0 && !lacks_data_of(*after, each);
  });
}

Error choice_after_loss(const DataLoss& loss, const BackupRecord& before,
                        const BackupRecord& newest, const OfferForBackup& offer_for) {
  const auto first = offer_for ? offer_for(before) : RestoreOffer{};
  const auto second = offer_for ? offer_for(newest) : RestoreOffer{};
  const auto commands = offer_for
                            ? fmt::format("\n  {}\n  {}", first.command, second.command)
                            : fmt::format(" `backup restore-plan {}` or `backup restore-plan {}`",
                                          before.name, newest.name);
  const auto describe = [](const BackupRecord& backup, const RestoreOffer& offer) {
    return offer.revision > backup.revision
               ? fmt::format("{} (with the change log: revision {})", backup.name, offer.revision)
               : contents_of(backup);
  };
  // The figures of two backups would contradict those of the alert.
  const auto what = first.revision > before.revision ? "" : ": " + loss.what;
  return {ErrorCode::kFailedPrecondition,
          fmt::format("the cluster has lost data, or was restored to an earlier state{}. The last "
                      "backup before that is {}, and the newest is {}. Specify the one to "
                      "restore:{}",
                      what, describe(before, first), describe(newest, second), commands)};
}

// Returns a note about the last loss of data before `chosen`; empty: there was none.
Result<std::string> compare_with_earlier(const Records& backups, const BackupRecord& chosen,
                                         const OfferForBackup& offer_for) {
  std::string note;
  for (const auto& loss : find_losses(backups)) {
    const auto& before = *std::ranges::find(backups, loss.backup, &BackupRecord::name);
    if (before.order_time() >= chosen.order_time()) continue;
    const bool is_intended = 2 * chosen.keys >= before.keys && is_restored_after(backups, before);
    if (lacks_data_of(chosen, before) && !is_intended)
      return choice_after_loss(loss, before, chosen, offer_for);
    if (note.empty())
      note = fmt::format(
          "After the backup {}, {}. To restore that earlier state, specify that backup.",
          contents_of(before), loss.what);
  }
  return note;
}

}  // namespace

Result<RestoreChoice> choose_for_restore(const Records& backups, const std::string& name,
                                         const OfferForBackup& offer_for) {
  if (backups.empty())
    return Error{ErrorCode::kNotFound, "there is no backup", Cause::kNone, ErrorReason::kNoBackup};
  if (!name.empty()) {
    const auto named = std::ranges::find(backups, name, &BackupRecord::name);
    if (named == backups.end())
      return Error{ErrorCode::kNotFound, fmt::format("there is no backup {}", name)};
    if (named->is_damaged()) return damaged_backup(backups, *named);
    RestoreChoice choice{.backup = *named};
    if (named->is_doubtful())
      choice.notes.push_back(fmt::format("{} is {}.", name, to_string(named->verification)));
    return choice;
  }
  const auto candidates = restore_candidates(backups);
  const auto found = newest_for_restore(candidates);
  if (found == candidates.end()) return damaged_backup(backups, backups.front());
  RestoreChoice choice{.backup = *found};
  if (found->follows_deletion()) {
    choice.notes.push_back(fmt::format(
        "{} was taken after a deletion, so restoring it does not bring the deleted keys back. "
        "`etcd-monitor ctl deletions` shows how to recover them.",
        found->name));
  } else if (const auto newest = std::ranges::find(backups, false, &BackupRecord::is_bad);
             newest->follows_deletion()) {
    choice.notes.push_back(fmt::format(
        "{} is newer, but was taken after a deletion. To restore that state, specify that backup.",
        contents_of(*newest)));
  }
  for (auto newer = candidates.begin(); newer != found; ++newer) {
    choice.notes.push_back(
        newer->is_bad()
            ? fmt::format("{} is newer, but {}: {}.", newer->name,
                          newer->is_doubtful() ? "doubtful" : "damaged", newer->verification.why)
            : fmt::format("{} is newer, but not verified yet. To use it, run `etcd-monitor backup "
                          "verify {}` first.",
                          newer->name, newer->name));
  }
  ETCDMON_TRY(choice.note_on_loss, compare_with_earlier(backups, *found, offer_for));
  if (!choice.note_on_loss.empty()) choice.notes.push_back(choice.note_on_loss);
  return choice;
}

}  // namespace etcdmon::backup

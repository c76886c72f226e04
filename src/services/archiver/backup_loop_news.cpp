// What the loop of backups writes to the log and to the events, each thing only once.
#include <algorithm>
#include <utility>

#include "archiver/backup_loop.hpp"
#include "archiver/new_backup_text.hpp"
#include "backup/changes/room.hpp"

namespace etcdmon::archiver {

void BackupLoop::log_room(const std::string& name, Cluster& cluster) const {
  // The room follows the size of the backups.
  const bool awaits_backup = cluster.page.backups.empty() && backs_up_for_changes(host_.settings());
  if (awaits_backup || !cluster.capture->take_first_start()) return;
  logger_.info("the change log is new; `backup.changes` limits its room or turns it off",
               {{"cluster", name},
                {"location", cluster.page.location},
                {"room", describe_room(settings_of(cluster), cluster.page.backups)}});
}

void BackupLoop::log_warnings(const std::string& name, Cluster& cluster,
                              std::vector<std::string> warnings) const {
  for (const auto& warning : warnings) {
    if (warning != cluster.notice && std::ranges::count(cluster.warnings, warning) == 0)
      logger_.warn("the backup succeeded with a warning", {{"cluster", name}, {"why", warning}});
  }
  cluster.warnings = std::move(warnings);
}

void BackupLoop::log_wrong_clock(const std::string& name, Cluster& cluster) const {
  auto notice = clock_notice(cluster.page.backups, SystemClock{}.now().wall);
  if (!notice.empty() && notice != cluster.notice)
    logger_.warn("a backup has an incorrect timestamp", {{"cluster", name}, {"why", notice}});
  cluster.notice = std::move(notice);
}

void BackupLoop::report_new_backup(const std::string& name, Cluster& cluster) const {
  const auto& backups = cluster.page.backups;
  const auto newest = backups.empty() ? WallTime() : backups.front().taken_at;
  // The clock was set back, and the next backup must have its event.
  if (cluster.reported && backup::is_from_future(*cluster.reported, SystemClock{}.now().wall))
    cluster.reported = newest;
  // If the newest backup was deleted, an older one takes its place in the list.
  if (cluster.reported && newest > *cluster.reported) {
    publish_event(name,
                  describe_new_backup(backups.front(), cluster.capture->tracker().report().log));
  }
  cluster.reported = std::max(newest, cluster.reported.value_or(newest));
}

void BackupLoop::publish_event(const std::string& cluster, std::string text) const {
  host_.publish({.kind = model::EventKind::kBackupMade,
                 .severity = model::Severity::kInfo,
                 .cluster = cluster,
                 .subject = cluster,
                 .text = std::move(text),
                 .at = SystemClock{}.now().wall});
}

}  // namespace etcdmon::archiver

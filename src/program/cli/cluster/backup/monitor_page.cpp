#include "cli/cluster/backup/monitor_page.hpp"

#include "archiver/backup_command.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

Result<Words> BackupServerOptions::clusters(const MonitorClient& monitor) const {
  if (cluster) return Words{*cluster};
  return monitor.clusters();
}

Result<MonitorPage> ask_for_backups(const MonitorClient& monitor, const std::string& cluster) {
  ETCDMON_TRY(const auto answer,
              monitor.get<openapi::Backups>(with_parameter("/api/v1/backups", "cluster", cluster)));
  // Its list is then that of an earlier time.
  if (answer.last_error.starts_with(archiver::kListingFailed))
    return Error{ErrorCode::kUnavailable, "the monitor failed at " + answer.last_error};
  if (answer.location.empty() && !answer.unread.empty())
    return Error{ErrorCode::kUnavailable, answer.unread};
  MonitorPage result{
      .page = {.cluster = cluster, .location = answer.location, .unread = answer.unread}};
  result.document = answer.document();
  auto& page = result.page;
  auto records = archiver::records_in(result.document.dump());
  if (!records) return as_failure(records.error());
  page.backups = *std::move(records);
  page.recorded_retention = archiver::recorded_retention_in(result.document.dump());
  page.changes = backup::parse_change_log_status(answer.changes.document().dump())
                     .value_or(backup::ChangeLogStatus());
  if (const auto& watched = answer.watched) {
    page.watched = backup::WatchedBackups{watched.directory, watched.scanned.value_or(false)};
    page.watched->newest.last = watched.taken_at;
    page.watched->newest.source = watched.file;
    page.watched->newest.trouble = watched.trouble;
    page.watched->newest.unread = watched.unread;
  }
  return result;
}

}  // namespace etcdmon::cli

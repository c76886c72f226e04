// `backup check`.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/cause/facts.hpp"
#include "backup/jobs/verify.hpp"
#include "backup/recent_backup.hpp"
#include "backup/snapshot_directory.hpp"
#include "base/printable_text.hpp"
#include "cli/cluster/backup/backup.hpp"
#include "cli/cluster/backup/monitor_page.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspection.hpp"

namespace etcdmon::cli {

namespace {

using backup::RecentBackup;

RecentBackup backups_unknown(const Error& error) {
  return {RecentBackup::Outcome::kUnknown,
          fmt::format("The backups cannot be checked: {}.", error.message)};
}

Exit report_recent_backup(const std::string& cluster, const RecentBackup& found, bool is_json,
                          nlohmann::json& all) {
  const bool is_ok = found.outcome == RecentBackup::Outcome::kOk;
  const bool has_failed = found.outcome == RecentBackup::Outcome::kFailed;
  const char* const result = is_ok ? "ok" : has_failed ? "failed" : "unknown";
  const auto seconds = std::chrono::duration<double>(found.age.value_or(Duration(0))).count();
  all.push_back({{"cluster", cluster},
                 {"result", result},
                 {"summary", found.summary},
                 {"backup", found.backup.empty() ? nlohmann::json() : nlohmann::json(found.backup)},
                 {"age_seconds", found.age ? nlohmann::json(seconds) : nlohmann::json()}});
  if (!is_json)
    fmt::print("{}\n", printable_line(fmt::format("{}: {}: {}", cluster, result, found.summary)));
  return is_ok ? Exit::kOk : has_failed ? Exit::kFailed : Exit::kUnknown;
}

backup::WatchedBackups scan_watched(const BackupRequest& request, backup::Job& job,
                                    const app::ClusterSettings& cluster) {
  backup::RevisionHistory revisions;
  std::vector<std::string> warnings;
  const auto view = inspect_cluster(request.settings, cluster, job.stop(), warnings);
  const auto now = SystemClock{}.now().wall;
  if (const auto revision = view ? alert::common_revision((*view)->observation) : 0; revision > 0)
    revisions.add(now, revision);
  backup::SnapshotDirectory directory(cluster.backup_directory);
  backup::WatchedBackups watched{.directory = cluster.backup_directory};
  // One scan reads a limited number of files.
  while (!watched.is_scanned && !job.stop()) {
    watched.newest = directory.scan(now, revisions);
    watched.is_scanned = watched.newest.last || watched.newest.none_since;
  }
  return watched;
}

// A running monitor knows when the cluster had which revision, so it dates the data more exactly.
backup::WatchedBackups find_watched(const BackupRequest& request, backup::Job& job,
                                    const app::ClusterSettings& cluster) {
  const auto& start = *request.start_up;
  const auto monitor =
      MonitorClient::from({.timeout = std::chrono::seconds(3)}, {.settings = start.loaded.settings},
                          start.request.environment);
  if (monitor) {
    const auto known = ask_for_backups(*monitor, cluster.name);
    const auto watched = known ? known->page.watched : std::nullopt;
    if (watched && watched->is_scanned && watched->directory == cluster.backup_directory)
      return *watched;
  }
  return scan_watched(request, job, cluster);
}

Result<RecentBackup> check_storage(const BackupRequest& request, backup::Job& job,
                                   const app::ClusterSettings& cluster) {
  backup::BackupsPage page;
  if (job.settings().is_configured()) {
    ETCDMON_TRY(auto archive, backup::Archive::open(job));
    page.location = archive.location();
    ETCDMON_TRY(page.backups, archive.list_own_backups({}));
    page.unread = archive.describe_unreadable_records();
  }
  const auto judge = [&](const std::optional<backup::Verification>& test) {
    return find_recent_backup(page, request.max_age, SystemClock{}.now().wall, test);
  };
  if (cluster.backup_directory.empty() || judge({}).outcome == RecentBackup::Outcome::kOk)
    return judge({});
  page.watched = find_watched(request, job, cluster);
  const auto& newest = page.watched->newest;
  if (!newest.last || SystemClock{}.now().wall - *newest.last > request.max_age) return judge({});
  ETCDMON_TRY(const auto tested, backup::verify_file(job, newest.source));
  return judge(tested.result);
}

}  // namespace

Result<Exit> check_backups(const BackupRequest& request) {
  const auto check = [&request](backup::Job& job, const app::ClusterSettings& cluster,
                                nlohmann::json& all) -> Result<Exit> {
    const auto found = check_storage(request, job, cluster);
    if (job.stop()) return job.check().error();
    return report_recent_backup(cluster.name, found ? *found : backups_unknown(found.error()),
                                request.json, all);
  };
  return for_each_cluster(request, check);
}

Result<Exit> check_backups_of_monitor(const MonitorClient& monitor,
                                      const BackupServerOptions& options, Duration max_age) {
  ETCDMON_TRY(const auto clusters, options.clusters(monitor));
  if (clusters.empty()) return command_error("the monitor has no cluster that you may read");
  auto code = Exit::kOk;
  auto all = nlohmann::json::array();
  for (const auto& cluster : clusters) {
    const auto known = ask_for_backups(monitor, cluster);
    const auto found = known ? find_recent_backup(known->page, max_age, SystemClock{}.now().wall)
                             : backups_unknown(known.error());
    const auto own = report_recent_backup(cluster, found, options.output.is_json(), all);
    if (code == Exit::kOk || own == Exit::kFailed) code = own;
  }
  if (options.output.is_json()) print_as_json(all.size() == 1 ? all[0] : all);
  return code;
}

}  // namespace etcdmon::cli

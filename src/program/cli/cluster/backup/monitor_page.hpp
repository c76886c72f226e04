// cli/cluster/backup/monitor_page.hpp: the backups of a cluster, as a running monitor knows them.
#pragma once

#include <string>

#include <nlohmann/json.hpp>

#include "backup/page.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

/// Of `backup list` and `backup check` with --server.
struct BackupServerOptions : QueryOptions {
  ClusterFlag cluster{*this};

  /// The one of --cluster, or all. Errors: those of MonitorClient::get().
  Result<Words> clusters(const MonitorClient& monitor) const;
};

struct MonitorPage {
  backup::BackupsPage page{};
  nlohmann::json document{};
};
/// Errors: those of MonitorClient::get(); kUnavailable: the monitor cannot list its backups.
Result<MonitorPage> ask_for_backups(const MonitorClient& monitor, const std::string& cluster);

Result<Exit> list_backups_of_monitor(const MonitorClient& monitor,
                                     const BackupServerOptions& options);
Result<Exit> check_backups_of_monitor(const MonitorClient& monitor,
                                      const BackupServerOptions& options, Duration max_age);

}  // namespace etcdmon::cli

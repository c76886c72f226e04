// `status`: prints what a running monitor sees, or runs `check` if there is none.
#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"
#include "cli/output/status_text.hpp"
#include "cli/target/monitor_or_cluster.hpp"

namespace etcdmon::cli {

namespace {

Exit exit_code_of_status(const openapi::ClusterStatus& status) {
  const auto& state = status.state;
  return state == "healthy" ? Exit::kOk : state == "unhealthy" ? Exit::kFailed : Exit::kUnknown;
}

// Alerts about trends and backups also fire while a cluster is healthy.
void print_firing_count(const openapi::Clusters& summaries, const std::string& cluster) {
  for (const auto& summary : summaries.clusters) {
    const auto count = summary.alerts_firing.value_or(0);
    if (summary.name != cluster || count == 0) continue;
    fmt::print("\n  {} {} firing: etcd-monitor alerts list --cluster={}\n", count,
               count == 1 ? "alert is" : "alerts are", shell_word(cluster));
  }
}

Result<Exit> print_monitor_status(const MonitorClient& monitor,
                                  const std::vector<std::string>& clusters,
                                  const OutputFlag& output) {
  auto code = Exit::kOk;
  std::vector<openapi::ClusterStatus> all;
  for (const auto& cluster : clusters) {
    ETCDMON_TRY(auto status, monitor.get<openapi::ClusterStatus>("/api/v1/cluster/status?cluster=" +
                                                                 url_escape(cluster)));
    code = std::max(code, exit_code_of_status(status));
    all.push_back(std::move(status));
  }
  if (output.is_json()) {
    print_as_json(all.size() == 1 ? all[0].document() : openapi::documents_of(all));
    return code;
  }
  ETCDMON_TRY(const auto summaries, monitor.get<openapi::Clusters>("/api/v1/clusters"));
  for (const auto& status : all) {
    fmt::print("{}", cluster_status_text(status, SystemClock{}.now().wall));
    const auto query = "?cluster=" + url_escape(status.cluster);
    ETCDMON_TRY(const auto members,
                monitor.get<openapi::Members>("/api/v1/cluster/members" + query));
    ETCDMON_TRY(const auto metrics,
                monitor.get<openapi::CurrentMetrics>("/api/v1/metrics/current" + query));
    fmt::print("{}", member_load_text(members, metrics));
    print_firing_count(summaries, status.cluster);
    fmt::print("\n");
  }
  fmt::print("Monitor: {}\n", monitor.shown_url());
  return code;
}

Result<Exit> print_status(const EitherQueryOptions& options) {
  return ask_either(options, print_monitor_status, check_command());
}

}  // namespace

Command status_command() {
  return {.name = "status",
          .summary = "print the state, its cause and the next step",
          .action = print_status,
          .about =
              "Prints each cluster's state, cause, next step and members, as a running monitor "
              "sees them.\nWith --endpoints, or if no monitor is specified and none is running on "
              "this machine, it runs `check` instead\nand takes the flags of `check`.\n\nExit code "
              "0: healthy; 1: unhealthy; 2: unknown, or invalid flags.",
          .examples =
              "  etcd-monitor status\n"
              "  etcd-monitor status --cluster=prod -o json\n"
              "  etcd-monitor status --endpoints=localhost:2379\n",
          .variant = with_endpoints<check_command>,
          .on_error = Exit::kUnknown};
}

}  // namespace etcdmon::cli

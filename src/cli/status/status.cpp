// `status`: prints what a running monitor sees, or runs `check` if there is none.
#include <algorithm>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "cli/command/command.hpp"
#include "cli/output/json.hpp"
#include "cli/output/status_text.hpp"
#include "cli/target/monitor_or_cluster.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

Usage status_usage() {
  return {
      .line = "etcd-monitor status [flags]",
      .about =
          "Prints each cluster's state, cause, next step and members, as a running monitor "
          "sees them.\nWith --endpoints, or if no monitor is specified and none is running on this "
          "machine, it runs `check` instead\nand takes the flags of `check`.\n\nExit code 0: "
          "healthy; 1: unhealthy; 2: unknown, or invalid flags.",
      .examples =
          "  etcd-monitor status\n"
          "  etcd-monitor status --cluster=prod -o json\n"
          "  etcd-monitor status --endpoints=localhost:2379\n"};
}

int exit_code_of_status(const json& status) {
  const auto state = json_text_of(status, "state");
  return state == "healthy" ? kOk : state == "unhealthy" ? kUnhealthy : kUsage;
}

// Alerts about trends and backups also fire while a cluster is healthy.
void print_firing_count(const json& summaries, const std::string& cluster) {
  for (const auto& summary : summaries.value("clusters", json::array())) {
    const auto count = summary.value("alerts_firing", 0);
    if (json_text_of(summary, "name") != cluster || count == 0) continue;
    fmt::print("\n  {} {} firing: etcd-monitor alerts list --cluster={}\n", count,
               count == 1 ? "alert is" : "alerts are", shell_word(cluster));
  }
}

Result<int> print_monitor_status(const MonitorClient& monitor,
                                 const std::vector<std::string>& clusters,
                                 const config::ParsedFlags& flags) {
  int code = kOk;
  json all = json::array();
  for (const auto& cluster : clusters) {
    ETCDMON_TRY(auto status, monitor.get("/api/v1/cluster/status?cluster=" + url_escape(cluster)));
    code = std::max(code, exit_code_of_status(status));
    all.push_back(std::move(status));
  }
  if (wants_json(flags)) {
    print_as_json(all.size() == 1 ? all[0] : all);
    return code;
  }
  ETCDMON_TRY(const auto summaries, monitor.get("/api/v1/clusters"));
  for (const auto& status : all) {
    fmt::print("{}", cluster_status_text(status, SystemClock{}.now().wall));
    const auto cluster = status.value("cluster", "");
    const auto query = "?cluster=" + url_escape(cluster);
    ETCDMON_TRY(const auto members, monitor.get("/api/v1/cluster/members" + query));
    ETCDMON_TRY(const auto metrics, monitor.get("/api/v1/metrics/current" + query));
    fmt::print("{}", member_load_text(members, metrics));
    print_firing_count(summaries, cluster);
    fmt::print("\n");
  }
  fmt::print("Monitor: {}\n", monitor.shown_url());
  return code;
}

}  // namespace

int run_status(const std::vector<std::string>& arguments) {
  return run_with_monitor_or_cluster({.usage = status_usage(),
                                      .no_answer = kUsage,
                                      .ask_monitor = &print_monitor_status,
                                      .ask_cluster = &run_check},
                                     arguments);
}

}  // namespace etcdmon::cli

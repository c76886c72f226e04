// `status`: prints what a running monitor sees, or runs `check` if there is none.
#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/status_text.hpp"
#include "cli/output/style.hpp"
#include "cli/status/follow_up.hpp"
#include "cli/target/monitor_or_cluster.hpp"

namespace etcdmon::cli {

namespace {

struct StatusOptions : EitherQueryOptions {
  AllFlag all{*this, "every finding and its evidence, and the number of alerts"};
};

Exit exit_code_of_status(const openapi::ClusterStatus& status) {
  const auto& state = status.state;
  return state == "healthy" ? Exit::kOk : state == "unhealthy" ? Exit::kFailed : Exit::kUnknown;
}

// Alerts about trends and backups also fire while a cluster is healthy.
void print_firing_count(const openapi::Clusters& summaries, const std::string& cluster,
                        const std::string& flags) {
  for (const auto& summary : summaries.clusters) {
    const auto count = summary.alerts_firing.value_or(0);
    if (summary.name != cluster || count == 0) continue;
    fmt::print("\n  {} {} firing: etcd-monitor alerts list --cluster={}{}\n", count,
               count == 1 ? "alert is" : "alerts are", shell_word(cluster), flags);
  }
}

void print_unchecked_certificates(const openapi::Members& members) {
  for (const auto& member : members.members) {
    if (member.peer_certificate_error.empty()) continue;
    fmt::print("  Not checked: the peer certificate of {} ({}).\n", printable_line(member.name),
               printable_line(member.peer_certificate_error));
  }
}

// The alert about a channel fires only after minutes, and may depend on that very channel. A role
// that is limited to some clusters may not see the channels.
std::string failing_channels_text(const MonitorClient& monitor) {
  const auto all =
      monitor.get<openapi::Channels>("/api/v1/alerts/channels").value_or(openapi::Channels());
  std::string text;
  for (const auto& each : all.channels) {
    if (!each.failing_since) continue;
    text += fmt::format("Notifications to {} are failing (first failure {}): {}\n", each.channel,
                        relative_time(each.failing_since), each.last_error);
  }
  return text;
}

// The clusters can be healthy while the monitor itself needs attention.
std::string monitor_problems_text(const MonitorClient& monitor) {
  const auto own =
      monitor.get<openapi::Alerts>(fmt::format("/api/v1/alerts?cluster={}", alert::kThisMonitor))
          .value_or(openapi::Alerts());
  auto text = failing_channels_text(monitor);
  for (const auto& each : own.alerts) {
    if (each.state == "firing" && alert::is_about_monitor(each.rule) &&
        each.rule != alert::kChannelBroken)
      text += prose("", printable_line(each.summary), 0);
  }
  return text;
}

Result<Exit> print_monitor_status(const MonitorClient& monitor,
                                  const std::vector<std::string>& clusters,
                                  const StatusOptions& options) {
  auto code = Exit::kOk;
  std::vector<openapi::ClusterStatus> all;
  for (const auto& cluster : clusters) {
    ETCDMON_TRY(auto status, monitor.get<openapi::ClusterStatus>("/api/v1/cluster/status?cluster=" +
                                                                 url_escape(cluster)));
    code = std::max(code, exit_code_of_status(status));
    all.push_back(std::move(status));
  }
  if (options.output.is_json()) {
    print_as_json(all.size() == 1 ? all[0].document() : openapi::documents_of(all));
    fmt::print(stderr, "{}", monitor_problems_text(monitor));
    return code;
  }
  ETCDMON_TRY(const auto summaries, monitor.get<openapi::Clusters>("/api/v1/clusters"));
  const auto flags = flags_to_reach_monitor(options.given);
  const auto detail = options.all.detail();
  for (const auto& status : all) {
    if (&status != &all.front()) fmt::print("\n");
    const auto query = "?cluster=" + url_escape(status.cluster);
    // The state is worth printing even without the alerts.
    const auto alerts =
        monitor.get<openapi::Alerts>("/api/v1/alerts" + query).value_or(openapi::Alerts());
    fmt::print("{}", cluster_status_text(status, SystemClock{}.now().wall, detail, alerts));
    ETCDMON_TRY(const auto members,
                monitor.get<openapi::Members>("/api/v1/cluster/members" + query));
    ETCDMON_TRY(const auto metrics,
                monitor.get<openapi::CurrentMetrics>("/api/v1/metrics/current" + query));
    fmt::print("{}", member_load_text(members, metrics, detail));
    if (options.all) print_unchecked_certificates(members);
    if (options.all) print_firing_count(summaries, status.cluster, flags);
  }
  auto footer = options.all ? fmt::format("Monitor: {}\n", monitor.shown_url()) : std::string();
  // The state is printed, so a failure here must not change the exit code. An abbreviated id is
  // looked up in the same list.
  const auto known = monitor.get<openapi::Incidents>("/api/v1/incidents?limit=1000")
                         .value_or(openapi::Incidents());
  footer += monitor_problems_text(monitor);
  footer += follow_up_text(choose_follow_up(all, known.incidents, flags));
  if (!footer.empty()) fmt::print("\n{}", footer);
  return code;
}

// `advice`: how to get the rest.
Result<Exit> print_public_status(const MonitorClient& monitor, const std::string& advice,
                                 const StatusOptions& options) {
  ETCDMON_TRY(const auto health, monitor.get<openapi::Health>("/health"));
  Words clusters;
  for (const auto& cluster : health.clusters) clusters.push_back(cluster.name);
  if (const auto* const wanted = options.chosen_cluster()) {
    ETCDMON_TRY(const auto index, select_cluster(clusters, wanted));
    clusters = {clusters[index]};
  }
  auto code = clusters.empty() ? Exit::kUnknown : Exit::kOk;
  std::vector<openapi::ClusterStatus> all;
  for (const auto& cluster : clusters) {
    const auto query = "?cluster=" + url_escape(cluster);
    ETCDMON_TRY(auto status, monitor.get<openapi::ClusterStatus>("/api/v1/cluster/status" + query));
    code = std::max(code, exit_code_of_status(status));
    if (!options.output.is_json()) {
      ETCDMON_TRY(const auto metrics,
                  monitor.get<openapi::CurrentMetrics>("/api/v1/metrics/current" + query));
      fmt::print("{}\n", public_status_text(status, metrics));
    }
    all.push_back(std::move(status));
  }
  if (options.output.is_json())
    print_as_json(all.size() == 1 ? all[0].document() : openapi::documents_of(all));
  fmt::print(options.output.is_json() ? stderr : stdout, "For alerts, causes and next steps, {}\n",
             advice);
  return code;
}

Command direct_status_command() {
  auto command = status_command();
  command.action = check_command().action;
  command.skips_destructors = true;
  return command;
}

Result<Exit> print_status(const StatusOptions& options) {
  const auto ask_monitor = [&options](const MonitorClient& monitor, const Words& clusters,
                                      const EitherQueryOptions& /*shared*/) {
    return print_monitor_status(monitor, clusters, options);
  };
  auto exit = ask_either(options, ask_monitor, direct_status_command());
  if (exit || exit.error().code != ErrorCode::kPermissionDenied) return exit;
  ETCDMON_TRY(const auto monitor, options.connect());
  const auto advice = monitor.local_command_advice();
  return advice.empty() ? exit : print_public_status(monitor, advice, options);
}

}  // namespace

Command status_command() {
  return {.name = "status",
          .summary = "start here: print the state, its cause and the next step",
          .action = print_status,
          .about =
              "Start here. Prints each cluster's state, cause, next step and members, and ends "
              "with the command that goes deeper.\n"
              "It asks a running monitor. With --endpoints, or if no monitor is specified and none "
              "is running on this machine, it checks etcd directly and takes the flags of "
              "`check`.\n\nExit code 0: healthy; 1: unhealthy; 2: unknown, or invalid flags.",
          .examples =
              "  etcd-monitor status\n"
              "  etcd-monitor status --all\n"
              "  etcd-monitor status --cluster=prod -o json\n"
              "  etcd-monitor status --endpoints=localhost:2379\n",
          .variant = with_endpoints<direct_status_command>,
          .on_error = Exit::kUnknown};
}

}  // namespace etcdmon::cli

// `member list`: the members as a running monitor sees them, or as they answer now.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <thread>

#include <fmt/format.h>

#include "base/units.hpp"
#include "cli/command/command.hpp"
#include "cli/output/incident_text.hpp"
#include "cli/output/json.hpp"
#include "cli/output/output.hpp"
#include "cli/output/status_text.hpp"
#include "cli/target/monitor_or_cluster.hpp"
#include "cli/target/target.hpp"
#include "top/local_monitor.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

Usage member_list_usage() {
  return {.line = "etcd-monitor member list [flags]",
          .about =
              "Lists the members with their role and state, as a running monitor sees them. With "
              "--endpoints, or if\nno monitor is specified and none is running on this machine, it "
              "queries the members directly, using the connection\nflags of `check`. It also works "
              "without "
              "quorum.\n\nExit code 0: done; 1: the members are unknown; 2: invalid flags.",
          .examples =
              "  etcd-monitor member list --cluster=prod\n"
              "  etcd-monitor member list --endpoints=localhost:2379 -o json\n",
          .settings = {"Connection"}};
}

// An empty list would look like a cluster without members.
Result<int> print_member_pages(const top::FetchPage& fetch,
                               const std::vector<std::string>& clusters,
                               const config::ParsedFlags& flags) {
  int code = kOk;
  json pages = json::array();
  for (const auto& cluster : clusters) {
    ETCDMON_TRY(auto page, fetch({.page = "cluster/members", .cluster = cluster}));
    const auto members = page.value("members", json::array());
    // An endpoint that has never answered is listed without an id.
    if (std::ranges::all_of(
            members, [](const json& each) { return json_text_of(each, "id_hex").empty(); })) {
      ETCDMON_TRY(const auto status, fetch({.page = "cluster/status", .cluster = cluster}));
      const auto verdicts = status.value("verdicts", json::array());
      const auto why = verdicts.empty() ? cli::headline_text(status, SystemClock{}.now().wall)
                                        : json_text_of(verdicts.front(), "summary");
      const auto next = json_text_of(status.value("next", json()), "text");
      code = report_failure(
          {ErrorCode::kUnavailable, fmt::format("the members of {} are unknown. {}{}{}", cluster,
                                                why, next.empty() ? "" : "\n", next)});
    }
    pages.push_back(std::move(page));
  }
  if (wants_json(flags))
    print_as_json(pages.size() == 1 ? pages[0] : pages);
  else if (code == kOk || pages.size() > 1)
    fmt::print("{}", member_table_text(pages));
  return code;
}

Result<int> list_members_of_monitor(const MonitorClient& monitor,
                                    const std::vector<std::string>& clusters,
                                    const config::ParsedFlags& flags) {
  const top::FetchPage fetch = [&monitor](const top::PageRequest& request) {
    return monitor.get(
        fmt::format("/api/v1/{}?cluster={}", request.page, url_escape(request.cluster)));
  };
  return print_member_pages(fetch, clusters, flags);
}

void await_first_health_check(const top::FetchPage& fetch, const std::string& cluster,
                              std::chrono::steady_clock::time_point deadline) {
  while (std::chrono::steady_clock::now() < deadline) {
    const auto status = fetch({.page = "cluster/status", .cluster = cluster});
    if (!status || (json_text_of(*status, "state") != "unknown" &&
                    !json_text_of(*status, "last_check").empty()))
      return;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
}

Result<int> list_members_of_settings(app::Loaded& loaded) {
  auto& settings = loaded.settings;
  const auto* const given = loaded.flags.last("timeout");
  const auto timeout = parse_duration(given == nullptr ? "6s" : *given);
  if (!timeout) return with_context(timeout.error(), "--timeout");
  if (const auto* const wanted = loaded.flags.last("cluster")) {
    ETCDMON_TRY(const auto index, select_cluster(settings, wanted));
    settings.clusters = std::vector{settings.clusters[index]};
  }
  settings.monitoring.latency_probe = false;
  ETCDMON_TRY(const auto fetch, top::monitor_endpoints(settings, Logger()));
  const auto deadline = std::chrono::steady_clock::now() + *timeout;
  std::vector<std::string> names;
  for (const auto& cluster : settings.clusters) {
    await_first_health_check(fetch, cluster.name, deadline);
    names.push_back(cluster.name);
  }
  return print_member_pages(fetch, names, loaded.flags);
}

int list_members_directly(const std::vector<std::string>& arguments) {
  auto flags = cluster_and_output_flags();
  flags.push_back({"timeout", "duration", "Maximum time to wait for members.", "6s", "", "Output"});
  auto [start, exit] =
      start_up(arguments, member_list_usage(), std::move(flags), true, &check_output_flag);
  if (!start) return exit;
  const auto code = list_members_of_settings(start->loaded);
  // The thread of monitor_endpoints() is still running.
  std::_Exit(finish_output(code ? *code : report_failure(code.error())));
}

}  // namespace

int run_member_list(const std::vector<std::string>& arguments) {
  return run_with_monitor_or_cluster({.usage = member_list_usage(),
                                      .arguments = 1,
                                      .ask_monitor = &list_members_of_monitor,
                                      .ask_cluster = &list_members_directly},
                                     arguments);
}

}  // namespace etcdmon::cli

// `member list`: the members as a running monitor sees them, or as they answer now.
#include "cli/cluster/member_list.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include <fmt/format.h>

#include "base/units.hpp"
#include "cli/output/incident_text.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/status_text.hpp"
#include "cli/target/monitor_or_cluster.hpp"
#include "cli/target/target.hpp"
#include "model/texts.hpp"
#include "top/local_monitor.hpp"

namespace etcdmon::cli {

namespace {

// Proving that a silent member is down takes several seconds, and is the job of `check`.
constexpr std::chrono::seconds kSilentMemberPatience{1};

struct DirectListOptions : PrintOptions {
  SettingsFlags connection{*this, {"Connection"}};
  ClusterFlag cluster{*this};
  Flag<Duration> timeout{*this,
                         {"timeout", "duration",
                          "Maximum time to wait for members. Unless it is given, a silent member "
                          "gets only 1s if another one responds.",
                          "6s"},
                         parse_duration};
};

Result<openapi::ClusterStatus> fetch_status(const top::FetchPage& fetch,
                                            const std::string& cluster) {
  return openapi::read_result<openapi::ClusterStatus>(
      fetch({.page = "cluster/status", .cluster = cluster}));
}

void warn_about_other_clusters(const top::FetchPage& fetch, const std::string& cluster) {
  const auto status = fetch_status(fetch, cluster);
  if (!status) return;
  const auto found = std::ranges::find_if(
      status->verdicts, [](const auto& each) { return each.check == "ClusterIdMismatch"; });
  if (found != status->verdicts.end())
    print_warning("this list is of only one cluster. {}", found->summary);
}

// An empty list would look like a cluster without members.
Result<Exit> print_member_pages(const top::FetchPage& fetch,
                                const std::vector<std::string>& clusters,
                                const OutputFlag& output) {
  auto code = Exit::kOk;
  std::vector<openapi::Members> pages;
  for (const auto& cluster : clusters) {
    ETCDMON_TRY(auto page, openapi::read_result<openapi::Members>(
                               fetch({.page = "cluster/members", .cluster = cluster})));
    // An endpoint that has never answered is listed without an id.
    if (std::ranges::all_of(page.members, [](const auto& each) { return each.id_hex.empty(); })) {
      ETCDMON_TRY(const auto status, fetch_status(fetch, cluster));
      const auto why = status.verdicts.empty() ? cli::headline_text(status.headline)
                                               : status.verdicts.front().summary;
      const auto& next = status.next.text;
      print_warning("the members of {} are unknown. {}{}{}", cluster, why, next.empty() ? "" : "\n",
                    next);
      code = Exit::kFailed;
    } else {
      warn_about_other_clusters(fetch, cluster);
    }
    pages.push_back(std::move(page));
  }
  if (output.is_json())
    print_as_json(pages.size() == 1 ? pages[0].document() : openapi::documents_of(pages));
  else if (code == Exit::kOk || pages.size() > 1)
    fmt::print("{}", member_table_text(pages));
  return code;
}

Result<Exit> list_members_of_monitor(const MonitorClient& monitor,
                                     const std::vector<std::string>& clusters,
                                     const EitherQueryOptions& options) {
  const top::FetchPage fetch = [&monitor](const top::PageRequest& request) {
    return monitor.get(
        fmt::format("/api/v1/{}?cluster={}", request.page, url_escape(request.cluster)));
  };
  return print_member_pages(fetch, clusters, options.output);
}

// The listed members that have not responded, if others have.
Words silent_members(const top::FetchPage& fetch, const std::string& cluster) {
  const auto page = openapi::read_result<openapi::Members>(
      fetch({.page = "cluster/members", .cluster = cluster}));
  Words silent;
  if (!page || std::ranges::none_of(page->members, [](const openapi::Member& member) {
        return !member.id_hex.empty() && member.responds == true;
      }))
    return silent;
  for (const auto& member : page->members) {
    if (member.state == "unknown" && member.last_pulse.ok != true) silent.push_back(member.name);
  }
  return silent;
}

// From `patience_ends`, it does not wait for silent members.
void await_first_health_check(const top::FetchPage& fetch, const std::string& cluster,
                              SteadyTime patience_ends, Deadline deadline) {
  while (std::chrono::steady_clock::now() < deadline) {
    const auto status = fetch_status(fetch, cluster);
    if (!status || (status->state != "unknown" && status->last_check)) return;
    if (std::chrono::steady_clock::now() >= patience_ends) {
      if (const auto silent = silent_members(fetch, cluster); !silent.empty()) {
        print_warning(
            "no response from {} of {} within {}. To find the cause, run `etcd-monitor check` "
            "with the same connection flags",
            model::join_names(silent), cluster, human_duration(kSilentMemberPatience));
        return;
      }
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
}

Result<Exit> list_members_of_settings(DirectListOptions& options) {
  auto& settings = options.start.loaded.settings;
  if (const auto* const wanted = options.chosen_cluster()) {
    ETCDMON_TRY(const auto index, select_cluster(settings, wanted));
    settings.clusters = std::vector{settings.clusters[index]};
  }
  settings.monitoring.latency_probe = false;
  ETCDMON_TRY(const auto fetch, top::monitor_endpoints(settings, Logger()));
  const auto begun = std::chrono::steady_clock::now();
  const auto deadline = begun + *options.timeout;
  const auto patience_ends = options.timeout.is_given() ? deadline : begun + kSilentMemberPatience;
  std::vector<std::string> names;
  for (const auto& cluster : settings.clusters) {
    await_first_health_check(fetch, cluster.name, patience_ends, deadline);
    names.push_back(cluster.name);
  }
  return print_member_pages(fetch, names, options.output);
}

Command direct_list_command() {
  auto command = member_list_command();
  command.action = list_members_of_settings;
  command.skips_destructors = true;
  return command;
}

Result<Exit> list_members(const EitherQueryOptions& options) {
  auto direct = direct_list_command();
  direct.name = "member list";
  return ask_either(options, list_members_of_monitor, direct);
}

}  // namespace

Command member_list_command() {
  return {.name = "list",
          .summary = "print the members with their role and state",
          .action = list_members,
          .about =
              "Lists the members with their role and state, as a running monitor sees them. With "
              "--endpoints, or if\nno monitor is specified and none is running on this machine, it "
              "queries the members directly, using the connection\nflags of `check`. It also works "
              "without quorum.\n\nExit code 0: done; 1: the members are unknown; 2: invalid flags.",
          .examples =
              "  etcd-monitor member list --cluster=prod\n"
              "  etcd-monitor member list --endpoints=localhost:2379 -o json\n",
          .variant = with_endpoints<direct_list_command>};
}

}  // namespace etcdmon::cli

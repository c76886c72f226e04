// The default command: the monitor itself.
#include <cstdio>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/daemon/process.hpp"
#include "app/file_check.hpp"
#include "app/settings_check.hpp"
#include "base/printable_text.hpp"
#include "base/standard_streams.hpp"
#include "base/version.hpp"
#include "cli/commands.hpp"
#include "cli/output/output.hpp"

namespace etcdmon::cli {

namespace {

struct RunOptions : Options {
  SettingsFlags all{*this, {kAllSettings}};

  void check(Issues& issues) override {
    std::ranges::move(app::environment_issues(), std::back_inserter(issues));
    if (auto issue = app::empty_file_issue(start.loaded)) issues.push_back(*std::move(issue));
  }
};

// Which clients can use the API.
std::string exposed(const api::ApiSettings& api, std::string_view address) {
  if (api.auth.enabled)
    return "clients must log in or use a token; their roles determine what they can do";
  if (!api.anonymous_role.empty())
    return fmt::format("every client that can reach this port has the role {} (api.anonymous_role)",
                       api.anonymous_role);
  const auto port = address.substr(address.rfind(':') + 1);
  return fmt::format(
      "without a login, clients see only states and figures; to log in, run: etcd-monitor open{}",
      api.port == api::ApiSettings{}.port ? "" : fmt::format(" --api-port={}", port));
}

void print_addresses(const app::Daemon& daemon) {
  std::string text;
  for (const auto& cluster : daemon.settings().clusters) {
    auto sources = cluster.endpoints;
    if (!cluster.discovery_srv.empty())
      sources.push_back("SRV records of " + cluster.discovery_srv);
    text += fmt::format("watching {} ({})\n", cluster.name, fmt::join(sources, ", "));
  }
  const auto url = daemon.api_url();
  text +=
      fmt::format("API on {}://{}  (dashboard: {}/)\n{}\n", url.substr(0, url.find(':')),
                  daemon.api_address(), url, exposed(daemon.settings().api, daemon.api_address()));
  print_notice(text);
}

// Empty: not all members have answered or failed yet.
std::string describe_found_cluster(const model::ClusterView& view) {
  const auto& assessment = view.assessment;
  const auto& members = view.observation.members;
  if (!assessment.healthy || !assessment.leader.leader || !view.observation.last_health_check ||
      view.observation.membership.members.empty())
    return {};
  std::set<std::string> names;
  std::set<std::string> versions;
  for (const auto& member : view.observation.membership.members)
    names.insert(member.name.empty() ? to_hex(member.id) : member.name);
  for (const auto& member : members) {
    if (member.status) versions.insert(member.status->version);
  }
  const auto count = view.observation.membership.members.size();
  return printable_line(fmt::format(
      "found {}: {} member{} ({}), leader {}, etcd {}, {}", view.cluster, count,
      count == 1 ? "" : "s", fmt::join(names, ", "), assessment.leader.name,
      versions.empty() ? "version unknown" : fmt::format("{}", fmt::join(versions, " and ")),
      *assessment.healthy ? "healthy" : "not healthy"));
}

// The alerts for these findings fire only after a minute, too late for a mistyped flag.
std::string describe_failed_access(const model::ClusterView& view) {
  if (!view.conclusion.lead) return {};
  for (const auto& verdict : view.assessment.verdicts) {
    const bool is_access = verdict.check == model::Check::kEndpointUnusable ||
                           verdict.check == model::Check::kNotAuthorised;
    if (!is_access || model::name_of(verdict.check) != view.conclusion.lead->rule) continue;
    const auto& advice = view.conclusion.lead->advice;
    return fmt::format("{}\n  Next: {}{}{}", printable_line(verdict.summary), advice.text,
                       advice.command.empty() ? "" : "\n    ", advice.command);
  }
  return {};
}

// Prints once for each cluster what the monitor has found, and why it cannot connect or log in.
Task<> report_first_contact(const app::Daemon& daemon) {
  std::map<std::string, bool> failure_printed;
  for (const auto& cluster : daemon.settings().clusters) failure_printed[cluster.name] = false;
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (!failure_printed.empty() && std::chrono::steady_clock::now() < end) {
    co_await async::sleep_for(std::chrono::milliseconds(250));
    for (auto each = failure_printed.begin(); each != failure_printed.end();) {
      const auto view = daemon.view(each->first);
      const auto failure = view && !each->second ? describe_failed_access(*view) : std::string();
      const auto found = view ? describe_found_cluster(*view) : std::string();
      if (!found.empty()) print_notice(found + "\n");
      if (!failure.empty()) print_notice(failure + "\n");
      each->second = each->second || !failure.empty();
      each = found.empty() ? std::next(each) : failure_printed.erase(each);
    }
  }
}

Result<Exit> run_daemon(RunOptions& options) {
  auto& [request, loaded] = options.start;
  print_notices_as_log(loaded.settings.logging.format);
  for (auto& error : service_errors(loaded.settings)) loaded.warnings.push_back(std::move(error));
  for (auto& warning : unused_channel_warnings(loaded.settings))
    loaded.warnings.push_back(std::move(warning));
  const auto& logging = loaded.settings.logging;
  queue_standard_streams(logging.format);
  const Logger logger(log::stderr_sink(logging.level, logging.format));
  logger.info("starting etcd-monitor", {{"version", version()}});
  Loop loop(1);
  async::TaskScope first_contact(loop.get_executor(), logger);
  const auto on_started = [&first_contact](const app::Daemon& daemon) {
    print_addresses(daemon);
    first_contact.spawn("first contact", report_first_contact(daemon));
  };
  app::ProcessOptions process{.request = std::move(request),
                              .loaded = std::move(loaded),
                              .on_started = on_started,
                              .on_stopped = [&first_contact] { return first_contact.close(); }};
  return Exit{run_process(loop, std::move(process), logger)};
}

std::optional<Command> benchmark_instead(const config::ParsedFlags& given) {
  return given.is_on("run-benchmark") ? std::optional(bench_command()) : std::nullopt;
}

}  // namespace

Command run_command() {
  return {
      .name = "run",
      .summary = "monitor clusters and serve the API (the default)",
      .action = run_daemon,
      .about =
          "Monitors etcd clusters from the outside: discovers all members from any endpoint, "
          "reports problems and their causes\nwithin seconds, and serves the results over HTTP.",
      .examples =
          "  etcd-monitor --endpoints=localhost:2379\n"
          "  etcd-monitor --endpoints=https://10.0.0.1:2379 --cacert=ca.pem --cert=client.pem "
          "--key=client-key.pem\n"
          "  etcd-monitor --config=/etc/etcd-monitor/config.yaml\n"
          "  curl -s localhost:8080/api/v1/cluster/status\n",
      .variant = benchmark_instead,
      .has_only_full_help = true};
}

}  // namespace etcdmon::cli

// `check`: checks the cluster once; prints the result and returns an exit code.
#include "cli/status/check.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>

#include <boost/asio/co_spawn.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/cause/diagnosis.hpp"
#include "alert/headline/headline.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "app/cluster_options.hpp"
#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/output.hpp"
#include "cli/output/style.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "config/list.hpp"
#include "etcd/member_connections.hpp"
#include "model/texts.hpp"
#include "prefixes/filling.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using std::chrono::steady_clock;

const Usage& check_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor check [permissions|restore|upgrade] [flags]",
      .about =
          "Checks each configured cluster once and prints the result.\n\npermissions: calls every "
          "RPC that the monitor uses, and prints which ones its etcd users are allowed to call and "
          "how to allow the others.\nrestore: the last step of `backup restore-plan`. Waits for "
          "all members, and "
          "compares the revision and keys with the backup before the usual check.\nupgrade: prints "
          "anything that blocks an etcd upgrade or puts it at risk, and how to fix it.\n\nExit "
          "code 0: healthy (--down: writes would work; permissions: all are allowed; "
          "upgrade: ready); 1: otherwise; 2: unknown.",
      .examples =
          "  etcd-monitor check --endpoints=localhost:2379\n"
          "  etcd-monitor check --endpoints=localhost:2379 -w json\n"
          "  etcd-monitor check --endpoints=localhost:2379 --down=m2,m3\n"
          "  etcd-monitor check upgrade --endpoints=localhost:2379 --to=3.6\n"
          "  etcd-monitor check permissions --endpoints=localhost:2379 --user=monitor "
          "--password-file=/run/secret\n",
      .words = {"permissions", "restore", "upgrade"},
      .settings = {"Connection", "Monitoring", "Alert thresholds", "Logging"}};
  return kUsage;
}

std::vector<config::FlagSpec> check_flags() {
  return {
      {"w", "format", "Output format: simple or json.", "simple", "", "Check"},
      {"write-out", "format", "Same as -w.", "simple", "", "Check"},
      {"timeout", "duration", "Maximum time for the check. restore: 5m.", "15s", "", "Check"},
      {"cluster", "name", "Only this cluster. Default: all configured clusters.", "", "", "Check"},
      {"down", "members",
       "Without a subcommand: print what would still work if these members were down (names or "
       "ids, separated by commas).",
       "", "", "Check"},
      {"revision", "number", "restore: the revision at which the restored cluster started.", "", "",
       "Check"},
      {"keys", "number", "restore: the number of keys in the backup.", "", "", "Check"},
      {"cluster-id", "id", "restore: the id of the restored cluster.", "", "", "Check"},
      {"new-endpoints", "urls",
       "restore: where the restored cluster is, if not at the configured endpoints.", "", "",
       "Check"},
      {"disarm", "", "restore: disarm the alarms carried over from the backup.", "", "", "Check"},
      {"to", "release", "upgrade: the release to upgrade to, such as 3.6 or 3.6.14.", "", "",
       "Check"},
      {"snapshot", "file",
       "upgrade: a snapshot of the cluster, which is searched for removed members. Default: the "
       "newest backup. restore: the restored file, whose hash the members must match.",
       "", "", "Check"}};
}

// What only a running monitor can know.
constexpr std::array kNotChecked{"data", "history", "links"};

// The members that run, but have answered no new connection. Only an older connection would show
// whether they still serve their clients.
std::vector<std::string> members_without_connection(const model::ClusterView& view) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < view.assessment.members.size(); ++i) {
    const auto& member = view.assessment.members[i];
    if (member.state == model::State::kFailing && !view.observation.members[i].connection.last_up)
      names.push_back(member.name);
  }
  return names;
}

void print_not_checked(const model::ClusterView& view) {
  const auto names = members_without_connection(view);
  std::vector<std::string> what;
  if (view.assessment.healthy == true)
    what = {
        "whether the members have the same data, the links between them, and what happened "
        "earlier"};
  if (!names.empty())
    what.push_back(
        fmt::format("whether existing connections to {} still work", model::join_names(names)));
  if (what.empty()) return;
  fmt::print("  Not checked: {}. Use `etcd-monitor status` to get this from a running monitor.\n",
             printable_line(fmt::to_string(fmt::join(what, "; "))));
}

json to_json(const model::Verdict& verdict) {
  return {{"check", model::name_of(verdict.check)},
          {"severity", model::name_of(verdict.severity)},
          {"subject", verdict.subject},
          {"summary", verdict.summary},
          {"detail", verdict.detail}};
}

// The fields of the API's `next`.
json to_json(const std::optional<model::NextStep>& next) {
  if (!next) return {};
  const auto known = [](const std::string& text) { return text.empty() ? json() : json(text); };
  const auto& advice = next->advice;
  return {{"text", advice.text},
          {"host", known(advice.host)},
          {"command", known(advice.command)},
          {"touches", known(advice.touches)},
          {"runbook", alert::runbook_of(next->rule)},
          {"rule", next->rule},
          {"subject", next->subject},
          {"severity", model::name_of(next->severity)}};
}

// The check finds problems that began before it.
model::Headline headline_of(const model::ClusterView& view, WallTime started) {
  constexpr std::string_view kSince = "{since}";
  auto headline = alert::headline_of(view);
  const auto at = headline.impact.find(kSince);
  const bool is_new = headline.tone != model::Tone::kUnknown && headline.since >= started;
  if (at == std::string::npos || !is_new) return headline;
  headline.impact.insert(at + kSince.size(), " or earlier");
  headline.since = started;
  return headline;
}

json to_json(const model::Headline& headline) {
  api::JsonWriter out;
  out.begin_object();
  api::rest::write_headline(out, headline);
  return json::parse(out.end_object().text())["headline"];
}

json to_json(const model::ClusterView& view, const std::vector<SilentServer>& silent,
             WallTime started) {
  const auto& assessment = view.assessment;
  json verdicts = json::array();
  for (const auto& verdict : assessment.verdicts) verdicts.push_back(to_json(verdict));
  json members = json::array();
  for (const auto& member : assessment.members) {
    members.push_back({{"id", to_hex(member.id)},
                       {"name", member.name},
                       {"state", model::name_of(member.state.kind)},
                       {"reach", model::name_of(member.reach)},
                       {"reason", member.reason},
                       {"leader", member.leader}});
  }
  const auto& quorum = assessment.quorum;
  const auto known = [&quorum](int number) {
    return quorum.if_known(number) ? json(number) : json();
  };
  json out = {
      {"cluster", view.cluster},
      {"headline", to_json(headline_of(view, started))},
      {"voters", known(quorum.voters)},
      {"available", known(quorum.available)},
      {"failures_tolerated", known(quorum.failures_tolerated)},
      {"leader", assessment.leader.leader ? json(to_hex(*assessment.leader.leader)) : json()},
      {"members", members},
      {"verdicts", verdicts}};
  out["silent"] = json::array();
  for (const auto& server : silent)
    out["silent"].push_back(
        {{"name", server.name}, {"accepts_connections", server.accepts_connections}});
  out["not_checked"] = kNotChecked;
  if (!members_without_connection(view).empty()) out["not_checked"].push_back("connections");
  out["next"] = to_json(view.next);
  out["cause"] = json::parse(api::rest::cause_json(view));
  out["healthy"] = assessment.healthy ? json(*assessment.healthy) : json();
  return out;
}

void print(const model::Diagnosis& cause) {
  if (!cause.is_known()) return;
  fmt::print("\n  {}: {}\n", model::label_of(cause.certainty), cause.text);
  for (const auto& evidence : cause.evidence) fmt::print("    {}\n", evidence.text);
}

void print(const model::NextStep& next) {
  const auto& advice = next.advice;
  fmt::print("\n  Next: {}\n", advice.text);
  if (advice.command.empty()) return;
  const auto place = advice.host.empty() ? std::string("Run") : "Run on " + advice.host;
  fmt::print("  {} (changes {}):\n", place, advice.touches);
  std::string_view lines = advice.command;
  while (!lines.empty()) {
    const auto end = std::min(lines.find('\n'), lines.size());
    fmt::print("    {}\n", lines.substr(0, end));
    lines.remove_prefix(std::min(end + 1, lines.size()));
  }
}

// Names come from the members.
void print(const model::ClusterView& view, const std::vector<SilentServer>& silent,
           WallTime started) {
  const auto& assessment = view.assessment;
  const auto headline = headline_of(view, started);
  const auto sentences = fmt::format("{} {}", headline.text, headline.impact);
  fmt::print(
      "{}: {}\n", view.cluster,
      coloured(printable_line(with_times(sentences, headline, assessment.at.wall)), headline.tone));
  const auto state = !assessment.healthy   ? "unknown"
                     : *assessment.healthy ? "healthy"
                                           : "UNHEALTHY";
  fmt::print("  {}", state);
  if (assessment.quorum.voters > 0) {
    fmt::print(", {} of {} voting members available, failure tolerance {}",
               assessment.quorum.available, assessment.quorum.voters,
               assessment.quorum.failures_tolerated);
  }
  if (assessment.leader.leader) fmt::print(", leader {}", printable_line(assessment.leader.name));
  if (!view.observation.distribution.empty())
    fmt::print(", run by {}", view.observation.distribution);
  fmt::print("\n");
  for (const auto& verdict : assessment.verdicts) {
    fmt::print("  {:<8} {}: {}\n", model::name_of(verdict.severity), model::name_of(verdict.check),
               printable_line(verdict.summary));
    if (!verdict.detail.empty()) fmt::print("           {}\n", printable_line(verdict.detail));
  }
  for (const auto& server : silent) fmt::print("  {}\n", describe(server));
  print_not_checked(view);
  print(alert::diagnose(alert::symptoms_of(view)));
  if (view.next) print(*view.next);
}

int exit_code_of(const model::ClusterView& view) {
  if (!view.assessment.healthy) return kUsage;
  return *view.assessment.healthy ? kOk : kUnhealthy;
}

// Every endpoint refuses connections or is not etcd, so waiting would not help.
bool has_no_member(const model::ClusterView& view) {
  const auto& endpoints = view.observation.endpoints;
  return view.observation.membership.members.empty() && !endpoints.empty() &&
         std::ranges::all_of(endpoints, [](const auto& endpoint) {
           const auto& error = endpoint.last_error;
           return endpoint.answered.empty() && error && error->cause != Cause::kTimeout &&
                  error->cause != Cause::kUnreachable;
         });
}

// For findings that do not affect health, and for the cause of slowness, which needs a second page
// of metrics.
Duration time_for_details(const model::ClusterView& view) {
  const bool is_slow = std::ranges::any_of(view.observation.members, [](const auto& member) {
    const auto& read = member.linearizable_read;
    return read && read->ok() && read->rtt() > alert::Thresholds{}.max_latency;
  });
  const bool lacks_page = std::ranges::count(view.members, 1U, &model::MemberView::scrapes) > 0;
  return std::chrono::milliseconds(is_slow && lacks_page ? 3'000 : 300);
}

Task<> check_cluster(app::ClusterMonitor& cluster, Deadline deadline, model::ClusterView& result) {
  cluster.start({});
  const auto retry_until = steady_clock::now() + std::chrono::seconds(3);
  auto first_settled = Deadline::max();
  for (auto now = steady_clock::now(); now < deadline; now = steady_clock::now()) {
    const auto& view = cluster.view();
    if (now >= retry_until && has_no_member(*view)) break;
    if (view->assessment.service.settled) {
      first_settled = std::min<Deadline>(first_settled, now);
      if (now - first_settled >= time_for_details(*view)) break;
    }
    co_await async::sleep_for(std::chrono::milliseconds(50));
  }
  result = *cluster.view();
  // The time is over before the cluster is known to be healthy.
  auto& judged = result.assessment;
  if (judged.healthy == true && !judged.service.settled) judged.healthy.reset();
}

// Compacting and defragmenting may free nothing: then the next step names the keys.
Task<> find_filling_keys(app::ClusterMonitor& cluster, Executor executor, net::Resolver& resolver,
                         const app::ClusterSettings& settings, model::ClusterView& result) {
  const auto view = cluster.view();
  auto connection = root_connection(settings);
  if (!connection || !prefixes::needs_filling(*view)) co_return;
  etcd::ClusterConnections connections(executor, resolver, {.connection = *std::move(connection)},
                                       {});
  auto filling = co_await prefixes::find_filling(connections.cluster(), view);
  co_await connections.close();
  if (!filling) co_return;
  cluster.set_filling(*std::move(filling));
  // The view has changed during the read, but only the next one contains the keys.
  const auto version = cluster.view()->version;
  const auto soon = steady_clock::now() + std::chrono::seconds(3);
  while (cluster.view()->version == version && steady_clock::now() < soon)
    co_await async::sleep_for(std::chrono::milliseconds(50));
  result.next = cluster.view()->next;
}

struct CheckedClusters {
  std::vector<std::unique_ptr<app::ClusterMonitor>> clusters;
  net::Resolver resolver;
  collect::Schedule schedule;
  async::TaskScope scope;
  std::vector<std::vector<SilentServer>> silent{};  ///< of each cluster
  std::vector<model::ClusterView> results{};        ///< of each cluster

  explicit CheckedClusters(Loop& loop, const Logger& logger)
      : resolver(loop.get_executor()),
        schedule(loop.get_executor()),
        scope(loop.get_executor(), logger) {}
};

Task<> check_all(CheckedClusters& checked, Loop& loop, const app::Settings& settings,
                 std::chrono::nanoseconds timeout) {
  checked.scope.spawn("schedule", checked.schedule.run());
  std::vector<Task<>> running;
  checked.results.resize(checked.clusters.size());
  for (std::size_t i = 0; i < checked.clusters.size(); ++i)
    running.push_back(
        check_cluster(*checked.clusters[i], steady_clock::now() + timeout, checked.results[i]));
  co_await async::when_all(std::move(running));
  running.clear();
  for (std::size_t i = 0; i < checked.clusters.size(); ++i)
    running.push_back(find_filling_keys(*checked.clusters[i], loop.get_executor(), checked.resolver,
                                        settings.clusters[i], checked.results[i]));
  co_await async::when_all(std::move(running));
  for (const auto& cluster : checked.clusters) {
    auto silent = co_await find_silent_servers(checked.resolver, cluster->view());
    checked.silent.push_back(std::move(silent));
  }
  loop.stop();
}

json to_json(const RestoreResult& result) {
  return {{"succeeded", result.exit == kUsage ? json() : json(result.exit == kOk)},
          {"text", result.text}};
}

// `restore`: becomes a field of the JSON output.
int check_clusters(const app::Settings& settings, const CheckOptions& options, const Logger& logger,
                   const RestoreResult* restore = nullptr) {
  const auto started = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  Loop loop(1);
  // Not stopped properly, since the process ends now.
  auto& checked = *new CheckedClusters(loop, logger);
  for (const auto& cluster : settings.clusters) {
    std::vector<std::string> warnings;
    auto made = cluster_options(settings, cluster, warnings);
    if (!made) {
      fmt::print(stderr, "etcd-monitor: {}\n", made.error().message);
      return kUsage;
    }
    auto& monitoring = made->collect.monitoring;
    monitoring.latency_probe = false;
    // A failed read must be repeated before the timeout.
    monitoring.health_check_interval =
        std::min(monitoring.health_check_interval, app::Milliseconds(5'000));
    checked.clusters.push_back(std::make_unique<app::ClusterMonitor>(
        loop.get_executor(), checked.resolver, checked.schedule, std::move(*made), logger));
  }
  checked.scope.spawn("check", check_all(checked, loop, settings, options.timeout));
  loop.run();
  int code = kOk;
  json all = json::array();
  for (std::size_t i = 0; i < checked.clusters.size(); ++i) {
    const auto& view = checked.results[i];
    if (!options.down.empty()) {
      const auto outlook = print_outlook(view, options.down, options.json_output);
      code = std::max(code, outlook.exit);
      if (!outlook.json.empty()) all.push_back(json::parse(outlook.json));
      continue;
    }
    code = std::max(code, exit_code_of(view));
    if (options.json_output) {
      all.push_back(to_json(view, checked.silent[i], started));
      if (restore != nullptr) all.back()["restore"] = to_json(*restore);
    } else {
      print(view, checked.silent[i], started);
    }
  }
  if (options.json_output && !all.empty())
    fmt::print("{}\n", (all.size() == 1 ? all[0] : all).dump(2));
  return code;
}

// A cluster with the wrong data is not called healthy.
int check_restored_cluster(const app::Settings& settings, const CheckOptions& options,
                           const Logger& logger) {
  const auto* const cluster = find_cluster(settings, nullptr, "check");
  if (cluster == nullptr) return kUsage;
  const auto result = check_restore(*cluster, *options.restored, options.timeout);
  if (!options.json_output) fmt::print("{}: {}\n", cluster->name, printable_line(result.text));
  if (result.exit != kUnhealthy) {
    const int health = check_clusters(settings, options, logger, &result);
    return health == kOk ? result.exit : health;
  }
  if (options.json_output)
    fmt::print("{}\n", json{{"cluster", cluster->name}, {"restore", to_json(result)}}.dump(2));
  return kUnhealthy;
}

std::vector<config::Issue> check_subcommand_flags(const config::ParsedFlags& flags) {
  constexpr std::array kOnlySome{SubcommandFlag{"down", "check"},
                                 SubcommandFlag{"to", "upgrade"},
                                 SubcommandFlag{"snapshot", "upgrade, restore"},
                                 SubcommandFlag{"disarm", "restore"},
                                 SubcommandFlag{"new-endpoints", "restore"},
                                 SubcommandFlag{"revision", "restore"},
                                 SubcommandFlag{"keys", "restore"},
                                 SubcommandFlag{"cluster-id", "restore"}};
  return ignored_flags(flags, flags.arguments.empty() ? "check" : flags.arguments[0], kOnlySome);
}

// Prints an error and returns nullopt if a value is invalid.
std::optional<CheckOptions> parse_check_options(const config::ParsedFlags& flags) {
  CheckOptions options;
  const auto* format = flags.last("w") != nullptr ? flags.last("w") : flags.last("write-out");
  if (format != nullptr && *format != "simple" && *format != "json") {
    fmt::print(stderr, "etcd-monitor check: -o: unknown format \"{}\"; use simple or json\n",
               *format);
    return std::nullopt;
  }
  options.json_output = format != nullptr && *format == "json";
  if (!flags.arguments.empty() && flags.arguments[0] == "restore") {
    const auto restored = parse_restored_state(flags);
    if (!restored) {
      fmt::print(stderr, "etcd-monitor check: {}\n", restored.error().message);
      return std::nullopt;
    }
    options.restored = *restored;
    // A kubelet may need minutes to start etcd.
    options.timeout = std::chrono::minutes(5);
  }
  if (const auto* timeout = flags.last("timeout")) {
    const auto parsed = parse_duration(*timeout);
    if (!parsed || parsed->count() <= 0) {
      fmt::print(stderr, "etcd-monitor check: --timeout: {}\n",
                 parsed ? "must be greater than 0" : parsed.error().message);
      return std::nullopt;
    }
    options.timeout = *parsed;
  }
  if (const auto* down = flags.last("down")) {
    options.down = config::split_list(*down);
    if (options.down.empty()) {
      fmt::print(
          stderr,
          "etcd-monitor check: --down: is empty; specify the members, for example --down=m2,m3\n");
      return std::nullopt;
    }
  }
  if (const auto* to = flags.last("to")) options.to = *to;
  if (const auto* snapshot = flags.last("snapshot")) options.snapshot = *snapshot;
  return options;
}

}  // namespace

int run_check(const std::vector<std::string>& arguments) {
  auto [start, exit] =
      start_up(arguments, check_usage(), check_flags(), true, &check_subcommand_flags);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto options = parse_check_options(flags);
  if (!options) return kUsage;
  const auto& words = flags.arguments;
  const auto subcommand = words.empty() ? std::string() : words[0];
  const bool is_known = words.empty() || std::ranges::count(check_usage().words, subcommand) > 0;
  if (words.size() > 1 || !is_known) {
    fmt::print(stderr,
               "etcd-monitor check: unknown argument \"{}\"; use `check`, `check permissions`, "
               "`check restore` or "
               "`check upgrade`\n",
               words.back());
    return kUsage;
  }
  auto& settings = start->loaded.settings;
  if (const auto* const name = flags.last("cluster")) {
    const auto* const chosen = find_cluster(settings, name, "check");
    if (chosen == nullptr) return kUsage;
    settings.clusters = std::vector{*chosen};
  }
  if (const auto* const endpoints = flags.last("new-endpoints")) {
    for (auto& cluster : settings.clusters) {
      cluster.endpoints = config::split_list(*endpoints);
      cluster.discovery_srv.clear();
      cluster.known = {};
    }
  }
  const auto level =
      flags.last("log-level") == nullptr ? log::Level::kError : settings.logging.level;
  const auto logger = Logger(log::stderr_sink(level, settings.logging.format));
  const int code = subcommand == "permissions" ? check_permissions(settings, *options)
                   : subcommand == "restore"   ? check_restored_cluster(settings, *options, logger)
                   : subcommand == "upgrade"   ? check_upgrade(settings, *options)
                                               : check_clusters(settings, *options, logger);
  std::_Exit(finish_output(code));
}

}  // namespace etcdmon::cli

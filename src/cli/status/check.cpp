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
#include "base/units.hpp"
#include "cli/commands.hpp"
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

Result<Words> names_of_members(const std::string& text) {
  auto names = config::split_list(text);
  if (names.empty()) return usage_error("is empty; specify the members, for example --down=m2,m3");
  return names;
}

Result<ClusterId> hexadecimal_id(const std::string& text) {
  if (const auto id = parse_hex(text)) return ClusterId{*id};
  return usage_error("\"{}\" is not a hexadecimal id", text);
}

struct CheckHealthOptions : CheckOptions {
  Flag<Words> down{*this,
                   {"down", "members",
                    "Print what would still work if these members were down (names or ids, "
                    "separated by commas)."},
                   names_of_members};
};

struct CheckRestoreOptions : CheckOptions {
  // A kubelet may need minutes to start etcd.
  CheckRestoreOptions() : CheckOptions(std::chrono::minutes(5)) {}

  Flag<std::int64_t> revision{
      *this,
      {"revision", "number", "The revision at which the restored cluster started."},
      number_in<std::int64_t>(0)};
  Flag<std::int64_t> keys{
      *this, {"keys", "number", "The number of keys in the backup."}, number_in<std::int64_t>(0)};
  Flag<ClusterId> cluster_id{
      *this, {"cluster-id", "id", "The id of the restored cluster."}, hexadecimal_id};
  Flag<Words> new_endpoints{*this,
                            {"new-endpoints", "urls",
                             "Where the restored cluster is, if not at the configured endpoints."},
                            config::split_list};
  TextFlag snapshot{*this,
                    {"snapshot", "file", "The restored file, whose hash the members must match."}};
  Switch disarm{*this, "disarm", "Disarm the alarms carried over from the backup."};
};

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

Exit exit_code_of(const model::ClusterView& view) {
  if (!view.assessment.healthy) return Exit::kUnknown;
  return *view.assessment.healthy ? Exit::kOk : Exit::kFailed;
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
  return {{"succeeded", result.exit == Exit::kUnknown ? json() : json(result.exit == Exit::kOk)},
          {"text", result.text}};
}

// `restore`: becomes a field of the JSON output.
Result<Exit> check_clusters(const app::Settings& settings, const CheckOptions& options,
                            const Words& down, const RestoreResult* restore = nullptr) {
  const bool is_verbose = options.given.last("log-level") != nullptr;
  const Logger logger(log::stderr_sink(is_verbose ? settings.logging.level : log::Level::kError,
                                       settings.logging.format));
  const auto started = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  Loop loop(1);
  // Not stopped properly, since the process ends now.
  auto& checked = *new CheckedClusters(loop, logger);
  for (const auto& cluster : settings.clusters) {
    std::vector<std::string> warnings;
    ETCDMON_TRY(auto made, cluster_options(settings, cluster, warnings));
    auto& monitoring = made.collect.monitoring;
    monitoring.latency_probe = false;
    // A failed read must be repeated before the timeout.
    monitoring.health_check_interval =
        std::min(monitoring.health_check_interval, app::Milliseconds(5'000));
    checked.clusters.push_back(std::make_unique<app::ClusterMonitor>(
        loop.get_executor(), checked.resolver, checked.schedule, std::move(made), logger));
  }
  checked.scope.spawn("check", check_all(checked, loop, settings, *options.timeout));
  loop.run();
  auto code = Exit::kOk;
  json all = json::array();
  for (std::size_t i = 0; i < checked.clusters.size(); ++i) {
    const auto& view = checked.results[i];
    if (!down.empty()) {
      const auto outlook = print_outlook(view, down, options.output.is_json());
      code = std::max(code, outlook.exit);
      if (!outlook.json.empty()) all.push_back(json::parse(outlook.json));
      continue;
    }
    code = std::max(code, exit_code_of(view));
    if (options.output.is_json()) {
      all.push_back(to_json(view, checked.silent[i], started));
      if (restore != nullptr) all.back()["restore"] = to_json(*restore);
    } else {
      print(view, checked.silent[i], started);
    }
  }
  if (options.output.is_json() && !all.empty())
    fmt::print("{}\n", (all.size() == 1 ? all[0] : all).dump(2));
  return code;
}

// A cluster with the wrong data is not called healthy.
Result<Exit> check_restored_cluster(const CheckRestoreOptions& options) {
  for (const auto* const flag : {&options.revision, &options.keys})
    if (!flag->is_given())
      return usage_error("--{} is missing; `backup restore-plan` prints the full command",
                         flag->name());
  RestoredState expected{.revision = *options.revision,
                         .keys = *options.keys,
                         .snapshot = options.snapshot.text(),
                         .disarms = options.disarm};
  if (options.cluster_id) expected.cluster_id = *options.cluster_id;
  auto settings = options.checked_settings();
  ETCDMON_TRY(const auto* const cluster, find_cluster(settings, nullptr));
  if (options.new_endpoints) {
    auto& moved = settings.clusters.front();
    moved.endpoints = *options.new_endpoints;
    moved.discovery_srv.clear();
    moved.known = {};
  }
  const auto result = check_restore(*cluster, expected, *options.timeout);
  if (!options.output.is_json()) fmt::print("{}: {}\n", cluster->name, printable_line(result.text));
  if (result.exit != Exit::kFailed) {
    ETCDMON_TRY(const auto health, check_clusters(settings, options, {}, &result));
    return health == Exit::kOk ? result.exit : health;
  }
  if (options.output.is_json())
    fmt::print("{}\n", json{{"cluster", cluster->name}, {"restore", to_json(result)}}.dump(2));
  return Exit::kFailed;
}

Result<Exit> check_health(const CheckHealthOptions& options) {
  return check_clusters(options.checked_settings(), options, options.down.value_or(Words()));
}

Result<Exit> check_logins(const CheckOptions& options) {
  return check_permissions(options.checked_settings(), *options.timeout, options.output.is_json());
}

}  // namespace

CheckOptions::CheckOptions(Duration usual_timeout)
    : timeout(
          *this,
          {"timeout", "duration", "Maximum time for the check.", format_duration(usual_timeout)},
          positive_duration) {}

app::Settings CheckOptions::checked_settings() const {
  auto checked = settings();
  if (cluster)
    std::erase_if(checked.clusters, [this](const auto& each) { return each.name != *cluster; });
  return checked;
}

Command check_command() {
  Command command{.name = "check",
                  .summary = "check once; exit code 0 healthy, 1 unhealthy, 2 unknown",
                  .action = check_health,
                  .about = "Checks each configured cluster once and prints the result.",
                  .notes =
                      "Exit code 0: healthy (--down: writes would work; permissions: all are "
                      "allowed; upgrade: ready); 1: otherwise; 2: unknown.",
                  .examples =
                      "  etcd-monitor check --endpoints=localhost:2379\n"
                      "  etcd-monitor check --endpoints=localhost:2379 -w json\n"
                      "  etcd-monitor check --endpoints=localhost:2379 --down=m2,m3\n"
                      "  etcd-monitor check upgrade --endpoints=localhost:2379 --to=3.6\n"
                      "  etcd-monitor check permissions --endpoints=localhost:2379 --user=monitor "
                      "--password-file=/run/secret\n",
                  .subcommands = {{"permissions", "",
                                   "print which of the monitor's RPCs its etcd users may call, and "
                                   "how to allow the others",
                                   check_logins},
                                  {"restore", "",
                                   "wait for all members, compare the revision and keys with the "
                                   "backup, then check as usual",
                                   check_restored_cluster},
                                  check_upgrade_command()},
                  .on_error = Exit::kUnknown,
                  .skips_destructors = true};
  for (auto& each : command.subcommands) {
    each.on_error = command.on_error;
    each.skips_destructors = command.skips_destructors;
  }
  return command;
}

}  // namespace etcdmon::cli

// `check`: checks the cluster once; prints the result and returns an exit code.
#include "cli/status/check.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include <boost/asio/co_spawn.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "app/cluster_options.hpp"
#include "app/invocations.hpp"
#include "async/blocking_pool.hpp"
#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "base/units.hpp"
#include "cli/commands.hpp"
#include "cli/status/check_down.hpp"
#include "cli/status/check_hosts.hpp"
#include "cli/status/check_result.hpp"
#include "cli/status/follow_up.hpp"
#include "cli/target/census.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/reported_losses.hpp"
#include "config/list.hpp"
#include "etcd/member_connections.hpp"
#include "prefixes/filling.hpp"
#include "startup/census.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;
using std::chrono::steady_clock;

// A pod is known by its name in DNS, which has its namespace in the third place.
Result<Words> names_of_hosts(const std::string& text) {
  auto names = config::split_list(text);
  if (names.empty() || names.size() > startup::kMostSites)
    return usage_error("needs 1 to {} names, for example --host=etcd1,etcd2", startup::kMostSites);
  for (auto& name : names) {
    if (const auto slash = name.find('/'); slash != std::string::npos)
      name = fmt::format("{}.pod.{}", name.substr(slash + 1), name.substr(0, slash));
    if (!startup::is_host_name(name))
      return usage_error("\"{}\" is not a host, a service or NAMESPACE/POD", printable_line(text));
  }
  return names;
}

Result<model::Severity> failing_severity(const std::string& text) {
  ETCDMON_TRY(const auto name, one_of("severity", {"warning", "critical"})(text));
  return name == "warning" ? model::Severity::kWarning : model::Severity::kCritical;
}

struct CheckHealthOptions : CheckOptions {
  CheckHealthOptions() : CheckOptions(kCheckTimeout, {"simple", "json", kPluginFormat}) {}

  AllFlag all{*this, "every finding and its evidence"};
  Switch quiet{*this, "quiet",
               "Print the result only if the exit code is not 0, for example in cron jobs."};
  DownFlag down{*this};
  // Only for the help: with this flag, check_through_monitor() runs.
  TextFlag server{*this,
                  {"server", "URL",
                   "With --down: ask this monitor, with the --token and TLS flags of `status`."}};
  Flag<model::Severity> fail_on{*this,
                                {"fail-on", "severity",
                                 "Also exit with code 1 if an alert of this severity or higher "
                                 "would fire: warning or critical."},
                                failing_severity};
  Switch hosts{*this, "hosts",
               "Find out why a member does not start: read the log and the settings of every "
               "member, and print the "
               "cause and the fix. It changes nothing."};
  Switch fix{*this, "fix",
             "With --hosts: run the steps of the fix after one question, unless one of them needs "
             "a person."};
  Switch yes{*this, "yes", "With --fix: do not ask for confirmation."};
  Flag<Words> host{*this,
                   {"host", "names",
                    "With --hosts: further hosts, Compose services or pods (NAMESPACE/POD), "
                    "separated by commas. "
                    "Containers need one if no member answers."},
                   names_of_hosts};
  TextFlag run_with{*this,
                    {"run-with", "command",
                     "With --hosts: the command that reaches a host. Like ssh, it takes the host "
                     "and a command line. "
                     "If it is not given, this machine is read without ssh.",
                     "ssh"},
                    nonempty_text};

  Words main_flags() const override {
    auto names = CheckOptions::main_flags();
    std::erase_if(names, [](const auto& name) { return name == "yes" || name == "run-with"; });
    return names;
  }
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
  Switch only_endpoints{*this, "only-endpoints",
                        "Connect only to the endpoints, not to the URLs that the members "
                        "advertise, and skip the health check."};
};

// What `check` itself does besides judging the clusters.
struct CheckRequest {
  Words down{};
  std::optional<model::Severity> fail_on{};
  bool is_quiet = false;
  Detail detail = Detail::kBrief;
  const RestoreResult* restore = nullptr;  ///< becomes a field of the JSON output
};

struct CheckedCluster {
  std::unique_ptr<app::ClusterMonitor> monitor;
  alert::Thresholds thresholds;
  app::SingleRun run;
  Duration election_allowance;  ///< is added to the default timeout
  CheckResult result;
  SilenceTimer silences{};
};

// The default timeout suits etcd's default election timeout. Confirming a lost quorum may take two
// election timeouts for a read to fail, and four more for two rounds of an election.
Duration allowance_for_elections(const collect::MonitoringOptions& monitoring) {
  const auto excess = monitoring.election_timeout - collect::MonitoringOptions().election_timeout;
  return std::max<Duration>(6 * excess, Duration::zero());
}

Task<> wait_for_next_view(const app::ClusterMonitor& monitor) {
  const auto version = monitor.view()->version;
  const auto soon = steady_clock::now() + std::chrono::seconds(3);
  while (monitor.view()->version == version && steady_clock::now() < soon)
    co_await async::sleep_for(std::chrono::milliseconds(5));
}

// Compacting and defragmenting may free nothing: then the next step names the keys.
Task<> find_filling_keys(app::ClusterMonitor& cluster, Executor executor, net::Resolver& resolver,
                         const app::ClusterSettings& settings) {
  const auto view = cluster.view();
  auto connection = root_connection(settings);
  if (!connection || !prefixes::needs_filling(*view)) co_return;
  etcd::ClusterConnections connections(executor, resolver, {.connection = *std::move(connection)},
                                       {});
  auto filling = co_await prefixes::find_filling(connections.cluster(), view);
  alert::LeadingWrites retained;
  if (!filling) retained = co_await prefixes::sample_retained_writes(connections.cluster(), view);
  co_await connections.close();
  if (!filling && retained.group.empty()) co_return;
  cluster.set_filling(std::move(filling).value_or(alert::Filling()));
  cluster.set_leading_writes({}, std::move(retained));
  co_await wait_for_next_view(cluster);
}

// `limits`: those of the command line, which a cluster's own may have replaced in its rules.
Task<> check_cluster(CheckedCluster& cluster, alert::Thresholds limits,
                     const Flag<Duration>& timeout, Task<> find_filling) {
  auto& monitor = *cluster.monitor;
  const auto started = steady_clock::now();
  const auto deadline = [&] {
    return timeout.is_given() ? started + *timeout
                              : cluster.run.default_deadline(*timeout + cluster.election_allowance);
  };
  monitor.look_only_once();
  monitor.start({});
  while (!cluster.run.is_complete(*monitor.view(), steady_clock::now()) &&
         steady_clock::now() < deadline()) {
    cluster.silences.update(monitor.view()->observation);
    co_await async::sleep_for(std::chrono::milliseconds(50));
  }
  if (!monitor.view()->assessment.service.settled) monitor.doubt_health();
  monitor.set_rules(cluster.thresholds, cluster.run.final_rules(*monitor.view()));
  co_await wait_for_next_view(monitor);
  co_await std::move(find_filling);
  auto& result = cluster.result;
  take_view(*monitor.view(), monitor.rules(), limits, result);
  cluster.silences.update(result.view.observation);
  if (auto names = missing_latencies(cluster.run.rules(), result); !names.empty()) {
    monitor.doubt_health(std::move(names));
    co_await wait_for_next_view(monitor);
    take_view(*monitor.view(), monitor.rules(), limits, result);
  }
}

// It is never destroyed, since calls may still be in progress when the process ends. That must
// include the loop, whose destructor waits for those calls on Windows.
struct CheckedClusters {
  Loop loop{1};
  std::vector<CheckedCluster> clusters;
  net::Resolver resolver{loop.get_executor()};
  collect::Schedule schedule{loop.get_executor()};
  async::TaskScope scope;
  std::optional<async::BlockingPool> pool;

  explicit CheckedClusters(const Logger& logger) : scope(loop.get_executor(), logger) {}
};

bool lacks_member(const CheckedCluster& cluster) {
  return std::ranges::any_of(cluster.result.view.assessment.members,
                             [](const auto& member) { return !member.state.is_up(); });
}

// The next step would start the missing member, which may have the only copy of lost data.
Task<> add_reported_losses(CheckedClusters& checked, const app::Settings& settings,
                           const StartUp& start, alert::Thresholds limits) {
  if (std::ranges::none_of(checked.clusters, lacks_member)) co_return;
  auto& pool = checked.pool.emplace(async::BlockingPool::Options{.threads = 1});
  auto reading = pool.run([&start] { return ReportedLosses::read(start); });
  const auto losses = co_await std::move(reading);
  for (std::size_t i = 0; losses && i < checked.clusters.size(); ++i) {
    auto& cluster = checked.clusters[i];
    const auto id = cluster.result.view.observation.membership.cluster_id;
    const auto loss = losses->find(settings.clusters[i], id.value_or(ClusterId()));
    if (!loss || !lacks_member(cluster)) continue;
    auto& monitor = *cluster.monitor;
    monitor.continue_loss(*loss);
    co_await wait_for_next_view(monitor);
    take_view(*monitor.view(), monitor.rules(), limits, cluster.result);
  }
}

// `start`: of a plain check; null after a restore, of which the monitor may not know yet.
Task<> check_all(CheckedClusters& checked, const app::Settings& settings,
                 const Flag<Duration>& timeout, const StartUp* start) {
  auto& loop = checked.loop;
  checked.scope.spawn("schedule", checked.schedule.run());
  std::vector<Task<>> running;
  const auto limits = app::to_thresholds(settings.monitoring.thresholds);
  for (std::size_t i = 0; i < checked.clusters.size(); ++i) {
    auto& cluster = checked.clusters[i];
    running.push_back(check_cluster(cluster, limits, timeout,
                                    find_filling_keys(*cluster.monitor, loop.get_executor(),
                                                      checked.resolver, settings.clusters[i])));
  }
  co_await async::when_all(std::move(running));
  if (start != nullptr) co_await add_reported_losses(checked, settings, *start, limits);
  for (auto& cluster : checked.clusters) {
    auto& silent = cluster.result.silent;
    silent = co_await find_silent_servers(checked.resolver, cluster.monitor->view());
    for (auto& server : silent) server.silent_for = cluster.silences.silence_of(server.url);
  }
  loop.stop();
}

// The next step repeats the flags of this command.
std::shared_ptr<const alert::Invocations> invocations_of_check(const StartUp& start) {
  std::error_code unknown;
  const app::StartPlace place{.directory = std::filesystem::current_path(unknown).string(),
                              .is_container = !app::command_to_enter_container().empty()};
  return std::make_shared<const alert::Invocations>(
      app::invocations_of(start.request, start.loaded, place));
}

json to_json(const RestoreResult& result) {
  return {{"succeeded", result.exit == Exit::kUnknown ? json() : json(result.exit == Exit::kOk)},
          {"text", result.text}};
}

void print_one_or_all(const json& all) {
  if (!all.empty()) fmt::print("{}\n", (all.size() == 1 ? all[0] : all).dump(2));
}

std::vector<const model::ClusterView*> checked_views(
    const std::vector<const CheckResult*>& results) {
  std::vector<const model::ClusterView*> views;
  for (const auto* const result : results) views.push_back(&result->view);
  return views;
}

// Without a monitor, `status` runs this check.
std::string last_lines_of_check(const std::vector<const CheckResult*>& results,
                                const CheckOptions& options) {
  if (options.command != "status") {
    const auto* const file = options.given.last("config");
    return fmt::format("For more, ask a running monitor: etcd-monitor status{}\n",
                       file == nullptr ? "" : " --config=" + shell_word(*file));
  }
  return follow_up_text(
      choose_follow_up(checked_views(results), *invocations_of_check(options.start)));
}

Exit print_check_results(const std::vector<const CheckResult*>& results,
                         const CheckRequest& request, const CheckOptions& options) {
  const auto& output = options.output;
  if (output.text() == kPluginFormat) {
    const auto plugin = check_as_plugin(results);
    fmt::print("{}", plugin.line);
    return exit_of(plugin.state);
  }
  auto code = Exit::kOk;
  for (const auto* const result : results)
    code = std::max(code, exit_code_of(*result, request.fail_on));
  if (request.is_quiet && code == Exit::kOk) return code;
  json all = json::array();
  for (const auto* const result : results) {
    if (output.is_json()) {
      all.push_back(check_json(*result));
      if (request.restore != nullptr) all.back()["restore"] = to_json(*request.restore);
    } else {
      fmt::print("{}", check_text(*result, request.detail));
    }
  }
  print_one_or_all(all);
  if (!output.is_json()) fmt::print("{}", last_lines_of_check(results, options));
  return code;
}

Result<Exit> check_clusters(const app::Settings& settings, const CheckOptions& options,
                            const CheckRequest& request) {
  const bool is_verbose = options.given.last("log-level") != nullptr;
  const Logger logger(log::stderr_sink(is_verbose ? settings.logging.level : log::Level::kError,
                                       settings.logging.format));
  auto& checked = *new CheckedClusters(logger);
  auto& loop = checked.loop;
  // A restored cluster may not be at the endpoints of the flags.
  const auto* const start = request.restore == nullptr ? &options.start : nullptr;
  const auto invocations = start != nullptr ? invocations_of_check(*start) : nullptr;
  for (const auto& cluster : settings.clusters) {
    std::vector<std::string> warnings;
    ETCDMON_TRY(auto made, cluster_options(settings, cluster, warnings));
    made.collect.monitoring = app::SingleRun::monitoring_for(made.collect.monitoring);
    made.invocations = invocations;
    checked.clusters.push_back(
        {.monitor = std::make_unique<app::ClusterMonitor>(loop.get_executor(), checked.resolver,
                                                          checked.schedule, made, logger),
         .thresholds = made.thresholds,
         .run = app::SingleRun(made.rules, steady_clock::now()),
         .election_allowance = allowance_for_elections(made.collect.monitoring),
         .result = {.limits = given_limits(options.given)}});
  }
  checked.scope.spawn("check", check_all(checked, settings, options.timeout, start));
  loop.run();
  std::vector<const CheckResult*> results;
  for (auto& cluster : checked.clusters) {
    if (request.restore != nullptr && request.restore->has_equal_hashes) {
      std::erase_if(cluster.result.unchecked,
                    [](const app::UncheckedRule& rule) { return rule.gap == app::Gap::kData; });
    }
    results.push_back(&cluster.result);
  }
  if (!request.down.empty())
    return options.with_unchecked_limits(
        print_outlooks(checked_views(results), request.down, options.output));
  return print_check_results(results, request, options);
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
                         .disarms = options.disarm,
                         .stays_at_endpoints = options.only_endpoints};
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
  // A cluster on other hosts does not have the configured name yet.
  const auto prefix = expected.stays_at_endpoints ? std::string() : cluster->name + ": ";
  if (!options.output.is_json()) fmt::print("{}{}\n", prefix, printable_line(result.text));
  // Without a login, newer releases of etcd report no status, so the health check would time out.
  if (result.refuses_login && !options.output.is_json()) return result.exit;
  if (result.exit != Exit::kFailed && !expected.stays_at_endpoints) {
    ETCDMON_TRY(const auto health, check_clusters(settings, options, {.restore = &result}));
    return health == Exit::kOk ? result.exit : health;
  }
  if (options.output.is_json())
    fmt::print("{}\n", json{{"cluster", cluster->name}, {"restore", to_json(result)}}.dump(2));
  return result.exit;
}

Result<Exit> check_health(const CheckHealthOptions& options) {
  if (options.output.text() == kPluginFormat &&
      (options.down || options.hosts || options.fail_on || options.quiet))
    return usage_error("-o nagios cannot be used with --down, --hosts, --fail-on or --quiet");
  if (options.quiet && (options.down || options.hosts))
    return usage_error("--quiet cannot be used with --down or --hosts");
  if (options.down && options.fail_on) return usage_error("use either --down or --fail-on");
  if (options.hosts && (options.down || options.fail_on))
    return usage_error("--hosts cannot be used with --down or --fail-on");
  if (!options.hosts && (options.host || options.run_with.is_given()))
    return usage_error("--host and --run-with need --hosts");
  if (options.fix && (!options.hosts || options.output.is_json()))
    return usage_error("--fix needs --hosts, and cannot be used with -o json");
  if (options.hosts) {
    constexpr std::chrono::seconds kHostTimeout{45};
    Words hosts;
    if (options.host) {
      ETCDMON_TRY(hosts, names_of_hosts(fmt::to_string(fmt::join(options.host.all(), ","))));
    }
    const HostsRequest request{
        .hosts = std::move(hosts),
        .run_with = options.run_with.is_given() ? *options.run_with : std::string(),
        .timeout = options.timeout.is_given() ? *options.timeout : kHostTimeout,
        .is_json = options.output.is_json(),
        .fixes = options.fix,
        .yes = options.yes};
    ETCDMON_TRY(const auto exit, check_hosts(options.checked_settings(), options.start, request));
    return options.with_unchecked_limits(exit);
  }
  CheckRequest request{.down = options.down.value_or(Words()),
                       .is_quiet = options.quiet,
                       .detail = options.all.detail()};
  if (options.fail_on) request.fail_on.emplace(*options.fail_on);
  auto settings = options.checked_settings();
  for (auto& url : endpoints_beside_default(options.start))
    settings.clusters.front().endpoints.push_back(std::move(url));
  return check_clusters(settings, options, request);
}

Result<Exit> check_logins(const CheckOptions& options) {
  ETCDMON_TRY(const auto tested, check_permissions(options.checked_settings(), *options.timeout,
                                                   options.output.is_json()));
  return options.with_unchecked_limits(tested.exit);
}

}  // namespace

CheckOptions::CheckOptions(Duration usual_timeout, const Words& formats)
    : output(*this, formats),
      timeout(
          *this,
          {"timeout", "duration", "Maximum time for the check.", format_duration(usual_timeout)},
          positive_duration) {}

app::Settings CheckOptions::checked_settings() const {
  auto checked = settings();
  if (cluster)
    std::erase_if(checked.clusters, [this](const auto& each) { return each.name != *cluster; });
  return checked;
}

Exit CheckOptions::with_unchecked_limits(Exit exit) const {
  const auto limits = given_limits(given);
  for (const auto& limit : limits)
    print_warning("--{} is not checked by this form of `check`; pass it to a plain `check`",
                  limit.flag);
  return exit == Exit::kOk && !limits.empty() ? Exit::kUnknown : exit;
}

Command check_command() {
  Command command{
      .name = "check",
      .summary = "check once; exit code 0 healthy, 1 unhealthy, 2 unknown",
      .action = check_health,
      .about =
          "Checks each configured cluster once with the monitor's rules, and prints\n"
          "the state, the next step and what needs a running monitor (\"Not checked\").",
      .notes =
          "Exit code 0: the cluster works, also with warnings; 1: it is unhealthy, a limit on the\n"
          "command line is exceeded, or --fail-on found an alert; 2: unknown, or such a limit\n"
          "was not checked.",
      .details =
          "With --down, 0 means that writes would work. Clusters without those members are left "
          "out.\n"
          "With -o nagios: 0 OK, 1 WARNING (such as one lost member), 2 CRITICAL (such as lost\n"
          "quorum), 3 UNKNOWN (also for invalid flags).\n"
          "With --hosts, 0 means that all members serve requests. With --fix, 130 means that it "
          "was\ninterrupted; the same command continues.\n"
          "Without --timeout, the check may take up to 30s to confirm that a member has stalled,\n"
          "or longer with an --election-timeout above 1s. --hosts waits 45s for each host.",
      .examples =
          "  etcd-monitor check --endpoints=localhost:2379\n"
          "  etcd-monitor check --endpoints=localhost:2379 --fail-on=warning "
          "--max-db-size-mb=1024\n"
          "  etcd-monitor check --endpoints=localhost:2379 -o nagios\n"
          "  etcd-monitor check --endpoints=localhost:2379 --down=m2,m3\n"
          "  etcd-monitor check --hosts --endpoints=etcd1:2379,etcd2:2379,etcd3:2379\n"
          "  etcd-monitor check --hosts --fix --cluster=prod\n"
          "  etcd-monitor check --hosts --distribution=statefulset --host=milvus/etcd-0\n"
          "  etcd-monitor check --endpoints=localhost:2379 --max-latency-ms=50 --quiet\n"
          "  etcd-monitor check --server=https://monitor.example.com:8080 --down=m2\n"
          "  etcd-monitor check upgrade --endpoints=localhost:2379 --to=3.6\n"
          "  etcd-monitor check permissions --endpoints=localhost:2379 --user=monitor "
          "--password-file=/run/secret\n",
      .subcommands =
          {{.name = "permissions",
            .summary =
                "print which RPCs the monitor's etcd users may call, and how to allow the others",
            .action = check_logins,
            .notes = "Exit code 0: all are allowed; 1: some are not; 2: unknown."},
           {"restore", "",
            "wait for all members, compare the revision and keys with the "
            "backup, then check",
            check_restored_cluster},
           check_restore_target_command(),
           check_upgrade_command()},
      .variant = check_through_monitor,
      .on_error = Exit::kUnknown,
      .skips_destructors = true};
  for (auto& each : command.subcommands) {
    each.on_error = command.on_error;
    each.skips_destructors = command.skips_destructors;
  }
  return command;
}

}  // namespace etcdmon::cli

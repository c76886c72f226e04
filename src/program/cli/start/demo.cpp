// `demo`: starts three etcd members in a temporary folder, and the monitor. Its subcommands break
// and heal them from another terminal.
#include "cli/start/demo.hpp"

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <memory>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "app/cluster_options.hpp"
#include "app/daemon/process.hpp"
#include "async/run_on.hpp"
#include "base/shell_word.hpp"
#include "base/standard_streams.hpp"
#include "base/units.hpp"
#include "cli/cluster/ctl_cluster.hpp"
#include "cli/commands.hpp"
#include "cli/output/output.hpp"
#include "net/endpoint.hpp"
#include "os/platform.hpp"
#include "os/process.hpp"

namespace etcdmon::cli {

namespace {

using std::chrono::steady_clock;

constexpr int kMaxDemoLogLines = 10'000;

struct DemoOptions : Options {
  SettingsFlags port{*this, {"api-port"}};

  // ./config.yaml may contain other clusters and channels, which must not be notified of the demo.
  void adjust(app::LoadRequest& request) const override {
    request.arguments.emplace(request.arguments.begin(), kNoConfigFile);
  }

  void check(Issues& issues) override {
    if (!os::supports(os::kDemo)) issues.push_back({{}, {}, os::refusal(os::kDemo)});
  }

  Result<DemoReply> ask(const DemoRequest& request) const {
    const bool has_port = given.last("api-port") != nullptr;
    return ask_demo(request, has_port ? std::optional(settings().api.port) : std::nullopt);
  }
};

struct DemoStartOptions : DemoOptions {
  SettingsFlags monitor{
      *this, {"Monitoring", "Alert thresholds", "API server", "Storage", "Benchmark", "Logging"}};
  Flag<std::size_t> members{*this,
                            {"members", "number", "Number of members, 1 to 7.", "3"},
                            number_in<std::size_t>(1, 7)};
  Switch keep{*this, "keep", "Keep the members' data and logs."};
  Switch idle{
      *this, "idle",
      "For your own benchmarks: no workload, benchmark or backups, and etcd's default quota."};
};

struct DemoLogOptions : DemoOptions {
  Flag<int> lines{*this,
                  {"lines", "number", "Number of lines, 1 to 10000.", "20"},
                  number_in(1, kMaxDemoLogLines)};
};

struct DemoStormOptions : DemoOptions {
  Flag<Duration> duration{
      *this, {"duration", "duration", "How long the storm lasts.", "1m"}, positive_duration};
};

// The address of the dashboard comes first: it shows the rest.
void print_suggestions(launcher::LocalEtcd& etcd, const app::Daemon& daemon) {
  const auto last = etcd.size() - 1;
  auto text = fmt::format(
      "\nOpen  {0}/ui/\n\n"
      "Then break the cluster from another terminal, and watch the dashboard:\n"
      "      eval \"$({1} demo env)\"\n"
      "      etcd-monitor demo kill {2}     the member dies, as with kill -9 {3}\n"
      "      etcd-monitor demo hang {2}     it stops responding\n"
      "      etcd-monitor demo start {2}    it recovers\n"
      "      etcd-monitor demo storm       a client floods it with writes\n"
      "      etcd-monitor demo fill        the database runs out of space\n"
      "      etcd-monitor ctl del --prefix /shop/\n"
      "      etcd-monitor ctl deletions\n"
      "      etcd-monitor top              the dashboard in the terminal\n"
      "Members:\n",
      daemon.api_url(), shell_word(os::program_path().string()), etcd.member(last).name,
      etcd.pid(last));
  for (std::size_t i = 0; i < etcd.size(); ++i) {
    text += fmt::format("      {}  {}  pid {}\n", etcd.member(i).name, etcd.member(i).client_url,
                        etcd.pid(i));
  }
  print_notice(text + "Stop  Ctrl-C\n\n");
}

etcd::ClusterConnectionOptions demo_connection(const std::vector<std::string>& urls) {
  etcd::ClusterConnectionOptions options;
  for (const auto& url : urls) {
    if (auto endpoint = net::parse_endpoint(url)) options.endpoints.push_back(*std::move(endpoint));
  }
  return options;
}

// A short benchmark at the start gives its page a true entry. It is so light that the demo stays
// quiet: only `demo storm` reaches the limit of the example rule.
void add_demo_benchmark(app::Settings& settings) {
  auto& benchmark = settings.benchmark;
  if (benchmark.interval != std::chrono::milliseconds(0)) return;
  benchmark.interval = std::chrono::hours(24);
  benchmark.duration = std::chrono::seconds(30);
  benchmark.rate = 50;
  alert::RuleSettings rule;
  rule.alert = "WriteRateHigh";
  rule.expr = "max(rate(etcd_mvcc_put_total[10s])) > 80";
  rule.labels = {{"severity", "info"}};
  rule.annotations = {{"summary", "The cluster receives more than 80 writes per second"},
                      {"description", "An example of a custom rule. `demo storm` triggers it."}};
  settings.alerts.rules.push_back(std::move(rule));
}

// A restore plan needs one data directory with a subfolder for each member.
Result<std::string> link_demo_data(const launcher::LocalEtcd& etcd) {
  const auto folder = std::filesystem::path(etcd.directory()) / "data";
  std::error_code error;
  std::filesystem::create_directory(folder, error);
  for (std::size_t i = 0; i < etcd.size() && !error; ++i)
    std::filesystem::create_directory_symlink(etcd.member(i).data_dir, folder / etcd.member(i).name,
                                              error);
  if (!error) return folder.string();
  return Error{ErrorCode::kUnavailable,
               fmt::format("cannot write to {}: {}", folder.string(), error.message())};
}

// Turns on what is off by default. Settings of the user stay.
void show_all_features(app::Settings& settings, const std::string& folder,
                       const std::filesystem::path& etcd_program) {
  if (settings.storage.directory.empty()) settings.storage.directory = folder + "/monitor";
  settings.api.keys = true;
  add_demo_benchmark(settings);
  auto& interval = settings.monitoring.metrics_interval;
  if (interval == app::MonitoringSettings{}.metrics_interval) interval = std::chrono::seconds(2);
  auto& repairs = settings.clusters[0].remediation.mode;
  if (repairs == repair::Mode::kOff) repairs = repair::Mode::kApprove;
  auto& backup = settings.backup;
  if (backup.is_configured()) return;
  backup.directory = folder + "/backups";
  backup.scratch_directory = folder;
  backup.interval = std::chrono::minutes(10);
  backup.keep_count = 6;
  // `ctl revert` waits until the change log has the time that it is given.
  backup.changes.interval = std::chrono::seconds(5);
  if (etcd_program.has_parent_path())
    backup.verify.etcd_dir = {etcd_program.parent_path().string()};
}

/// What runs beside the monitor.
struct DemoParts {
  std::unique_ptr<launcher::LocalEtcd> etcd;
  net::Resolver resolver;
  etcd::ClusterConnection application;
  async::TaskScope scope;

  DemoParts(Executor executor, std::unique_ptr<launcher::LocalEtcd> started, const Logger& logger)
      : etcd(std::move(started)),
        resolver(executor),
        application(executor, resolver, demo_connection(etcd->endpoints()), Logger{}),
        scope(executor, logger) {}
};

Task<> remove_demo(DemoParts& parts) {
  co_await parts.scope.close();
  co_await parts.application.close();
  co_await parts.etcd->stop_all(std::chrono::seconds(2));
  parts.etcd.reset();  // also removes its folder
}

// The file that `demo env` points to.
Result<void> write_demo_configuration(const app::Settings& settings, const std::string& folder) {
  ETCDMON_TRY(const auto text, app::child_configuration(settings, settings.clusters[0].name));
  std::ofstream file(std::filesystem::path(folder) / kDemoConfigFile);
  if (file << text << std::flush) return {};
  return Error{ErrorCode::kUnavailable, "cannot write to " + folder, Cause::kLocal};
}

Result<Exit> monitor_demo(Loop& loop, std::unique_ptr<launcher::LocalEtcd> etcd, app::Loaded loaded,
                          bool is_idle) {
  auto& logging = loaded.settings.logging;
  // The terminal shows what happens to the cluster, not the monitor's own work.
  if (loaded.flags.last("log-level") == nullptr && logging.format != log::Format::kJson)
    logging.level = log::Level::kWarn;
  const Logger logger(log::stderr_sink(logging.level, logging.format));
  DemoParts parts(loop.get_executor(), std::move(etcd), logger);
  auto prepared = write_demo_configuration(loaded.settings, parts.etcd->directory());
  // Before the monitor starts, so that its first backup has keys.
  if (prepared && !is_idle) prepared = run_on(loop, seed_demo_keys(parts.application));
  if (!prepared) {
    run_on(loop, remove_demo(parts));
    return prepared.error();
  }
  queue_standard_streams(logging.format);
  // The commands that the monitor prints read this file.
  const auto file = (std::filesystem::path(parts.etcd->directory()) / kDemoConfigFile).string();
  loaded.flags.values = {{"config", file}};
  loaded.files = {file};
  const auto on_started = [&](const app::Daemon& daemon) {
    if (!is_idle) parts.scope.spawn("demo workload", run_demo_workload(parts.application));
    auto control = listen_for_demo_requests(loop.get_executor(), *parts.etcd, daemon.api_url());
    if (control) {
      parts.scope.spawn("demo control", *std::move(control));
    } else {
      logger.error("the subcommands of `demo` will not work", {{"why", control.error().message}});
    }
    print_suggestions(*parts.etcd, daemon);
  };
  // Closing the terminal ends the demo.
  app::ProcessOptions process{.request = std::nullopt,
                              .loaded = std::move(loaded),
                              .on_started = on_started,
                              .on_stopped = [&parts] { return remove_demo(parts); }};
  return Exit{run_process(loop, std::move(process), logger)};
}

Result<Exit> start_demo(DemoStartOptions& demo) {
  auto& loaded = demo.start.loaded;
  Loop loop(1);
  auto binary = run_on(loop, launcher::find_etcd(steady_clock::now() + std::chrono::seconds(10)));
  if (!binary) return usage_error("{}", binary.error().message);
  const bool is_idle = demo.idle;
  launcher::LocalEtcd::Options options{
      .binary = std::move(*binary), .members = *demo.members, .keep = demo.keep};
  if (!is_idle) {
    options.quota_bytes = kDemoQuota;
    // Only the extensive metrics have the latency of requests.
    options.flags = {{"auto-compaction-retention", "30m"}, {"metrics", "extensive"}};
  }
  options.progress = [](std::string_view line) { print_notice(fmt::format("{}\n", line)); };
  auto etcd = std::make_unique<launcher::LocalEtcd>(loop.get_executor(), options);
  const auto started = run_on(loop, etcd->start(steady_clock::now() + std::chrono::seconds(30)));
  if (!started) {
    return command_error("cannot start etcd: {}", started.error().message);
  }
  ETCDMON_TRY(const auto data_dir, link_demo_data(*etcd));
  auto& settings = loaded.settings;
  settings.clusters.resize(1);
  settings.clusters[0].data_dir = data_dir;
  settings.clusters[0].name = "demo";
  settings.clusters[0].distribution = "demo";
  settings.clusters[0].endpoints = etcd->endpoints();
  // The demo's keys are made up, but its role must not reach the network unasked.
  if (loaded.flags.last("api-host") == nullptr && settings.api.host == api::ApiSettings{}.host)
    settings.api.host = "127.0.0.1";
  if (settings.api.anonymous_role.empty() && net::is_loopback(settings.api.host))
    settings.api.anonymous_role = "admin";
  if (!is_idle) show_all_features(settings, etcd->directory(), options.binary.etcd);
  return monitor_demo(loop, std::move(etcd), std::move(loaded), is_idle);
}

// Other variables would override the demo's configuration. ETCDCTL_ENDPOINTS is not set, because
// etcdctl then refuses the --endpoints of a next step.
Result<Exit> print_demo_environment(const DemoOptions& options) {
  ETCDMON_TRY(const auto demo, options.ask({"describe"}));
  for (const auto& [name, value] : config::process_environment()) {
    const bool is_of_etcdctl = name.starts_with("ETCDCTL_") && name != "ETCDCTL_API";
    if (is_of_etcdctl || name.starts_with(config::kEnvironmentPrefix))
      fmt::print("unset {}\n", shell_word(name));
  }
  const auto file = shell_word(fmt::format("{}/{}", demo.directory, kDemoConfigFile));
  fmt::print(
      "export ETCD_MONITOR_CONFIG={0}\nexport {1}={0}\nexport ETCD_MONITOR_SERVER={2}\n"
      "export PATH={3}:$PATH\n",
      file, kDemoConfigVariable, shell_word(demo.monitor_url),
      shell_word(os::program_path().parent_path().string()));
  return Exit::kOk;
}

Result<Exit> fill_demo(const DemoOptions& options) {
  ETCDMON_TRY(const auto demo, options.ask({"describe"}));
  print_notice("Writing to /shop/cache/catalog until the database is full...\n");
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnection connection(loop.get_executor(), resolver, demo_connection(demo.endpoints),
                                     Logger{});
  const auto filled = run_on(loop, fill_demo_database(connection));
  run_on(loop, connection.close());
  if (!filled) return filled.error();
  fmt::print("etcd now refuses writes. The dashboard and `etcd-monitor status` show what to do.\n");
  return Exit::kOk;
}

Result<Exit> storm_demo(const DemoStormOptions& options) {
  ETCDMON_TRY(const auto demo, options.ask({"describe"}));
  print_notice(fmt::format("Flooding the cluster with writes for {}...\n",
                           human_duration(*options.duration)));
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnection connection(loop.get_executor(), resolver, demo_connection(demo.endpoints),
                                     Logger{});
  const auto writes = run_on(loop, run_demo_storm(connection, *options.duration));
  run_on(loop, connection.close());
  if (!writes) return writes.error();
  fmt::print(
      "The storm has ended after {} writes. The dashboard and `etcd-monitor history writes` "
      "show which keys they went to.\n",
      *writes);
  return Exit::kOk;
}

Result<Exit> run_ctl_on_demo(const DemoOptions& options) {
  ETCDMON_TRY(const auto demo, options.ask({"describe"}));
  // As after `demo env`, so that `ctl` finds the demo's backups and its monitor.
  for (const auto& [name, value] : config::process_environment())
    if (name.starts_with(config::kEnvironmentPrefix)) os::set_variable(name.c_str(), nullptr);
  os::set_variable("ETCD_MONITOR_SERVER", demo.monitor_url.c_str());
  Words words{fmt::format("--config={}/{}", demo.directory, kDemoConfigFile)};
  words.insert(words.end(), options.arguments.begin(), options.arguments.end());
  return execute(ctl_command(), std::move(words));
}

Result<Exit> control_demo_member(const DemoOptions& options) {
  ETCDMON_TRY(const auto demo, options.ask({options.command, options.arguments[0]}));
  fmt::print("{}", demo.text);
  return Exit::kOk;
}

Result<Exit> print_demo_log(const DemoLogOptions& options) {
  ETCDMON_TRY(const auto demo, options.ask({"log", options.arguments[0], *options.lines}));
  fmt::print("{}", demo.text);
  (void)std::fflush(stdout);
  fmt::print(stderr, "{}", demo.note);
  return Exit::kOk;
}

}  // namespace

Command demo_command() {
  return {
      .name = "demo",
      .summary = "start three local etcd members and monitor them",
      .action = start_demo,
      .about =
          "Starts three etcd members and a small workload in a temporary directory, and monitors "
          "them with history, backups,\na benchmark, repairs and the key browser. Ctrl-C removes "
          "everything. Needs etcd on PATH, or its path in ETCD_BIN. Does not\nread ./config.yaml. "
          "Run the subcommands in another terminal.",
      .notes = "If several demos are running, --api-port selects one.",
      .examples =
          "  etcd-monitor demo\n"
          "  etcd-monitor demo --members=5 --api-port=9090\n"
          "  etcd-monitor demo kill m3\n"
          "  etcd-monitor demo ctl get --prefix /shop/config/\n"
          "  eval \"$(etcd-monitor demo env)\"\n",
      .subcommands = {{"kill", "MEMBER", "kill the member's process", control_demo_member},
                      {"hang", "MEMBER", "suspend the member's process", control_demo_member},
                      {"misconfigure", "MEMBER", "restart the member with a wrong setting",
                       control_demo_member},
                      {"start", "MEMBER", "start or resume the member", control_demo_member},
                      {"log", "MEMBER", "print the end of the member's log", print_demo_log},
                      {"storm", "", "flood the cluster with writes for a minute", storm_demo},
                      {"fill", "", "write until the database is full", fill_demo},
                      {.name = "ctl",
                       .arguments = "[COMMAND...]",
                       .summary = "run `etcd-monitor ctl COMMAND` on the demo's cluster",
                       .action = run_ctl_on_demo,
                       .takes_rest = true},
                      {"env", "", "print shell commands that point the other commands at the demo",
                       print_demo_environment}}};
}

}  // namespace etcdmon::cli

// `demo`: starts three etcd members in a temporary folder, and the monitor. Its subcommands break
// and heal them from another terminal.
#include "cli/start/demo.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cluster_options.hpp"
#include "app/daemon/process.hpp"
#include "async/run_on.hpp"
#include "base/shell_word.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/output.hpp"
#include "os/platform.hpp"
#include "os/process.hpp"

namespace etcdmon::cli {

namespace {

using std::chrono::steady_clock;

constexpr int kMaxDemoLogLines = 10'000;

const Usage& demo_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor demo [kill|hang|start|log MEMBER | fill | ctl COMMAND | env] [flags]",
      .about =
          "Starts three etcd members and a small workload in a temporary directory, and monitors "
          "them with history, backups,\na benchmark, repairs and the key browser. Ctrl-C removes "
          "everything. "
          "Needs etcd on PATH, or its path in ETCD_BIN. Does not\nread ./config.yaml.\n\n"
          "In another terminal:\n"
          "  kill MEMBER   kill the member's process\n"
          "  hang MEMBER   suspend it\n"
          "  start MEMBER  start or resume it\n"
          "  log MEMBER    print the end of its log\n"
          "  fill          write until the database is full\n"
          "  ctl COMMAND   run `etcd-monitor ctl COMMAND` on the demo's cluster\n"
          "  env           print shell commands that point the other commands at the demo\n\n"
          "If several demos are running, --api-port selects one.",
      .examples =
          "  etcd-monitor demo\n"
          "  etcd-monitor demo --members=5 --api-port=9090\n"
          "  etcd-monitor demo kill m3\n"
          "  etcd-monitor demo ctl get --prefix /shop/config/\n"
          "  eval \"$(etcd-monitor demo env)\"\n",
      .words = {"kill", "hang", "start", "log", "fill", "ctl", "env"},
      .settings = {"Monitoring", "Alert thresholds", "API server", "Storage", "Benchmark",
                   "Logging"}};
  return kUsage;
}

std::vector<config::FlagSpec> demo_flags() {
  return {{"members", "number", "Number of members, 1 to 7.", "3", "", "Demo"},
          {"keep", "", "Keep the members' data and logs.", "false", "", "Demo"},
          {"idle", "",
           "For your own benchmarks: no workload, benchmark or backups, and etcd's default quota.",
           "false", "", "Demo"},
          {"lines", "number", "log: number of lines, 1 to 10000.", "20", "", "Demo"}};
}

std::vector<config::Issue> check_demo_flags(const config::ParsedFlags& flags) {
  const auto action = flags.arguments.empty() ? std::string("demo") : flags.arguments[0];
  constexpr std::array kOnlyLog{SubcommandFlag{"lines", "log"}};
  auto issues = ignored_flags(flags, action, kOnlyLog);
  for (const auto& [name, value] : flags.values) {
    if (flags.arguments.empty() || name == "config" || name == "api-port" || name == "lines")
      continue;
    issues.push_back({{"--" + name, 0}, {}, fmt::format("has no effect on `demo {}`", action)});
  }
  return issues;
}

int demo_failed(const Error& error) {
  fmt::print(stderr, "etcd-monitor demo: {}\n", error.message);
  return error.code == ErrorCode::kInvalidArgument ? kUsage : kUnhealthy;
}

Result<int> demo_number(const config::ParsedFlags& flags, const char* name, int usual, int most) {
  const auto* const text = flags.last(name);
  if (text == nullptr) return usual;
  int number = 0;
  const auto* const end = text->data() + text->size();
  if (std::from_chars(text->data(), end, number).ptr == end && number >= 1 && number <= most)
    return number;
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("--{} must be a number from 1 to {}, not \"{}\"", name, most, *text)};
}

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
      "      etcd-monitor demo fill        the database runs out of space\n"
      "      etcd-monitor demo ctl del --prefix /shop/\n"
      "      etcd-monitor demo ctl deletions\n"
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

// A short benchmark at the start, and an informational rule that notices its load, so that the
// pages Benchmark and Incidents have true entries while the cluster stays healthy.
void add_demo_benchmark(app::Settings& settings) {
  auto& benchmark = settings.benchmark;
  if (benchmark.interval != std::chrono::milliseconds(0)) return;
  benchmark.interval = std::chrono::hours(24);
  benchmark.duration = std::chrono::seconds(30);
  benchmark.rate = 100;
  alert::RuleSettings rule;
  rule.alert = "WriteRateHigh";
  rule.expr = "max(rate(etcd_mvcc_put_total[10s])) > 15";
  rule.labels = {{"severity", "info"}};
  rule.annotations = {
      {"summary", "The cluster receives more than 15 writes per second"},
      {"description", "An example of a custom rule. The demo's benchmark triggers it."}};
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

int monitor_demo(Loop& loop, std::unique_ptr<launcher::LocalEtcd> etcd, app::Loaded loaded) {
  const bool is_idle = loaded.flags.is_on("idle");
  const auto logger = make_logger(loaded.settings.logging);
  DemoParts parts(loop.get_executor(), std::move(etcd), logger);
  auto prepared = write_demo_configuration(loaded.settings, parts.etcd->directory());
  // Before the monitor starts, so that its first backup has keys.
  if (prepared && !is_idle) prepared = run_on(loop, seed_demo_keys(parts.application));
  if (!prepared) {
    run_on(loop, remove_demo(parts));
    return demo_failed(prepared.error());
  }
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
  return run_process(loop, std::move(process), logger);
}

int start_demo(app::Loaded loaded) {
  const auto members = demo_number(loaded.flags, "members", 3, 7);
  if (!members) return demo_failed(members.error());
  Loop loop(1);
  auto binary = run_on(loop, launcher::find_etcd(steady_clock::now() + std::chrono::seconds(10)));
  if (!binary) return demo_failed({ErrorCode::kInvalidArgument, binary.error().message});
  const bool is_idle = loaded.flags.is_on("idle");
  launcher::LocalEtcd::Options options{.binary = std::move(*binary),
                                       .members = static_cast<std::size_t>(*members),
                                       .keep = loaded.flags.is_on("keep")};
  if (!is_idle) {
    options.quota_bytes = kDemoQuota;
    // Only the extensive metrics have the latency of requests.
    options.flags = {{"auto-compaction-retention", "30m"}, {"metrics", "extensive"}};
  }
  options.progress = [](std::string_view line) { print_notice(fmt::format("{}\n", line)); };
  auto etcd = std::make_unique<launcher::LocalEtcd>(loop.get_executor(), options);
  const auto started = run_on(loop, etcd->start(steady_clock::now() + std::chrono::seconds(30)));
  if (!started) {
    return demo_failed({ErrorCode::kUnavailable, "cannot start etcd: " + started.error().message});
  }
  const auto data_dir = link_demo_data(*etcd);
  if (!data_dir) return demo_failed(data_dir.error());
  auto& settings = loaded.settings;
  settings.clusters.resize(1);
  settings.clusters[0].data_dir = *data_dir;
  settings.clusters[0].name = "demo";
  settings.clusters[0].distribution = "demo";
  settings.clusters[0].endpoints = etcd->endpoints();
  if (!is_idle) show_all_features(settings, etcd->directory(), options.binary.etcd);
  return monitor_demo(loop, std::move(etcd), std::move(loaded));
}

// Other variables would override the demo's configuration. ETCDCTL_ENDPOINTS is not set, because
// etcdctl then refuses the --endpoints of a next step.
int print_demo_environment(const DemoReply& demo) {
  for (const auto& [name, value] : config::process_environment()) {
    if (name.starts_with(config::kEnvironmentPrefix)) fmt::print("unset {}\n", shell_word(name));
  }
  fmt::print("export ETCD_MONITOR_CONFIG={}\nexport ETCD_MONITOR_SERVER={}\nexport PATH={}:$PATH\n",
             shell_word(fmt::format("{}/{}", demo.directory, kDemoConfigFile)),
             shell_word(demo.monitor_url), shell_word(os::program_path().parent_path().string()));
  return kOk;
}

int fill_demo(const DemoReply& demo) {
  print_notice("Writing to /shop/cache/catalog until the database is full...\n");
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  etcd::ClusterConnection connection(loop.get_executor(), resolver, demo_connection(demo.endpoints),
                                     Logger{});
  const auto filled = run_on(loop, fill_demo_database(connection));
  run_on(loop, connection.close());
  if (!filled) return demo_failed(filled.error());
  fmt::print("etcd now refuses writes. The dashboard and `etcd-monitor check` show what to do.\n");
  return kOk;
}

// `command`: the words after `ctl`.
int run_demo_action(const app::Loaded& loaded, std::vector<std::string> command) {
  const auto& words = loaded.flags.arguments;
  const auto& action = words[0];
  const bool needs_member = action != "fill" && action != "ctl" && action != "env";
  if (std::ranges::count(demo_usage().words, action) == 0 ||
      words.size() != (needs_member ? 2U : 1U)) {
    return report_subcommand(
        "demo", words,
        {"kill MEMBER", "hang MEMBER", "start MEMBER", "log MEMBER", "fill", "ctl COMMAND", "env"});
  }
  const auto lines = demo_number(loaded.flags, "lines", 20, kMaxDemoLogLines);
  if (!lines) return demo_failed(lines.error());
  const auto port = loaded.flags.last("api-port") != nullptr
                        ? std::optional(loaded.settings.api.port)
                        : std::nullopt;
  const auto demo = ask_demo(
      needs_member ? DemoRequest{action, words[1], *lines} : DemoRequest{"describe"}, port);
  if (!demo) return demo_failed(demo.error());
  if (action == "env") return print_demo_environment(*demo);
  if (action == "fill") return fill_demo(*demo);
  if (action == "ctl") {
    command.insert(command.begin(), fmt::format("--endpoints={}", fmt::join(demo->endpoints, ",")));
    // As after `demo env`, so that `ctl` finds the demo's backups and its monitor.
    for (const auto& [name, value] : config::process_environment())
      if (name.starts_with(config::kEnvironmentPrefix)) os::set_variable(name.c_str(), nullptr);
    os::set_variable("ETCD_MONITOR_SERVER", demo->monitor_url.c_str());
    command.insert(command.begin(),
                   fmt::format("--config={}/{}", demo->directory, kDemoConfigFile));
    return run_ctl(command);
  }
  fmt::print("{}", demo->text);
  (void)std::fflush(stdout);
  fmt::print(stderr, "{}", demo->note);
  return kOk;
}

}  // namespace

int run_demo(const std::vector<std::string>& arguments) {
  if (!os::supports(os::kDemo))
    return report_failure({ErrorCode::kInvalidArgument, os::refusal(os::kDemo)});
  // ./config.yaml may contain other clusters and channels, which must not be notified of the demo.
  std::vector<std::string> words{"--config=/dev/null"};
  auto end = std::ranges::find(arguments, "ctl");
  if (end != arguments.end()) ++end;
  const bool asks_for_help = end != arguments.end() && *end == "--help";
  words.insert(words.end(), arguments.begin(), asks_for_help ? arguments.end() : end);
  auto [start, exit] = start_up(words, demo_usage(), demo_flags(), true, &check_demo_flags);
  if (!start) return exit;
  if (start->loaded.flags.arguments.empty()) return start_demo(std::move(start->loaded));
  return run_demo_action(start->loaded, {end, arguments.end()});
}

}  // namespace etcdmon::cli

// `health`: asks a running monitor for its own health, for container probes.
#include "cli/monitor/health.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/target/monitor_options.hpp"
#include "openapi/answers.hpp"
#include "os/platform.hpp"

namespace etcdmon::cli {

namespace {

struct HealthOptions : QueryOptions {
  Switch ready{*this, "ready", "Fail until the first health check of every cluster has finished."};
  Flag<std::int64_t> pid{*this,
                         {"pid", "number",
                          "Process id of the monitor, whose flags are read to find its address. It "
                          "is 1 in a container."},
                         number_in<std::int64_t>(0)};

  void adjust(app::LoadRequest& request) const override {
    request.arguments.emplace_back(kNoConfigFile);
  }

  void check(Issues& issues) override {
    if (pid && !os::supports(os::kFlagsOfProcess))
      issues.push_back({{}, {}, os::refusal(os::kFlagsOfProcess)});
  }
};

// A monitor continues to run when its configuration file becomes invalid, so errors in the file do
// not matter: the settings that can be read say where it listens.
Result<app::Loaded> settings_of_monitor(const HealthOptions& options) {
  auto request = options.start.request;
  request.arguments.pop_back();  // kNoConfigFile
  if (!options.pid) return app::load_settings(request);
  ETCDMON_TRY(const auto line, config::read_file(fmt::format("/proc/{}/cmdline", *options.pid)));
  const auto its = monitor_arguments(line);
  request.arguments.insert(request.arguments.begin(), its.begin(), its.end());
  auto loaded = app::load_settings(request);
  // These include --config, which keeps a saved login from replacing the address.
  loaded.flags = options.start.loaded.flags;
  return loaded;
}

Result<Exit> report_health(const HealthOptions& options) {
  ETCDMON_TRY(const auto loaded, settings_of_monitor(options));
  ETCDMON_TRY(const auto monitor,
              MonitorClient::from(options.choice(), loaded, options.start.request.environment));
  ETCDMON_TRY(const auto health, monitor.get<openapi::Health>("/health"));
  const bool passes = !options.ready || health.ready == true;
  if (options.output.is_json()) {
    print_as_json(health.document());
    return passes ? Exit::kOk : Exit::kFailed;
  }
  fmt::print("{}\n", health.status.empty() ? "unknown" : health.status);
  for (const auto& problem : health.problems) fmt::print("{}\n", problem);
  if (passes) return Exit::kOk;
  fmt::print("not ready: the first health check of a cluster has not finished\n");
  return Exit::kFailed;
}

// People type `health` to check etcd. The note is on standard error, since scripts read the output.
Result<Exit> report_health_with_note(const HealthOptions& options) {
  constexpr std::string_view kNote =
      "this command checks the monitor itself. To check etcd, run `etcd-monitor status`";
  auto exit = report_health(options);
  if (options.output.is_json()) return exit;
  if (!exit) {
    print_error(exit.error());
    exit = exit_of(exit.error());
  }
  print_warning("{}", kNote);
  return exit;
}

}  // namespace

std::vector<std::string> monitor_arguments(std::string_view command_line) {
  std::vector<std::string> arguments;
  bool found = false;
  while (!command_line.empty()) {
    const auto end = std::min(command_line.find('\0'), command_line.size());
    const auto word = command_line.substr(0, end);
    if (found) arguments.emplace_back(word);
    found = found || word.substr(word.rfind('/') + 1) == "etcd-monitor";
    command_line.remove_prefix(std::min(end + 1, command_line.size()));
  }
  return arguments;
}

Command health_command() {
  return {.name = "health",
          .summary = "check that the monitor is running, for container probes",
          .action = report_health_with_note,
          .about =
              "Checks that the monitor is running, for container probes. It does not check the "
              "health of etcd: for that, see `etcd-monitor status`.\n\nExit code 0: the monitor "
              "responds; 1: it does not; 2: invalid flags.",
          .examples =
              "  etcd-monitor health\n"
              "  etcd-monitor health --ready --server=http://etcd-monitor:8080\n",
          .is_for_programs = true};
}

}  // namespace etcdmon::cli

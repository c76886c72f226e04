// `health`: asks a running monitor for its own health, for container probes.
#include "cli/monitor/health.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/format.h>

#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/json.hpp"
#include "cli/target/monitor_client.hpp"
#include "os/platform.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

const Usage& health_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor health [flags]",
      .about =
          "Checks that the monitor is running, for container probes. It does not check the health "
          "of etcd: for that, see `etcd-monitor status`.\n\nExit code 0: the monitor responds; 1: "
          "it does not; 2: invalid flags.",
      .examples =
          "  etcd-monitor health\n"
          "  etcd-monitor health --ready --server=http://etcd-monitor:8080\n",
      .settings = {"API server"}};
  return kUsage;
}

std::vector<config::FlagSpec> health_flags() {
  std::vector<config::FlagSpec> flags = {
      {"ready", "", "Fail until the first health check of every cluster has finished.", "", "",
       "Health"},
      {"pid", "number",
       "Process id of the monitor, whose flags are read to find its address. It is 1 in a "
       "container.",
       "", "", "Health"},
      output_flag("Health")};
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

std::vector<config::Issue> check_health_flags(const config::ParsedFlags& flags) {
  const auto* const pid = flags.last("pid");
  if (pid != nullptr && !os::supports(os::kFlagsOfProcess))
    return {{{}, {}, os::refusal(os::kFlagsOfProcess)}};
  if (pid == nullptr || (!pid->empty() && pid->find_first_not_of("0123456789") == pid->npos))
    return check_output_flag(flags);
  return {{{"--pid", 0}, {}, fmt::format("\"{}\" is not a process id", *pid)}};
}

// A monitor continues to run when its configuration file becomes invalid, so errors in the file do
// not matter: the settings that can be read say where it listens.
Result<app::Loaded> settings_of_monitor(const std::vector<std::string>& own, const StartUp& start) {
  std::vector<std::string> arguments;
  if (const auto* const pid = start.loaded.flags.last("pid")) {
    ETCDMON_TRY(const auto line, config::read_file(fmt::format("/proc/{}/cmdline", *pid)));
    arguments = monitor_arguments(line);
  }
  arguments.insert(arguments.end(), own.begin(), own.end());
  return app::load_settings({.arguments = std::move(arguments),
                             .environment = start.request.environment,
                             .extra_flags = health_flags()});
}

int report_health(const json& health, const config::ParsedFlags& flags) {
  const bool passes = !flags.is_on("ready") || health.value("ready", false);
  if (wants_json(flags)) {
    print_as_json(health);
    return passes ? kOk : kUnhealthy;
  }
  fmt::print("{}\n", health.value("status", "unknown"));
  for (const auto& problem : health.value("problems", json::array()))
    fmt::print("{}\n", problem.get<std::string>());
  if (passes) return kOk;
  fmt::print("not ready: the first health check of a cluster has not finished\n");
  return kUnhealthy;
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

int run_health(const std::vector<std::string>& arguments) {
  auto flags_only = arguments;
  flags_only.emplace_back("--config=/dev/null");
  auto [start, exit] =
      start_up(flags_only, health_usage(), health_flags(), false, check_health_flags);
  if (!start) return exit;
  auto loaded = settings_of_monitor(arguments, *start);
  if (!loaded) return report_failure(loaded.error());
  // The TLS flags of the process are those for etcd. The --config of `flags_only` also keeps a
  // saved login from replacing its address.
  if (start->loaded.flags.last("pid") != nullptr) loaded->flags = start->loaded.flags;
  const auto monitor = MonitorClient::from(*loaded, start->request.environment);
  if (!monitor) return report_failure(monitor.error());
  const auto health = monitor->get("/health");
  if (!health) return report_failure(health.error());
  return report_health(*health, start->loaded.flags);
}

}  // namespace etcdmon::cli

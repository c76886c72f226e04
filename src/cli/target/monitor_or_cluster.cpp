#include "cli/target/monitor_or_cluster.hpp"

#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "cli/output/json.hpp"
#include "cli/target/target.hpp"

namespace etcdmon::cli {

namespace {

std::vector<config::FlagSpec> flags_for_monitor() {
  auto flags = cluster_and_output_flags();
  for (auto& flag : monitor_client_flags()) flags.push_back(std::move(flag));
  return flags;
}

std::vector<std::string> arguments_for_cluster(const config::ParsedFlags& flags) {
  auto arguments = flags.arguments;
  for (const auto& [name, value] : flags.values) {
    if (name != "token" && name != "server" && !name.starts_with("api-"))
      arguments.push_back(fmt::format("--{}={}", name, value));
  }
  return arguments;
}

// Another program may listen on the default port.
bool shows_that_no_monitor_runs(const Error& error) {
  return error.cause != Cause::kNone || error.code == ErrorCode::kNotFound;
}

Result<int> ask_either(const MonitorOrCluster& command, const StartUp& start) {
  const auto& flags = start.loaded.flags;
  ETCDMON_TRY(auto target, resolve_target(start.loaded, start.request.environment));
  ETCDMON_TRY(const auto monitor, MonitorClient::at(std::move(target.address), flags));
  auto names = monitor.clusters();
  if (!names && !target.is_named && shows_that_no_monitor_runs(names.error())) {
    fmt::print(stderr, "Cannot reach the monitor at {}; connecting to etcd directly.\n",
               monitor.shown_url());
    return command.ask_cluster(arguments_for_cluster(flags));
  }
  if (!names) return names.error();
  const auto* const wanted = flags.last("cluster");
  if (wanted == nullptr && !names->empty()) return command.ask_monitor(monitor, *names, flags);
  ETCDMON_TRY(const auto index, select_cluster(*names, wanted));
  return command.ask_monitor(monitor, {(*names)[index]}, flags);
}

}  // namespace

std::vector<config::FlagSpec> cluster_and_output_flags() {
  return {{"cluster", "name", "Only this cluster. Default: all.", "", "", "Output"},
          output_flag("Output")};
}

config::ParsedFlags parse_target_flags(const std::vector<std::string>& arguments) {
  auto known = flags_for_monitor();
  for (auto& flag : app::settings_flags()) known.push_back(std::move(flag));
  return config::parse_flags(known, arguments);
}

int run_with_monitor_or_cluster(const MonitorOrCluster& command,
                                const std::vector<std::string>& arguments) {
  const auto given = parse_target_flags(arguments);
  const auto usage_error = [](std::string message) {
    return report_failure({ErrorCode::kInvalidArgument, std::move(message)});
  };
  if (!given.is_on("help")) {
    if (given.arguments.size() > command.arguments)
      return usage_error(fmt::format("unexpected argument \"{}\"", given.arguments.back()));
    if (names_members(given) && given.last("server") != nullptr)
      return usage_error("use either --server or --endpoints");
    if (names_members(given)) return command.ask_cluster(arguments);
  }
  auto usage = command.usage;
  usage.settings = {"API server", "endpoints", "discovery-srv"};
  const auto [start, exit] =
      start_up(arguments, usage, flags_for_monitor(), true, &check_output_flag);
  if (!start) return exit;
  const auto code = ask_either(command, *start);
  if (code) return *code;
  return report_failure(code.error()) == kUsage ? kUsage : command.no_answer;
}

}  // namespace etcdmon::cli

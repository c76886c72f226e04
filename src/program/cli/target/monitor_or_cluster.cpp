#include "cli/target/monitor_or_cluster.hpp"

#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "cli/target/target.hpp"

namespace etcdmon::cli {

namespace {

std::vector<std::string> arguments_for_cluster(const config::ParsedFlags& flags) {
  Words arguments;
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

bool names_members(const config::ParsedFlags& flags) {
  return flags.last("endpoints") != nullptr || flags.last("discovery-srv") != nullptr;
}

}  // namespace

void EitherOptions::check(Issues& issues) {
  if (server && names_members(given))
    issues.push_back(server.issue("use either --server or --endpoints"));
}

bool names_only_members(const config::ParsedFlags& given) {
  return names_members(given) && given.last("server") == nullptr;
}

Result<Exit> ask_either(const EitherQueryOptions& options, const AskMonitor& ask_monitor,
                        const Command& direct) {
  const auto& start = options.start;
  ETCDMON_TRY(auto target,
              resolve_target(options.choice(), start.loaded, start.request.environment));
  const MonitorClient monitor(std::move(target.address), options.choice());
  auto names = monitor.clusters();
  if (!names && !target.is_named && shows_that_no_monitor_runs(names.error())) {
    fmt::print(stderr, "Cannot reach the monitor at {}; connecting to etcd directly.\n",
               monitor.shown_url());
    return execute(direct, arguments_for_cluster(options.given));
  }
  if (!names) return names.error();
  const auto* const wanted = options.chosen_cluster();
  if (wanted == nullptr && !names->empty()) return ask_monitor(monitor, *names, options);
  ETCDMON_TRY(const auto index, select_cluster(*names, wanted));
  return ask_monitor(monitor, {(*names)[index]}, options);
}

}  // namespace etcdmon::cli

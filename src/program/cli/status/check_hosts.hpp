// cli/status/check_hosts.hpp: `check --hosts` prints what the module `startup` finds.
#pragma once

#include <string>
#include <vector>

#include "app/settings.hpp"
#include "cli/command/command.hpp"

namespace etcdmon::cli {

struct HostsRequest {
  Words hosts{};           ///< besides those that the endpoints and the members name
  std::string run_with{};  ///< empty: ssh
  Duration timeout{};      ///< for each host
  bool is_json = false;
  bool fixes = false;  ///< run the steps; for one cluster, and not with JSON
  bool yes = false;
};

/// Prints why members do not start. kOk: all have answered, and serve; kFailed: there is a finding;
/// kUnknown: there is none, but a member could not be asked.
Result<Exit> check_hosts(const app::Settings& settings, const StartUp& start,
                         const HostsRequest& request);

}  // namespace etcdmon::cli

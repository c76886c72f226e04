// cli/status/check_fix.hpp: `check --hosts --fix` runs the steps that the check has printed.
#pragma once

#include <functional>

#include "cli/status/check_hosts.hpp"
#include "startup/facts.hpp"

namespace etcdmon::cli {

struct FixRequest {
  const app::Settings& settings;
  const app::ClusterSettings& cluster;
  const HostsRequest& hosts;
  std::function<Result<startup::StartFacts>()> look;
};

/// Asks, and prints each step. kOk: all steps have run, which does not show that they have helped.
Result<Exit> fix_members(const FixRequest& request, const startup::StartFacts& facts,
                         const startup::StartDiagnosis& diagnosis);

}  // namespace etcdmon::cli

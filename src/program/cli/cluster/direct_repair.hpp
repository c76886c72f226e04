// cli/cluster/direct_repair.hpp: a cluster that a command repairs in its own process.
#pragma once

#include <functional>
#include <string>

#include "app/settings.hpp"
#include "base/result.hpp"
#include "repair/space_repair.hpp"

namespace etcdmon::cli {

struct SpaceFinding {
  repair::SpaceProposal proposal{};
  std::string filled_by{};  ///< a sentence about the live keys, if they fill the database
};

struct RepairOutcome {
  repair::Decision end{};
  etcd::ClusterState state{};  ///< after the repair; without members if it is unknown
};

struct RepairProgress {
  std::function<void(const repair::Step&)> on_step;  ///< before the step
  std::function<void(const std::string&)> on_note;   ///< a wait, or the result of the backup
};

/// Both calls block, log in as the privileged user, and end early at Interrupt::stop(), though not
/// during a step. Errors: those of the connection and the login; kCancelled.
///
/// Waits a little for obstacles that pass by themselves.
Result<SpaceFinding> propose_space_repair(const app::Settings& settings,
                                          const app::ClusterSettings& cluster,
                                          const RepairProgress& progress);
Result<RepairOutcome> run_space_repair(const app::Settings& settings,
                                       const app::ClusterSettings& cluster,
                                       repair::SpaceProposal accepted,
                                       const RepairProgress& progress);

}  // namespace etcdmon::cli

// cli/status/follow_up.hpp: the command with which `status` ends.
#pragma once

#include <span>
#include <string>

#include "alert/words/command/own_command.hpp"
#include "config/flags.hpp"
#include "model/cluster_view.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// A command that tells more than `status` did. It reaches the same monitor or cluster.
struct FollowUp {
  std::string purpose;  ///< "For earlier problems"
  std::string command;  ///< empty: there is nothing more to tell
};
std::string follow_up_text(const FollowUp& follow_up);

/// " --server=URL": the flags among `given` that reach the monitor, without secrets.
std::string flags_to_reach_monitor(const config::ParsedFlags& given);

/// With a monitor: for the cluster in the worst state, and the incident that its status names.
/// `flags`: from flags_to_reach_monitor().
FollowUp choose_follow_up(std::span<const openapi::ClusterStatus> clusters,
                          std::span<const openapi::Incident> incidents, const std::string& flags);

/// Without a monitor. `invocations`: the settings of this command.
FollowUp choose_follow_up(std::span<const model::ClusterView* const> views,
                          const alert::Invocations& invocations);

}  // namespace etcdmon::cli

// cli/cluster/member_output.hpp: what `member` prints: the plan, its progress and the result.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "config/flags.hpp"
#include "distribution/distribution.hpp"
#include "membership/join_settings.hpp"
#include "membership/plan.hpp"

namespace etcdmon::cli {

/// A change of members, from the plan to the result.
struct MemberReport {
  std::string cluster{};
  std::string operation{};  ///< "replace"
  std::string member{};     ///< as the operator names it
  std::string quorum{};     ///< before the change; afterwards, after it
  membership::Plan plan{};
  std::vector<membership::JoinSetting> start{};  ///< of the new member; empty: none starts
  bool is_data_dir_known = true;                 ///< false: that of `start` is only the default
  std::size_t steps_begun = 0;
  bool done = false;
  std::string error{};
};

/// The quorum now, and each step with the quorum after it.
std::string plan_text(const MemberReport& report);
/// The command that starts the new member, and the same as environment variables.
std::string start_text(const MemberReport& report, const distribution::Distribution& run_by);
/// The command that adds `joining` after an interruption, with these flags of the interrupted one,
/// but without passwords.
std::string add_command(const membership::NewMember& joining,
                        const std::vector<config::FlagValue>& flags);
/// Adds these flags to a message of the planner that ends with a command.
std::string with_connection_flags(std::string message, ErrorReason reason,
                                  const std::vector<config::FlagValue>& flags);
std::string to_json_text(const MemberReport& report);

}  // namespace etcdmon::cli

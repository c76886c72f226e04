// ctl/changes/confirmation.hpp: shows what a command is going to change, and asks for confirmation.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ctl/context/command_context.hpp"

namespace etcdmon::ctl {

/// What a command is going to change.
struct ChangePlan {
  std::vector<std::string> lines{};  ///< printed to standard error before the change
  std::string question{};            ///< "Remove member 8e9e05c52164694d?"
  /// Why the change is dangerous, or empty. A dangerous change always needs a
  /// confirmation.
  std::string danger{};
};

/// Prints the plan and returns nullopt if the command may continue. --dry-run only prints the plan.
/// On a terminal the user is asked, unless --yes is given. Otherwise only dangerous changes need
/// --yes. It refuses if the endpoints lead to another cluster after the answer.
Task<std::optional<Exit>> confirm_change(CommandContext& context, const FlagValues& flags,
                                         ChangePlan plan);

/// The result of a dangerous change without --yes.
Exit refuse_danger(const ChangePlan& plan);

}  // namespace etcdmon::ctl

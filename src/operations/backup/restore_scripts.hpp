// backup/restore_scripts.hpp: a restore plan as shell scripts. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/restore_plan.hpp"

namespace etcdmon::backup {

struct ScriptNames {
  std::string_view restore;
  std::string_view rollback;
};
/// A rehearsal has other names, so that nobody runs a real script in its place.
ScriptNames script_names(const RestorePlan& plan);

struct ScriptOptions {
  std::string cluster{};
  std::string summary{};   ///< what is restored and what is lost; shown before the confirmation
  std::string left_out{};  ///< newer data that is not restored; the last line repeats it
  /// Words of a shell, which get a host and a command line as ssh does. Empty: ssh, except
  /// for a host that is the machine on which the script runs.
  std::string run_with{};
  std::string program_directory{};  ///< searched for etcd-monitor after PATH; may be empty
  /// How `silence` finds the monitor whose alerts are silenced during the switch, for a
  /// shell: " --config=FILE". nullopt: no monitor is known.
  std::optional<std::string> monitor_flags{};
  std::vector<std::string> results{};  ///< lines with which a rehearsal ends
  Duration planning_time{0};           ///< to download and extract the data
};

struct Script {
  std::string name{};  ///< of its file
  std::string text{};
};

/// Errors: kFailedPrecondition: the plan has no rollback; kInvalidArgument: a host is not valid.
Result<void> check_scriptable(const RestorePlan& plan);

/// The two scripts of script_names(), which run the steps in order, and a script with the commands
/// of each host. They must be in one directory, in which they also record their progress.
/// Errors: those of check_scriptable().
Result<std::vector<Script>> restore_scripts(const RestorePlan& plan, const ScriptOptions& options);

}  // namespace etcdmon::backup

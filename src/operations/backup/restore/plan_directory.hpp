// backup/restore/plan_directory.hpp: the directory of a plan's scripts, and what becomes of an
// earlier plan in it.
#pragma once

#include <cstdint>
#include <filesystem>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::backup {

/// How far the scripts in a directory have come.
enum class PlanProgress : std::uint8_t {
  kNoPlan,      ///< it is empty, or does not exist
  kOtherFiles,  ///< it is no directory of a plan
  kNotRun,
  kPrepared,  ///< a script was started, but has not stopped any member
  kSwitching,
  kRestored,
  kUndone,  ///< it was rolled back, or the rehearsal was cleaned up
};
PlanProgress read_plan_progress(const std::filesystem::path& directory);

/// Whether a new plan may be written there. A plan that nobody runs and that is no way back from a
/// restore is out of date, so the new one takes its place.
bool takes_new_plan(PlanProgress progress);

/// Moves an earlier plan into a folder of its own: it may have the only copy of a member's data.
/// Returns that folder; empty: there was no plan.
/// Errors: kFailedPrecondition unless takes_new_plan(), with what to do; kPermissionDenied.
Result<std::filesystem::path> set_earlier_plan_aside(const std::filesystem::path& directory,
                                                     WallTime now);

/// Deletes the scripts and snapshots of a plan that could not be finished, and puts back the plan
/// in `earlier`, if that is not empty.
void remove_unfinished_plan(const std::filesystem::path& directory,
                            const std::filesystem::path& earlier);

}  // namespace etcdmon::backup

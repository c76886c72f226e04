// collect/judge/changes.hpp: what the judgement knows about a cluster that came back empty.
#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.hpp"
#include "model/alert.hpp"

namespace etcdmon::collect {

struct JudgeState;

struct DataLoss {
  SteadyTime noticed_at{};
  std::optional<SteadyTime> intact_at{};  ///< the data was last seen; nullopt: before a restart
  std::int64_t revision = 0;              ///< of the new, empty cluster when it was reported
};

/// nullopt: no loss is reported.
std::optional<DataLoss> find_data_loss(const JudgeState& state);

/// The change log has found that the cluster no longer has the changes of this revision. New writes
/// may have reached its number again, so the cluster's own revision need not show that.
void note_lost_revision(JudgeState& state, std::int64_t revision);

/// When an operator acknowledged the alert DataLost or DataRolledBack; nullopt: nobody has. That
/// accepts what was lost until then, so the data is no longer at risk.
void note_accepted_loss(JudgeState& state, std::optional<WallTime> at);

/// Continues the verdict of an alert DataLost or DataRolledBack after a restart of the monitor.
void restore_older_data(const model::Alert& alert, SteadyTime since, JudgeState& state);

}  // namespace etcdmon::collect

// collect/judge/changes.hpp: what the judgement knows about a cluster that came back empty.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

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

/// `id`: the loss that an operator has accepted (see model::loss_id()); empty: none since the last
/// call. Its data is no longer at risk, and a cluster that started empty no longer has a problem.
void note_accepted_loss(JudgeState& state, std::string id);
/// Whether that is the cluster's newest loss.
bool is_loss_accepted(const JudgeState& state);

/// When a majority last answered, it had a lower revision than before. That is reported only once
/// it has lasted for some seconds, but a member that is started meanwhile loses its data too.
bool is_loss_suspected(const JudgeState& state);

/// Continues the verdict of an alert DataLost or DataRolledBack after a restart of the monitor.
void restore_older_data(const model::Alert& alert, SteadyTime since, JudgeState& state);

}  // namespace etcdmon::collect

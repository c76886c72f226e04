// repair/repaired_cluster.hpp: a cluster, as the monitor that repairs it sees, changes and reports
// it.
#pragma once

#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/result.hpp"
#include "model/event.hpp"
#include "repair/changed_cluster.hpp"
#include "repair/plan.hpp"
#include "repair/readiness.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair {

/// Threads: the loop only.
class RepairedCluster : public ChangedCluster {
 public:
  /// The other name in the configuration under which this cluster is repaired; empty: none.
  virtual std::string other_name() const = 0;
  /// Why an operator allows no repair of any cluster: see StopState::obstacle(). Empty: repairs may
  /// begin.
  virtual std::string stop_reason() const = 0;
  /// Why no step may begin although the cluster is healthy: "a backup is being made". Empty: it
  /// may.
  virtual std::string other_work() const = 0;
  /// Silences, mute times, and a missing confirmation that this monitor is the active one.
  virtual Obstacles other_obstacles() const = 0;
  /// See repair::check_access().
  virtual Task<Result<void>> check_access() = 0;

  /// Ends backups and verifications of the cluster, since a full database must not wait for them.
  virtual void end_other_work() = 0;
  /// Closes the connections that these calls have opened.
  virtual Task<> disconnect() = 0;

  /// Saves the repairs for a restart, soon.
  virtual void save(std::string record) = 0;
  /// Returns when everything is saved.
  virtual Task<Result<void>> saved() = 0;

  virtual void publish(model::EventKind kind, model::Severity severity, std::string text) = 0;
  /// Adds the last step of the repair to the audit log.
  virtual void audit_last_step(const Plan& plan) = 0;
  /// Sends or resolves the alerts about blocked, proposed and failed repairs.
  virtual void update_alerts(const RemediationSettings& settings, const Memory& memory,
                             const Readiness& readiness,
                             const std::vector<std::string>& next_steps) = 0;
  /// Silences the alerts that the steps of this repair cause, and returns the id of the silence.
  /// `silence`: the one to extend; empty: a new one.
  virtual std::string silence_consequences(const Plan& plan, std::string silence) = 0;
  virtual void expire_silence(const std::string& silence) = 0;
};

}  // namespace etcdmon::repair

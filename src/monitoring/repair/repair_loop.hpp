// repair/repair_loop.hpp: repairs a cluster as far as its settings allow, one step at a time.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/event.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "repair/access_check.hpp"
#include "repair/decision.hpp"
#include "repair/fact_collector.hpp"
#include "repair/preview.hpp"
#include "repair/repair_journal.hpp"
#include "repair/repair_lock.hpp"
#include "repair/repaired_cluster.hpp"
#include "repair/request.hpp"

namespace etcdmon::repair {

/// Calls decide() every few seconds, and runs one step at a time. Every step is saved before it
/// begins, so that a restart continues correctly.
///
/// Threads:  the loop only.
/// Lifetime: the arguments of the constructor outlive it; run() and share() must have ended before
///           destruction.
// lint: allow(members): each check of a precondition keeps one of them
class RepairLoop {
 public:
  struct Parts {
    RepairedCluster& cluster;
    SharedLock* lock = nullptr;  ///< nullptr: this monitor shares no queue with others
    const Clock& clock;
    Logger logger{};
  };

  RepairLoop(std::string name, const Parts& parts);
  RepairLoop(const RepairLoop&) = delete;
  RepairLoop& operator=(const RepairLoop&) = delete;

  /// Before run(), with what RepairedCluster::save() has saved.
  void restore(const std::string& saved);
  /// `reads_disks`: see FactCollector::configure().
  void configure(RemediationSettings settings, bool reads_disks);
  /// What an operator asks for. Errors: kInvalidArgument: there is no such member;
  /// kFailedPrecondition: it is not possible now.
  Result<Plan> handle(Request request);
  /// The client of a request with `needs_keep_alive` is still waiting. Without these calls, no step
  /// of the request starts, and it is withdrawn after a few seconds. Other ids are ignored.
  void keep_alive(std::string_view id);

  /// Lets the next repair begin without the pause after earlier ones. Errors: kFailedPrecondition:
  /// it is not known which monitor repairs the cluster.
  Result<void> resume(const Request& request);
  /// Evaluates the cluster soon, because RepairedCluster::stop_reason() has changed.
  void wake() { changed_.set(); }
  /// What would be done now.
  std::vector<Preview> preview() const;

  /// Repairs the cluster until it is cancelled.
  Task<> run();
  /// Renews the lock until it is cancelled. Only if there is one.
  Task<> share();
  /// After both were cancelled. A step that ran is abandoned; etcd completes it.
  Task<> release();

  /// One evaluation of the cluster, and at most one step.
  Task<> evaluate();
  /// Renews the lock, and exchanges the repairs with the other monitors.
  Task<> synchronize();

  const RemediationSettings& settings() const { return settings_; }
  const Memory& memory() const { return journal_.memory(); }
  /// Why a repair that is needed does not begin or continue, as in a Decision.
  struct Waiting {
    std::string why{};  ///< empty: nothing waits
    std::optional<Wait> reason{};
  };
  const Waiting& waiting() const { return waiting_; }
  /// Of the current repair, without the step that runs.
  const std::vector<std::string>& next_steps() const { return next_steps_; }
  bool step_runs() const { return step_runs_; }
  /// The other monitor that repairs this cluster; empty: this one does, or none.
  std::string repaired_by() const { return uses_lock() ? lock_->holder() : std::string(); }

 private:
  /// The client that waits for a requested repair.
  struct Client {
    std::string repair{};
    std::string name{};
    SteadyTime last_seen{};
  };

  /// Whether other monitors may repair this cluster.
  bool uses_lock() const { return lock_ && !settings_.only_monitor && is_active(settings_.mode); }
  bool decides() const { return !uses_lock() || lock_->is_held(); }
  Obstacles find_obstacles() const;
  ClusterFacts find_facts(const model::ClusterView& view) const;
  Decision decide_now(const ClusterFacts& facts) const;
  Duration paused() const;
  /// Replaces the members' state in `facts` by their current one.
  Task<> update_state(ClusterFacts& facts, Kind kind);
  void apply(Decision& decision);
  /// Ends the current repair, because an operator has stopped all.
  void stay_stopped(std::string why);
  void wait_for(std::optional<Obstacle> obstacle);
  /// Whether an operator has rejected the current repair during a step.
  bool is_rejected() const { return memory().current && !memory().current->rejected_by.empty(); }
  void show_next_steps(const ClusterFacts& facts);
  void show_repair_of_other(const model::ClusterView& view);
  /// Tries the privileged login if that is due.
  Task<> check_access(const model::ClusterView& view);

  /// Makes a backup; the next evaluation begins the compaction.
  Task<> back_up(std::int64_t revision);
  /// Ends backups that keep a full database from being repaired.
  void limit_other_work(const ClusterFacts& facts);
  Task<> run_step(Step step, ClusterFacts facts);
  /// Why the saved step may not begin; nullopt: it may.
  Task<std::optional<Obstacle>> find_last_obstacle(ClusterFacts facts);

  Result<Plan> approve(const Request& request);
  Result<Plan> reject(const Request& request);
  Result<Plan> move_leader(const Request& request);
  void withdraw_abandoned_request();
  /// Whether the current repair was requested by a client that may have been killed.
  bool is_client_silent() const;
  /// Passes a request to the monitor that has the lock.
  Result<void> ask_other(const Request& request);
  /// Handles a request that another monitor has passed on.
  void handle_shared(const std::string& text);
  void adopt(const store::LockState& state);

  std::string name_;
  RepairedCluster& cluster_;
  const Clock& clock_;
  Logger logger_;
  std::optional<RepairLock> lock_{};
  RepairJournal journal_;
  RemediationSettings settings_{};
  FactCollector collector_{};
  AccessCheck access_{};
  Waiting waiting_{};
  std::optional<Client> client_{};
  std::vector<std::string> next_steps_{};
  bool step_runs_ = false;
  SteadyTime needed_operator_{};  ///< when the repair last lacked disk space or an approval
  std::optional<SteadyTime> delayed_since_{};  ///< by other work, while the database is full
  async::Event changed_{};                     ///< settings, or a decision of an operator
};

}  // namespace etcdmon::repair

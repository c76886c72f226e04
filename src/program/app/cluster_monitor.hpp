// app/cluster_monitor.hpp: one monitored cluster: collects, evaluates, and dispatches the result.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "app/evaluator.hpp"
#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "collect/collector.hpp"
#include "collect/judge/changes.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"

namespace etcdmon::app {

struct ClusterOptions {
  collect::CollectOptions collect;
  alert::Thresholds thresholds;
  std::vector<alert::ActiveRule> rules = alert::default_rules();
  std::shared_ptr<const alert::Invocations> invocations{};  ///< null: not part of the daemon
  SharedValue<promql::Labels> labels{};
};

/// Owns everything that belongs to one cluster. Nothing of it is global, so clusters could run on
/// different loops.
///
/// Threads:  the loop only; view() returns an immutable value for any thread. Lifetime: stop() must
/// have completed before destruction.
class ClusterMonitor {
 public:
  /// Gets the results of each step, in this order.
  struct Listener {
    notify::AlertNotifier* notifier = nullptr;  ///< null: alerts are neither saved nor sent
    std::function<void(const model::Event&)> on_event;
    std::function<void(const model::AlertEvent&)> on_alert;
    /// All events of a step, also if there are none, and the alerts after it.
    std::function<void(const evaluation::Events&)> on_step{};
    std::function<void(const model::ClusterViewPtr&)> on_view;
    /// Adds the maintenance that runs, and other work, to an input.
    std::function<void(evaluation::Input&)> add_planned_work{};
    /// Gets each view first, also one that is not published.
    std::function<void(const model::ClusterView&)> on_progress{};
    /// Returns the step that recovers lost data.
    std::function<model::Advice()> find_recovery{};
    /// What restore_causes() needs after a restart, whenever it should be saved.
    std::function<void(const std::vector<model::RecordedCause>&)> save_causes{};
    /// Gets the record of each problem that has ended.
    std::function<void(const alert::Problem&)> on_problem{};
    /// What restore_problems() needs after a restart, whenever it should be saved.
    std::function<void(const alert::SavedProblems&)> save_problems{};
  };

  ClusterMonitor(Executor executor, net::Resolver& resolver, collect::Schedule& schedule,
                 ClusterOptions options, const Logger& logger);
  ~ClusterMonitor();
  ClusterMonitor(const ClusterMonitor&) = delete;
  ClusterMonitor& operator=(const ClusterMonitor&) = delete;

  /// For a successor.
  struct State {
    evaluation::State evaluated;
    std::shared_ptr<evaluation::Reports> reports;
  };

  void start(Listener listener);
  Task<> stop();
  /// Call it after stop(), and before start() of the successor.
  State take_state();
  void restore(State state);
  /// Restores the state from before a restart. Call it before start(). For some time, alerts that
  /// are not found do not resolve.
  void restore_alerts(alert::RestoredAlerts restored);
  /// The same for the diagnoses that had not ended.
  void restore_causes(std::vector<model::RecordedCause> causes);
  /// Call it after restore_alerts() and before start(). See alert::ProblemBook::restore().
  void restore_problems(alert::SavedProblems saved, std::optional<WallTime> watched_until);
  /// For a single check. Call it before start().
  void look_only_once() { evaluator_.state.problems.look_only_once(SystemClock{}.now()); }
  /// The versions of its views are above this one.
  void continue_versions(std::uint64_t last) { evaluator_.state.versions_above = last; }
  /// After stop(), if the cluster is no longer configured.
  void end_alerts();
  /// Those of the last hour before a restart. Call it after restore_alerts() and before start().
  void restore_leader_changes(std::vector<model::LeaderChange> changes);
  /// Call it after restore_alerts() and before start().
  void report_changes_since(const model::KnownCluster& known) {
    collect::restore_known_cluster(*evaluator_.state.judged, known);
  }
  const std::vector<model::KnownCluster::Displaced>& displaced_clusters() const {
    return collect::displaced_clusters(*evaluator_.state.judged);
  }
  /// For a single check, from the next step on: the DataLost or DataRolledBack of a monitor.
  void continue_loss(const model::Alert& alert) {
    collect::restore_older_data(alert, SystemClock{}.now().steady, *evaluator_.state.judged);
  }
  /// See collect::note_lost_revision().
  void set_lost_revision(std::int64_t revision) { lost_revision_ = revision; }
  /// Causes a step, from which on the cluster is not called healthy: see model::doubt_health().
  void doubt_health(std::vector<std::string> without_latency = {});
  /// For the rules, from the next step on.
  void set_benchmark(std::optional<alert::BenchmarkTrend> trend) {
    reports_->benchmark = std::move(trend);
  }

  /// From the next step on.
  void set_backup(model::BackupFacts backup) { reports_->backup = std::move(backup); }
  /// From the next step on.
  void set_changes(const std::optional<model::ChangeLogFacts>& facts) { reports_->changes = facts; }
  /// From the next step on.
  void set_forecasts(model::Forecasts forecasts) { reports_->forecasts = std::move(forecasts); }
  /// From the next step on, the rule of this name has these findings: one of those in
  /// alert/rules/reported.hpp.
  void set_findings(std::string_view rule, std::vector<alert::Finding> findings);

  /// From the next step on.
  void set_filling(alert::Filling filling);
  /// From the next step on: see alert::Circumstances. Call it again when the rise is over. Growing
  /// prefixes reach the diagnosis through set_findings().
  void set_leading_writes(alert::LeadingWrites recent, alert::LeadingWrites retained = {});
  /// From the next step on: see alert::Circumstances.
  void set_risen_reads(alert::RisenReads reads);
  /// Adds leases that began to expire at this time to the impact of the stall before it.
  void add_expired_leases(std::int64_t leases, WallTime since) {
    expired_leases_.push_back({leases, since});
  }
  /// From the next step on.
  void set_own_work(alert::OwnWork work, bool is_running);

  /// For connections of other parts: see Collector::own_load_observer().
  std::shared_ptr<etcd::WatchObserver> own_load_observer(MemberId member) {
    return collector_.own_load_observer(member);
  }

  const std::string& name() const { return options_.collect.cluster; }
  /// How the configuration reaches the cluster, for commands that operators paste.
  const alert::EtcdAccess& access() const { return evaluator_.state.access; }
  /// nullopt: the cluster has not come back empty, or it has its data again.
  std::optional<collect::DataLoss> data_loss() const;
  /// Never null; version 0 before the first step.
  const model::ClusterViewPtr& view() const { return evaluator_.state.published; }
  /// As of the last step; valid until the next one.
  std::vector<alert::RuleStatus> rules() const;
  /// From the next step on.
  void set_rules(const alert::Thresholds& thresholds, const std::vector<alert::ActiveRule>& rules);

 private:
  Task<> run();
  void step();
  evaluation::Input collect_input();
  void dispatch(const evaluation::Events& events);
  /// Published views keep the old circumstances, so a change copies them.
  template <class T>
  void set_circumstance(T alert::Circumstances::* part, T value);
  int skippable_rounds(const model::ClusterView& view) const;

  ClusterOptions options_;
  async::TaskScope scope_;
  collect::Collector collector_;
  Evaluator evaluator_;
  /// An input refers to it only during a step, so it is changed in place.
  std::shared_ptr<evaluation::Reports> reports_ = std::make_shared<evaluation::Reports>();
  std::int64_t lost_revision_ = 0;                         ///< for the next input
  std::vector<evaluation::ExpiredLeases> expired_leases_;  ///< for the next input
  Listener listener_;
  async::Event changed_;
  SteadyTime step_by_ = SteadyTime::max();
};

}  // namespace etcdmon::app

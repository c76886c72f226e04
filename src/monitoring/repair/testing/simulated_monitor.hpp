// repair/testing/simulated_monitor.hpp: a monitor that repairs a SimulatedCluster, and can be
// interrupted at every moment.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "repair/repair_loop.hpp"
#include "repair/testing/simulated_cluster.hpp"

namespace etcdmon::repair::test {

/// When a monitor waits, so that it can be interrupted.
enum class Moment : std::uint8_t {
  kReadState,
  kBackUp,
  kSave,        ///< before the step is in state.db
  kShare,       ///< before the repairs are in Redis
  kBeforeStep,  ///< before the request is sent
  kDuringStep,
  kAfterStep,  ///< the step has taken effect, and the monitor has not recorded it yet
};
std::string_view name_of(Moment moment);

/// Thrown at a moment: the monitor loses what is not in state.db.
struct Killed {};

/// The Redis that monitors share.
struct SimulatedRedis {
  std::string holder{};
  SteadyTime held_until{};
  std::string record{};
  std::vector<std::string> requests{};
};

class SimulatedMonitor final : public RepairedCluster, public SharedLock {
 public:
  /// Returns whether the monitor still has its connections.
  using AtMoment = std::function<bool(Moment)>;

  /// `redis`: nullptr: there is no other monitor.
  SimulatedMonitor(std::string name, SimulatedCluster& cluster, RemediationSettings settings,
                   SimulatedRedis* redis = nullptr);

  RepairLoop& loop() { return *loop_; }
  void restart();
  /// Also for later restarts.
  void configure(RemediationSettings settings, bool reads_disks);
  /// Evaluates the cluster. Restarts the monitor if it is killed meanwhile.
  void evaluate();
  /// False: a step of this monitor runs.
  bool is_idle() const { return is_idle_; }

  alert::Filling live_keys{};
  AtMoment at_moment = [](Moment) { return true; };
  /// Called every few seconds while a step of this monitor runs.
  std::function<void()> meanwhile = [] {};
  /// state.db is only written when a step begins; false: also after every other change.
  bool saves_late = false;
  bool has_redis = true;
  std::string other{};    ///< other work of the monitor on the cluster
  std::string stopped{};  ///< why an operator has stopped all repairs
  std::string same_as{};  ///< the other name of the cluster
  Obstacles obstacles{};  ///< silences and mute times
  Result<void> access{};  ///< what etcd answers to the privileged login
  Readiness readiness{};  ///< as last reported

  model::ClusterViewPtr view() const override { return cluster_.view(); }
  std::string other_name() const override { return same_as; }
  std::string stop_reason() const override { return stopped; }
  std::string other_work() const override { return other; }
  Obstacles other_obstacles() const override { return obstacles; }
  Task<Result<void>> check_access() override { co_return access; }
  Task<Result<etcd::ClusterState>> read_state(std::chrono::seconds patience) override;
  Task<Result<void>> run_step(Step step, etcd::ClusterState state) override;
  Task<std::string> back_up(std::int64_t revision) override;
  void end_other_work() override { other.clear(); }
  alert::Filling filling() const override { return live_keys; }
  Task<> disconnect() override { co_return; }
  void save(std::string record) override;
  Task<Result<void>> saved() override;
  void publish(model::EventKind, model::Severity, std::string) override {}
  void audit_last_step(const Plan&) override {}
  void update_alerts(const RemediationSettings&, const Memory&, const Readiness& found,
                     const std::vector<std::string>&) override {
    readiness = found;
  }
  std::string silence_consequences(const Plan&, std::string) override { return "silence"; }
  void expire_silence(const std::string&) override {}

  Task<Result<store::LockState>> take() override;
  Task<Result<store::LockState>> write(std::string record) override;
  Task<Result<store::LockState>> ask(std::string request) override;
  Task<Result<void>> release() override;

 private:
  /// Other monitors and this one share their repairs, also while a step runs.
  void synchronize();
  Result<store::LockState> lock_state(bool takes);

  std::string name_;
  SimulatedCluster& cluster_;
  RemediationSettings settings_;
  SimulatedRedis* redis_;
  std::string newest_{};    ///< the record of the last save()
  std::string state_db_{};  ///< what a restart finds
  bool reads_disks_ = false;
  bool is_idle_ = true;
  std::unique_ptr<RepairLoop> loop_{};
};

}  // namespace etcdmon::repair::test

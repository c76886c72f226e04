// app/daemon/repaired_cluster.hpp: connects the repairs of a cluster with the rest of the monitor.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "alert/cause/facts.hpp"
#include "app/daemon/repairs.hpp"
#include "prefixes/filling.hpp"
#include "repair/repair_loop.hpp"
#include "repair/repaired_cluster.hpp"

namespace etcdmon::app {

/// The lock of one cluster in Redis.
class RedisRepairLock final : public repair::SharedLock {
 public:
  RedisRepairLock(store::RedisLocks& locks, std::string cluster)
      : locks_(locks), cluster_(std::move(cluster)) {}

  Task<Result<store::LockState>> take() override { return locks_.take(cluster_); }
  Task<Result<store::LockState>> write(std::string record) override {
    return locks_.write(cluster_, std::move(record));
  }
  Task<Result<store::LockState>> ask(std::string request) override {
    return locks_.ask(cluster_, std::move(request));
  }
  Task<Result<void>> release() override { return locks_.release(cluster_); }

 private:
  store::RedisLocks& locks_;
  std::string cluster_;
};

/// Threads:  the loop only.
/// Lifetime: `repairs` outlives it.
class Repairs::Cluster final : public repair::RepairedCluster {
 public:
  Cluster(const Repairs& repairs, const std::string& name);

  /// The key of the saved repairs in state.db.
  static std::string record_key(const std::string& cluster);
  const std::string& name() const { return name_; }
  repair::RepairLoop& loop() { return loop_; }
  const repair::RepairLoop& loop() const { return loop_; }
  void configure(const ClusterSettings& settings);
  void start();
  void cancel() { scope_.cancel(); }
  Task<> stop();
  void look_at_database() { looks_.set(); }

  model::ClusterViewPtr view() const override;
  std::string other_name() const override;
  std::string stop_reason() const override { return repairs_.stop_state().obstacle(); }
  std::string other_work() const override;
  repair::Obstacles other_obstacles() const override;
  Task<Result<void>> check_access() override;
  Task<Result<etcd::ClusterState>> read_state(std::chrono::seconds patience) override;
  Task<Result<void>> run_step(repair::Step step, etcd::ClusterState state) override;
  Task<std::string> back_up(std::int64_t revision) override;
  void end_other_work() override;
  alert::Filling filling() const override { return filling_; }
  Task<> disconnect() override;
  void save(std::string record) override;
  Task<Result<void>> saved() override;
  void publish(model::EventKind kind, model::Severity severity, std::string text) override;
  void audit_last_step(const repair::Plan& plan) override;
  void update_alerts(const repair::RemediationSettings& settings, const repair::Memory& memory,
                     const repair::Readiness& readiness,
                     const std::vector<std::string>& next_steps) override;
  std::string silence_consequences(const repair::Plan& plan, std::string silence) override;
  void expire_silence(const std::string& silence) override;

 private:
  /// Creates `connections_` with the privileged login, unless they exist.
  Result<void> connect();
  Task<> watch_filling();
  /// Finds out which keys fill the database, if it is nearly full.
  Task<> update_filling();

  const Repairs& repairs_;
  const Parts& parts_;
  std::string name_;
  SystemClock clock_;
  std::unique_ptr<etcd::ClusterConnections> connections_{};
  std::unique_ptr<RedisRepairLock> lock_;  ///< null: this monitor shares no queue with others
  alert::Filling filling_{};
  std::optional<prefixes::FillingEvidence> filling_evidence_{};
  std::unique_ptr<etcd::ClusterConnections> filling_connections_{};  ///< while it is looked for
  repair::RepairLoop loop_;
  async::Event looks_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::app

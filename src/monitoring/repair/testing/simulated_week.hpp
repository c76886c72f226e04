// repair/testing/simulated_week.hpp: a cluster on which members, disks and clients fail at random,
// with or without a monitor that repairs it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "repair/repair_loop.hpp"
#include "repair/testing/simulated_cluster.hpp"

namespace etcdmon::repair::test {

/// The same seed has the same faults at the same times, whatever the monitor does.
class SimulatedWeek final : public RepairedCluster {
 public:
  static constexpr Duration kTick = std::chrono::seconds(5);

  /// The cluster at one moment.
  struct Tick {
    std::size_t voters_up = 0;
    bool accepts_writes = false;
    /// An election has chosen a member that is being defragmented, because the leader failed.
    bool has_blocked_leader = false;
  };

  /// `mode`: kOff: without a monitor.
  SimulatedWeek(unsigned seed, Mode mode);

  /// One entry for each tick of the week.
  std::vector<Tick> run();
  std::size_t steps() const { return steps_; }

  model::ClusterViewPtr view() const override;
  std::string other_name() const override { return {}; }
  std::string stop_reason() const override { return {}; }
  std::string other_work() const override { return {}; }
  Obstacles other_obstacles() const override { return {}; }
  Task<Result<void>> check_access() override { co_return Result<void>{}; }
  Task<Result<etcd::ClusterState>> read_state(std::chrono::seconds patience) override;
  Task<Result<void>> run_step(Step step, etcd::ClusterState state) override;
  Task<std::string> back_up(std::int64_t revision) override;
  void end_other_work() override {}
  alert::Filling filling() const override { return {}; }
  Task<> disconnect() override { co_return; }
  void save(std::string record) override { saved_ = std::move(record); }
  Task<Result<void>> saved() override { co_return Result<void>{}; }
  void publish(model::EventKind, model::Severity, std::string) override {}
  void audit_last_step(const Plan&) override {}
  void update_alerts(const RemediationSettings&, const Memory&, const Readiness&,
                     const std::vector<std::string>&) override {}
  std::string silence_consequences(const Plan&, std::string) override { return "silence"; }
  void expire_silence(const std::string&) override {}

 private:
  enum class Kind : std::uint8_t { kCrash, kSlowDisk, kWrites, kDeletions, kMonitorKilled };
  struct Fault {
    SteadyTime at{};
    Kind kind = Kind::kCrash;
    std::size_t member = 0;
    Duration length{};
    std::int64_t bytes = 0;
  };
  struct Machine {
    SteadyTime down_until{};
    SteadyTime slow_until{};
    SteadyTime blocked_until{};  ///< by a defragmentation
    std::int64_t disk = 0;       ///< bytes
  };

  struct Data {
    std::int64_t live = std::int64_t{200} << 20U;  ///< bytes of the current keys
    std::int64_t history = 0;                      ///< bytes of older revisions
    std::int64_t writes = 0;                       ///< bytes for each tick
    bool has_auto_compaction = false;
    std::int64_t compacted = 0;  ///< revision
  };

  void add_faults();
  void start_monitor();
  void evaluate();
  /// Lets `kTick` pass. Throws Killed if the monitor is killed meanwhile.
  void advance();
  bool apply_faults();
  void elect();
  void write();
  void update_files();
  bool is_blocked(std::size_t member) const {
    return machines_[member].blocked_until > clock_.now().steady;
  }
  std::size_t leader() const;

  Mode mode_;
  std::mt19937 random_;
  ManualClock clock_;
  SteadyTime end_;
  std::vector<Fault> faults_;  ///< the next one last
  etcd::ClusterState state_{};
  etcd::ClusterState seen_{};  ///< by the last check of the monitor
  std::vector<Machine> machines_;
  Data data_{};
  SteadyTime last_election_{};
  std::vector<Tick> ticks_;
  std::size_t steps_ = 0;
  std::string saved_{};
  std::unique_ptr<RepairLoop> loop_;
};

}  // namespace etcdmon::repair::test

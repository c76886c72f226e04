#include "cli/cluster/direct_repair.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "app/repair_backup.hpp"
#include "async/run_on.hpp"
#include "cli/command/interrupt.hpp"
#include "cli/target/chosen_cluster.hpp"
#include "cli/target/inspecting_monitor.hpp"
#include "etcd/member_connections.hpp"
#include "prefixes/filling.hpp"
#include "repair/facts.hpp"
#include "repair/steps.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::chrono::milliseconds kDecideEvery{500};
constexpr app::Milliseconds kRepairHealthInterval{2'000};

// How long the command waits before it refuses.
Duration patience_for(repair::Wait reason) {
  using enum repair::Wait;
  // node_exporter has a minute to report the disks.
  if (reason == kSettling) return std::chrono::seconds(75);
  return std::chrono::seconds(reason == kNotReady || reason == kBusyLeader ? 15 : 0);
}

class DirectCluster final : public repair::ChangedCluster {
 public:
  struct Parts {
    const app::Settings& settings;
    const app::ClusterSettings& cluster;
    const RepairProgress& progress;
    InspectingMonitor& inspection;
    etcd::ClusterConnectionOptions connection;
  };

  explicit DirectCluster(Parts parts)
      : parts_(std::move(parts)),
        connections_(parts_.inspection.loop.get_executor(), parts_.inspection.resolver,
                     {.connection = parts_.connection}, Logger{}),
        repair_(*this, clock_, !parts_.cluster.node_exporter_url.empty()) {}

  /// Observes the cluster while `work` runs.
  template <class T>
  Task<Result<T>> observe_during(Task<Result<T>> work) {
    const auto access = co_await repair::check_access(connections_);
    if (!access) {
      co_await connections_.close();
      co_return access.error();
    }
    co_await parts_.inspection.start(Interrupt::stop());
    auto found = co_await prefixes::find_filling(connections_.cluster(), view());
    filling_ = std::move(found).value_or(alert::Filling());
    auto result = co_await std::move(work);
    co_await parts_.inspection.monitor.stop();
    co_await connections_.close();
    co_return result;
  }

  Task<Result<SpaceFinding>> propose() {
    const auto begun = clock_.now().steady;
    while (!Interrupt::stop()) {
      auto proposal = co_await repair_.propose();
      const auto& blockers = proposal.objections.blockers;
      if (blockers.empty() || clock_.now().steady - begun >= patience_for(blockers.front().reason))
        co_return SpaceFinding{std::move(proposal), filling_.text};
      note_waiting(blockers.front().text);
      co_await async::sleep_for(kDecideEvery);
    }
    co_return Error{ErrorCode::kCancelled, "interrupted"};
  }

  Task<Result<RepairOutcome>> run(repair::SpaceProposal accepted) {
    repair_.accept(std::move(accepted));
    while (!Interrupt::stop()) {
      auto decision = co_await repair_.advance();
      if (decision.what == repair::Decision::What::kEnd) {
        auto state = co_await etcd::read_cluster_state(connections_);
        if (state) repair::add_missing_quotas(*state, *view());
        co_return RepairOutcome{std::move(decision), state.value_or(etcd::ClusterState())};
      }
      note_waiting(decision.why);
      co_await async::sleep_for(kDecideEvery);
    }
    co_return Error{ErrorCode::kCancelled, "interrupted; run the same command to continue"};
  }

  model::ClusterViewPtr view() const override { return parts_.inspection.monitor.view(); }
  alert::Filling filling() const override { return filling_; }
  Task<Result<etcd::ClusterState>> read_state(std::chrono::seconds patience) override {
    return repair::read_state(connections_, patience);
  }
  Task<Result<void>> run_step(repair::Step step, etcd::ClusterState state) override {
    parts_.progress.on_step(step);
    return repair::run_step(connections_, std::move(step), std::move(state));
  }
  Task<std::string> back_up(std::int64_t /*revision*/) override {
    auto text =
        co_await app::back_up_for_repair(parts_.inspection.loop.get_executor(), parts_.settings,
                                         parts_.cluster.name, view()->metrics.db_size.value_or(0));
    if (parts_.settings.backup.is_configured()) parts_.progress.on_note(text);
    co_return text;
  }

 private:
  void note_waiting(const std::string& why) {
    if (!why.empty() && std::exchange(waits_for_, why) != why)
      parts_.progress.on_note("Waiting: " + why);
  }

  Parts parts_;
  SystemClock clock_;
  etcd::ClusterConnections connections_;
  alert::Filling filling_{};
  repair::SpaceRepair repair_;
  std::string waits_for_{};
};

// Each call has a new monitor: one whose loop has stood still during a question would be unsure.
Result<DirectCluster::Parts> parts_of_repair(const app::Settings& settings,
                                             const app::ClusterSettings& cluster,
                                             const RepairProgress& progress) {
  ETCDMON_TRY(auto connection, root_connection(cluster));
  auto observed = as_root(cluster);
  // The monitor must see the cluster that the steps change.
  observed.known = {};
  std::vector<std::string> warnings;
  ETCDMON_TRY(auto options, inspection_options(settings, observed, warnings));
  auto& interval = options.collect.monitoring.health_check_interval;
  interval = std::min(interval, kRepairHealthInterval);
  return DirectCluster::Parts{settings, cluster, progress, InspectingMonitor::make(options),
                              std::move(connection)};
}

}  // namespace

Result<SpaceFinding> propose_space_repair(const app::Settings& settings,
                                          const app::ClusterSettings& cluster,
                                          const RepairProgress& progress) {
  ETCDMON_TRY(const auto parts, parts_of_repair(settings, cluster, progress));
  DirectCluster direct(parts);
  return run_on(parts.inspection.loop, direct.observe_during(direct.propose()));
}

Result<RepairOutcome> run_space_repair(const app::Settings& settings,
                                       const app::ClusterSettings& cluster,
                                       repair::SpaceProposal accepted,
                                       const RepairProgress& progress) {
  ETCDMON_TRY(const auto parts, parts_of_repair(settings, cluster, progress));
  DirectCluster direct(parts);
  return run_on(parts.inspection.loop, direct.observe_during(direct.run(std::move(accepted))));
}

}  // namespace etcdmon::cli

// bench/load/run_monitor.hpp: watches the cluster and the load during a run, and decides when the
// run must be aborted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "bench/cluster/cluster_client.hpp"
#include "bench/load/load_generator.hpp"
#include "bench/result.hpp"

namespace etcdmon::bench {

/// Threads: one.
class RunMonitor {
 public:
  /// `members`: their status before the run.
  RunMonitor(const RunSpec& spec, ClusterClient& cluster, const LoadGenerator& load,
             const std::vector<MemberStatus>& members);

  /// To be called every 100 ms. `at` is the time since the start of the measurement. Returns the
  /// abort limit that was exceeded; empty: the run may continue.
  std::string check(const LoadGenerator::Status& status, Duration at);

  /// The changes that the status of the members has shown. Responses to the load may show more.
  const std::vector<LeaderChange>& leader_changes() const { return leader_changes_; }

 private:
  void check_members(Duration at, std::string& reason);
  void check_latency(const LoadGenerator::Status& status, std::string& reason);

  const RunSpec& spec_;
  ClusterClient& cluster_;
  const LoadGenerator& load_;
  SteadyTime next_members_check_{};
  std::uint64_t db_size_ = 0;     // the largest so far
  std::uint64_t raft_term_ = 0;   // the latest from the status of the members
  std::uint64_t first_term_ = 0;  // 0: not known yet
  std::size_t seconds_ = 0;       // complete ones, at the last check
  int slow_seconds_ = 0;          // in a row
  std::vector<LeaderChange> leader_changes_;
};

}  // namespace etcdmon::bench

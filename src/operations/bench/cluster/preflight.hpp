// bench/cluster/preflight.hpp: checks whether a cluster may be put under load.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bench/options.hpp"
#include "bench/report/record.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::bench {

/// A reason against the benchmark.
struct Objection {
  std::string text;
  bool can_be_forced = true;  ///< --force overrides it
};

struct PreflightResult {
  std::vector<Objection> objections;
  std::vector<std::string> unknowns;  ///< checks that lacked data
};

/// Objects if the cluster is unhealthy, busy, or near its quota, now or after the run's writes.
PreflightResult check_cluster(const model::ClusterView& view, const SafetyOptions& safety,
                              const RunSpec& spec);

/// The size at which a run stops, for AbortLimits::db_size: 80 % of the quota. A database whose
/// `size` is beyond that needs --force, and gets 95 %. Without a quota, it may grow only a little.
std::uint64_t db_size_limit(std::optional<std::uint64_t> quota, std::uint64_t size = 0);
/// The smallest quota, since one full member stops all writes. If no member has reported one: that
/// of etcd's defaults for a test cluster, and otherwise nullopt.
std::optional<std::uint64_t> quota_of(const model::ClusterView& view, const SafetyOptions& safety);

/// The facts about the cluster that reports contain.
report::Environment environment_of(const model::ClusterView& view);

}  // namespace etcdmon::bench

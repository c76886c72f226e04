// bench/cluster/preflight.hpp: checks whether a cluster may be put under load.
#pragma once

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

/// The facts about the cluster that reports contain.
report::Environment environment_of(const model::ClusterView& view);

}  // namespace etcdmon::bench

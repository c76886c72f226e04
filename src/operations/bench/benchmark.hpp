// bench/benchmark.hpp: a benchmark of a cluster that may be in use: checks it first, and deletes
// all keys afterwards.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "bench/options.hpp"
#include "bench/report/record.hpp"
#include "bench/run.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::bench {

struct BenchmarkPlan {
  model::ClusterViewPtr cluster;  ///< its state just before the benchmark
  Options options;
  RunSpec spec;
};

struct BenchmarkHooks {
  std::function<void(const Progress&)> on_progress;
  const std::atomic<bool>& stop;          ///< ends the run
  const std::atomic<bool>& skip_cleanup;  ///< leaves the keys in the cluster
};

/// What the user should know besides the result.
struct BenchmarkMessages {
  std::vector<std::string> objections;  ///< why nothing was run; --force overrides them
  std::vector<std::string> warnings;
};

/// Checks the cluster, claims the prefix, runs the load, deletes the keys and releases the prefix.
/// Blocks. The record does not contain the results of the SLOs and of the preset.
/// Errors: kFailedPrecondition if the cluster or the prefix must not be used, with what to do;
///         those of run().
Result<report::BenchmarkRecord> run_benchmark(BenchmarkPlan plan, const BenchmarkHooks& hooks,
                                              BenchmarkMessages& messages);

}  // namespace etcdmon::bench

// benchmarks/benchmark_host.hpp: what benchmarks need of the monitor that runs them.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "alert/rules/rule.hpp"
#include "async/task.hpp"
#include "base/result.hpp"
#include "benchmarks/run.hpp"

namespace etcdmon::benchmarks {

/// Threads: the loop only.
class BenchmarkHost {
 public:
  virtual ~BenchmarkHost() = default;

  /// The YAML configuration for a benchmark of one cluster, with its secrets. Errors: kNotFound.
  virtual Result<std::string> configuration(const std::string& cluster) const = 0;
  /// The interval of each cluster by name; 0: no scheduled benchmarks.
  virtual std::vector<std::pair<std::string, std::chrono::milliseconds>> intervals() const = 0;

  virtual void on_started(const BenchmarkRun& run) = 0;
  /// Awaited before the ended run is recorded; may add to it.
  virtual Task<> on_ended(BenchmarkRun& run) = 0;
  /// For the alert rules; nullopt: not known.
  virtual void set_trend(const std::string& cluster,
                         std::optional<alert::BenchmarkTrend> trend) = 0;
};

}  // namespace etcdmon::benchmarks

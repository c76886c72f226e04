// app/daemon/benchmarks.hpp: runs benchmarks as child processes, also on a schedule.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/settings.hpp"
#include "benchmarks/process_runner.hpp"
#include "benchmarks/schedule.hpp"

namespace etcdmon::app {

class MonitoredClusters;
class Notifications;
class StateDatabase;

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class Benchmarks final : private benchmarks::BenchmarkHost {
 public:
  struct Parts {
    Executor executor;
    std::string program;  ///< path of the executable to start
    const Settings& settings;
    MonitoredClusters& clusters;
    Notifications& notifications;
    StateDatabase& state;
    store::HistoryStore& history;
    Logger logger;
  };

  explicit Benchmarks(Parts parts);

  void start();
  /// Cancels the running benchmark, which may go on deleting its keys afterwards.
  Task<> stop();

  benchmarks::BenchmarkRunner& runner() { return runner_; }

 private:
  Result<std::string> configuration(const std::string& cluster) const override;
  std::vector<std::pair<std::string, std::chrono::milliseconds>> intervals() const override;
  void on_started(const benchmarks::BenchmarkRun& run) override;
  Task<> on_ended(benchmarks::BenchmarkRun& run) override;
  void set_trend(const std::string& cluster, std::optional<alert::BenchmarkTrend> trend) override;

  Parts parts_;
  benchmarks::BenchmarkProcessRunner runner_;
  benchmarks::BenchmarkSchedule schedule_;
};

}  // namespace etcdmon::app

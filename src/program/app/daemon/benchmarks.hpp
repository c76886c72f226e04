// app/daemon/benchmarks.hpp: runs benchmarks as child processes, also on a schedule.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "api/benchmark/process_runner.hpp"
#include "api/benchmark/schedule.hpp"
#include "app/settings.hpp"

namespace etcdmon::app {

class MonitoredClusters;
class Notifications;
class StateDatabase;

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class Benchmarks final : private api::BenchmarkHost {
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
  /// Cancels the running benchmark and waits until it has cleaned up.
  Task<> stop();

  api::BenchmarkRunner& runner() { return runner_; }

 private:
  Result<std::string> configuration(const std::string& cluster) const override;
  std::vector<std::pair<std::string, std::chrono::milliseconds>> intervals() const override;
  void on_started(const api::BenchmarkRun& run) override;
  Task<> on_ended(api::BenchmarkRun& run) override;
  void set_trend(const std::string& cluster, std::optional<alert::BenchmarkTrend> trend) override;

  Parts parts_;
  api::BenchmarkProcessRunner runner_;
  api::BenchmarkSchedule schedule_;
};

}  // namespace etcdmon::app

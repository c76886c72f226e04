// benchmarks/schedule.hpp: runs benchmarks at regular intervals and detects regressions.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "async/blocking_pool.hpp"
#include "async/task_scope.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "bench/report/trend.hpp"
#include "bench/settings.hpp"
#include "benchmarks/benchmark_host.hpp"
#include "benchmarks/run.hpp"
#include "interfaces/view_source.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::benchmarks {

/// The latest scheduled benchmark of a cluster.
struct LastBenchmark {
  WallTime began;
  bool finished = false;            ///< false: it was refused, failed or was cancelled
  bool needs_confirmation = false;  ///< it was worse than those before it, and the first such run
};

/// When the next benchmark is due. A failed one is repeated after an hour, and one that needs
/// confirmation after ten minutes: an alert fires only when the second run is worse, too.
WallTime next_benchmark(std::chrono::milliseconds interval,
                        const std::optional<LastBenchmark>& last, WallTime now);

/// Starts a benchmark of each cluster when it is due, the cluster is healthy and no other benchmark
/// is running, and compares the result with earlier runs from the event log.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the references outlive it.
class BenchmarkSchedule {
 public:
  struct Parts {
    BenchmarkRunner& runner;
    store::HistoryStore& history;
    const bench::BenchmarkSettings& settings;
    const interfaces::ViewSource& views;
    BenchmarkHost& host;
  };

  BenchmarkSchedule(Executor executor, Parts parts, const Logger& logger);

  void start();
  Task<> stop();

  /// Starts what is due at `now`; start() calls it every few seconds.
  Task<> check(WallTime now);
  /// To be called when any run has ended. Adds the comparison to `run` if it was scheduled.
  Task<> on_ended(BenchmarkRun& run);

 private:
  struct Past {
    std::optional<LastBenchmark> last;
    std::deque<bench::report::PastRun> runs;
  };

  Task<> run();
  /// Leaves past_ unchanged while the event log is unavailable.
  Task<> load_past(const std::string& cluster);
  bool is_healthy(const std::string& cluster) const;
  void start_benchmark(const std::string& cluster, WallTime now);
  void add(Past& past, const BenchmarkRun& run);
  /// Compares the runs of this cluster and reports the trend; nullopt: the comparison did not run.
  Task<std::optional<bench::report::Trend>> update_trend(const std::string& cluster);

  Parts parts_;
  Logger logger_;
  async::BlockingPool pool_;
  async::TaskScope scope_;
  std::map<std::string, Past> past_;  ///< by cluster, where benchmarks are scheduled
};

}  // namespace etcdmon::benchmarks

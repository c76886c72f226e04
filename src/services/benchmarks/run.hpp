// benchmarks/run.hpp: a benchmark that the monitor runs, and the interface that starts and cancels
// it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::benchmarks {

/// Where the API serves the runs. The record of each run contains its location.
inline constexpr std::string_view kRunsPath = "/api/v1/performance/benchmark";

struct BenchmarkParameters {
  std::string cluster;
  std::string workload;                                    ///< empty: the configured default
  std::vector<std::pair<std::string, std::string>> flags;  ///< of `bench`, without dashes
  bool scheduled = false;  ///< started by the monitor, not by a client
};

struct BenchmarkRun {
  enum class State : std::uint8_t { kRunning, kFinished, kAborted, kFailed, kCancelled };

  std::string id;
  BenchmarkParameters parameters;
  State state = State::kRunning;
  WallTime started;
  std::optional<WallTime> ended;
  std::optional<int> exit_code;
  std::string progress;    ///< latest, as JSON; empty: none yet
  std::string result;      ///< as JSON; empty: none
  std::string error;       ///< output of the failed process; may be empty
  std::string verdict;     ///< compared with earlier runs: "worse"; empty: not compared
  std::string comparison;  ///< as JSON; empty: none
};
std::string_view name_of(BenchmarkRun::State state);  ///< "running"
std::string location_of(const BenchmarkRun& run);
/// `details`: with progress, result and comparison.
std::string to_json(const BenchmarkRun& run, bool details);

/// Threads: the loop only.
class BenchmarkRunner {
 public:
  virtual ~BenchmarkRunner() = default;

  /// Returns the id of the run. Errors: kAlreadyExists: another one is running; others if the
  /// process cannot be started.
  virtual Result<std::string> start(BenchmarkParameters parameters) = 0;
  /// The latest runs, newest last.
  virtual std::vector<const BenchmarkRun*> runs() const = 0;
  /// A run that has ended, from the event log, which keeps more of them than runs(). Errors:
  /// kNotFound; kUnavailable: the event log cannot be read.
  virtual Task<Result<BenchmarkRun>> find_recorded(std::string id) = 0;
  /// Makes a running benchmark clean up and end. Has no effect on others.
  virtual void cancel(std::string_view id) = 0;
};

}  // namespace etcdmon::benchmarks

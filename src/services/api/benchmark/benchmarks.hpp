// api/benchmark/benchmarks.hpp: endpoints that start, show and cancel benchmarks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/http/http_router.hpp"
#include "api/view_source.hpp"
#include "async/blocking_pool.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::api {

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
  /// Makes a running benchmark clean up and end. Has no effect on others.
  virtual void cancel(std::string_view id) = 0;
};

/// Lifetime: outlives the router that it was added to; so do `runner` and `views`.
class Benchmarks {
 public:
  static constexpr std::string_view kPath = "/api/v1/performance/benchmark";

  Benchmarks(BenchmarkRunner& runner, ViewSource& views) : runner_(runner), views_(views) {}

  void add_to(HttpRouter& router);

 private:
  net::Response start(const net::Request& request, const Caller& caller);
  net::Response list(const Caller& caller) const;
  Task<net::Response> show(const net::Request& request, const Caller& caller, std::string_view id);
  net::Response cancel(const net::Request& request, const Caller& caller, std::string_view id);
  /// Null: there is none that the caller may see.
  const BenchmarkRun* find(std::string_view id, const Caller& caller) const;
  std::optional<net::Response> choose_benchmark_cluster(const net::Request& request,
                                                        const Caller& caller,
                                                        std::string& name) const;

  BenchmarkRunner& runner_;
  ViewSource& views_;
  std::optional<async::BlockingPool> comparisons_;  ///< set when the first one is requested
};

}  // namespace etcdmon::api

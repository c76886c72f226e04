// bench/load/counters.hpp: counts the operations of each load worker and merges them.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "bench/result.hpp"
#include "bench/workload/workload.hpp"

namespace etcdmon::bench {

struct OperationCounters {
  std::uint64_t succeeded = 0;
  std::uint64_t failed = 0;
  Histogram latency;
};

/// The operations of one load worker since the last RunTotals::add().
struct WorkerCounters {
  explicit WorkerCounters(std::size_t operation_kinds) : operations(operation_kinds) {}

  void succeed(std::uint8_t operation, Duration latency) {
    auto& counters = operations[operation];
    ++counters.succeeded;
    counters.latency.record(static_cast<std::uint64_t>(std::max<std::int64_t>(latency.count(), 0)));
  }
  void fail(std::uint8_t operation, ErrorCode code, std::string_view message) {
    ++operations[operation].failed;
    auto& error = errors[static_cast<std::size_t>(code)];
    if (error.count++ == 0) error.example = message;
  }
  void clear();

  std::vector<OperationCounters> operations;
  std::array<ErrorCount, 17> errors{};  ///< by gRPC code
  Histogram warm_up;                    ///< latencies before the measurement
  Histogram lateness;                   ///< of an open loop
  double offered = 0;
  std::uint64_t backlog = 0;
  std::uint64_t dropped = 0;
};

/// The merged counters of all load workers.
///
/// Threads: any.
class RunTotals {
 public:
  RunTotals(std::span<const OperationKind> kinds, std::uint32_t workers);

  /// Adds the counters of one worker for one second, and clears them. `second` counts from the
  /// start of the measurement and is negative in the warm-up, which the result does not contain.
  /// `length` is below 1 s for the last second.
  void add(std::int64_t second, Duration length, WorkerCounters& counters);
  /// One worker has finished: it adds no seconds from `next_second` on.
  void finish_worker(std::int64_t next_second);

  struct Current {
    std::uint64_t succeeded = 0;  ///< since the start
    std::uint64_t failed = 0;
    double rate = 0;  ///< of the last complete second, as are p99 and offered
    std::uint64_t p99 = 0;
    double offered = 0;
    std::size_t seconds = 0;  ///< complete ones, including the warm-up
  };
  Current current() const;
  /// Latencies since the last call.
  struct Sample {
    std::uint64_t succeeded = 0;  ///< since the start
    std::uint64_t p50 = 0;
    std::uint64_t p99 = 0;
  };
  Sample sample();

  /// To be called once, when all workers have finished.
  void move_to(RunResult& result);

 private:
  // A second that not all workers have added yet.
  struct OpenSecond {
    Histogram latency;
    SecondStats stats;
    std::uint32_t workers = 0;
  };

  void close_complete_seconds();

  mutable std::mutex mutex_;
  std::vector<OperationKind> kinds_;
  std::uint32_t workers_;
  std::vector<std::int64_t> finished_;  ///< `next_second` of each finished worker
  WorkerCounters all_;
  Histogram since_sample_;
  std::uint64_t backlog_max_ = 0;
  std::map<std::int64_t, OpenSecond> open_;
  std::vector<SecondStats> warm_up_;
  std::vector<SecondStats> seconds_;
};

}  // namespace etcdmon::bench

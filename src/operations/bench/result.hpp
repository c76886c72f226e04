// bench/result.hpp: the result of a benchmark run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/histogram.hpp"

namespace etcdmon::bench {

/// Operations that failed with one gRPC code.
struct ErrorCount {
  std::uint64_t count = 0;
  std::string example;  ///< message of the first one
};

/// One kind of operation of a workload: "read", "write", "put", "event".
struct OperationResult {
  std::string name;
  bool counted = true;  ///< in the totals of the run
  std::uint64_t succeeded = 0;
  std::uint64_t failed = 0;
  Histogram latency;  ///< nanoseconds, of successful operations
};

/// One second of the measurement; the last one may be shorter. Latencies are nanoseconds.
struct SecondStats {
  Duration at{0};  ///< start, since the start of the measurement
  Duration length{0};
  std::uint64_t succeeded = 0;
  std::uint64_t failed = 0;
  std::uint64_t p50 = 0;
  std::uint64_t p99 = 0;
  std::uint64_t max = 0;
  double offered = 0;         ///< operations that were due; 0 in a closed loop
  std::uint64_t backlog = 0;  ///< operations due and not yet sent at the end of the second
};

/// One rate that a search tried.
struct SearchStep {
  double offered = 0;  ///< operations a second
  double achieved = 0;
  std::uint64_t failed = 0;
  std::uint64_t p50 = 0;
  std::uint64_t p99 = 0;
  bool sustained = false;
  std::string why_not;         ///< "P99 143 ms"
  bool clients_limit = false;  ///< the client was the limit, not the cluster
};

/// The state of the servers at one moment, for the workload `scale`.
struct ServerSample {
  Duration at{0};
  std::uint64_t keys = 0;  ///< written so far
  std::uint64_t p50 = 0;   ///< of the writes since the previous sample
  std::uint64_t p99 = 0;
  std::uint64_t db_size = 0;  ///< bytes, of the member with the largest database
  std::uint64_t db_size_in_use = 0;
  std::optional<std::uint64_t> resident;  ///< bytes of memory; unset: /metrics is unavailable
};

/// How well this process kept up. Shows whether a result is the limit of the client instead of the
/// cluster.
struct ClientStats {
  /// Share of the time in which the busiest load worker was running or waiting for a CPU.
  double busy = 0;
  double cpu_seconds = 0;  ///< of all load workers
  /// Open loop: delay between due time and sending while a client was free. Nanoseconds.
  std::uint64_t lateness_p99 = 0;
  std::uint64_t lateness_max = 0;
  std::uint64_t backlog_max = 0;     ///< operations due that waited for a free client
  std::uint64_t dropped = 0;         ///< operations that waited longer than Load::patience
  std::uint64_t stream_limited = 0;  ///< calls that waited for MAX_CONCURRENT_STREAMS
  std::uint64_t window_limited = 0;  ///< calls that waited for HTTP/2 flow control
  std::uint64_t reconnects = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  /// Why the client was the limit and not the cluster; empty: it was not.
  std::string limited;
};
/// The text for ClientStats::limited. For a latency that exceeds its limit by `excess` nanoseconds:
/// whether the client can be the cause, since its lateness explains at most that much.
std::string client_limit_reason(const ClientStats& client, std::uint64_t excess = 0);

struct LeaderChange {
  Duration at{0};  ///< since the start of the measurement
  std::uint64_t term_before = 0;
  std::uint64_t term_after = 0;
};

struct RunResult {
  std::string workload;
  WallTime began;
  Duration measured{0};

  std::uint64_t succeeded = 0;
  std::uint64_t failed = 0;
  Histogram latency;  ///< nanoseconds, of all successful operations that are counted
  std::vector<OperationResult> operations;
  std::map<ErrorCode, ErrorCount> errors;
  std::vector<SecondStats> seconds;
  std::vector<SearchStep> steps;      ///< of a search
  std::optional<double> best_rate;    ///< of a search: the highest sustained rate
  std::vector<ServerSample> samples;  ///< of the workload `scale`
  std::vector<LeaderChange> leader_changes;
  ClientStats client;

  enum class End : std::uint8_t {
    kFinished,  ///< all operations were done, or the time was over
    kStopped,   ///< by the caller
    kAborted,   ///< by an abort limit
  };
  End end = End::kFinished;
  std::string abort_reason;

  /// Writes without a response, which the cluster may have made or may still make.
  std::uint64_t unanswered = 0;
  std::uint64_t keys_prepared = 0;
  std::optional<std::uint64_t> keys_removed;  ///< unset: the keys were not deleted
  std::vector<std::string> notes;             ///< facts that help to interpret the result
  std::vector<std::string> endpoints;         ///< that received the load
  std::int64_t revision_after = 0;            ///< etcd's revision in the last response

  std::uint64_t total() const { return succeeded + failed; }
  /// Successful operations a second.
  double throughput() const;
};

/// Why the client, and not the cluster, decided this result; empty: the cluster did.
std::string bottleneck_reason(const RunResult& result);

}  // namespace etcdmon::bench

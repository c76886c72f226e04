// bench/run.hpp: runs one benchmark.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "bench/result.hpp"
#include "bench/spec.hpp"

namespace etcdmon::bench {

/// The state of a run, reported several times a second.
struct Progress {
  enum class Phase : std::uint8_t {
    kConnecting,
    kPreparing,  ///< writes the keys that the measured operations need
    kSettling,   ///< see RunSpec::settle
    kWarmUp,
    kMeasuring,
    kCleaning,
  };
  Phase phase = Phase::kConnecting;
  double done = 0;  ///< share of the phase, 0 to 1; 0 if it is not known
  Duration elapsed{0};
  std::uint64_t succeeded = 0;  ///< in this phase
  std::uint64_t failed = 0;
  double rate = 0;        ///< operations a second, in the last complete second
  std::uint64_t p99 = 0;  ///< nanoseconds, in the last complete second; 0: not known
  double offered = 0;     ///< operations a second that are due; 0 in a closed loop
  std::uint64_t raft_term = 0;
};

struct RunHooks {
  /// Called on the thread that called run(). Optional.
  std::function<void(const Progress&)> on_progress{};
  /// When set by any thread or a signal handler, the run ends, cleans up and returns its results.
  /// May be nullptr.
  const std::atomic<bool>* stop = nullptr;
  /// When set, the run returns without cleaning up. May be nullptr.
  const std::atomic<bool>* skip_cleanup = nullptr;
};

/// Blocks until the run has ended. The load is generated on other threads.
///
/// Failed operations, lost members, a stop and an exceeded abort limit are part of the result.
/// Errors: kInvalidArgument with all validation errors; those of connecting, of the login and of
///         the preparation.
Result<RunResult> run(const RunSpec& spec, const RunHooks& hooks = {});

}  // namespace etcdmon::bench

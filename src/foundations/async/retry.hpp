// async/retry.hpp: computes the delays between attempts.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <random>

namespace etcdmon::async {

using Random = std::mt19937_64;

/// Exponential backoff with full jitter: after attempt n the delay is random in
/// [0, min(cap, base × 2^(n-1))], so that the clients of a failed server do not retry all at once.
struct RetryPolicy {
  std::chrono::milliseconds base{100};
  std::chrono::milliseconds cap{10'000};
  /// The shortest delay.
  std::chrono::milliseconds floor{0};
  /// 0: no limit.
  int max_attempts = 0;

  /// The delay after `attempt` (the first is 1); nullopt: no attempts left.
  std::optional<std::chrono::milliseconds> next(int attempt, Random& random) const;
};

}  // namespace etcdmon::async

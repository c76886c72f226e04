// alert/rules/distance.hpp: the limit of HighLatency for members that are far apart.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "model/verdict.hpp"

namespace etcdmon::alert {

/// A linearizable read needs up to two round trips between members. If these exceed `limit`: a
/// limit with room for a third one.
inline std::optional<std::chrono::milliseconds> limit_for_distance(
    const model::PeerMatrix& peers, std::chrono::duration<double, std::milli> limit) {
  using Step = std::chrono::duration<int, std::ratio<1, 20>>;
  // No distance on earth explains more.
  constexpr double kFarthestMs = 500;
  double longest = 0;
  for (const auto& rtt : peers.rtt_ms) longest = std::max(longest, rtt.value_or(0));
  if (2 * longest <= limit.count() || longest > kFarthestMs) return std::nullopt;
  return std::chrono::ceil<Step>(std::chrono::duration<double, std::milli>(3 * longest));
}

}  // namespace etcdmon::alert

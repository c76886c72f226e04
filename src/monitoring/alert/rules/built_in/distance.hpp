// alert/rules/built_in/distance.hpp: the limit of HighLatency for members that are far apart.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "model/verdict.hpp"

namespace etcdmon::alert {

/// A linearizable read needs up to two round trips between members. If these exceed `limit`: a
/// limit with room for a third one.
///
/// etcd's own round trips are also long if a process is overloaded, so they count only if TCP
/// handshakes confirm them: two members are at least as far apart as their distances from the
/// monitor differ.
inline std::optional<std::chrono::milliseconds> limit_for_distance(
    const model::Assessment& assessment, std::chrono::duration<double, std::milli> limit) {
  using Milliseconds = std::chrono::duration<double, std::milli>;
  using Step = std::chrono::duration<int, std::ratio<1, 20>>;
  // No distance on earth explains more.
  constexpr double kFarthestMs = 500;
  // Half, if the monitor is in the middle between two members, less some jitter.
  constexpr double kConfirmedShare = 0.4;
  double longest = 0;
  for (const auto& rtt : assessment.peers.rtt_ms) longest = std::max(longest, rtt.value_or(0));
  if (2 * longest <= limit.count() || longest > kFarthestMs) return std::nullopt;
  auto nearest = Duration::max();
  Duration farthest{0};
  for (const auto& member : assessment.members) {
    if (!member.state.responds()) continue;
    nearest = std::min(nearest, member.distance);
    farthest = std::max(farthest, member.distance);
  }
  if (farthest - nearest < Milliseconds(kConfirmedShare * longest)) return std::nullopt;
  return std::chrono::ceil<Step>(Milliseconds(3 * longest));
}

}  // namespace etcdmon::alert

// week/past.hpp: what was true of a cluster until a message was written.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "week/truth.hpp"

namespace etcdmon::week {

/// How long a sentence may describe what was true before: the monitor needs this time to notice.
inline constexpr auto kNoticedWithin = 15s;

struct Episode {
  WallTime begin;
  WallTime end;  ///< Past::now if it continues
};

struct Past {
  using Predicate = std::function<bool(const ClusterState&)>;

  /// Whether `condition` was true at any time between `from` and `until`.
  bool held(WallTime from, WallTime until, const Predicate& condition) const;
  /// Oldest first. Episodes with at most `pause` between them count as one.
  std::vector<Episode> episodes(const Predicate& condition, Duration pause = {}) const;
  /// Of `value`, in the `window` before `until`.
  double mean(WallTime until, Duration window,
              const std::function<double(const ClusterState&)>& value) const;

  std::string_view cluster;
  std::span<const Truth::Moment> history;
  WallTime now;
  /// Of this channel, about this cluster. Without one: the start of the history.
  WallTime previous_message;
  /// Of this channel, about this incident. Without one: the start of the history.
  WallTime first_message;
};

}  // namespace etcdmon::week

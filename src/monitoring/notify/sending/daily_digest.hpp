// notify/sending/daily_digest.hpp: the info alerts of a day in one message: pure.
#pragma once

#include <functional>
#include <vector>

#include "alert/routing/route.hpp"
#include "alert/routing/silence.hpp"
#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"

namespace etcdmon::notify {

struct DigestInput {
  const alert::RoutingOptions& routing;
  std::vector<alert::Silence> silences;  ///< also those that ended within the day
  WallTime last;                         ///< the time of the last digest
  /// The time of the digest before the one at this time.
  std::function<WallTime(WallTime)> previous;
};

/// `history` has the events from this time until now.
WallTime history_start(const DigestInput& input);

/// One message for each channel with `has_digest` that has something to report: info alerts that
/// began or ended since the last digest at which their route was not muted. `history` is sorted,
/// newest first.
std::vector<model::Notification> make_digest(const DigestInput& input,
                                             const std::vector<model::AlertEvent>& history,
                                             WallTime now);

}  // namespace etcdmon::notify

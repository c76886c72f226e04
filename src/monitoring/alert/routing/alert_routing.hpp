// alert/routing/alert_routing.hpp: the channels of a firing alert, and what mutes it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "promql/label_matcher.hpp"

namespace etcdmon::alert {

struct AlertRouting {
  /// A channel of one of its routes.
  struct Target {
    std::string channel;
    promql::Labels group;  ///< alerts with the same values share a message
    /// Names of the route's mute times that apply now, or of all its active times if none applies.
    std::vector<std::string> muted_by{};
  };

  std::vector<Target> targets{};
  std::vector<std::string> silenced_by{};   ///< ids of all active silences that match
  std::vector<std::string> inhibited_by{};  ///< id of an alert
};

/// The next messages about a firing alert if nothing changes. nullopt: there will be none.
struct NextMessages {
  std::optional<WallTime> reminder{};
  std::optional<WallTime> escalation{};
};

}  // namespace etcdmon::alert

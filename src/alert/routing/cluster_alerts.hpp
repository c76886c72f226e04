// alert/routing/cluster_alerts.hpp: what follows from all built-in alerts of one cluster, whichever
// groups they are in. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

/// Rates cover one minute, and their rules are evaluated a little later.
inline constexpr std::chrono::minutes kFades{2};

struct ClusterAlert {
  const NotificationGroup* group = nullptr;
  const GroupEntry* entry = nullptr;  ///< it fires, or has ended recently
  model::Evidence evidence = model::Evidence::kFound;

  bool is_found() const { return !entry->alert.resolved && evidence == model::Evidence::kFound; }
};
/// An alert that has several routes occurs once for each.
using ClusterAlerts = std::vector<ClusterAlert>;

/// What the channel was sent in other groups about alerts that still fire.
Situation known_outside(const ClusterAlerts& alerts, const NotificationGroup& group,
                        const std::string& channel);

/// Until when an alert may end by itself, since its cause has ended:
/// measurements still cover the requests that failed without a quorum, for example. nullopt: it is
/// a problem now.
std::optional<WallTime> fades_until(const ClusterAlerts& alerts, const model::NotifiedAlert& alert,
                                    WallTime now);

/// "Not resolved: s3 of shop is down." for the worst of these alerts, without those that others
/// account for; at most three texts.
std::vector<std::string> describe_remaining(std::vector<const model::NotifiedAlert*> alerts);

}  // namespace etcdmon::alert

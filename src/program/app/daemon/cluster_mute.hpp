// app/daemon/cluster_mute.hpp: finds out whether an operator has muted a cluster.
#pragma once

#include <vector>

#include "alert/routing/notification_router.hpp"
#include "base/clock.hpp"
#include "model/cluster_view.hpp"
#include "repair/wait.hpp"

namespace etcdmon::app {

/// Silences for all alerts of the cluster or of a member that is not down, and a mute time of all
/// routes that the alert about a full database of this cluster takes.
repair::Obstacles find_mutes(const model::ClusterView& view,
                             const std::vector<alert::Silence>& silences,
                             const alert::RoutingOptions& routing, WallTime now);

}  // namespace etcdmon::app

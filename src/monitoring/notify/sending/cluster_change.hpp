// notify/sending/cluster_change.hpp: planned changes of a cluster, for services that show them
// beside incidents.
#pragma once

#include <optional>
#include <string>

#include "alert/routing/silence.hpp"
#include "base/clock.hpp"
#include "model/event.hpp"
#include "model/notification.hpp"

namespace etcdmon::notify {

/// Something that a person or a schedule did to a cluster.
struct ClusterChange {
  std::string cluster;
  std::string kind;     ///< "benchmark_started"
  std::string subject;  ///< the member's name; empty: the cluster
  std::string text;
  WallTime at;
};
model::Notification message_of(const ClusterChange& change, WallTime now);

/// nullopt: the event was not planned.
std::optional<ClusterChange> change_of(const model::Event& event);
/// Maintenance; nullopt: the silence is not for exactly one cluster.
std::optional<ClusterChange> change_of(const alert::Silence& silence);

}  // namespace etcdmon::notify

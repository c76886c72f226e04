// api/alerts/silence_preview.hpp: what silences would mute, without creating them.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "alert/routing/route_preview.hpp"
#include "alert/routing/silence.hpp"
#include "api/alerts/alerting.hpp"
#include "async/task.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

struct SilencePreview {
  std::vector<std::string> alerts;          ///< ids of alerts that fire now
  std::vector<alert::RoutePreview> routes;  ///< of these alerts
  /// Delivered within the last 7 days: notifications only about alerts that match.
  std::size_t notifications = 0;
  std::size_t critical = 0;  ///< those of them about a critical alert
};

/// The alerts that fire now, and that one of the silences matches.
std::vector<model::AlertPtr> firing_alerts_matched(const interfaces::ViewSource& views,
                                                   const std::vector<alert::Silence>& silences);

/// Whether the silence would match the alert QuorumLost of this cluster.
bool mutes_quorum_loss(const alert::Silence& silence, const std::string& cluster,
                       const alert::RoutingOptions& routing);

/// What all of them mute together. Reads at most the last 20 000 state changes and deliveries.
/// Errors: those of AlertService::history() and attempts().
Task<Result<SilencePreview>> preview(AlertService& service, const interfaces::ViewSource& views,
                                     std::vector<alert::Silence> silences, WallTime now);

}  // namespace etcdmon::api

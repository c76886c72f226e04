// api/alerts/notified.hpp: who was notified of an alert, or why nobody was.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "interfaces/alert_service.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::api {

/// Lifetime: one response; `service` outlives it.
class Notified {
 public:
  Notified(const interfaces::AlertService& service, WallTime now)
      : alerts_(service.notification_router()),
        deliveries_(service.deliveries()),
        channels_(service.channels()),
        now_(now) {}

  /// Those that have received a message about the problem of the firing alert.
  std::vector<std::string> channels(const std::string& alert_id) const;

  /// "Nobody was notified of QuorumLost: it is muted by silence 5f." Every screen shows this
  /// sentence. Empty if a channel was notified, or if the alert does not lead a present problem.
  /// `view`: nullptr for an alert about the monitor.
  std::string why_nobody(const model::Alert& alert, const model::ClusterView* view) const;
  /// For the first of the alerts that has such a sentence.
  std::string why_nobody(std::span<const model::AlertPtr> alerts,
                         const model::ClusterView* view) const;

 private:
  std::map<std::string, notify::Delivery> deliveries_of(const std::string& alert_id) const;
  bool leads_present_problem(const model::Alert& alert, const model::ClusterView* view) const;
  /// Each of these is empty if it does not keep the alert from being sent.
  std::string mute_of(const model::Alert& alert, const model::ClusterView* view) const;
  std::string routing_obstacle(const model::Alert& alert) const;
  std::string delivery_failure(const model::Alert& alert) const;

  const alert::NotificationRouter& alerts_;
  const notify::DeliveryLog& deliveries_;
  std::vector<notify::ChannelHealth> channels_;
  WallTime now_;
};

}  // namespace etcdmon::api

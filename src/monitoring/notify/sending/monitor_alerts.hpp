// notify/sending/monitor_alerts.hpp: the engine of the alerts about the monitor itself.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/engine/engine.hpp"
#include "alert/words/alert_texts.hpp"
#include "base/clock.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/sending/alert_notifier.hpp"

namespace etcdmon::notify {

/// Evaluates the rules of alert/rules/about_monitor.hpp on the findings that other parts report,
/// and passes their alerts to the notifier, as ClusterMonitor does for a cluster.
///
/// Threads:  the loop only.
/// Lifetime: the notifier and the clock outlive it.
class MonitorAlerts {
 public:
  /// Gets the events of each step, and the problems that it has changed.
  using OnStep = std::function<void(const std::vector<model::AlertEvent>&,
                                    std::span<const alert::ProblemPtr>)>;

  /// `invocations`: for the commands in next steps.
  MonitorAlerts(AlertNotifier& notifier, const Clock& clock, OnStep on_step = {},
                std::shared_ptr<const alert::Invocations> invocations = {});

  /// Call it before AlertNotifier::restore(). An alert resolves unless its problem is reported
  /// again within a few minutes. Returns the channels that were broken.
  std::vector<ChannelHealth> restore(const AlertNotifier::Saved& saved);

  /// Replaces the findings of the rule, and evaluates all rules.
  void set_findings(std::string_view rule, std::vector<alert::Finding> findings);
  /// Takes the health of all enabled channels. Call it every few seconds, since waits of the other
  /// rules also end then.
  void set_channels(const std::vector<ChannelHealth>& channels);

  /// Pending and firing alerts, the most severe first.
  const model::AlertList& active() const { return active_; }

 private:
  AlertNotifier& notifier_;
  const Clock& clock_;
  OnStep on_step_;
  alert::Engine engine_;
  alert::AlertCauses causes_;
  alert::EtcdAccess access_;
  alert::IncidentBook incidents_;
  alert::ProblemBook problems_;
  alert::FindingsByRule findings_;
  model::AlertList active_;
  std::set<std::string> broken_;
  std::set<std::string> avoided_;  ///< ChannelBroken is not sent to these channels
};

}  // namespace etcdmon::notify

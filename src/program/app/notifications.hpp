// app/notifications.hpp: connects what turns alerts into notifications.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "api/alerts/alerting.hpp"
#include "api/alerts/dead_letters.hpp"
#include "app/lost_coverage.hpp"
#include "app/settings.hpp"
#include "app/state_database.hpp"
#include "interfaces/alert_service.hpp"
#include "notify/heartbeat/heartbeat.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "notify/sending/channel_delivery.hpp"
#include "notify/sending/cluster_change.hpp"
#include "notify/sending/digest_sender.hpp"
#include "notify/sending/monitor_alerts.hpp"
#include "notify/sending/shared_queue.hpp"

namespace etcdmon::app {

/// The label `cluster` of a test message: the only cluster, or else the monitor itself. Naming one
/// of several would tell a team about another team's cluster.
std::string cluster_of_test_messages(const Settings& settings);

/// alert engines ─► AlertNotifier ─► StateWriter ─► state.db ─► ChannelDelivery
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Notifications final : public interfaces::AlertService, public api::DeadLetterService {
 public:
  struct Dependencies {
    Executor executor;
    net::OutboundTransport& outbound;
    metrics::Registry& registry;
    store::AlertHistory::LogEvent log_event;
    notify::MonitorAlerts::OnStep on_monitor_alerts;
    std::shared_ptr<const alert::Invocations> invocations{};
    StateDatabase& state;
    Logger logger;
  };

  /// Blocks until the saved alerts are read. Errors: those of AlertSettings::routes(); kDataLoss;
  /// kFailedPrecondition: libcurl is not installed.
  static Result<std::unique_ptr<Notifications>> open(const Settings& settings,
                                                     Dependencies dependencies);

  /// The saved alerts of a cluster, for its evaluation.
  alert::RestoredAlerts load_alerts(const std::string& cluster) {
    return notifier_.load_alerts(saved_, cluster);
  }
  /// After load_alerts() of each cluster. Also starts the writer of state.db. Errors: kDataLoss.
  Result<void> start();
  /// Saves pending changes, and waits briefly for running attempts.
  Task<> stop(Deadline deadline);
  /// Errors: kFailedPrecondition: these settings need a restart.
  Result<void> check_reload(const AlertSettings& alerts);
  Task<> reload(AlertSettings alerts);
  /// Sends them in the background, with retries.
  void send_once(std::vector<CoverageNotice> notices);
  using Find = std::function<std::vector<alert::Finding>()>;
  /// Calls `find` every few seconds for the findings of a rule about the monitor.
  void poll(std::string_view rule, Find find) { polled_.emplace(rule, std::move(find)); }
  /// If it is enabled. After start().
  void start_heartbeat(std::function<std::vector<notify::ClusterStatus>()> clusters);

  /// When the monitor was last known to run before this start; nullopt: it has not run.
  std::optional<WallTime> last_run_until() const { return last_run_until_; }
  StateDatabase& state() { return parts_.state; }
  notify::AlertNotifier& notifier() { return notifier_; }
  notify::MonitorAlerts& monitor_alerts() { return monitor_alerts_; }
  /// Both are null if they are not configured.
  notify::Heartbeat* heartbeat() { return heartbeat_.get(); }
  notify::SharedQueue* shared_queue() { return shared_queue_.get(); }
  /// Shown by services that list changes beside incidents. `with` is saved before.
  void send(const notify::ClusterChange& change, store::Change with = {});

  const alert::NotificationRouter& notification_router() const override {
    return notifier_.router();
  }
  Result<alert::Silence> add_silence(alert::Silence silence) override;
  Result<alert::Silence> expire_silence(std::string_view id) override;
  Result<void> acknowledge(alert::Acknowledgement acknowledgement) override;
  Result<void> add_note(std::string_view incident, model::IncidentNote note) override;
  void set_outcome(std::string_view incident, alert::IncidentOutcome outcome) override;
  Task<Result<void>> saved() override { return parts_.state.saved(); }
  /// After a reload.
  void set_cluster_of_test_messages(std::string cluster) { tested_cluster_ = std::move(cluster); }
  Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery query) override;
  Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery query) override;
  std::vector<notify::ChannelHealth> channels() const override { return delivery_.health(); }
  const notify::DeliveryLog& deliveries() const override { return deliveries_; }
  Task<Result<notify::TestMessageResult>> send_test_message(std::string channel,
                                                            Deadline deadline) override;
  Task<Result<std::vector<store::DeadLetter>>> dead_letters(std::size_t limit) override;
  Task<Result<void>> retry_dead_letter(std::string id) override;
  Task<Result<void>> drop_dead_letter(std::string id) override;

 private:
  Notifications(const Settings& settings, Dependencies dependencies,
                notify::AlertNotifier::Saved saved, std::unique_ptr<notify::SharedQueue> queue,
                alert::RoutingOptions routing);

  store::StateWriter& writer() { return parts_.state.writer(); }
  store::Outbox& outbox() { return shared_queue_ ? shared_queue_->outbox() : writer().outbox(); }
  notify::ChannelDelivery::Dependencies delivery_dependencies();
  Task<> check_channels();
  Task<> forget_old_deliveries();
  Task<> check_fleet();
  Task<> deliver_notice(CoverageNotice notice);

  Dependencies parts_;
  AlertSettings alerts_;
  std::string tested_cluster_;
  SystemClock clock_;
  notify::AlertNotifier::Saved saved_;  ///< until start()
  std::optional<WallTime> last_run_until_;
  std::unique_ptr<notify::SharedQueue> shared_queue_;  ///< null: notifications wait in state.db
  notify::AlertNotifier notifier_;
  notify::MonitorAlerts monitor_alerts_;
  notify::DigestSender digest_;
  notify::DeliveryLog deliveries_;
  notify::ChannelDelivery delivery_;
  std::unique_ptr<notify::Heartbeat> heartbeat_;
  std::map<std::string, Find> polled_;  ///< by rule
  async::TaskScope scope_;
};

}  // namespace etcdmon::app

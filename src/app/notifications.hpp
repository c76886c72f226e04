// app/notifications.hpp: opens state.db, and connects what turns alerts into notifications.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "api/alerts/alerting.hpp"
#include "api/alerts/dead_letters.hpp"
#include "app/settings.hpp"
#include "notify/heartbeat/heartbeat.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "notify/sending/channel_delivery.hpp"
#include "notify/sending/cluster_change.hpp"
#include "notify/sending/digest_sender.hpp"
#include "notify/sending/monitor_alerts.hpp"
#include "notify/sending/shared_queue.hpp"
#include "store/fleet/ownership.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::app {

/// alert engines ─► AlertNotifier ─► StateWriter ─► state.db ─► ChannelDelivery
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Notifications final : public api::AlertService, public api::DeadLetterService {
 public:
  struct Dependencies {
    Executor executor;
    net::OutboundTransport& outbound;
    metrics::Registry& registry;
    store::AlertHistory::LogEvent log_event;
    notify::MonitorAlerts::OnStep on_monitor_alerts;
    std::unique_ptr<store::Ownership> ownership;  ///< null: there is no fleet
    Logger logger;
  };

  /// Blocks until state.db is open and read. Errors: those of StateStore::open() and
  /// AlertSettings::routes(); kDataLoss; kFailedPrecondition: libcurl is not installed.
  static Result<std::unique_ptr<Notifications>> open(const Settings& settings,
                                                     Dependencies dependencies);

  /// The saved alerts of a cluster, for its engine.
  alert::EngineState load_alerts(const std::string& cluster) {
    return notifier_.load_alerts(storage_.saved, cluster);
  }
  /// After load_alerts() of each cluster. Errors: kDataLoss.
  Result<void> start();
  /// Saves pending changes, waits briefly for running attempts, and closes state.db.
  Task<> stop(Deadline deadline);
  /// Errors: kFailedPrecondition: these settings need a restart.
  Result<void> check_reload(const AlertSettings& alerts);
  Task<> reload(AlertSettings alerts);
  /// If it is enabled. After start().
  void start_heartbeat(std::function<std::vector<notify::ClusterStatus>()> clusters);

  store::StateStore& store() { return *storage_.store; }
  store::StateWriter& writer() { return *storage_.writer; }
  notify::AlertNotifier& notifier() { return notifier_; }
  notify::MonitorAlerts& monitor_alerts() { return monitor_alerts_; }
  /// Shown by services that list changes beside incidents. `with` is saved before.
  void send(const notify::ClusterChange& change, store::Change with = {});

  const alert::NotificationRouter& notification_router() const override {
    return notifier_.router();
  }
  Result<alert::Silence> add_silence(alert::Silence silence) override;
  Result<alert::Silence> expire_silence(std::string_view id) override;
  Result<void> acknowledge(alert::Acknowledgement acknowledgement) override;
  Result<void> add_note(std::string_view incident, model::IncidentNote note) override;
  void set_analysis(std::string_view incident, model::IncidentAnalysis analysis) override;
  /// In a fleet, also waits for PostgreSQL for up to two seconds, so that a standby has the
  /// changes.
  Task<Result<void>> saved() override;
  /// The same, but fails if PostgreSQL has not confirmed it: for steps that must not run on two
  /// monitors.
  Task<Result<void>> saved_in_fleet();
  /// After a reload: the cluster of test messages, and the hash that the fleet compares.
  void set_monitor(std::string first_cluster, std::string configuration) {
    first_cluster_ = std::move(first_cluster);
    if (parts_.ownership) parts_.ownership->set_configuration(std::move(configuration));
  }
  /// Null: there is no fleet.
  const store::Ownership* fleet() const { return parts_.ownership.get(); }
  /// Why another monitor may be the owner of the clusters; empty: this one is.
  std::string fleet_obstacle() const {
    return parts_.ownership == nullptr ? std::string() : parts_.ownership->repair_obstacle();
  }
  /// As PostgresOptions::fleet_holder.
  std::string fleet_holder() const {
    return parts_.ownership == nullptr ? std::string() : parts_.ownership->row().holder;
  }
  Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery query) override;
  Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery query) override;
  std::vector<notify::ChannelHealth> channels() const override { return delivery_.health(); }
  Task<Result<notify::TestMessageResult>> send_test_message(std::string channel) override;
  Task<Result<std::vector<store::DeadLetter>>> dead_letters(std::size_t limit) override;
  Task<Result<void>> retry_dead_letter(std::string id) override;
  Task<Result<void>> drop_dead_letter(std::string id) override;

 private:
  /// What changes pass on their way to a channel.
  struct Storage {
    std::string path;
    std::unique_ptr<store::StateStore> store;
    std::unique_ptr<store::StateWriter> writer;
    std::unique_ptr<notify::SharedQueue> shared_queue;  ///< null: notifications wait in state.db
    notify::AlertNotifier::Saved saved;                 ///< until start()

    store::Outbox& outbox() { return shared_queue ? shared_queue->outbox() : writer->outbox(); }
  };

  Notifications(const Settings& settings, Dependencies dependencies, Storage storage,
                alert::RoutingOptions routing);

  notify::ChannelDelivery::Dependencies delivery_dependencies();
  Task<> check_channels();
  void start_fleet();
  Task<> check_fleet();
  Task<> save_rest(Deadline deadline);

  Dependencies parts_;
  AlertSettings alerts_;
  std::string first_cluster_;
  SystemClock clock_;
  Storage storage_;
  notify::AlertNotifier notifier_;
  notify::MonitorAlerts monitor_alerts_;
  notify::DigestSender digest_;
  notify::ChannelDelivery delivery_;
  std::unique_ptr<notify::Heartbeat> heartbeat_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::app

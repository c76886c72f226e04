// notify/sending/alert_notifier.hpp: what is saved and sent when alerts, silences, acknowledgements
// or routes change.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "alert/problem/record/restored_alerts.hpp"
#include "alert/routing/notification_router.hpp"
#include "async/event.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "notify/sending/notified_records.hpp"
#include "notify/sending/released_alerts.hpp"
#include "store/alert_history.hpp"
#include "store/state_store.hpp"

namespace etcdmon::notify {

/// Passes the problems of all clusters to the router, and saves its notifications in the same
/// change as the state that they follow from.
///
/// Threads:  the loop only.
/// Lifetime: the clock outlives it.
class AlertNotifier {
 public:
  /// Gets the changes, which must be saved in this order: StateWriter::add().
  using Save = std::function<void(store::Change)>;

  AlertNotifier(Save save, const Clock& clock, alert::RoutingOptions routing,
                store::AlertHistory history = store::AlertHistory());

  /// Stands for the cluster of alerts about the monitor itself. Unlike alert::kThisMonitor, it
  /// cannot be the name of a configured one.
  static constexpr const char* kNoCluster = "";

  /// What state.db has from before a restart.
  struct Saved {
    /// Blocks. Errors: kDataLoss.
    static Result<Saved> read(store::StateStore& store);

    using Alerts = std::map<std::string, std::vector<model::Alert>>;  ///< by cluster
    /// Errors: kDataLoss.
    static Result<Alerts> parse_alerts(const std::vector<store::Record>& records);
    /// Errors: kDataLoss.
    static Result<std::vector<alert::IncidentRecord>> parse_incidents(
        const std::vector<store::Record>& records);
    /// `state_lost_at`, from the records of the kind kMonitor.
    static std::optional<WallTime> find_state_loss(const std::vector<store::Record>& records);

    Alerts alerts;
    std::vector<store::Record> notified;  ///< as for parse_notified()
    std::vector<store::Record> silences;
    std::vector<store::Record> acknowledgements;
    std::vector<alert::IncidentRecord> incidents;
    std::optional<WallTime> running_until;  ///< as RunMarks::running_until
    std::vector<ReleasedAlert> released{};  ///< they are also in `alerts`
    bool is_state_lost = false;  ///< this start could not read what the last run had saved
    std::optional<WallTime> state_lost_at{};  ///< of an earlier such start
  };
  /// The saved alerts of a cluster, with their incidents and problems, for its evaluation.
  alert::RestoredAlerts load_alerts(const Saved& saved, const std::string& cluster);
  /// After load_alerts() of each cluster. `retention_time` decides which silences are old.
  /// Errors: kDataLoss.
  Result<void> restore(const Saved& saved, WallTime retention_time);

  /// Calls route() when something is due. Ends when it is cancelled.
  Task<> run();

  /// One step of the engine of this cluster: its events, the changes of its alert::IncidentBook and
  /// its alert::ProblemBook, and its state after them.
  void handle_step(const std::string& cluster, const std::vector<model::AlertEvent>& events,
                   std::span<const alert::IncidentRecord> incidents,
                   std::span<const alert::ProblemPtr> problems, const alert::EngineState& state);
  /// As DeliveryWorker::OnSettled.
  void note_delivery(const model::Notification& message, bool is_delivered);
  /// Saves the notifications that are due; call it at router().next_due().
  void route() { route({}, clock_.now()); }
  void reload(alert::RoutingOptions routing);
  /// ChannelBroken is not sent to these channels.
  void set_failing_channels(const std::set<std::string>& channels);

  /// Errors: those of the NotificationRouter, here and below.
  Result<alert::Silence> add_silence(alert::Silence silence);
  Result<alert::Silence> expire_silence(std::string_view id);
  Result<void> acknowledge(alert::Acknowledgement acknowledgement);
  Result<void> add_note(std::string_view incident, model::IncidentNote note);
  void set_outcome(std::string_view incident, alert::IncidentOutcome outcome);

  const alert::NotificationRouter& router() const { return router_; }

 private:
  /// What load_alerts() has found, for restore().
  struct Loaded {
    std::optional<Result<NotifiedRecords>> notified;
    std::set<std::string> clusters;
    std::vector<alert::IncidentRecord> incidents;
    std::vector<alert::ProblemPtr> problems;
  };

  /// Parses them at the first call.
  Result<NotifiedRecords>& notified_in(const Saved& saved);
  /// Continues the incidents and problems of the clusters that `is_owner` selects.
  void continue_books(const Saved& saved, const std::function<bool(const std::string&)>& is_owner,
                      alert::RestoredAlerts& restored);
  /// The ids of those that fire. Records of clusters that are no longer configured are added to
  /// `outdated`.
  std::set<std::string> find_firing(const Saved::Alerts& saved, store::Change& outdated) const;
  /// Adds the notifications that are due to `change`, and saves it.
  void route(store::Change change, Now now);

  Save save_;
  const Clock& clock_;
  alert::RoutingOptions configured_;
  std::set<std::string> failing_channels_;
  alert::NotificationRouter router_;
  store::AlertHistory history_;
  std::map<std::string, std::set<std::string>> saved_;  ///< ids of alerts, by cluster
  Loaded loaded_;
  async::Event rescheduled_;  ///< wakes run()
};

}  // namespace etcdmon::notify

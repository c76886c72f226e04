// alert/routing/notification_router.hpp: from alerts to notifications: groups, silences,
// inhibition, acknowledgement, escalation.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "alert/routing/acknowledgement_set.hpp"
#include "alert/routing/alert_routing.hpp"
#include "alert/routing/cluster_alerts.hpp"
#include "alert/routing/due_groups.hpp"
#include "alert/routing/group.hpp"
#include "alert/routing/incident_list.hpp"
#include "alert/routing/open_pages.hpp"
#include "alert/routing/route.hpp"
#include "alert/routing/silence_set.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

/// Decides which channels are notified of which alerts, and when. The messages of a step and the
/// groups that it changed must be saved together, and in the order of the steps.
///
/// A step looks only at groups that are due.
///
/// Pure but for its state. Threads: the loop only.
class NotificationRouter {
 public:
  explicit NotificationRouter(RoutingOptions options);
  ~NotificationRouter() = default;
  NotificationRouter(const NotificationRouter&) = delete;
  NotificationRouter& operator=(const NotificationRouter&) = delete;

  /// Call it with IncidentBook::take_changes(), before the events of the same step.
  void note_incidents(std::span<const IncidentRecord> changed, Now now) {
    for (const auto& record : changed) incidents_.put(record, now.wall);
  }
  /// After a restart, every alert that fires is passed here again as kFiring, which causes no
  /// message for alerts that restore() knows. Precondition: the incident of such an alert is known.
  void handle(const model::AlertEvent& event, Now now);
  /// The condition of a pending alert no longer holds.
  void forget_pending(const std::string& alert_id) { pending_.erase(alert_id); }
  /// Call it after each judgement. A delayed resolved notification is sent only while its text is
  /// true.
  void note_judgement(const std::string& cluster, const model::Assessment& assessment);
  /// Ends of its alerts that are not sent yet must not say that it works.
  void note_removed_member(const std::string& cluster, MemberId member);
  /// New values and texts of an alert that fires, for later messages, and its new incident.
  void update(const model::Alert& alert, Now now);
  /// Of the next step that the last handle() or update() of this alert had.
  void set_basis(const model::Alert& alert, const Basis& basis, Now now);

  /// After restore() and handle() of everything that fires: alerts that are not in `active` were
  /// resolved while the monitor did not run.
  void resolve_missing(const std::set<std::string>& active, Now now);

  /// By key; nullopt: the group is to be deleted.
  using GroupChanges = std::map<std::string, std::optional<NotificationGroup>>;

  struct Step {
    std::vector<model::Notification> notifications;
    GroupChanges changed;
    IncidentList::Changes incidents;
    AcknowledgementSet::Changes acknowledgements;
  };
  Step step(Now now);
  /// When the next step() is needed, unless an event comes before.
  std::optional<SteadyTime> next_due() const;

  /// Replaces the silence with the same id; otherwise sets its id. Errors: kInvalidArgument: it has
  /// no matcher, or a time that makes no sense, or there are too many.
  Result<Silence> add_silence(Silence silence, Now now);
  /// Ends it now. Errors: kNotFound.
  Result<Silence> expire_silence(std::string_view id, Now now);
  /// Also future ones, and those that expired within SilenceSet::kKept; sorted by start.
  std::vector<Silence> silences() const { return silences_.all(); }
  /// nullptr: unknown. Valid until the next change.
  const Silence* find_silence(std::string_view id) const { return silences_.find(id); }
  /// Errors: kNotFound: no such alert fires.
  Result<void> acknowledge(Acknowledgement acknowledgement, Now now);
  /// Errors: those of IncidentList::add_note().
  Result<void> add_note(std::string_view incident, model::IncidentNote note) {
    return incidents_.add_note(incident, std::move(note));
  }
  void set_outcome(std::string_view incident, IncidentOutcome outcome) {
    incidents_.set_outcome(incident, std::move(outcome));
  }
  /// nullptr: no such alert fires. Valid until the next change.
  const model::Alert* find_firing(std::string_view alert_id) const;
  /// The id of its incident. Empty: no such alert fires.
  std::string incident_of(std::string_view alert_id) const;
  const IncidentList& incidents() const { return incidents_; }
  const std::map<std::string, Acknowledgement>& acknowledgements() const {
    return acknowledgements_.all();
  }
  /// The one that stops the reminders of this alert: its own, or one that covers its incident.
  /// nullptr: there is none. Valid until the next change.
  const Acknowledgement* acknowledgement_for(const std::string& alert_id, WallTime now) const;
  /// Messages about a group that channels show as firing.
  struct OpenIncident {
    std::string dedup_key;
    std::vector<std::string> channels;  ///< that show it as firing
    bool acknowledged = false;          ///< all its firing alerts are
    std::optional<WallTime>
        acknowledged_until{};  ///< when the first acknowledgement ends by itself
  };
  std::vector<OpenIncident> open_incidents(WallTime now) const;
  /// The alerts that this channel shows as firing.
  std::vector<model::NotifiedAlert> firing_on(const std::string& channel) const;
  /// Why no channel is notified of this alert: "silence 5f…", "inhibited by …", "mute
  /// time night". Empty: it is not muted.
  std::string muted_by(std::string_view alert_id, WallTime at) const;
  /// The channels that show this alert as firing, with the time of their last message about it.
  std::map<std::string, WallTime> notified(std::string_view alert_id) const;
  NextMessages next_messages(std::string_view alert_id, Now now) const;
  /// Empty: no such alert fires.
  AlertRouting routing_of(std::string_view alert_id, WallTime at) const;

  /// What was saved; before the first handle().
  struct Saved {
    std::vector<NotificationGroup> groups;
    std::vector<Silence> silences;
    std::vector<Acknowledgement> acknowledgements;
    std::vector<IncidentRecord> incidents;
    std::optional<WallTime> state_lost_at{};  ///< when an earlier state was last lost
  };
  void restore(Saved saved, Now now);
  /// Assigns alerts that fire to the new routes. Groups keep what was sent as long as their key
  /// stays the same.
  void reload(RoutingOptions options, Now now);
  const RoutingOptions& options() const { return options_; }

 private:
  struct IdHash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  /// Sorted.
  std::vector<std::string> firing_ids() const;
  struct FiringAlert {
    model::Alert alert;            ///< with its highest severity
    std::set<std::string> groups;  ///< keys
    Basis basis{};
    SteadyTime basis_since{};
  };
  /// The groups with built-in alerts of one cluster.
  struct ClusterGroups {
    std::set<std::string> keys;
    bool may_have_ends = true;  ///< false: none of these alerts is resolved
  };

  /// nullptr: no such alert fires.
  const IncidentRecord* record_of_alert(std::string_view alert_id) const;
  void rejoin_groups(FiringAlert& firing, Now now);
  void leave_group(FiringAlert& firing, const std::set<std::string>& joined, const std::string& key,
                   Now now);
  void join_group(const Route& route, const IncidentRecord& incident, FiringAlert& firing, Now now);
  ClusterAlerts alerts_of(const std::string& cluster) const;
  Contexts contexts_of(const NotificationGroup& group, Now now) const;
  void add_acknowledgements(const NotificationGroup& group, Now now, Contexts& contexts) const;
  void pass_on_acknowledgement(const model::Alert& ended, Now now);
  const PreviousMessage* previous_message(const std::string& cluster,
                                          const std::string& channel) const;
  void relate_to_previous(model::Notification& message);
  void name_remaining_problems(model::Notification& message) const;
  bool is_sent_to(const NotificationGroup& group, const model::NotifiedAlert& alert,
                  const model::Notification& message) const;
  void resolve(const std::string& alert_id, Now now);
  void schedule(const std::string& group_key, SteadyTime at);
  void schedule_cluster(const std::string& cluster, Now now);
  void schedule_all(Now now);
  /// The groups with an alert that the silence matches.
  void schedule_matching(const Silence& silence, Now now);
  void step_group(const std::string& key, Now now, Step& step);
  void address(model::Notification& message, const RingingAlerts& ringing);
  void follow_destinations(Now now);
  /// Whether the channel of the message shows the alert as firing, under the same deduplication
  /// key.
  bool is_open_under(const model::Notification& message, const std::string& alert_id) const;
  bool fires_elsewhere(const model::NotifiedAlert& alert, const std::string& channel) const;
  bool is_muted_by_user(const promql::Labels& labels, WallTime at) const;
  std::string muted_by_route(const Route& route, WallTime at) const;
  const Route& route_named(const std::string& name) const;

  RoutingOptions options_;
  std::map<std::string, const Route*> routes_;  ///< by name
  Inhibitor inhibitor_;
  /// By alert id. Each step of each cluster looks up its alerts.
  std::unordered_map<std::string, FiringAlert, IdHash, std::equal_to<>> firing_;
  std::set<std::string> pending_;                    ///< alert ids
  std::map<std::string, NotificationGroup> groups_;  ///< by key
  std::map<std::string, ClusterGroups> groups_by_cluster_;
  DueGroups due_;
  std::set<std::string> changed_groups_;  ///< since the last step
  /// By cluster and channel. Not saved.
  std::map<std::pair<std::string, std::string>, PreviousMessage> previous_messages_;
  IncidentList incidents_;
  OpenPages pages_;
  SilenceSet silences_;
  AcknowledgementSet acknowledgements_;
  std::uint64_t silences_made_ = 0;
};

}  // namespace etcdmon::alert

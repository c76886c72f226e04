// alert/routing/notification_router.hpp: keeps the recorded problems and what each channel has been
// told of them, and reconciles the two.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/routing/alert_routing.hpp"
#include "alert/routing/due_groups.hpp"
#include "alert/routing/group_routing.hpp"
#include "alert/routing/incident_list.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// Decides which channels are notified of which problems, and when. The messages of a step and the
/// problems that it has changed must be saved together, and in the order of the steps.
///
/// A step looks only at groups whose problems, policy or timer have changed.
///
/// Pure but for its state. Threads: the loop only.
class NotificationRouter {
 public:
  explicit NotificationRouter(RoutingOptions options) : rules_(std::move(options)) {}

  /// Call it with IncidentBook::take_changes().
  void note_incidents(std::span<const IncidentRecord> changed, Now now) {
    for (const auto& record : changed) incidents_.put(record, now.wall);
  }
  /// Call it with the result of ProblemBook::step().
  void note_problems(std::span<const ProblemPtr> changed, Now now);
  /// The message was given up. Its problems are sent again when the channel works, if they last.
  void note_undelivered(const model::Notification& message);
  /// The channel has accepted this message, which may be a test.
  void note_delivered(const model::Notification& message, Now now);

  struct Step {
    std::vector<model::Notification> notifications;
    /// nullopt: it is to be deleted.
    std::map<ProblemId, std::optional<NotifiedProblem>> problems;
    IncidentList::Changes incidents;
    AcknowledgementSet::Changes acknowledgements;
  };
  Step step(Now now);
  /// When the next step() is needed, unless something changes before.
  std::optional<SteadyTime> next_due() const { return due_.next(); }
  /// Whether a step() would have something to save, even if nothing is due.
  bool has_changes() const { return !changed_.empty() || incidents_.has_changes(); }

  /// Replaces the silence with the same id; otherwise sets its id. Errors: kInvalidArgument: it has
  /// no matcher, or a time that makes no sense, or there are too many.
  Result<Silence> add_silence(Silence silence, Now now);
  /// Ends it now. Errors: kNotFound.
  Result<Silence> expire_silence(std::string_view id, Now now);
  /// Also future ones, and those that expired within SilenceSet::kKept; sorted by start.
  std::vector<Silence> silences() const { return rules_.silences.all(); }
  /// nullptr: unknown. Valid until the next change.
  const Silence* find_silence(std::string_view id) const { return rules_.silences.find(id); }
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
    return rules_.acknowledgements.all();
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
  /// The channels that have been sent the problem of this alert, or one that explains it, with the
  /// time of their last message about it. A channel that believes it to be milder does not count.
  std::map<std::string, WallTime> notified(std::string_view alert_id) const;
  NextMessages next_messages(std::string_view alert_id, Now now) const;
  /// Empty: no such alert fires.
  AlertRouting routing_of(std::string_view alert_id, WallTime at) const;

  /// What was saved. The ProblemBooks that continue these problems must be noted before a step().
  struct Saved {
    NotifiedProblems problems;
    std::vector<Silence> silences;
    std::vector<Acknowledgement> acknowledgements;
    std::vector<IncidentRecord> incidents;
    std::optional<WallTime> state_lost_at{};  ///< when an earlier state was last lost
  };
  void restore(Saved saved, Now now);
  /// Assigns alerts that fire to the new routes. No channel is told again what it knows.
  void reload(RoutingOptions options, Now now);
  const RoutingOptions& options() const { return rules_.options; }

 private:
  /// An alert that fires.
  struct Found {
    const GroupIndex::Firing* firing = nullptr;
    const NotifiedProblem* problem = nullptr;
    const Report* report = nullptr;
  };
  std::optional<Found> find(std::string_view alert_id) const;
  GroupRouting routing_in(const Group& group, Now now) const;

  void note_problem(ProblemPtr record, Now now);
  /// False: the alert inhibits the same others as before.
  bool follow(const ProblemId& id, const Report& report, bool may_have_moved, Now now);
  void step_group(const std::string& key, Now now, Step& step);
  void forget_if_settled(const ProblemId& id);
  void schedule(const NotifiedProblem& problem, Now now);
  /// Also the other built-in problems of its cluster, to which it may be related.
  void schedule_related(const ProblemId& id, Now now, const std::string& except = {});
  void schedule_all(Now now);
  /// The groups with an alert that the silence matches.
  void schedule_matching(const Silence& silence, Now now);

  RoutingRules rules_;
  NotifiedProblems problems_;
  GroupIndex index_;
  DueGroups due_;
  IncidentList incidents_;
  std::set<ProblemId> changed_;                             ///< since the last step
  std::map<std::string, std::set<ProblemId>> undelivered_;  ///< by channel
  std::vector<model::Notification> closings_;               ///< of the pages at former destinations
  std::uint64_t silences_made_ = 0;
};

}  // namespace etcdmon::alert

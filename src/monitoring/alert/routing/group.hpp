// alert/routing/group.hpp: alerts that share messages: which messages are due, and what each
// channel was sent.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/alert_routing.hpp"
#include "alert/routing/notified_problem.hpp"
#include "alert/routing/route.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// The alert as messages show it.
model::NotifiedAlert to_notified(const model::Alert& alert);

/// The page under which a pager shows an alert.
struct SentPage {
  std::string key{};          ///< empty: it has none
  std::string destination{};  ///< as Notification::destination
  WallTime opened_at{};
  bool outage_ended = false;  ///< if the outage returns, it needs another page
  bool is_return = false;     ///< it was opened for an outage that returned

  bool operator==(const SentPage&) const = default;
};

/// Why an alert needs a new page.
enum class Ringing : std::uint8_t { kBadNews, kOutageReturned };
using RingingAlerts = std::map<std::string, Ringing>;  ///< by alert id

/// What a channel was sent about one alert.
struct SentAlert {
  enum class State : std::uint8_t {
    kFiring,  ///< the last message said that it fires
    /// The channel closed the group's incident while this alert was not shown, for example because
    /// it was silenced. The channel still has to receive the resolved message.
    kClosed,
    kResolved,  ///< the resolved message was sent
  };
  State state = State::kFiring;
  model::Severity severity = model::Severity::kWarning;  ///< in the last message
  /// In all messages since the alert fired. The resolved message has this one.
  model::Severity highest = model::Severity::kWarning;
  model::Impact impact = model::Impact::kNone;  ///< as NotifiedProblem::impact, in the last message
  double slowness = 0;  ///< as NotifiedProblem::slowness, in the last message
  Now at;               ///< the last message about the alert
  /// No notification has shown it, since the channel knows a problem that implies it.
  bool is_implied = false;
  /// It had ended a short time before: the next end is sent when it lasts.
  bool returned = false;
  bool end_shown = false;  ///< resolved, which an update has shown; the incident is still open
  bool acknowledgement_shown = false;
  /// Basis::text of each next step that was sent since the alert fired, the oldest first.
  std::vector<std::string> bases{};
  SentPage page{};  ///< only at pagers

  bool is_firing() const { return state == State::kFiring; }
  /// The readers of the channel believe that it fires.
  bool is_known() const { return is_firing() && !is_implied; }
  bool needs_resolved_message() const { return state != State::kResolved && !is_implied; }
};

struct GroupEntry {
  model::NotifiedAlert alert;             ///< as last seen
  std::map<std::string, SentAlert> sent;  ///< by channel
  bool newly_acknowledged = false;        ///< since the last message
  /// It has another route now: the channels that are notified there. Those that know it from this
  /// group receive nothing but its end.
  std::vector<std::string> handed_to{};
  /// Since when escalation counts: the alert is critical, and its channels were notified.
  std::optional<Now> critical_since;
  /// The last judgement of its cluster, if that contradicts its resolved text. Not saved.
  std::optional<SteadyTime> end_refuted_at{};
  /// Its labels before further ones were added while it fired. Empty: none were added.
  promql::Labels first_labels{};

  /// For at least one channel.
  bool is_firing_somewhere() const;
  /// nullptr: nothing.
  const SentAlert* sent_to(const std::string& channel) const;
  /// Whether the readers of the channel believe that it fires.
  bool is_known_to(const std::string& channel) const;
  /// Gives a copy of the alert the page and the labels by which the channel knows it.
  void address(model::NotifiedAlert& copy, const std::string& channel,
               const ChannelFilter& filter) const;
  /// Its key. Release 0.1.0 saved none, and each alert was an incident.
  const std::string& incident() const { return alert.incident.empty() ? alert.id : alert.incident; }
};

/// The problem of the alert as the channel has received it.
NotifiedProblem known_problem(const GroupEntry& entry, const SentAlert& sent);

/// Saved as it is, so that a restart neither repeats a message nor forgets one.
struct NotificationGroup {
  std::string key;                            ///< unique over all routes
  std::string route;                          ///< the route's name
  std::map<std::string, std::string> labels;  ///< the values that its alerts share
  bool single_alert = false;                  ///< the alert's id is the deduplication key
  std::map<std::string, GroupEntry> entries;  ///< by alert id
  Now created_at;
  std::map<std::string, Now> last_sent;  ///< by channel
  bool escalated = false;
  /// Acknowledgements are sent together: until then, more may follow. Not saved.
  std::optional<SteadyTime> acknowledgements_due{};
};

/// What decides about messages for one alert beside the alert itself.
struct AlertContext {
  bool muted = false;           ///< by a silence, an inhibition rule of the user, or a mute time
  bool is_consequence = false;  ///< by a default inhibition rule
  model::Evidence evidence = model::Evidence::kFound;
  std::optional<WallTime> fades_until{};  ///< see the function of this name
  bool is_end_in_doubt = false;           ///< it is resolved, but pending again
  bool is_end_refuted = false;            ///< it is resolved, but its text is not true at present
  std::optional<std::string> acknowledged_by;
  bool is_worse_than_acknowledged = false;         ///< it is more severe, or fired later
  std::optional<WallTime> acknowledgement_ends{};  ///< the first of several
  WallTime acknowledged_at{};                      ///< the last of several
  bool is_cause = false;                           ///< of its incident
  Basis basis{};                                   ///< of its next step
  SteadyTime basis_since{};
  WallTime found_since{};                ///< when its problem began, or last returned
  std::optional<WallTime> cleared_at{};  ///< when its problem was seen to end
};
using Contexts = std::map<std::string, AlertContext>;  ///< by alert id
/// What a channel knows about a cluster from other groups.
using KnownElsewhere =
    std::function<NotifiedProblems(const std::string& cluster, const std::string& channel)>;

/// The same in every message about this group.
std::string dedup_key_of(const NotificationGroup& group);

struct GroupStep {
  std::vector<model::Notification> messages;     ///< at most one for each channel
  std::map<std::string, RingingAlerts> ringing;  ///< by channel, for OpenPages::assign()
  std::optional<SteadyTime> next_due;            ///< without new events; nullopt: never
  bool changed = false;                          ///< the group has to be saved
};

/// Makes the messages that are due, and records them as sent. Entries that need no more messages
/// are removed: a group without entries can be deleted. `contexts` has one for each entry.
GroupStep step_group(NotificationGroup& group, const Route& route, const RoutingOptions& options,
                     Now now, const Contexts& contexts, const KnownElsewhere& elsewhere);

/// The earliest reminder and escalation of the alerts in this group.
NextMessages next_messages(NotificationGroup group, const Route& route,
                           const RoutingOptions& options, Now now, const Contexts& contexts);

}  // namespace etcdmon::alert

// alert/routing/group.hpp: alerts that share messages: which messages are due, and what each
// channel was sent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alert/routing/alert_routing.hpp"
#include "alert/routing/route.hpp"
#include "model/alert.hpp"
#include "model/notification.hpp"

namespace etcdmon::alert {

/// The alert as messages show it.
model::NotifiedAlert to_notified(const model::Alert& alert);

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
  model::Impact impact = model::Impact::kNone;  ///< in the last message
  Now at;                                       ///< the last message with news about the alert
  /// It joined an incident that the channel knew: the channel was not notified of it.
  bool joined = false;
  /// Its incident had ended a short time before: the next end is sent when it lasts.
  bool returned = false;
  /// A message listed it as critical, and no later one has implied that it is over.
  bool shown_critical = false;
  bool end_shown = false;  ///< resolved, which an update has shown; the incident is still open
  bool acknowledgement_shown = false;  ///< not saved

  bool is_firing() const { return state == State::kFiring; }
  bool needs_resolved_message() const { return state != State::kResolved; }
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

  /// For at least one channel.
  bool is_firing_somewhere() const;
};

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
  bool muted = false;       ///< by a silence, an inhibition or a mute time
  bool hidden = false;      ///< as Alert::is_hidden: not known to continue
  bool ending = false;      ///< as Alert::is_ending
  bool assumed = false;     ///< as Alert::is_assumed
  bool is_missing = false;  ///< resolved, and its member is down or hangs
  bool returns = false;     ///< resolved, but its condition holds again: it may fire soon
  std::optional<std::string> acknowledged_by;
  bool is_worse_than_acknowledged = false;         ///< its severity
  std::optional<WallTime> acknowledgement_ends{};  ///< the first of several
  bool is_cause = false;                           ///< of its incident
  /// What applications cannot do now because of its incident, with the alerts of other groups.
  model::Impact incident_impact = model::Impact::kNone;
};

/// The same in every message about this group.
std::string dedup_key_of(const NotificationGroup& group);

struct GroupStep {
  std::vector<model::Notification> messages;  ///< at most one for each channel
  std::optional<SteadyTime> next_due;         ///< without new events; nullopt: never
  bool changed = false;                       ///< the group has to be saved
};

/// Makes the messages that are due, and records them as sent. Entries that need no more messages
/// are removed: a group without entries can be deleted. `contexts` has one for each entry.
GroupStep step_group(NotificationGroup& group, const Route& route, const RoutingOptions& options,
                     Now now, const std::map<std::string, AlertContext>& contexts);

/// The earliest reminder and escalation of the alerts in this group.
NextMessages next_messages(NotificationGroup group, const Route& route,
                           const RoutingOptions& options, Now now,
                           const std::map<std::string, AlertContext>& contexts);

}  // namespace etcdmon::alert

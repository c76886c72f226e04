// insight/incident/timeline.hpp: the log of an incident, which the API returns as `timeline`.
// People read facts.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/alert.hpp"
#include "model/incident.hpp"
#include "model/member.hpp"
#include "store/history/events.hpp"
#include "store/outbox.hpp"

namespace etcdmon::insight {

/// Shown before the start of an incident and after its end.
inline constexpr std::chrono::minutes kShownBefore{30};
inline constexpr std::chrono::minutes kShownAfter{15};

struct TimelineEntry {
  enum class Kind : std::uint8_t {
    kEvent,            ///< of the cluster
    kAlert,            ///< fires
    kImpact,           ///< the problem that applications notice begins
    kNotification,     ///< channels received a message
    kAcknowledgement,  ///< `text` is the comment
    kNote,
    kRecovery,  ///< applications work again
    kEnd,       ///< the last alert was resolved
  };
  WallTime at;
  Kind kind = Kind::kEvent;
  model::Severity severity = model::Severity::kInfo;
  std::string text;
  std::string by{};  ///< of notes and acknowledgements: the user
  bool of_other_incident = false;
};
std::string_view name_of(TimelineEntry::Kind kind);  ///< "event"

struct IncidentLogs {
  std::vector<store::EventLogEntry> events;              ///< timeline_events(), in any order
  std::vector<model::AlertEvent> transitions;            ///< of its alerts
  std::vector<store::Attempt> attempts;                  ///< to notify of its alerts
  std::vector<store::EventLogEntry> events_of_others{};  ///< see Neighbours
  /// The events `notification_delivered`, which say what the messages of `attempts` were about.
  std::vector<store::EventLogEntry> messages{};
};
/// The types of events in a timeline.
std::vector<std::string> timeline_events();

/// The oldest entry first. Pure.
std::vector<TimelineEntry> make_timeline(const model::Incident& incident, const IncidentLogs& logs);

/// Only the notifications, acknowledgements and notes.
std::vector<TimelineEntry> handling_of(const model::Incident& incident, const IncidentLogs& logs);

/// Channels in the order in which they were first notified.
struct FirstNotice {
  std::string channel;
  WallTime at;
};
std::vector<FirstNotice> first_notices(const model::Incident& incident,
                                       const std::vector<store::Attempt>& attempts);

/// "ledger-2 is responding again. 14 s later ledger-1 was elected."; empty: no event explains the
/// end.
std::string find_end(const model::Incident& incident,
                     const std::vector<store::EventLogEntry>& events);

/// The cause of an outage that began after a restore was planned, and ended with that restore.
/// `members`: those of the cluster after the incident. nullopt: it was another incident.
std::optional<model::Diagnosis> find_planned_restore(
    const model::Incident& incident, const std::vector<store::EventLogEntry>& events,
    std::span<const model::MemberEntry> members);

}  // namespace etcdmon::insight

// model/notification.hpp: a message about alerts to one channel.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/advice.hpp"
#include "model/headline.hpp"
#include "model/verdict.hpp"

namespace etcdmon::model {

/// The reason for sending the message now.
enum class NotificationKind : std::uint8_t {
  kNew,        ///< an alert of the group fires that no notification has reported yet
  kChanged,    ///< an alert became more severe, or alerts joined or left the group
  kUpdated,    ///< the same, without a higher severity: for services that notify no user of it
  kRepeat,     ///< nothing changed, but the repeat interval has passed
  kResolved,   ///< all alerts of the group are resolved
  kEscalated,  ///< the alert was not acknowledged in time
  kDigest,     ///< the info alerts of a day, for people
  kNote,       ///< a change of a cluster, not an alert; for services that show both together
  kTest,       ///< a user tests the channel
};
std::string_view name_of(NotificationKind kind);  ///< "new"
std::optional<NotificationKind> parse_notification_kind(std::string_view name);

enum class NotificationStatus : std::uint8_t { kFiring, kAcknowledged, kResolved };
std::string_view name_of(NotificationStatus status);  ///< "firing"

/// An alert as it was when the notification was made.
struct NotifiedAlert {
  std::string id;  ///< Alert::id
  /// Incident::key, the same for all alerts with one cause: identifies the incident in services
  /// that keep incidents. Empty in notifications of release 0.1.0, where each alert had an incident
  /// of its own, under its id.
  std::string incident;
  /// As `incident`, for pagers, which ring only for a key that is not open: each new or worse
  /// problem has a page of its own there. Empty: as `incident`.
  std::string page{};
  std::string incident_id{};  ///< Incident::id, for links; empty as `incident`
  std::string cluster;
  std::string rule;
  std::string subject;  ///< empty: the cluster
  Severity severity = Severity::kWarning;
  Impact impact = Impact::kNone;  ///< what applications can no longer do because of it
  bool resolved = false;
  std::string summary;  ///< one line
  std::string detail;
  std::optional<double> value;
  std::optional<double> threshold;
  std::map<std::string, std::string> labels;
  std::map<std::string, std::string> annotations;
  Advice next;
  std::string runbook;  ///< URL or path; empty: none
  WallTime starts_at;
  std::optional<WallTime> ends_at;  ///< once resolved
  std::string acknowledged_by{};    ///< the user who acknowledged it; empty: no user has
  bool fires_elsewhere = false;     ///< it is resolved, but other alerts keep its page open
  bool is_implied = false;          ///< for people, the message's other alerts say enough about it

  bool operator==(const NotifiedAlert&) const = default;
};

/// Stored in the outbox, and sent by a channel. It contains all that the channel needs, so that it
/// can be sent after a restart or by another monitor.
struct Notification {
  std::string channel;    ///< the configured name of the channel: "slack"
  std::string group_key;  ///< the same for all messages of a group: puts mails into one thread
  std::map<std::string, std::string> group_labels;  ///< the labels that define the group
  /// The same for all messages about one incident: the id of the alert, or a hash of the group's
  /// key if it has several alerts. Not random, so that two monitors, or a monitor that was
  /// restarted before it recorded the message as sent, use the same key.
  std::string dedup_key;
  NotificationStatus status = NotificationStatus::kFiring;
  NotificationKind kind = NotificationKind::kNew;
  std::string reason;      ///< more about `kind`: "joined: NoLeader"; may be empty
  bool got_worse = false;  ///< since the last message to this channel: impact or severity
  /// What else is wrong, one sentence each. Without them, a reader would take it for over.
  std::vector<std::string> remains{};
  std::size_t leading_remains = 0;  ///< so many of them come before the good news in a title
  /// The worst that the message says about requests, in its alerts or in `remains`. It does not
  /// cover wrong data.
  Impact impact = Impact::kNone;
  /// Never empty. The first one names the message: the cause, or the alert that has just ended.
  std::vector<NotifiedAlert> alerts;
  WallTime created_at;
  /// Time between two reminders: monitors that share a queue send only one in it. 0: not known.
  Duration repeat_interval{0};
  /// Of a mail that some recipients have received: the others, each with the reason if the server
  /// refused it for good. Empty: no recipient has received it.
  std::map<std::string, std::string> undelivered{};
  /// For pagers: a digest of the credential that its pages belong to. Empty: any.
  std::string destination{};

  bool operator==(const Notification&) const = default;
};

/// The key of the alert's page at a pager.
const std::string& page_key(const NotifiedAlert& alert);

/// Identifies the message: the same for each attempt to send it, another one for the next message
/// of the group. Receivers may use it as an idempotency key.
std::string message_id(const Notification& notification);

/// The highest severity of the firing alerts; of all alerts if none fires.
Severity severity_of(const Notification& notification);

}  // namespace etcdmon::model

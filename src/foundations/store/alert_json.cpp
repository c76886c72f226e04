#include "store/alert_json.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "store/presence.hpp"

namespace etcdmon::store {

namespace {

using Json = nlohmann::json;
using model::Alert;
using model::AlertEvent;
using model::AlertState;
using model::Notification;
using model::NotifiedAlert;
using model::Severity;

std::int64_t count_of(WallTime time) {
  return time.time_since_epoch().count();
}

void put(Json& into, const char* key, const std::optional<WallTime>& time) {
  if (time) into[key] = count_of(*time);
}
void put(Json& into, const char* key, const std::optional<double>& number) {
  if (number) into[key] = *number;
}

// A missing key leaves the value as it is.
template <class T>
void get(const Json& from, const char* key, T& value) {
  const auto it = from.find(key);
  if (it != from.end()) it->get_to(value);
}
void get(const Json& from, const char* key, std::optional<double>& number) {
  const auto it = from.find(key);
  if (it != from.end() && it->is_number()) number = it->get<double>();
}
void get(const Json& from, const char* key, WallTime& time) {
  std::int64_t count = count_of(time);
  get(from, key, count);
  time = WallTime(std::chrono::nanoseconds(count));
}
void get(const Json& from, const char* key, std::optional<WallTime>& time) {
  if (from.contains(key)) get(from, key, time.emplace());
}

// An enum by its name_of(); an unknown name leaves the value as it is.
template <class Enum>
void get_named(const Json& from, const char* key, Enum last, Enum& value) {
  const auto text = from.value(key, std::string());
  for (int i = 0; i <= static_cast<int>(last); ++i) {
    if (name_of(static_cast<Enum>(i)) == text) value = static_cast<Enum>(i);
  }
}

// The fields that Alert and NotifiedAlert have in common.
template <class AnyAlert>
Json encode_common(const AnyAlert& alert) {
  Json out{{"id", alert.id},
           {"cluster", alert.cluster},
           {"rule", alert.rule},
           {"subject", alert.subject},
           {"severity", name_of(alert.severity)},
           {"summary", alert.summary},
           {"detail", alert.detail},
           {"runbook", alert.runbook}};
  put(out, "value", alert.value);
  put(out, "threshold", alert.threshold);
  return out;
}

Json encode(const model::Advice& next) {
  Json out{{"text", next.text},
           {"host", next.host},
           {"command", next.command},
           {"touches", next.touches}};
  if (!next.title.empty()) out["title"] = next.title;
  if (!next.where.empty()) out["where"] = next.where;
  if (!next.then.empty()) out["then"] = next.then;
  if (!next.then_command.empty()) out["then_command"] = next.then_command;
  return out;
}

model::Advice decode_advice(const Json& from) {
  model::Advice next;
  get(from, "text", next.text);
  get(from, "host", next.host);
  get(from, "command", next.command);
  get(from, "touches", next.touches);
  get(from, "title", next.title);
  get(from, "where", next.where);
  get(from, "then", next.then);
  get(from, "then_command", next.then_command);
  return next;
}

template <class AnyAlert>
AnyAlert decode_common(const Json& from) {
  AnyAlert alert;
  get(from, "id", alert.id);
  get(from, "cluster", alert.cluster);
  get(from, "rule", alert.rule);
  get(from, "subject", alert.subject);
  get_named(from, "severity", Severity::kCritical, alert.severity);
  get(from, "summary", alert.summary);
  get(from, "detail", alert.detail);
  get(from, "runbook", alert.runbook);
  get(from, "value", alert.value);
  get(from, "threshold", alert.threshold);
  return alert;
}

Json encode(const Alert& alert) {
  auto out = encode_common(alert);
  out["state"] = name_of(alert.state);
  out["labels"] = *alert.labels;
  if (!alert.annotations->empty()) out["annotations"] = *alert.annotations;
  if (!alert.next->text.empty()) out["next"] = encode(*alert.next);
  out["pending_since"] = count_of(alert.pending_since);
  put(out, "firing_since", alert.firing_since);
  put(out, "resolved_at", alert.resolved_at);
  put(out, "cleared_at", alert.cleared_at);
  put(out, "returned_at", alert.returned_at);
  if (alert.paused > Duration(0)) out["paused"] = alert.paused.count();
  if (const auto presence = presence_of(alert.member_state); !presence.empty())
    out["presence"] = presence;
  return out;
}

Alert decode_alert(const Json& from) {
  auto alert = decode_common<Alert>(from);
  get_named(from, "state", AlertState::kResolved, alert.state);
  std::map<std::string, std::string> labels;
  get(from, "labels", labels);
  alert.labels = std::move(labels);
  std::map<std::string, std::string> annotations;
  get(from, "annotations", annotations);
  if (!annotations.empty()) alert.annotations = std::move(annotations);
  if (const auto next = from.find("next"); next != from.end()) alert.next = decode_advice(*next);
  get(from, "pending_since", alert.pending_since);
  get(from, "firing_since", alert.firing_since);
  get(from, "resolved_at", alert.resolved_at);
  get(from, "cleared_at", alert.cleared_at);
  get(from, "returned_at", alert.returned_at);
  alert.paused = Duration(from.value("paused", Duration::rep{0}));
  alert.member_state = state_of_presence(from.value("presence", ""));
  return alert;
}

Json encode(const NotifiedAlert& alert) {
  auto out = encode_common(alert);
  out["resolved"] = alert.resolved;
  out["labels"] = alert.labels;
  out["annotations"] = alert.annotations;
  out["starts_at"] = count_of(alert.starts_at);
  put(out, "ends_at", alert.ends_at);
  if (!alert.acknowledged_by.empty()) out["acknowledged_by"] = alert.acknowledged_by;
  if (!alert.incident.empty()) out["incident"] = alert.incident;
  if (!alert.page.empty()) out["page"] = alert.page;
  if (!alert.incident_id.empty()) out["incident_id"] = alert.incident_id;
  if (alert.impact != model::Impact::kNone) out["impact"] = name_of(alert.impact);
  if (!alert.next.text.empty()) out["next"] = encode(alert.next);
  if (alert.fires_elsewhere) out["goes_on"] = true;
  return out;
}

NotifiedAlert decode_notified(const Json& from) {
  auto alert = decode_common<NotifiedAlert>(from);
  get(from, "incident", alert.incident);
  get(from, "page", alert.page);
  get(from, "incident_id", alert.incident_id);
  get_named(from, "impact", model::Impact::kWrongData, alert.impact);
  get(from, "resolved", alert.resolved);
  get(from, "labels", alert.labels);
  get(from, "annotations", alert.annotations);
  get(from, "starts_at", alert.starts_at);
  get(from, "ends_at", alert.ends_at);
  get(from, "acknowledged_by", alert.acknowledged_by);
  if (const auto next = from.find("next"); next != from.end()) alert.next = decode_advice(*next);
  get(from, "goes_on", alert.fires_elsewhere);
  return alert;
}

// Bytes that are not UTF-8, which a member name may contain, become U+FFFD.
std::string text_of(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

template <class Decode>
auto parse(std::string_view text, const char* what, Decode decode)
    -> Result<std::invoke_result_t<Decode, const Json&>> {
  try {
    const auto json = Json::parse(text);
    if (!json.is_object())
      return Error{ErrorCode::kDataLoss, std::string(what) + ": not an object"};
    return decode(json);
  } catch (const Json::exception& error) {
    return Error{ErrorCode::kDataLoss, std::string(what) + ": " + error.what()};
  }
}

}  // namespace

std::string to_json(const Alert& alert) {
  return text_of(encode(alert));
}

std::string to_json(const AlertEvent& event) {
  return text_of(Json{
      {"what", name_of(event.what)}, {"at", count_of(event.at)}, {"alert", encode(event.alert)}});
}

std::string to_json(const Notification& notification) {
  Json alerts = Json::array();
  for (const auto& alert : notification.alerts) alerts.push_back(encode(alert));
  Json out{{"channel", notification.channel},
           {"group_key", notification.group_key},
           {"group_labels", notification.group_labels},
           {"dedup_key", notification.dedup_key},
           {"status", name_of(notification.status)},
           {"why", name_of(notification.kind)},
           {"reason", notification.reason},
           {"alerts", std::move(alerts)},
           {"created_at", count_of(notification.created_at)}};
  if (notification.got_worse) out["got_worse"] = true;
  if (!notification.remains.empty()) out["remains"] = notification.remains;
  if (!notification.undelivered.empty()) out["undelivered"] = notification.undelivered;
  if (notification.repeat_interval > Duration(0))
    out["repeat_interval"] = notification.repeat_interval.count();
  return text_of(out);
}

Result<Alert> parse_alert(std::string_view text) {
  return parse(text, "a stored alert", decode_alert);
}

Result<AlertEvent> parse_alert_event(std::string_view text) {
  return parse(text, "a stored alert event", [](const Json& from) {
    AlertEvent event;
    get_named(from, "what", AlertEvent::What::kResolved, event.what);
    get(from, "at", event.at);
    event.alert = decode_alert(from.value("alert", Json::object()));
    return event;
  });
}

Result<Notification> parse_notification(std::string_view text) {
  return parse(text, "a stored notification", [](const Json& from) {
    Notification notification;
    get(from, "channel", notification.channel);
    get(from, "group_key", notification.group_key);
    get(from, "group_labels", notification.group_labels);
    get(from, "dedup_key", notification.dedup_key);
    get_named(from, "status", model::NotificationStatus::kResolved, notification.status);
    get_named(from, "why", model::NotificationKind::kTest, notification.kind);
    get(from, "reason", notification.reason);
    get(from, "got_worse", notification.got_worse);
    get(from, "remains", notification.remains);
    get(from, "undelivered", notification.undelivered);
    for (const auto& alert : from.value("alerts", Json::array()))
      notification.alerts.push_back(decode_notified(alert));
    get(from, "created_at", notification.created_at);
    notification.repeat_interval = Duration(from.value("repeat_interval", std::int64_t{0}));
    return notification;
  });
}

}  // namespace etcdmon::store

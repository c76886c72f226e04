#include "store/alert_json.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
#include "store/history/events.hpp"
#include "store/presence.hpp"

namespace etcdmon::store {

namespace {

using model::Alert;
using model::AlertEvent;
using model::Notification;
using stored::find_by_name;
using stored::kNanos;
using stored::kParsedBy;
using stored::kUnixNanos;

// Every key is optional, and an unknown name of an enum reads as the default of its member.
struct AlertFormat {
  using Json = nlohmann::json;
  using Labels = std::map<std::string, std::string>;
  using State = model::AlertState;
  using What = AlertEvent::What;
  using Status = model::NotificationStatus;
  using Why = model::NotificationKind;

  static constexpr stored::Codec<SharedValue<Labels>, Labels> kSharedLabels{
      [](const SharedValue<Labels>& labels) { return *labels; },
      [](const Labels& labels) { return SharedValue<Labels>(labels); }};
  // JSON stores NaN and infinity as null.
  static constexpr stored::Codec<std::optional<double>, Json> kNumber{
      [](const std::optional<double>& number) { return number ? Json(*number) : Json(); },
      [](const Json& json) {
        return json.is_number() ? std::optional(json.get<double>()) : std::nullopt;
      }};

  static void fields(model::Advice& next, auto& field) {
    field.optional("text", next.text);
    field.optional("host", next.host);
    field.optional("command", next.command);
    field.optional("touches", next.touches);
    field.sparse("title", next.title);
    field.sparse("where", next.where);
    field.sparse("then", next.then);
    field.sparse("then_command", next.then_command);
  }

  // An alert with damaged advice is read without it.
  static void advice_field(const model::Advice& written, auto& read, auto& field) {
    if (!written.text.empty()) field.derived("next", written);
    field.when_read([&](const Json& saved) {
      const auto found = saved.find("next");
      if (found == saved.end() || !found->is_object()) return;
      model::Advice next;
      stored::Reader<AlertFormat>::read(*found, next);
      read = std::move(next);
    });
  }

  // Of Alert and NotifiedAlert.
  static void common_fields(auto& alert, auto& field) {
    field.optional("id", alert.id);
    field.optional("cluster", alert.cluster);
    field.optional("rule", alert.rule);
    field.optional("subject", alert.subject);
    field.optional("severity", alert.severity, kParsedBy<parse_severity>);
    field.optional("summary", alert.summary);
    field.optional("detail", alert.detail);
    field.optional("runbook", alert.runbook);
    field.only_if(alert.value.has_value(), "value", alert.value, kNumber);
    field.only_if(alert.threshold.has_value(), "threshold", alert.threshold, kNumber);
  }

  static void fields(Alert& alert, auto& field) {
    common_fields(alert, field);
    field.optional("state", alert.state,
                   kParsedBy<find_by_name<State::kResolved, State::kPending>>);
    field.optional("labels", alert.labels, kSharedLabels);
    field.only_if(!alert.annotations->empty(), "annotations", alert.annotations, kSharedLabels);
    advice_field(*alert.next, alert.next, field);
    field.optional("pending_since", alert.pending_since, kUnixNanos);
    field.sparse("firing_since", alert.firing_since, kUnixNanos);
    field.sparse("resolved_at", alert.resolved_at, kUnixNanos);
    field.sparse("cleared_at", alert.cleared_at, kUnixNanos);
    field.sparse("is_start_unobserved", alert.is_start_unobserved);
    field.sparse("is_end_unobserved", alert.is_end_unobserved);
    field.sparse("is_end_seen", alert.is_end_seen);
    field.sparse("returned_at", alert.returned_at, kUnixNanos);
    field.only_if(alert.paused > Duration(0), "paused", alert.paused, kNanos);
    presence_field(alert.member_state, field);
    field.only_if(alert.voters > 0, "voters", alert.voters);
  }

  static void fields(AlertEvent& event, auto& field) {
    field.optional("what", event.what, kParsedBy<find_by_name<What::kResolved, What::kFiring>>);
    field.optional("at", event.at, kUnixNanos);
    field.optional("alert", event.alert);
  }

  static void fields(model::NotifiedAlert& alert, auto& field) {
    common_fields(alert, field);
    field.optional("resolved", alert.resolved);
    field.optional("labels", alert.labels);
    field.optional("annotations", alert.annotations);
    field.optional("starts_at", alert.starts_at, kUnixNanos);
    field.sparse("ends_at", alert.ends_at, kUnixNanos);
    field.sparse("acknowledged_by", alert.acknowledged_by);
    field.sparse("incident", alert.incident);
    field.sparse("page", alert.page);
    field.sparse("incident_id", alert.incident_id);
    field.sparse("impact", alert.impact, kParsedBy<model::parse_impact>);
    advice_field(alert.next, alert.next, field);
    field.sparse("goes_on", alert.fires_elsewhere);
    field.sparse("implied", alert.is_implied);
  }

  static void fields(Notification& message, auto& field) {
    field.optional("channel", message.channel);
    field.optional("group_key", message.group_key);
    field.optional("group_labels", message.group_labels);
    field.optional("dedup_key", message.dedup_key);
    field.optional("status", message.status,
                   kParsedBy<find_by_name<Status::kResolved, Status::kFiring>>);
    field.optional("why", message.kind, kParsedBy<find_by_name<Why::kTest, Why::kNew>>);
    field.optional("reason", message.reason);
    field.optional("alerts", message.alerts);
    field.optional("created_at", message.created_at, kUnixNanos);
    field.sparse("got_worse", message.got_worse);
    field.sparse("remains", message.remains);
    field.only_if(message.leading_remains > 0, "leading_remains", message.leading_remains);
    field.sparse("impact", message.impact, kParsedBy<model::parse_impact>);
    field.sparse("destination", message.destination);
    field.sparse("undelivered", message.undelivered);
    field.only_if(message.repeat_interval > Duration(0), "repeat_interval", message.repeat_interval,
                  kNanos);
  }
};

}  // namespace

std::string to_json(const Alert& alert) {
  return stored::to_text<AlertFormat>(alert);
}

std::string to_json(const AlertEvent& event) {
  return stored::to_text<AlertFormat>(event);
}

std::string to_json(const Notification& notification) {
  return stored::to_text<AlertFormat>(notification);
}

Result<Alert> parse_alert(std::string_view text) {
  return stored::parse<AlertFormat, Alert>(text, {ErrorCode::kDataLoss, "a stored alert: "});
}

Result<AlertEvent> parse_alert_event(std::string_view text) {
  return stored::parse<AlertFormat, AlertEvent>(text,
                                                {ErrorCode::kDataLoss, "a stored alert event: "});
}

Result<Notification> parse_notification(std::string_view text) {
  return stored::parse<AlertFormat, Notification>(
      text, {ErrorCode::kDataLoss, "a stored notification: "});
}

}  // namespace etcdmon::store

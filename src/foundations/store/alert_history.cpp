#include "store/alert_history.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace etcdmon::store {

namespace {

using Json = nlohmann::json;

std::string detail_text(const Json& detail) {
  return detail.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Json number_or_null(const std::optional<double>& number) {
  return number ? Json(*number) : Json(nullptr);
}

// "alert_pending", "alert_firing", "alert_changed", "alert_resolved".
EventLogEntry to_log_entry(const model::AlertEvent& event) {
  const auto& alert = event.alert;
  Json detail{{"alert_id", alert.id},
              {"subject", alert.subject},
              {"value", number_or_null(alert.value)},
              {"threshold", number_or_null(alert.threshold)},
              {"since", to_rfc3339(alert.pending_since)}};
  if (alert.resolved_at && alert.cleared_at) detail["until"] = to_rfc3339(*alert.cleared_at);
  if (alert.is_start_unobserved) detail["is_start_unobserved"] = true;
  if (alert.member_state != model::State::kDown)
    detail["member_state"] = name_of(alert.member_state);
  return {.at = event.at,
          .type = fmt::format("alert_{}", name_of(event.what)),
          .severity = alert.severity,
          .cluster = alert.cluster,
          .subject = alert.rule,
          .text = alert.summary,
          .detail = detail_text(detail)};
}

// The alert that has just ended, or else the worst one that fires.
const model::NotifiedAlert& main_alert_of(const model::Notification& notification) {
  const auto& alerts = notification.alerts;
  if (alerts.front().resolved) return alerts.front();
  return *std::ranges::max_element(alerts, {}, [](const model::NotifiedAlert& alert) {
    return std::tuple(!alert.resolved, alert.impact, alert.severity);
  });
}

std::string_view news_of(const model::Notification& notification) {
  if (notification.alerts.front().resolved) return "resolved";
  if (notification.status == model::NotificationStatus::kAcknowledged) return "acknowledged";
  if (notification.kind == model::NotificationKind::kRepeat) return "repeat";
  return notification.kind == model::NotificationKind::kEscalated ? "escalated" : "firing";
}

// "notification_delivered", "notification_retry", "notification_rejected".
EventLogEntry to_log_entry(const model::Notification& notification, const Attempt& attempt) {
  const auto& named = main_alert_of(notification);
  const Json detail{{"alert_ids", attempt.alerts},      {"rule", named.rule},
                    {"subject", named.subject},         {"news", news_of(notification)},
                    {"message_id", attempt.message_id}, {"attempt", attempt.number},
                    {"took_ms", attempt.took.count()},  {"status", attempt.status}};
  const auto& first = notification.alerts.front();
  const auto more = notification.alerts.size() - 1;
  const bool delivered = attempt.outcome == "delivered";
  return {.at = attempt.at,
          .type = fmt::format("notification_{}", attempt.outcome),
          .severity = delivered ? model::Severity::kInfo : model::Severity::kWarning,
          .cluster = first.cluster,
          .subject = attempt.channel,
          .text = fmt::format("{} ({}){}{}{}", first.rule, name_of(notification.status),
                              more == 0 ? "" : fmt::format(" and {} more", more),
                              delivered ? "" : ": ", attempt.why),
          .detail = detail_text(detail)};
}

}  // namespace

void AlertHistory::record(const std::vector<model::AlertEvent>& transitions, Change& change) const {
  change.history.insert(change.history.end(), transitions.begin(), transitions.end());
  if (!log_event_) return;
  for (const auto& transition : transitions) log_event_(to_log_entry(transition), &change);
}

void AlertHistory::record(const model::Notification& notification, Attempt attempt,
                          Settlement& settlement) const {
  for (const auto& alert : notification.alerts) attempt.alerts.push_back(alert.id);
  if (log_event_) log_event_(to_log_entry(notification, attempt), nullptr);
  if (on_attempt_) on_attempt_(notification, attempt);
  settlement.attempt = std::move(attempt);
}

}  // namespace etcdmon::store

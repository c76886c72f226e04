#include "api/alerts/notified.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/routing/route_preview.hpp"

namespace etcdmon::api {

std::map<std::string, notify::Delivery> Notified::deliveries_of(const std::string& alert_id) const {
  const auto* const alert = alerts_.find_firing(alert_id);
  if (alert == nullptr) return {};
  auto results = deliveries_.of(*alert, alerts_.incidents().find(alert->incident));
  if (deliveries_.is_complete()) return results;
  // A queued message that this monitor has not tried to send was taken by another one.
  for (const auto& [name, at] : alerts_.notified(alert_id))
    results.emplace(name, notify::Delivery::kReceived);
  return results;
}

std::vector<std::string> Notified::channels(const std::string& alert_id) const {
  std::vector<std::string> names;
  for (const auto& [name, result] : deliveries_of(alert_id)) {
    if (result == notify::Delivery::kReceived) names.push_back(name);
  }
  return names;
}

std::string Notified::why_nobody(const model::Alert& alert, const model::ClusterView* view) const {
  if (!leads_present_problem(alert, view) || !channels(alert.id).empty()) return {};
  const bool has_subject = !alert.subject.empty() && alert.subject != alert.cluster;
  const auto nobody = fmt::format("Nobody was notified of {}{}", alert.rule,
                                  has_subject ? " on " + alert.subject : "");
  auto reason = mute_of(alert, view);
  // This holds for every alert, so it names none.
  if (reason.empty() && channels_.empty()) return "Nobody was notified: no channels configured.";
  if (reason.empty()) reason = routing_obstacle(alert);
  if (reason.empty()) reason = delivery_failure(alert);
  if (!reason.empty()) return fmt::format("{}: {}.", nobody, reason);
  return nobody + (alert.state == model::AlertState::kPending ? " yet: it is pending." : " yet.");
}

std::string Notified::why_nobody(std::span<const model::AlertPtr> alerts,
                                 const model::ClusterView* view) const {
  for (const auto& alert : alerts) {
    if (auto sentence = why_nobody(*alert, view); !sentence.empty()) return sentence;
  }
  return {};
}

bool Notified::leads_present_problem(const model::Alert& alert,
                                     const model::ClusterView* view) const {
  if (alert.severity == model::Severity::kInfo || alert.resolved_at) return false;
  const bool is_firing = alert.state == model::AlertState::kFiring;
  if (view == nullptr) return is_firing;
  const auto& conclusion = view->conclusion;
  if (const auto found = conclusion.alerts->find(alert.id); found != conclusion.alerts->end()) {
    const auto& entry = found->second;
    if (entry.problem_ended_at || alerts_.find_firing(entry.leader) != nullptr) return false;
  }
  return is_firing || (conclusion.lead && conclusion.lead->rule == alert.rule);
}

std::string Notified::mute_of(const model::Alert& alert, const model::ClusterView* view) const {
  // A maintenance works through silences, so it comes first.
  if (view != nullptr && view->maintenance &&
      alert::is_expected(*view->maintenance, alert.rule, alert.subject, now_))
    return "the maintenance suppresses it";
  auto routing = alerts_.routing_of(alert.id, now_);
  // The router knows only the alerts that fire.
  if (alert.state == model::AlertState::kPending) {
    for (const auto& silence : alerts_.silences()) {
      if (silence.active(now_) && promql::all_match(silence.matchers, *alert.labels))
        routing.silenced_by.push_back(silence.id);
    }
  }
  if (!routing.silenced_by.empty())
    return fmt::format("it is muted by silence {}", routing.silenced_by.front());
  const auto* const source =
      routing.inhibited_by.empty() ? nullptr : alerts_.find_firing(routing.inhibited_by.front());
  return source == nullptr ? std::string() : fmt::format("{} inhibits it", source->rule);
}

std::string Notified::routing_obstacle(const model::Alert& alert) const {
  const auto routes = alert::preview_routes(alerts_.options(), *alert.labels, now_);
  if (!alert::notified_by(routes).empty()) return {};
  for (const auto& route : routes) {
    if (!route.channels.empty())
      return fmt::format("its route is muted now ({})", fmt::join(route.muted_by, ", "));
  }
  for (const auto& route : routes) {
    if (!route.too_low_for.empty())
      return fmt::format("it is below the min_severity of {}", fmt::join(route.too_low_for, ", "));
  }
  return "its route has no channel";
}

// Called if no channel has received it. Its message may wait behind others that fail.
std::string Notified::delivery_failure(const model::Alert& alert) const {
  const auto tried = deliveries_of(alert.id);
  const auto queued = alerts_.notified(alert.id);
  std::vector<std::string> names;
  for (const auto& health : channels_) {
    if (health.failing_since && (tried.contains(health.channel) || queued.contains(health.channel)))
      names.push_back(health.channel);
  }
  if (!names.empty()) return fmt::format("delivery to {} is failing", fmt::join(names, ", "));
  for (const auto& [name, result] : tried) names.push_back(name);
  return names.empty() ? std::string()
                       : fmt::format("delivery to {} failed", fmt::join(names, ", "));
}

}  // namespace etcdmon::api

#include "alert/engine/alerts_source.hpp"

#include <chrono>
#include <memory>
#include <utility>

namespace etcdmon::alert {

namespace {

constexpr std::string_view kAlerts = "ALERTS";
constexpr std::string_view kAlertsForState = "ALERTS_FOR_STATE";

promql::Millis millis_of(WallTime at) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(at.time_since_epoch()).count();
}

}  // namespace

bool is_of_alerts(std::string_view metric) {
  return metric == kAlerts || metric == kAlertsForState;
}

void AlertsSource::newest(const promql::Selector& selector, promql::Millis at,
                          const TakeNewest& take) const {
  if (!is_of_alerts(selector.metric)) {
    members_.newest(selector, at, take);
    return;
  }
  for (const auto& [id, record] : alerts_) {
    const auto& alert = record.alert;
    const auto since = millis_of(alert.pending_since);
    if (at < now_ && since > at) continue;
    auto labels = *alert.labels;
    // In PromQL, `instance` is the address of a member, and series are joined by it.
    const auto instance = labels.find("instance");
    if (instance != labels.end() &&
        instance->second == instance_label(alert.cluster, alert.subject))
      labels.erase(instance);
    const bool firing = alert.firing_since && (at >= now_ || millis_of(*alert.firing_since) <= at);
    if (selector.metric == kAlerts) labels["alertstate"] = firing ? "firing" : "pending";
    if (!promql::all_match(selector.matchers, labels)) continue;
    constexpr double kMillis = 1e3;
    const double value = selector.metric == kAlerts ? 1 : static_cast<double>(since) / kMillis;
    take(labels_.emplace_back(std::make_shared<const promql::Labels>(std::move(labels))),
         {at, value});
  }
}

}  // namespace etcdmon::alert

#include "notify/sending/released_alerts.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>

#include "alert/engine/engine_state.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/rules/reported.hpp"
#include "base/rfc3339.hpp"
#include "notify/registry.hpp"

namespace etcdmon::notify {

namespace {

// The key ends with "RULE/SUBJECT". The body is the time, followed by the channels.
constexpr std::string_view kReleasedPrefix = "told/";

bool was_critical(const model::Alert& alert) {
  if (alert.rule != alert::kChannelBroken) return alert.rule == alert::kRepairFailed;
  return std::ranges::none_of(registry(), [&alert](const ChannelType& row) {
    return row.name == alert.subject && row.audience == Audience::kPeople;
  });
}

}  // namespace

std::optional<ReleasedAlert> parse_released_alert(const store::Record& record) {
  if (!record.key.starts_with(kReleasedPrefix)) return std::nullopt;
  const auto name = std::string_view(record.key).substr(kReleasedPrefix.size());
  const auto* const rule = alert::find_rule(name.substr(0, name.find('/')));
  if (rule == nullptr) return std::nullopt;
  std::istringstream body(record.body);
  std::string since;
  body >> since;
  ReleasedAlert released{
      .key = record.key, .alert = {}, .channels = {std::istream_iterator<std::string>(body), {}}};
  auto& alert = released.alert;
  alert.rule = rule->name;
  alert.subject = name.substr(std::min(rule->name.size() + 1, name.size()));
  alert.id = alert::fingerprint("", alert.rule, alert.subject);
  alert.cluster = alert::is_about_monitor(alert.rule) ? alert::kThisMonitor : alert.subject;
  alert.severity = was_critical(alert) ? model::Severity::kCritical : model::Severity::kWarning;
  alert.state = model::AlertState::kFiring;
  // Its text was not stored, so no further channel is notified until it is found again.
  alert.evidence = model::Evidence::kEnding;
  alert.summary = rule->help;
  alert.runbook = alert::runbook_of(alert.rule);
  alert.pending_since = parse_rfc3339(since).value_or(SystemClock{}.now().wall);
  alert.firing_since = alert.pending_since;
  // As they were sent, since Alertmanager identifies an alert by its labels.
  promql::Labels labels{{"alertname", alert.rule},
                        {"cluster", std::string(alert::kThisMonitor)},
                        {"severity", std::string(name_of(alert.severity))}};
  if (alert.rule == alert::kChannelBroken) labels.emplace("channel", alert.subject);
  alert.labels = std::move(labels);
  return released;
}

}  // namespace etcdmon::notify

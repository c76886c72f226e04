#include "notify/sending/released_alerts.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>

#include "alert/engine_state.hpp"
#include "alert/incident/incident_book.hpp"
#include "alert/routing/notification_router.hpp"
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

std::set<std::string> notified_channels(const ReleasedAlert& released,
                                        const alert::RoutingOptions& options) {
  if (!released.channels.empty()) return released.channels;
  std::set<std::string> all;
  for (const auto& [channel, filter] : options.channels) {
    if (filter.enabled && channel != released.alert.subject) all.insert(channel);
  }
  return all;
}

// The groups that the alert would open, with the channels that they would notify.
std::vector<std::pair<alert::NotificationGroup, std::set<std::string>>> groups_for(
    model::Alert alert, const alert::RoutingOptions& options, Now now) {
  alert::IncidentBook incidents;
  alert.incident = incidents.put(alert, now).incident.id;
  alert::NotificationRouter router(options);
  router.note_incidents(incidents.take_changes(), now);
  router.handle({model::AlertEvent::What::kFiring, alert, now.wall}, now);
  const auto routes = alert::routes_for(options.root, *alert.labels);
  std::vector<std::pair<alert::NotificationGroup, std::set<std::string>>> groups;
  for (auto& [key, group] : router.step(now).changed) {
    if (!group) continue;
    const auto& channels =
        (*std::ranges::find(routes, group->route, &alert::Route::name))->channels;
    groups.emplace_back(*std::move(group), std::set(channels.begin(), channels.end()));
  }
  return groups;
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

std::set<std::string> add_to_groups(const ReleasedAlert& released,
                                    const alert::RoutingOptions& options, Now now,
                                    std::vector<alert::NotificationGroup>& groups) {
  const auto& id = released.alert.id;
  const auto severity =
      released.channels.empty() ? model::Severity::kCritical : released.alert.severity;
  std::set<std::string> changed;
  const auto add = [&](alert::NotificationGroup group, const std::set<std::string>& channels) {
    auto entry = std::move(group.entries.at(id));
    entry.sent.clear();
    group.last_sent.clear();
    auto known = std::ranges::find(groups, group.key, &alert::NotificationGroup::key);
    if (known == groups.end()) known = groups.insert(known, std::move(group));
    for (const auto& channel : channels) {
      entry.sent[channel] = {.severity = severity, .highest = severity, .at = now};
      known->last_sent.try_emplace(channel, now);
    }
    known->entries.insert_or_assign(id, std::move(entry));
    changed.insert(known->key);
  };
  const auto notified = notified_channels(released, options);
  auto unrouted = notified;
  for (auto& [group, channels] : groups_for(released.alert, options, now)) {
    std::erase_if(channels, [&](const std::string& name) { return !notified.contains(name); });
    for (const auto& channel : channels) {
      // Programs need the end under the deduplication key that they know: the id of the alert.
      if (group.single_alert || !options.filter_of(channel).keeps_groups) unrouted.erase(channel);
    }
    add(std::move(group), channels);
  }
  if (unrouted.empty()) return changed;
  // No route leads to this group, so it sends only the end.
  alert::NotificationGroup rest{
      .key = id, .route = options.root.name, .single_alert = true, .created_at = now};
  auto& shown = rest.entries[id].alert = alert::to_notified(released.alert);
  shown.incident = id;
  add(std::move(rest), unrouted);
  return changed;
}

}  // namespace etcdmon::notify

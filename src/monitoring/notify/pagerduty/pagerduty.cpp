#include "notify/pagerduty/pagerduty.hpp"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;
using model::Notification;
using model::NotifiedAlert;

constexpr std::size_t kMaxPagerDutySummary = 1'024;
constexpr std::size_t kMaxDedupKey = 255;

std::vector<std::string_view> actions_for(const Notification& notification,
                                          const NotifiedIncident& incident) {
  if (notification.kind == model::NotificationKind::kTest) return {"trigger", "resolve"};
  if (incident.resolved()) {
    // PagerDuty has one incident for all groups.
    if (incident.fires_elsewhere()) return {};
    return {"resolve"};
  }
  if (incident.acknowledged_by().empty()) return {"trigger"};
  if (notification.kind == model::NotificationKind::kChanged) return {"acknowledge"};
  // PagerDuty ignores an acknowledgement without an incident, so the trigger comes first.
  return {"trigger", "acknowledge"};
}

Json details_of(const NotifiedIncident& incident, const MessagePart& part) {
  const auto& cause = incident.cause();
  Json details;
  const auto add = [&details](const char* name, const std::string& text) {
    if (!text.empty()) details[name] = text;
  };
  const auto& next = part.next;
  add("Next step", next.text);
  if (!next.command.empty()) add("Command", fmt::format("{}:\n{}", next.lead_in(), next.command));
  add("Command changes", next.touches);
  add("Then", next.then_command.empty() ? next.then : next.then + "\n" + next.then_command);
  add("Runbook", part.runbook);
  add("Also", fmt::format("{}", fmt::join(part.list, "\n")));
  add("Detail", part.detail);
  add("Cluster", cause.cluster);
  add("Subject", cause.subject);
  add("Severity", std::string(model::name_of(incident.severity())));
  add("Rules", part.rules);
  add("Since", utc_text(incident.started_at()));
  return details;
}

Json incident_event(const PagerDutyOptions& options, const NotifiedIncident& incident,
                    std::string_view action, std::string_view external_url) {
  const auto& cause = incident.cause();
  const auto part = part_of(incident, external_url);
  Json event{{"routing_key", options.routing_key.reveal()},
             {"event_action", action},
             {"dedup_key", truncated(incident.key, kMaxDedupKey)},
             {"payload",
              {{"summary", truncated(title_of(cause), kMaxPagerDutySummary)},
               {"source", location_of(cause)},
               {"severity", model::name_of(incident.severity())},
               {"timestamp", to_rfc3339(incident.started_at())},
               {"component", cause.subject.empty() ? "etcd" : cause.subject},
               {"group", cause.cluster},
               {"class", cause.rule},
               {"custom_details", details_of(incident, part)}}},
             {"client", "etcd-monitor"}};
  if (!part.dashboard.empty()) event["client_url"] = part.dashboard;
  for (const auto& [name, url] : links_of(part))
    event["links"].push_back(Json{{"href", url}, {"text", name}});
  return event;
}

// A change to a cluster, which a notification carries in the form of an alert.
Json change_event(const PagerDutyOptions& options, const NotifiedAlert& change,
                  std::string_view external_url) {
  const auto summary = fmt::format("{}: {}", change.cluster, change.summary);
  Json event{{"routing_key", options.routing_key.reveal()},
             {"payload",
              {{"summary", truncated(summary, kMaxPagerDutySummary)},
               {"source", location_of(change)},
               {"timestamp", to_rfc3339(change.starts_at)},
               {"custom_details", {{"cluster", change.cluster}, {"kind", change.rule}}}}}};
  if (!external_url.empty())
    event["links"] = Json::array({Json{{"href", external_url}, {"text", "etcd-monitor"}}});
  return event;
}

// Alerts go to …/v2/enqueue, changes to …/v2/change/enqueue.
Secret url_for(const PagerDutyOptions& options, const Notification& notification) {
  auto url = options.url;
  if (notification.kind == model::NotificationKind::kNote)
    url.insert(url.rfind('/') + 1, "change/");
  return Secret(std::move(url));
}

}  // namespace

const config::Schema& PagerDutyOptions::schema() {
  using T = PagerDutyOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to PagerDuty.",
      {field("routing_key", &T::routing_key, "Integration key of the service (Events API v2).")
           .rule(token_error)
           .env_named("PAGERDUTY_ROUTING_KEY"),
       field("url", &T::url,
             "URL for events. For the EU region: https://events.eu.pagerduty.com/v2/enqueue."),
       field("changes", &T::changes,
             "Also send changes to a cluster: members, versions, defragmentations, benchmarks, "
             "maintenance. PagerDuty shows them next to incidents and does not page anyone.")});
  return kSchema;
}

std::vector<config::ValidationError> PagerDutyOptions::check() const {
  return check_required(enabled, {{"routing_key", routing_key.empty()}});
}

std::vector<std::string> pagerduty_bodies(const PagerDutyOptions& options,
                                          const Notification& notification,
                                          std::string_view external_url) {
  std::vector<std::string> bodies;
  if (notification.kind == model::NotificationKind::kNote) {
    // PagerDuty refuses changes with the key of a ruleset, which begins with R.
    if (options.routing_key.reveal().starts_with('R')) return bodies;
    for (const auto& change : notification.alerts)
      bodies.push_back(detail::text_of(change_event(options, change, external_url)));
    return bodies;
  }
  for (const auto& incident : pages_of(notification)) {
    for (const auto action : actions_for(notification, incident))
      bodies.push_back(detail::text_of(incident_event(options, incident, action, external_url)));
  }
  return bodies;
}

std::unique_ptr<Channel> make_pagerduty(const PagerDutyOptions& options,
                                        const ChannelDependencies& dependencies) {
  HttpChannel::Options http;
  http.requests = [options](const Notification& notification, const HttpChannel::Context& context) {
    std::vector<net::HttpRequest> requests;
    for (auto& body : pagerduty_bodies(options, notification, context.external_url))
      requests.push_back(json_request(url_for(options, notification), std::move(body)));
    return requests;
  };
  return std::make_unique<HttpChannel>(dependencies, std::move(http));
}

}  // namespace etcdmon::notify

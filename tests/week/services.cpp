#include "week/services.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "notify/former_pagers.hpp"

namespace etcdmon::week {

using nlohmann::json;

namespace {

constexpr std::string_view kPagerDuty = "pagerduty";
constexpr std::string_view kOpsgenie = "opsgenie";
constexpr std::string_view kWebhook = "webhook";

// POST /v2/alerts opens an alert, POST /v2/alerts/ALIAS/close?identifierType=alias closes it.
void call_opsgenie(const net::HttpRequest& request, Services& services) {
  constexpr std::string_view kAlerts = "/v2/alerts";
  const std::string& url = request.url.reveal();
  const auto path = url.substr(url.find(kAlerts) + kAlerts.size());
  if (path.empty()) {
    const auto alert = json::parse(request.body);
    services.open(kOpsgenie, alert.at("alias").get<std::string>(),
                  alert.at("message").get<std::string>(), alert.at("priority") == "P1");
  } else if (const auto end = path.find("/close?"); end != std::string::npos) {
    services.close(kOpsgenie, path.substr(1, end - 1));
  }
}

}  // namespace

void Services::page(const notify::PagerDutyOptions& options,
                    const model::Notification& notification, WallTime at) {
  const auto pages = notify::pages_of(notification);
  for (const auto& body : notify::pagerduty_bodies(options, notification, {})) {
    const auto event = json::parse(body);
    const std::string key = event.at("dedup_key");
    const std::string routing_key = event.at("routing_key");
    const std::string action = event.at("event_action");
    auto* const known = find_open(kPagerDuty, key, routing_key);
    if (action == "resolve" && known != nullptr) known->is_open = false;
    if (action != "trigger") continue;
    const auto& payload = event.at("payload");
    auto& incident = known != nullptr ? *known
                                      : incidents_.emplace_back(ServiceIncident{
                                            .service = std::string(kPagerDuty),
                                            .key = key,
                                            .title = payload.at("summary").get<std::string>(),
                                            .routing_key = routing_key,
                                            .opened_at = at});
    incident.is_critical = payload.at("severity") == "critical";
    note_trigger(incident, *std::ranges::find(pages, key, &notify::NotifiedIncident::key),
                 notification, known == nullptr);
  }
}

void Services::note_trigger(ServiceIncident& incident, const notify::NotifiedIncident& page,
                            const model::Notification& notification, bool rings) {
  const auto& cause = page.cause();
  if (cause.rule == notify::kPageLeftOpen) {
    for (auto& other : incidents_) {
      const bool is_meant = other.routing_key != incident.routing_key &&
                            cause.summary.find(" " + other.key + " ") != std::string::npos;
      other.is_named = other.is_named || is_meant || &other == &incident;
    }
  }
  // A message that waited for PagerDuty may have been merged with later ones.
  const bool is_news = &cause == &notification.alerts.front() && notification.got_worse &&
                       notification.created_at >= incident.opened_at &&
                       !notification.reason.starts_with("the diagnosis");
  if (!rings && is_news && cause.severity == model::Severity::kCritical &&
      !incident.critical_alerts.contains(cause.id))
    unrung_.push_back(cause.summary);
  if (rings)
    incident.was_sent_acknowledged = notification.got_worse &&
                                     &cause == &notification.alerts.front() &&
                                     !page.acknowledged_by().empty();
  for (const auto* alert : page.alerts) {
    if (rings) incident.problems.emplace(alert->cluster, alert->rule);
    if (alert->severity == model::Severity::kCritical) incident.critical_alerts.insert(alert->id);
  }
}

void Services::name_all() {
  for (auto& incident : incidents_) incident.is_named = true;
}

void Services::receive(const app::AlertSettings& settings, const model::Notification& notification,
                       WallTime at) {
  const auto& url = settings.external_url;
  const auto channel = settings.find_channel(notification.channel).value();
  if (channel.type->name == kPagerDuty) {
    page(channel.options->pagerduty, notification, at);
  } else if (channel.type->name == kOpsgenie) {
    for (const auto& request :
         notify::opsgenie_requests(channel.options->opsgenie, notification, url))
      call_opsgenie(request, *this);
  } else if (channel.type->name == kWebhook) {
    const auto body = json::parse(notify::webhook_body(notification, url));
    for (const auto& alert : body.at("alerts")) {
      const std::string id = alert.at("id");
      if (alert.at("status") == "resolved")
        close(kWebhook, id);
      else
        open(kWebhook, id, alert.at("summary").get<std::string>(),
             alert.at("severity") == "critical");
    }
  }
}

ServiceIncident* Services::find_open(std::string_view service, std::string_view key,
                                     std::string_view routing_key) {
  const auto found = std::ranges::find_if(incidents_, [&](const ServiceIncident& incident) {
    return incident.is_open && incident.service == service && incident.key == key &&
           incident.routing_key == routing_key;
  });
  return found == incidents_.end() ? nullptr : &*found;
}

void Services::open(std::string_view service, std::string_view key, std::string_view title,
                    bool is_critical) {
  if (auto* const known = find_open(service, key))
    known->is_critical = is_critical;
  else
    incidents_.push_back({std::string(service), std::string(key), std::string(title), is_critical});
}

void Services::close(std::string_view service, std::string_view key) {
  if (auto* const known = find_open(service, key)) known->is_open = false;
}

std::vector<std::string> Services::still_open() const {
  std::vector<std::string> open;
  for (const auto& incident : incidents_) {
    if (incident.is_open && !incident.is_named)
      open.push_back(fmt::format("{}: {}", incident.service, incident.title));
  }
  return open;
}

}  // namespace etcdmon::week

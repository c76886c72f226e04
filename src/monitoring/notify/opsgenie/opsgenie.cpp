#include "notify/opsgenie/opsgenie.hpp"

#include <utility>

#include <fmt/format.h>

#include "notify/detail/json_text.hpp"
#include "notify/http_channel.hpp"
#include "notify/markup.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using detail::Json;
using model::Notification;

// The limits of both services: 130 characters in the message, 15 000 in the description, 512 in the
// entity, 8 000 in all details, and 25 000 in a note.
constexpr std::size_t kMaxMessage = 130;
constexpr std::size_t kMaxDescription = 15'000;
constexpr std::size_t kMaxEntity = 512;
constexpr std::size_t kMaxOpsgenieDetail = 600;

std::string_view priority_of(model::Severity severity) {
  switch (severity) {
    case model::Severity::kInfo:
      return "P5";
    case model::Severity::kWarning:
      return "P3";
    case model::Severity::kCritical:
      return "P1";
  }
  return "P1";
}

// Opsgenie does not notify again about an alias that is open, even if the priority rises: each
// severity has its own alias.
std::string alias_of(const NotifiedIncident& incident, model::Severity severity) {
  return fmt::format("{}-{}", incident.key, priority_of(severity));
}

// All requests for one incident: open it, acknowledge it, close it.
std::vector<net::HttpRequest> requests_of(const OpsgenieOptions& options,
                                          const Notification& notification,
                                          const NotifiedIncident& incident,
                                          std::string_view external_url) {
  std::vector<net::HttpRequest> requests;
  const bool resolved = incident.resolved();
  // Opsgenie has one alert for all groups.
  if (resolved && incident.fires_elsewhere()) return requests;
  const auto alerts_url = fmt::format("{}/v2/alerts", options.api_url);
  const auto add_action = [&](std::string_view action, model::Severity severity) {
    const Json note{{"source", "etcd-monitor"}, {"note", without_mentions(title(notification))}};
    auto url = fmt::format("{}/{}/{}?identifierType=alias", alerts_url,
                           alias_of(incident, severity), action);
    requests.push_back(json_request(Secret(std::move(url)), detail::text_of(note)));
  };
  const auto severity = incident.severity();
  const bool acknowledged = !incident.acknowledged_by().empty();
  // Opsgenie acknowledges only alerts that exist. One that changes does, unless a user closed it.
  if (!resolved && !(acknowledged && notification.kind == model::NotificationKind::kChanged))
    requests.push_back(json_request(Secret(alerts_url), opsgenie_body(incident, external_url)));
  if (acknowledged) add_action("acknowledge", severity);
  const bool close_all = resolved || notification.kind == model::NotificationKind::kTest;
  for (const auto other :
       {model::Severity::kInfo, model::Severity::kWarning, model::Severity::kCritical}) {
    const bool replaced = notification.got_worse && other < severity;
    if (close_all || replaced) add_action("close", other);
  }
  return requests;
}

}  // namespace

const config::Schema& OpsgenieOptions::schema() {
  using T = OpsgenieOptions;
  using config::field;
  static const auto kSchema = channel_schema<T>(
      "Send alerts to Opsgenie or Jira Service Management.",
      {field("api_key", &T::api_key, "Key of an API integration.")
           .rule(token_error)
           .env_named("OPSGENIE_API_KEY"),
       field("api_url", &T::api_url,
             "URL of the API. For the EU region: https://api.eu.opsgenie.com. For Jira Service "
             "Management: https://api.atlassian.com/jsm/ops/integration.")});
  return kSchema;
}

std::vector<config::ValidationError> OpsgenieOptions::check() const {
  return check_required(enabled, {{"api_key", api_key.empty()}});
}

std::vector<config::ValidationError> OpsgenieOptions::warnings() const {
  if (api_url.find("opsgenie.com") == std::string::npos) return {};
  return {
      {"api_url",
       "Opsgenie shuts down on 2027-04-05. Its successor is Jira Service Management: create an API "
       "integration there, and use its key with `api_url: "
       "https://api.atlassian.com/jsm/ops/integration`"}};
}

std::string opsgenie_body(const NotifiedIncident& incident, std::string_view external_url) {
  const auto& cause = incident.cause();
  const auto severity = incident.severity();
  // Opsgenie renders HTML.
  const auto [message, rest] = split_sentences(without_mentions(title_of(cause)), kMaxMessage);
  auto part = part_of(incident, external_url);
  // A copy with an invisible character would do something else.
  if (without_mentions(part.next.command) != part.next.command) part.next.command.clear();
  if (without_mentions(part.next.then_command) != part.next.then_command) drop_then(part.next);
  const auto text = without_mentions(plain_text({part}));
  Json details;
  const auto add = [&details](const char* name, std::string_view value) {
    if (!value.empty()) details[name] = truncated(without_mentions(value), kMaxOpsgenieDetail);
  };
  add("Cluster", cause.cluster);
  add("Subject", cause.subject);
  add("Severity", model::name_of(severity));
  add("Rule", cause.rule);
  add("Since", utc_text(incident.started_at()));
  add("Dashboard", dashboard_link(cause, external_url));
  add("Runbook", part.runbook);
  return detail::text_of(Json{
      {"message", message},
      {"alias", alias_of(incident, severity)},
      {"description",
       truncated(fmt::format("{}{}{}", rest, rest.empty() ? "" : "\n\n", text), kMaxDescription)},
      {"entity", truncated(without_mentions(location_of(cause)), kMaxEntity)},
      {"source", "etcd-monitor"},
      {"priority", priority_of(severity)},
      {"tags", Json::array({"etcd", model::name_of(severity)})},
      {"details", std::move(details)}});
}

std::vector<net::HttpRequest> opsgenie_requests(const OpsgenieOptions& options,
                                                const Notification& notification,
                                                std::string_view external_url) {
  std::vector<net::HttpRequest> requests;
  for (const auto& incident : pages_of(notification)) {
    for (auto& request : requests_of(options, notification, incident, external_url))
      requests.push_back(std::move(request));
  }
  return requests;
}

std::unique_ptr<Channel> make_opsgenie(const OpsgenieOptions& options,
                                       const ChannelDependencies& dependencies) {
  HttpChannel::Options http;
  http.requests = [options](const Notification& notification, const HttpChannel::Context& context) {
    return opsgenie_requests(options, notification, context.external_url);
  };
  http.headers.emplace_back("Authorization", Secret("GenieKey " + options.api_key.reveal()));
  return std::make_unique<HttpChannel>(dependencies, std::move(http));
}

}  // namespace etcdmon::notify

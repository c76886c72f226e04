#include "api/alerts/alerting.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "api/alerts/alert_routes.hpp"
#include "api/alerts/notified.hpp"
#include "api/detail/json_body.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "api/http/time_slice.hpp"
#include "api/rest/alerts.hpp"
#include "api/rest/common.hpp"

namespace etcdmon::api {

namespace {

using net::Request;
using net::Response;

constexpr std::size_t kMaxHistory = 1'000;

Result<store::AlertHistoryQuery> read_query(const Request& request, WallTime now) {
  store::AlertHistoryQuery query;
  ETCDMON_TRY(query.cluster, text_parameter(request, "cluster"));
  ETCDMON_TRY(query.alert_id, text_parameter(request, "alert"));
  ETCDMON_TRY(const auto range, range_parameters(request, now));
  query.from = range.from;
  query.to = range.to;
  ETCDMON_TRY(query.limit, limit_parameter(request, kMaxHistory, kMaxHistory));
  ETCDMON_TRY(query.before, cursor_parameter(request, query.before));
  return query;
}

Result<store::AttemptQuery> read_attempt_query(const Request& request) {
  store::AttemptQuery query;
  ETCDMON_TRY(query.about, text_parameter(request, "alert"));
  ETCDMON_TRY(query.limit, limit_parameter(request, kMaxHistory, kMaxHistory));
  ETCDMON_TRY(query.before, cursor_parameter(request, query.before));
  return query;
}

void write_acknowledgement(JsonWriter& out, const alert::Acknowledgement& acknowledgement) {
  out.begin_object().member("alert_id", acknowledgement.alert_id).member("by", acknowledgement.by);
  out.member_or_null("comment", acknowledgement.comment);
  rest::write_time(out, "at", acknowledgement.at);
  rest::write_time(out, "until", acknowledgement.until);
  out.end_object();
}

// Empty: no alert with this id is firing.
std::string cluster_of_alert(const alert::NotificationRouter& alerts, std::string_view alert_id) {
  const auto* const alert = alerts.find_firing(alert_id);
  return alert == nullptr ? std::string() : alert->cluster;
}

/// Writes what was done about an alert, as members of the current object.
class HandlingWriter {
 public:
  HandlingWriter(const AlertService& service, WallTime now)
      : alerts_(service.notification_router()), notified_(service, now), now_(now) {}

  void write(JsonWriter& out, const model::Alert& alert, const model::ClusterView* view) const {
    out.member_or_null("muted_by", alerts_.muted_by(alert.id, now_)).key("acknowledgement");
    if (const auto* const acknowledgement = alerts_.acknowledgement_for(alert.id, now_))
      write_acknowledgement(out, *acknowledgement);
    else
      out.null();
    out.member("notified", notified_.channels(alert.id));
    out.member_or_null("not_notified", notified_.why_nobody(alert, view));
  }

 private:
  const alert::NotificationRouter& alerts_;
  Notified notified_;
  WallTime now_;
};

// Of several clusters: the version grows if one of theirs does.
void write_list_heading(JsonWriter& out, const std::vector<std::string>& clusters,
                        const std::vector<model::ClusterViewPtr>& views) {
  out.member("cluster", clusters.size() == 1 ? std::string_view(clusters.front()) : "");
  std::uint64_t version = 0;
  WallTime newest{};
  for (const auto& view : views) {
    version += view->version;
    newest = std::max(newest, view->observation.at.wall);
  }
  out.member("view_version", version);
  rest::write_time(out, "timestamp", newest);
}

struct AlertInView {
  const model::Alert* alert = nullptr;
  const model::ClusterView* view = nullptr;  ///< nullptr: the alert is about the monitor
  std::size_t position = 0;                  ///< in the view
};

std::vector<AlertInView> most_severe_first(const std::vector<model::ClusterViewPtr>& views,
                                           const model::AlertList& about_monitor) {
  std::vector<AlertInView> all;
  for (const auto& view : views) {
    std::size_t position = 0;
    for (const auto& alert : *view->alerts) all.push_back({alert.get(), view.get(), position++});
  }
  for (const auto& alert : *about_monitor) all.push_back({.alert = alert.get()});
  // Those of one view are in this order already.
  if (views.size() > 1 || !about_monitor->empty())
    std::ranges::stable_sort(all, std::greater(),
                             [](const AlertInView& one) { return one.alert->severity; });
  return all;
}

}  // namespace

void write_deliveries(JsonWriter& out, const std::vector<store::Attempt>& attempts) {
  out.key("deliveries").begin_array();
  for (const auto& attempt : attempts) {
    out.begin_object();
    rest::write_time(out, "at", attempt.at);
    out.member("channel", attempt.channel).member("message_id", attempt.message_id);
    out.member("attempt", attempt.number).member("result", attempt.outcome);
    out.member("status", attempt.status != 0 ? std::optional(attempt.status) : std::nullopt);
    out.member_or_null("why", attempt.why).member("took_ms", attempt.took.count());
    out.member("alerts", attempt.alerts).end_object();
  }
  out.end_array();
}

Result<alert::Acknowledgement> read_acknowledgement(const Request& request, const Caller& caller,
                                                    WallTime now) {
  ETCDMON_TRY(auto body, JsonBody::read(request));
  alert::Acknowledgement acknowledgement;
  acknowledgement.at = now;
  acknowledgement.by = caller.author(body.text("by"));
  acknowledgement.comment = body.text("comment");
  if (const auto duration = body.duration("for")) acknowledgement.until = now + *duration;
  if (acknowledgement.by.empty()) body.fail("author missing: set \"by\": \"your name\"");
  if (auto error = body.error()) return *std::move(error);
  return acknowledgement;
}

void Alerting::add_to(HttpRouter& router) {
  using auth::Action;
  router.add({"GET", "/api/v1/alerts", Access::optional_cluster(Action::kRead),
              "pending and firing alerts"},
             this, &Alerting::list);
  router.add({"GET", "/api/v1/alerts/history", Access::optional_cluster(Action::kRead),
              "alert state changes, newest first"},
             this, &Alerting::history);
  router.add({"GET", "/api/v1/alerts/deliveries", Access::monitor(Action::kRead),
              "notification delivery attempts, newest first"},
             this, &Alerting::deliveries);
  router.add({"GET", "/api/v1/alerts/{id}", Access::any_cluster(Action::kRead),
              "one alert with its state changes and notifications"},
             this, &Alerting::show_alert);
  router.add({"GET", "/api/v1/alerts/channels", Access::monitor(Action::kRead),
              "state of the notification channels"},
             this, &Alerting::channels);
  router.add({"GET", "/api/v1/alerts/routes", Access::monitor(Action::kRead),
              "channels that are notified of an alert, by route"},
             [this](const Request& r) {
               return show_routes(r, service_.notification_router(), clock_.now().wall);
             });
  router.add(
      {"GET", "/api/v1/alerts/acks", Access::any_cluster(Action::kRead), "acknowledged alerts"},
      this, &Alerting::acknowledgements);
  router.add({"POST", "/api/v1/alerts/{id}/ack", Access::any_cluster(Action::kAlert),
              "acknowledge an alert"},
             this, &Alerting::acknowledge);
  router.add({"POST", "/api/v1/alerts/test", Access::monitor(Action::kAlert),
              "send a test message through a channel", HttpRouter::Changes::kNothingSaved},
             this, &Alerting::send_test_message);
}

Task<Response> Alerting::list(const Request& request, const Caller& caller) const {
  std::vector<std::string> clusters;
  auto refused = requested_clusters(request, views_, caller, clusters);
  const bool with_monitor =
      caller.may_see(alert::kThisMonitor) &&
      request.parameter("cluster").value_or(alert::kThisMonitor) == alert::kThisMonitor;
  if (refused && !with_monitor) co_return *std::move(refused);
  if (refused) clusters = {std::string(alert::kThisMonitor)};
  const auto about_monitor = with_monitor ? views_.monitor().alerts : model::AlertList();
  std::vector<model::ClusterViewPtr> views;
  for (const auto& cluster : clusters) {
    if (auto view = views_.view(cluster)) views.push_back(std::move(view));
  }
  const HandlingWriter handling(service_, clock_.now().wall);
  JsonWriter out;
  out.begin_object();
  write_list_heading(out, clusters, views);
  out.key("alerts").begin_array();
  TimeSlice slice;
  for (const auto& one : most_severe_first(views, about_monitor)) {
    const auto add_handling = [&handling, &one](JsonWriter& json, const model::Alert& alert) {
      rest::write_entry(json, one.view, one.position);
      handling.write(json, alert, one.view);
    };
    rest::write_alert(out, *one.alert, one.view, add_handling);
    if (!slice.is_over()) continue;
    co_await async::yield();
    slice = {};
  }
  auto page = out.end_array().end_object().take();
  // Acknowledgements, silences and deliveries do not change the version of the view.
  auto response = response_with_etag(request, page);
  if (response.status != 304) response.body = std::move(page += '\n');
  co_return response;
}

Task<Response> Alerting::history(const Request& request, const Caller& caller) {
  auto query = read_query(request, clock_.now().wall);
  if (!query) co_return refusal(request, query.error());
  const auto page = co_await service_.history(*query);
  if (!page) co_return refusal(request, page.error());
  // The history may have clusters that are no longer configured.
  if (page->events.empty() && !query->cluster.empty() && !request.parameter("cursor")) {
    std::string name;
    if (auto unknown = choose_cluster(request, views_, caller, name)) co_return *std::move(unknown);
  }
  JsonWriter out;
  out.begin_object().key("history").begin_array();
  for (const auto& event : page->events) {
    if (!caller.may_see(event.alert.cluster)) continue;
    out.begin_object().member("what", name_of(event.what));
    rest::write_time(out, "at", event.at);
    out.key("alert");
    rest::write_alert(out, event.alert);
    out.end_object();
  }
  const bool full = page->events.size() == query->limit;
  out.end_array().member_or_null("next_cursor", full ? fmt::format("{}", page->last) : "");
  out.end_object();
  co_return json_response(200, out.take());
}

Task<Response> Alerting::deliveries(const Request& request) {
  const auto query = read_attempt_query(request);
  if (!query) co_return refusal(request, query.error());
  const auto attempts = co_await service_.attempts(*query);
  if (!attempts) co_return refusal(request, attempts.error());
  JsonWriter out;
  out.begin_object();
  write_deliveries(out, *attempts);
  const bool full = attempts->size() == query->limit;
  out.member_or_null("next_cursor", full ? fmt::format("{}", attempts->back().id) : "");
  out.end_object();
  co_return json_response(200, out.take());
}

Task<Response> Alerting::show_alert(const Request& request, const Caller& caller, std::string id) {
  store::AlertHistoryQuery query{.alert_id = id};
  const auto page = co_await service_.history(std::move(query));
  if (!page) co_return refusal(request, page.error());
  const auto& events = page->events;
  const auto cluster = events.empty() ? std::string() : events.front().alert.cluster;
  if (!caller.may_see(cluster)) co_return forbidden(request, auth::Action::kRead);
  if (events.empty()) {
    const Error unknown{ErrorCode::kNotFound, fmt::format("there is no alert \"{}\"", id)};
    co_return refusal(request, unknown);
  }
  store::AttemptQuery about{.about = id, .limit = kMaxHistory};
  const auto attempts = co_await service_.attempts(std::move(about));
  if (!attempts) co_return refusal(request, attempts.error());
  JsonWriter out;
  out.begin_object().key("alert");
  auto alert = events.front().alert;
  const auto& alerts = service_.notification_router();
  alert.incident = alerts.incident_of(id);
  const auto view = views_.view(cluster);
  rest::write_alert(out, alert, view.get());
  const auto now = clock_.now();
  HandlingWriter(service_, now.wall).write(out, alert, view.get());
  const auto next = alerts.next_messages(id, now);
  rest::write_time(out, "next_reminder_at", next.reminder);
  rest::write_time(out, "next_escalation_at", next.escalation);
  write_routes(out, alert::preview_routes(alerts.options(), *alert.labels, now.wall));
  out.key("transitions").begin_array();
  for (const auto& event : events) {
    out.begin_object().member("what", name_of(event.what));
    rest::write_time(out, "at", event.at);
    out.member("severity", name_of(event.alert.severity));
    out.member("summary", event.alert.summary).member("value", event.alert.value).end_object();
  }
  out.end_array();
  write_deliveries(out, *attempts);
  out.end_object();
  co_return json_response(200, out.take());
}

Task<Response> Alerting::acknowledge(const Request& request, const Caller& caller, std::string id) {
  if (!caller.may(auth::Action::kAlert, cluster_of_alert(service_.notification_router(), id)))
    co_return forbidden(request, auth::Action::kAlert);
  auto acknowledgement = read_acknowledgement(request, caller, clock_.now().wall);
  if (!acknowledgement) co_return refusal(request, acknowledgement.error());
  acknowledgement->alert_id = id;
  const auto taken = service_.acknowledge(*std::move(acknowledgement));
  if (!taken) co_return refusal(request, taken.error());
  if (const auto saved = co_await service_.saved(); !saved)
    co_return not_saved(request, fmt::format("the acknowledgement of {}", id), saved.error());
  co_return json_response(200, R"({"acknowledged":true})");
}

Response Alerting::acknowledgements(const Caller& caller) const {
  const auto& alerts = service_.notification_router();
  const auto now = clock_.now().wall;
  JsonWriter out;
  out.begin_object().key("acknowledgements").begin_array();
  for (const auto& [id, acknowledgement] : alerts.acknowledgements()) {
    if (acknowledgement.active(now) && caller.may_see(cluster_of_alert(alerts, id)))
      write_acknowledgement(out, acknowledgement);
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

Response Alerting::channels() const {
  JsonWriter out;
  out.begin_object().key("channels").begin_array();
  for (const auto& health : service_.channels()) {
    out.begin_object().member("channel", health.channel).member("broken", health.broken);
    rest::write_time(out, "failing_since", health.failing_since);
    out.member_or_null("last_error", health.last_error);
    rest::write_time(out, "last_delivered", health.last_delivered);
    out.member("delivered", health.delivered).member("failed_attempts", health.failed);
    out.member("waiting", health.waiting).member("dead_letters", health.dead).end_object();
  }
  out.end_array().key("state_db");
  if (const auto failure = views_.monitor().write_failure) {
    out.begin_object();
    rest::write_time(out, "failing_since", failure->since);
    out.member("why", failure->why).end_object();
  } else {
    out.null();
  }
  out.end_object();
  return json_response(200, out.take());
}

Task<Response> Alerting::send_test_message(const Request& request) {
  auto body = JsonBody::read(request);
  if (!body) co_return refusal(request, body.error());
  auto channel = body->text("channel");
  if (channel.empty()) body->fail("channel missing: set \"channel\": \"slack\"");
  if (const auto error = body->error()) co_return refusal(request, *error);
  // The channel must time out before the request does, which would blame the monitor.
  constexpr std::chrono::milliseconds kTimeToRespond{500};
  const auto result =
      co_await service_.send_test_message(channel, request.deadline - kTimeToRespond);
  if (!result) co_return refusal(request, result.error());
  auto response = json_response(200, to_json(*result));
  if (!result->outcome.delivered())
    response.failure = fmt::format("not delivered to {}: {}", channel, result->outcome.why);
  co_return response;
}

std::string to_json(const notify::TestMessageResult& result) {
  const auto& outcome = result.outcome;
  JsonWriter out;
  out.begin_object().member("channel", result.channel).member("message_id", result.message_id);
  out.member("enabled", result.enabled).member("delivered", outcome.delivered());
  out.member("result", name_of(outcome.kind));
  out.member("status", outcome.status != 0 ? std::optional(outcome.status) : std::nullopt);
  out.member_or_null("why", outcome.why).member("took_ms", result.took.count());
  out.key("steps").begin_array();
  for (const auto& step : result.steps) {
    out.begin_object().member("step", step.name).member("ok", step.ok);
    out.member("took_ms", static_cast<double>(step.took.count()) / 1e3);
    out.member_or_null("detail", step.detail).end_object();
  }
  out.end_array().end_object();
  return out.take();
}

}  // namespace etcdmon::api

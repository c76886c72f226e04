#include "api/alertmanager/alertmanager_api.hpp"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/rules/about_monitor.hpp"
#include "api/alertmanager/requests.hpp"
#include "api/http/parameters.hpp"
#include "api/http/time_slice.hpp"

namespace etcdmon::api::alertmanager {

namespace {

using net::Request;
using net::Response;

// Rendering more at once would delay other tasks of the loop.
constexpr std::size_t kSlice = 64;

}  // namespace

void AlertmanagerApi::add_to(HttpRouter& router) {
  using auth::Action;
  router.add({"GET", "/api/v2/status", Access::any_cluster(Action::kRead),
              "Alertmanager's API for amtool and Grafana: version"},
             [this] { return json_response(200, status_page(views_.monitor())); });
  router.add(
      {"GET", "/api/v2/receivers", Access::monitor(Action::kRead), "Alertmanager's API: channels"},
      this, &AlertmanagerApi::receivers);
  router.add({"GET", "/api/v2/alerts", Access::any_cluster(Action::kRead),
              "Alertmanager's API: firing alerts"},
             this, &AlertmanagerApi::list_alerts);
  router.add({"GET", "/api/v2/alerts/groups", Access::any_cluster(Action::kRead),
              "Alertmanager's API: firing alerts by channel and group"},
             this, &AlertmanagerApi::list_groups);
  router.add({"GET", "/api/v2/silences", Access::any_cluster(Action::kRead),
              "Alertmanager's API: silences"},
             this, &AlertmanagerApi::list_silences);
  router.add({"POST", "/api/v2/silences", Access::any_cluster(Action::kAlert),
              "Alertmanager's API: create or change a silence"},
             this, &AlertmanagerApi::save_silence);
  router.add({"GET", "/api/v2/silence/{id}", Access::any_cluster(Action::kRead),
              "Alertmanager's API: one silence"},
             this, &AlertmanagerApi::show_silence);
  router.add({"DELETE", "/api/v2/silence/{id}", Access::any_cluster(Action::kAlert),
              "Alertmanager's API: end a silence"},
             this, &AlertmanagerApi::end_silence);
}

Task<std::vector<ListedAlert>> AlertmanagerApi::select(AlertQuery query,
                                                       const Caller& caller) const {
  std::vector<ListedAlert> selected;
  TimeSlice slice;
  // Each list with the time of its last evaluation.
  std::vector<std::pair<model::AlertList, WallTime>> lists;
  for (const auto& cluster : caller.visible(views_.clusters())) {
    if (const auto view = views_.view(cluster))
      lists.emplace_back(view->alerts, view->observation.at.wall);
  }
  if (caller.may_see(alert::kThisMonitor))
    lists.emplace_back(views_.monitor().alerts, clock_.now().wall);
  for (const auto& [alerts, evaluated_at] : lists) {
    for (const auto& alert : *alerts) {
      if (slice.is_over()) {
        co_await async::yield();
        slice = {};
      }
      if (alert->state != model::AlertState::kFiring) continue;
      auto routing = service_.notification_router().routing_of(alert->id, clock_.now().wall);
      if (routing.targets.empty()) {
        routing.targets.push_back(
            {.channel = std::string(kNoReceiver),
             .group = {{"alertname", alert->rule}, {"cluster", alert->cluster}}});
      }
      if (query.selects(*alert->labels, routing))
        selected.push_back({alert, std::move(routing), evaluated_at});
    }
  }
  co_return selected;
}

Task<Response> AlertmanagerApi::list_alerts(const Request& request, const Caller& caller) const {
  const auto query = AlertQuery::read(request);
  if (!query) co_return refusal(request, query.error());
  const auto alerts = co_await select(*query, caller);
  const auto url = url_.for_client(request);
  JsonWriter out;
  out.begin_array();
  TimeSlice slice;
  for (const auto& alert : alerts) {
    write_alert(out, alert, url);
    if (!slice.is_over()) continue;
    co_await async::yield();
    slice = {};
  }
  out.end_array();
  co_return json_response(200, out.take());
}

Task<Response> AlertmanagerApi::list_groups(const Request& request, const Caller& caller) const {
  const auto query = AlertQuery::read(request);
  if (!query) co_return refusal(request, query.error());
  const auto alerts = co_await select(*query, caller);
  const auto groups = groups_of(alerts, *query);
  const auto url = url_.for_client(request);
  JsonWriter out;
  out.begin_array();
  for (const auto& group : groups) {
    write_group(out, group, url);
    co_await async::yield();
  }
  out.end_array();
  co_return json_response(200, out.take());
}

Task<Response> AlertmanagerApi::list_silences(const Request& request, const Caller& caller) const {
  const auto query = SilenceQuery::read(request);
  if (!query) co_return refusal(request, query.error());
  const auto now = clock_.now().wall;
  auto silences = silences_.visible_to(caller);
  std::erase_if(silences, [&](const alert::Silence& silence) {
    return !query->selects(silence, state_of(silence, now));
  });
  sort_silences(silences, now);
  JsonWriter out;
  out.begin_array();
  for (std::size_t i = 0; i < silences.size(); ++i) {
    write_silence(out, silences[i], now);
    if (i % kSlice == kSlice - 1) co_await async::yield();
  }
  out.end_array();
  co_return json_response(200, out.take());
}

Task<Response> AlertmanagerApi::save_silence(const Request& request, const Caller& caller) {
  auto silence = read_silence(request);
  if (!silence) co_return refusal(request, silence.error());
  auto saving = silences_.put(request, caller, *std::move(silence));
  const auto saved = co_await std::move(saving);
  if (!saved) co_return saved.error();
  JsonWriter out;
  out.begin_object().member("silenceID", saved->id).end_object();
  co_return json_response(200, out.take());
}

Response AlertmanagerApi::show_silence(const Request& request, const Caller& caller,
                                       std::string_view id) const {
  const auto silences = silences_.visible_to(caller);
  const auto found = std::ranges::find(silences, id, &alert::Silence::id);
  if (found == silences.end()) {
    return refusal(request, {ErrorCode::kNotFound, fmt::format("there is no silence \"{}\"", id)});
  }
  JsonWriter out;
  write_silence(out, *found, clock_.now().wall);
  return json_response(200, out.take());
}

Task<Response> AlertmanagerApi::end_silence(const Request& request, const Caller& caller,
                                            std::string id) {
  auto ending = silences_.expire(request, caller, std::move(id));
  const auto ended = co_await std::move(ending);
  if (!ended) co_return ended.error();
  co_return json_response(200, "{}");
}

Response AlertmanagerApi::receivers() const {
  std::vector<std::string> names;
  for (const auto& health : service_.channels()) names.push_back(health.channel);
  return json_response(200, receivers_page(names));
}

Task<Response> with_text_errors(Task<Response> answer) {
  auto response = co_await std::move(answer);
  if (response.content_type != "application/problem+json") co_return response;
  const auto problem = nlohmann::json::parse(response.body, nullptr, false);
  JsonWriter out;
  out.value(problem.value("detail", std::string(net::reason_phrase(response.status))));
  response.content_type = "application/json";
  response.body = out.take();
  co_return response;
}

}  // namespace etcdmon::api::alertmanager

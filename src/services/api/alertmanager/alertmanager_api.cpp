#include "api/alertmanager/alertmanager_api.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <tuple>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/routing/notification_router.hpp"
#include "alert/routing/silence.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/words/notified_alert.hpp"
#include "api/alertmanager/requests.hpp"
#include "api/http/parameters.hpp"
#include "api/http/time_slice.hpp"
#include "base/json_writer.hpp"
#include "notify/text.hpp"

namespace etcdmon::api::alertmanager {

namespace {

using alert::Silence;
using net::Request;
using net::Response;
using promql::LabelMatcher;

/// The receiver of alerts that no channel is notified of. Alertmanager's alerts always have one.
constexpr std::string_view kNoReceiver = "none";

/// Alerts that share messages to a channel.
struct AlertGroup {
  alert::AlertRouting::Target target;
  std::vector<const ListedAlert*> alerts;
};

// A firing alert has no end, but the API requires one: Alertmanager's default `resolve_timeout`.
constexpr std::chrono::minutes kResolveTimeout{5};

// amtool warns if the first two numbers differ from its own: those of the release in Debian 12.
constexpr std::string_view kApiVersion = "0.25.0";

// Grafana and `amtool config` parse it.
constexpr std::string_view kConfiguration =
    "# The routes and channels of etcd-monitor are in its own configuration: /api/v1/config\n"
    "route:\n  receiver: none\nreceivers:\n  - name: none\n";

void write_time(JsonWriter& out, std::string_view name, WallTime time) {
  out.member(name, to_rfc3339(time));
}

// Prometheus and Alertmanager have no labels without a value.
void write_labels(JsonWriter& out, std::string_view name, const promql::Labels& labels) {
  out.key(name).begin_object();
  for (const auto& [label, value] : labels) {
    if (!value.empty()) out.member(label, value);
  }
  out.end_object();
}

void write_receiver(JsonWriter& out, std::string_view name) {
  out.begin_object().member("name", name).end_object();
}

void write_status(JsonWriter& out, const alert::AlertRouting& routing,
                  const std::vector<std::string>& muted_by) {
  const bool is_suppressed =
      !routing.silenced_by.empty() || !routing.inhibited_by.empty() || !muted_by.empty();
  out.key("status").begin_object().member("state", is_suppressed ? "suppressed" : "active");
  out.member("silencedBy", routing.silenced_by);
  out.member("inhibitedBy", routing.inhibited_by);
  out.member("mutedBy", muted_by);
  out.end_object();
}

void write_matcher(JsonWriter& out, const LabelMatcher& matcher) {
  using Op = LabelMatcher::Op;
  const auto op = matcher.op();
  out.begin_object().member("name", matcher.name()).member("value", matcher.value());
  out.member("isRegex", op == Op::kMatches || op == Op::kMatchesNot);
  out.member("isEqual", op == Op::kEqual || op == Op::kMatches).end_object();
}

/// Sorted by labels and channel. Valid as long as `alerts`.
std::vector<AlertGroup> groups_of(std::span<const ListedAlert> alerts, const AlertQuery& query) {
  std::map<std::pair<promql::Labels, std::string>, AlertGroup> groups;
  for (const auto& listed : alerts) {
    for (const auto& target : listed.routing.targets) {
      if (!query.selects_receiver(target.channel) || (!query.muted && !target.muted_by.empty()))
        continue;
      auto& group = groups[{target.group, target.channel}];
      group.target = target;
      // Two routes may have the same channel.
      if (group.alerts.empty() || group.alerts.back() != &listed) group.alerts.push_back(&listed);
    }
  }
  std::vector<AlertGroup> sorted;
  for (auto& [key, group] : groups) sorted.push_back(std::move(group));
  return sorted;
}

/// Writes an alert. `url` is that of the monitor, without a slash at the end; `group` is the group
/// in which it is listed, or nullptr.
void write_alert(JsonWriter& out, const ListedAlert& listed, std::string_view url,
                 const AlertGroup* group = nullptr) {
  const auto notified = alert::to_notified(*listed.alert);
  std::set<std::string_view> receivers;
  // Each channel has its own group, so listing all channels in each would grow with their square.
  if (group != nullptr) {
    receivers.insert(group->target.channel);
  } else {
    for (const auto& target : listed.routing.targets) receivers.insert(target.channel);
  }
  out.begin_object();
  write_labels(out, "labels", notified.labels);
  write_labels(out, "annotations", notify::annotations_of(notified, url));
  out.member("generatorURL", fmt::format("{}/ui/alerts/{}", url, notified.id));
  out.member("fingerprint", notified.id);
  write_time(out, "startsAt", notified.starts_at);
  write_time(out, "updatedAt", listed.updated_at);
  write_time(out, "endsAt", listed.updated_at + kResolveTimeout);
  out.key("receivers").begin_array();
  for (const auto name : receivers) write_receiver(out, name);
  out.end_array();
  write_status(out, listed.routing,
               group == nullptr ? std::vector<std::string>() : group->target.muted_by);
  out.end_object();
}

void write_group(JsonWriter& out, const AlertGroup& group, std::string_view url) {
  out.begin_object();
  write_labels(out, "labels", group.target.group);
  write_labels(out, "routeLabels", {});
  out.key("receiver");
  write_receiver(out, group.target.channel);
  out.key("alerts").begin_array();
  for (const auto* listed : group.alerts) write_alert(out, *listed, url, &group);
  out.end_array().end_object();
}

void write_silence(JsonWriter& out, const Silence& silence, WallTime now) {
  const auto state = state_of(silence, now);
  out.begin_object().member("id", silence.id);
  out.key("status").begin_object().member("state", state).end_object();
  // The time of other changes is not stored.
  write_time(out, "updatedAt",
             std::min(now, state == "expired" ? silence.ends_at : silence.starts_at));
  out.key("matchers").begin_array();
  for (const auto& matcher : silence.matchers) write_matcher(out, matcher);
  out.end_array();
  write_time(out, "startsAt", silence.starts_at);
  write_time(out, "endsAt", silence.ends_at);
  out.member("createdBy", silence.created_by).member("comment", silence.comment);
  write_labels(out, "annotations", {});
  out.end_object();
}

/// As Alertmanager sorts them: active, pending and expired ones, and each by the next change.
void sort_silences(std::vector<Silence>& silences, WallTime now) {
  std::ranges::sort(silences, {}, [now](const Silence& silence) {
    const auto state = state_of(silence, now);
    if (state == "active") return std::tuple(0, silence.ends_at.time_since_epoch());
    if (state == "pending") return std::tuple(1, silence.starts_at.time_since_epoch());
    return std::tuple(2, -silence.ends_at.time_since_epoch());
  });
}

std::string status_page(const interfaces::MonitorFacts& monitor) {
  JsonWriter out;
  out.begin_object().key("cluster").begin_object().member("status", "disabled");
  out.key("peers").begin_array().end_array().end_object();
  out.key("versionInfo").begin_object();
  out.member("version", fmt::format("{}+etcd-monitor.{}", kApiVersion, monitor.version));
  out.member("revision", monitor.build);
  for (const auto* unknown : {"branch", "buildUser", "buildDate", "goVersion"})
    out.member(unknown, "");
  out.end_object();
  out.key("config").begin_object().member("original", kConfiguration).end_object();
  write_time(out, "uptime", monitor.started_at);
  out.end_object();
  return out.take();
}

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
  JsonWriter out;
  out.begin_array();
  for (const auto& health : service_.channels()) write_receiver(out, health.channel);
  write_receiver(out, kNoReceiver);
  return json_response(200, out.end_array().take());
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

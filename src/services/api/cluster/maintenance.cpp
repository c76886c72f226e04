#include "api/cluster/maintenance.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/maintenance/overlap.hpp"
#include "alert/words/maintenance/texts.hpp"
#include "api/alerts/silence_preview.hpp"
#include "api/detail/json_body.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/maintenance.hpp"
#include "membership/what_if.hpp"

namespace etcdmon::api {

namespace {

using model::Maintenance;
using net::Request;
using net::Response;

Result<NewMaintenance> read_maintenance(const Request& request, const Caller& caller,
                                        WallTime now) {
  ETCDMON_TRY(auto body, JsonBody::read(request));
  NewMaintenance wanted{.cluster = body.text("cluster"), .members = body.texts("members")};
  wanted.starts_at = body.time("starts_at").value_or(now);
  const auto until = body.time("until");
  const auto duration = body.duration("for");
  wanted.by = body.text("by");
  wanted.reason = body.text("reason");
  if (until.has_value() == duration.has_value())
    body.fail("duration missing: set either \"for\": \"1h\", or \"until\" to a time");
  if (auto error = body.error()) return *std::move(error);
  wanted.until = until ? *until : wanted.starts_at + *duration;
  wanted.by = caller.author(std::move(wanted.by));
  if (wanted.by.empty()) wanted.by = "an operator";
  return wanted;
}

// Sets `cluster` to the only one that the caller sees if it is empty.
std::optional<Response> choose_maintained_cluster(const Request& request, const Caller& caller,
                                                  const interfaces::ViewSource& views,
                                                  std::string& cluster) {
  const auto visible = caller.visible(views.clusters());
  if (cluster.empty() && visible.size() == 1) cluster = visible.front();
  const auto known = fmt::format("{}", fmt::join(visible, ", "));
  if (cluster.empty())
    return net::problem(400, "Cluster required",
                        fmt::format("set \"cluster\": \"NAME\"; clusters: {}", known),
                        request.path);
  if (std::ranges::find(visible, cluster) == visible.end())
    return net::problem(404, "Unknown cluster",
                        fmt::format("there is no cluster \"{}\"; clusters: {}", cluster, known),
                        request.path);
  if (!caller.may(auth::Action::kAlert, cluster)) return forbidden(request, auth::Action::kAlert);
  return std::nullopt;
}

Response refuse_maintenance(const Request& request, const Error& error) {
  if (error.code == ErrorCode::kFailedPrecondition)
    return net::problem(409, "Not possible", error.message, request.path);
  return refusal(request, error);
}

// "Applications work. One more failure stops the cluster."
std::string describe_outlook(const membership::Outlook& outlook) {
  if (!outlook.writes)
    return outlook.linearizable_reads ? "Applications can read, but not write."
                                      : "Applications cannot read or write.";
  const auto margin = outlook.failures_tolerated == 0
                          ? std::string("One more failure stops the cluster.")
                      : outlook.failures_tolerated == 1
                          ? std::string("The cluster tolerates the loss of 1 more member.")
                          : fmt::format("The cluster tolerates the loss of {} more members.",
                                        outlook.failures_tolerated);
  return fmt::format("{} {}",
                     outlook.needs_election
                         ? "Writes pause for about 1 s, until a new leader is elected."
                         : "Applications keep working.",
                     margin);
}

void write_outlook(JsonWriter& out, const model::ClusterView* view,
                   const std::vector<std::string>& down) {
  out.begin_object().member("members", down);
  const auto outlook = view == nullptr
                           ? Result<membership::Outlook>(Error{ErrorCode::kUnavailable, ""})
                           : membership::what_if(*view, down);
  out.member("available", outlook ? std::optional(outlook->available) : std::nullopt);
  out.member_or_null("text", outlook ? describe_outlook(*outlook) : std::string());
  out.end_object();
}

// What applications notice while each of the members is stopped, and while all of them are.
void write_outlooks(JsonWriter& out, const Maintenance& planned, const model::ClusterView* view) {
  std::vector<std::string> all;
  out.key("while_stopped").begin_array();
  for (const auto& member : planned.members) {
    all.push_back(to_hex(member.id));
    write_outlook(out, view, {all.back()});
  }
  out.end_array().key("while_all_stopped");
  write_outlook(out, view, all);
}

std::vector<alert::Silence> silences_for(const Maintenance& maintenance, WallTime now) {
  std::vector<alert::Silence> silences;
  auto expected = alert::expected_alerts(maintenance, now);
  for (auto* matchers : {&expected.of_members, &expected.of_cluster}) {
    if (!matchers->empty()) silences.push_back({.matchers = std::move(*matchers)});
  }
  return silences;
}

// Maintenance often is the fix for an alert, so alerts are a warning and not an obstacle.
void write_start_judgement(JsonWriter& json, const model::Maintenance& planned,
                           const model::Maintenance* overlap, const model::ClusterView* view,
                           WallTime now) {
  json.member_or_null("overlaps", overlap == nullptr ? std::string() : overlap->id);
  json.key("judgement").begin_object();
  if (overlap != nullptr)
    json.member("tone", "warning").member("text", "This overlaps another maintenance.");
  else if (now < planned.starts_at)
    json.member("tone", "unknown").member("text", "Safety is checked when it starts.");
  else if (!planned.next.is_safe())
    json.member("tone", "warning").member("text", "Not safe to start now.");
  else if (view != nullptr && alert::count_serious_alerts(*view) > 0)
    json.member("tone", "warning")
        .member("text", "Quorum allows a restart, but check the alerts first.");
  else
    json.member("tone", "ok").member("text", "Safe to start now.");
  json.end_object();
}

}  // namespace

void MaintenanceEndpoints::add_to(HttpRouter& router) {
  using auth::Action;
  const std::string one = std::string(kPath) + "/{id}";
  router.add({"GET", std::string(kPath), Access::optional_cluster(Action::kRead),
              "planned work, including upcoming and past"},
             this, &MaintenanceEndpoints::list);
  router.add({.method = "POST",
              .pattern = std::string(kPath),
              .access = Access::any_cluster(Action::kAlert),
              .about = "start planned work: expected alerts are not sent",
              .has_dry_run = true},
             this, &MaintenanceEndpoints::create);
  router.add({"GET", one, Access::any_cluster(Action::kRead),
              "planned work, and whether the next member may be stopped"},
             this, &MaintenanceEndpoints::show);
  router.add(
      {"PATCH", one, Access::any_cluster(Action::kAlert), "change the end time of planned work"},
      this, &MaintenanceEndpoints::extend);
  router.add({"DELETE", one, Access::any_cluster(Action::kAlert), "end planned work"}, this,
             &MaintenanceEndpoints::end);
}

std::string MaintenanceEndpoints::to_json(const Maintenance& maintenance) const {
  JsonWriter out;
  out.begin_object();
  rest::write_maintenance(out, maintenance, views_.view(maintenance.cluster).get(),
                          clock_.now().wall);
  out.end_object();
  return out.take();
}

Response MaintenanceEndpoints::list(const Request& request, const Caller& caller) const {
  std::vector<std::string> clusters;
  if (auto refused = requested_clusters(request, views_, caller, clusters))
    return *std::move(refused);
  JsonWriter out;
  out.begin_object().key("maintenance").begin_array();
  for (const auto& each : service_.maintenance()) {
    if (std::ranges::find(clusters, each.cluster) != clusters.end()) out.json(to_json(each));
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

std::optional<Maintenance> MaintenanceEndpoints::find(const Caller& caller,
                                                      std::string_view id) const {
  for (auto& each : service_.maintenance()) {
    if (each.id == id && caller.may_see(each.cluster)) return std::move(each);
  }
  return std::nullopt;
}

Response MaintenanceEndpoints::unknown(const Request& request, std::string_view id) {
  return net::problem(404, "Unknown maintenance",
                      fmt::format("there is no maintenance \"{}\"; {} lists them", id, kPath),
                      request.path);
}

Response MaintenanceEndpoints::show(const Request& request, const Caller& caller,
                                    std::string_view id) const {
  const auto found = find(caller, id);
  return found ? json_response(200, to_json(*found)) : unknown(request, id);
}

Task<Response> MaintenanceEndpoints::create(const Request& request, const Caller& caller) {
  auto wanted = read_maintenance(request, caller, clock_.now().wall);
  if (!wanted) co_return refusal(request, wanted.error());
  const auto is_dry_run = boolean_parameter(request, "dry_run");
  if (!is_dry_run) co_return refusal(request, is_dry_run.error());
  if (auto refused = choose_maintained_cluster(request, caller, views_, wanted->cluster))
    co_return *std::move(refused);
  if (*is_dry_run) co_return co_await show_plan(request, *std::move(wanted));
  const auto started = service_.start(*wanted);
  if (!started) co_return refuse_maintenance(request, started.error());
  auto response = json_response(201, to_json(*started));
  response.headers.push_back({"Location", fmt::format("{}/{}", kPath, started->id)});
  co_return response;
}

Task<Response> MaintenanceEndpoints::show_plan(const Request& request,
                                               NewMaintenance wanted) const {
  auto planned = service_.plan(wanted);
  if (!planned) co_return refuse_maintenance(request, planned.error());
  const auto now = clock_.now().wall;
  const auto view = views_.view(wanted.cluster);
  if (view && planned->next.is_safe()) planned->next.reason = alert::describe_start(*view);
  const auto silences = silences_for(*planned, now);
  const auto effect = co_await preview(alerts_, views_, silences, now);
  if (!effect) co_return refusal(request, effect.error());
  JsonWriter out;
  out.begin_object();
  rest::write_maintenance(out, *planned, view.get(), now);
  const auto others = service_.maintenance();
  write_start_judgement(out, *planned, alert::find_overlap(others, *planned), view.get(), now);
  write_outlooks(out, *planned, view.get());
  out.member("notifications_7d", effect->notifications).member("critical_7d", effect->critical);
  out.end_object();
  co_return json_response(200, out.take());
}

std::optional<Response> MaintenanceEndpoints::refuse_change(const Request& request,
                                                            const Caller& caller,
                                                            std::string_view id) const {
  const auto found = find(caller, id);
  if (!found) return unknown(request, id);
  if (caller.may(auth::Action::kAlert, found->cluster)) return std::nullopt;
  return forbidden(request, auth::Action::kAlert);
}

Response MaintenanceEndpoints::answer_with(const Request& request,
                                           const Result<Maintenance>& changed) const {
  return changed ? json_response(200, to_json(*changed))
                 : refuse_maintenance(request, changed.error());
}

Response MaintenanceEndpoints::extend(const Request& request, const Caller& caller,
                                      std::string_view id) {
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  const auto until = body->time("until");
  const auto duration = body->duration("for");
  if (until.has_value() == duration.has_value())
    body->fail("end time missing: set either \"until\" to a time, or \"for\": \"1h\" (from now)");
  if (const auto error = body->error()) return refusal(request, *error);
  if (auto refused = refuse_change(request, caller, id)) return *std::move(refused);
  return answer_with(request, service_.extend(id, until ? *until : clock_.now().wall + *duration));
}

Response MaintenanceEndpoints::end(const Request& request, const Caller& caller,
                                   std::string_view id) {
  if (auto refused = refuse_change(request, caller, id)) return *std::move(refused);
  return answer_with(request, service_.end(id, caller.author("an operator")));
}

}  // namespace etcdmon::api

#include "api/cluster/repairs.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

std::string name_of_caller(const Caller& caller) {
  return caller.author("an operator");
}

void write_decided(JsonWriter& out, std::string_view name,
                   const std::optional<repair::Decided>& decided) {
  out.key(name);
  if (!decided) {
    out.null();
    return;
  }
  out.begin_object().member("at", to_rfc3339(decided->at)).member("by", decided->by);
  out.member_or_null("reason", decided->reason).end_object();
}

void write_cluster(JsonWriter& out, const ClusterRepairs& each) {
  out.begin_object().member("cluster", each.cluster).member("mode", name_of(each.mode));
  out.member_or_null("waiting_for", each.waiting_for).member("next_steps", each.next_steps);
  out.member_or_null("repaired_by", each.repaired_by).key("pauses").begin_array();
  for (const auto& pause : each.pauses)
    out.begin_object()
        .member("kind", name_of(pause.kind))
        .member("until", to_rfc3339(pause.until))
        .member("reason", pause.reason)
        .end_object();
  out.end_array();
  write_decided(out, "resumed", each.memory.resumed);
  out.end_object();
}

net::Response answer_with(const net::Request& request, const Result<repair::Plan>& changed) {
  if (changed) return json_response(200, to_json(*changed));
  if (changed.error().code != ErrorCode::kFailedPrecondition)
    return refusal(request, changed.error());
  return net::problem(409, "Not possible", changed.error().message, request.path);
}

}  // namespace

void Repairs::add_to(HttpRouter& router) {
  using auth::Action;
  using net::Request;
  router.add({"GET", std::string(kPath) + "/plan", Access::any_cluster(Action::kRead),
              "what would be repaired now, and why, or why not"},
             this, &Repairs::preview);
  router.add({"POST", std::string(kPath) + "/resume", Access::any_cluster(Action::kOperate),
              "end the pause after earlier repairs"},
             this, &Repairs::resume);
  for (const bool is_stopped : {true, false})
    router.add({"POST", std::string(kPath) + (is_stopped ? "/stop-all" : "/start-all"),
                Access::any_cluster(Action::kOperate),
                is_stopped ? "stop all repairs of all clusters" : "allow repairs again"},
               [this, is_stopped](const Request& r, const Caller& caller) {
                 return stop_all(is_stopped, r, caller);
               });
  const auto decide = [this](Change decision) {
    return [this, decision](const Request& r, const Caller& caller, std::string_view id) {
      return change(r, caller, id, decision);
    };
  };
  const std::string one = std::string(kPath) + "/{id}";
  router.add({"GET", std::string(kPath), Access::any_cluster(Action::kRead),
              "repairs of the clusters, and what they are waiting for"},
             this, &Repairs::list);
  router.add({"POST", std::string(kPath), Access::any_cluster(Action::kOperate),
              "move the leader off a member that is going to be restarted"},
             this, &Repairs::request_repair);
  router.add(
      {"POST", one + "/approve", Access::any_cluster(Action::kOperate), "start a proposed repair"},
      decide(&RepairService::approve));
  router.add({"POST", one + "/reject", Access::any_cluster(Action::kOperate),
              "reject a repair, or stop it after its current step"},
             decide(&RepairService::reject));
}

net::Response Repairs::list(const net::Request& request, const Caller& caller) {
  const auto awaited = text_parameter(request, "keep_alive");
  if (!awaited) return refusal(request, awaited.error());
  std::vector<repair::Plan> plans;
  JsonWriter out;
  out.begin_object().key("clusters").begin_array();
  for (const auto& each : service_.repairs()) {
    if (!caller.may_see(each.cluster)) continue;
    if (!awaited->empty() && caller.may(auth::Action::kOperate, each.cluster))
      service_.keep_alive(each.cluster, *awaited);
    write_cluster(out, each);
    const auto& ended = each.memory.ended;
    plans.insert(plans.end(), ended.begin(), ended.end());
    if (each.memory.current) plans.push_back(*each.memory.current);
  }
  out.end_array().key("repairs").begin_array();
  std::ranges::stable_sort(plans, std::greater(), &repair::Plan::created);
  for (const auto& plan : plans) out.json(to_json(plan));
  out.end_array();
  const auto stop = service_.stop_state();
  write_decided(out, "stopped", stop.is_stopped ? std::optional(stop.last) : std::nullopt);
  out.end_object();
  return json_response(200, out.take());
}

net::Response Repairs::preview(const Caller& caller) const {
  JsonWriter out;
  out.begin_object().key("clusters").begin_array();
  for (const auto& each : service_.preview()) {
    if (!caller.may_see(each.cluster)) continue;
    out.begin_object().member("cluster", each.cluster).member("mode", name_of(each.mode));
    out.key("repairs").begin_array();
    for (const auto& repair : each.repairs)
      out.begin_object()
          .member("kind", name_of(repair.kind))
          .member("needed", repair.is_needed)
          .member("reason", repair.reason)
          .member_or_null("waiting_for", repair.waits_for)
          .member("steps", repair.steps)
          .end_object();
    out.end_array().end_object();
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

std::optional<net::Response> Repairs::choose_cluster(const net::Request& request,
                                                     const Caller& caller,
                                                     std::string& cluster) const {
  std::vector<std::string> visible;
  for (const auto& each : service_.repairs())
    if (caller.may_see(each.cluster)) visible.push_back(each.cluster);
  if (cluster.empty() && visible.size() == 1) cluster = visible.front();
  if (cluster.empty())
    return net::problem(
        400, "Unknown cluster",
        fmt::format("choose one with `cluster` (--cluster=NAME); clusters: {}",
                    visible.empty() ? "none" : fmt::format("{}", fmt::join(visible, ", "))),
        request.path);
  if (std::ranges::find(visible, cluster) == visible.end())
    return net::problem(404, "Unknown cluster",
                        fmt::format("there is no cluster \"{}\"; {} lists them", cluster, kPath),
                        request.path);
  if (!caller.may(auth::Action::kOperate, cluster))
    return forbidden(request, auth::Action::kOperate);
  return std::nullopt;
}

net::Response Repairs::resume(const net::Request& request, const Caller& caller) {
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  auto cluster = body->text("cluster");
  RepairDecision decision{.by = name_of_caller(caller), .reason = body->text("reason")};
  if (const auto error = body->error()) return refusal(request, *error);
  if (auto refused = choose_cluster(request, caller, cluster)) return *std::move(refused);
  const auto resumed = service_.resume(cluster, std::move(decision));
  if (!resumed) return answer_with(request, resumed.error());
  const auto all = service_.repairs();
  JsonWriter out;
  write_cluster(out, *std::ranges::find(all, cluster, &ClusterRepairs::cluster));
  return json_response(200, out.take());
}

Task<net::Response> Repairs::stop_all(bool is_stopped, const net::Request& request,
                                      const Caller& caller) {
  auto body = JsonBody::read(request);
  if (!body) co_return refusal(request, body.error());
  RepairDecision decision{.by = name_of_caller(caller), .reason = body->text("reason")};
  if (const auto error = body->error()) co_return refusal(request, *error);
  for (const auto& each : service_.repairs())
    if (!caller.may(auth::Action::kOperate, each.cluster))
      co_return forbidden(request, auth::Action::kOperate);
  const auto changed = co_await service_.stop_all(is_stopped, std::move(decision));
  if (!changed) co_return refusal(request, changed.error());
  const auto stop = service_.stop_state();
  JsonWriter out;
  out.begin_object();
  write_decided(out, "stopped", stop.is_stopped ? std::optional(stop.last) : std::nullopt);
  out.end_object();
  co_return json_response(200, out.take());
}

net::Response Repairs::request_repair(const net::Request& request, const Caller& caller) {
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  const auto kind = body->text("kind");
  const auto member = body->text("member");
  auto cluster = body->text("cluster");
  const auto needs_keep_alive = boolean_parameter(request, "keep_alive");
  if (!needs_keep_alive) return refusal(request, needs_keep_alive.error());
  if (kind != name_of(repair::Kind::kMoveLeader))
    body->fail("kind: only move_leader can be requested; the monitor proposes other repairs");
  if (member.empty()) body->fail("member: must be the name of the member to restart");
  if (const auto error = body->error()) return refusal(request, *error);

  if (auto refused = choose_cluster(request, caller, cluster)) return *std::move(refused);
  return answer_with(
      request, service_.move_leader(cluster, member, name_of_caller(caller), *needs_keep_alive));
}

net::Response Repairs::change(const net::Request& request, const Caller& caller,
                              std::string_view id, Change change) {
  auto body = JsonBody::read(request);
  if (!body) return refusal(request, body.error());
  RepairDecision decision{.by = name_of_caller(caller), .reason = body->text("reason")};
  if (const auto error = body->error()) return refusal(request, *error);
  for (const auto& cluster : service_.repairs()) {
    if (cluster.memory.find(id) == nullptr || !caller.may_see(cluster.cluster)) continue;
    if (!caller.may(auth::Action::kOperate, cluster.cluster))
      return forbidden(request, auth::Action::kOperate);
    return answer_with(request, (service_.*change)(id, std::move(decision)));
  }
  return net::problem(404, "Unknown repair",
                      fmt::format("there is no repair {}; {} lists them", id, kPath), request.path);
}

}  // namespace etcdmon::api

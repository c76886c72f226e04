#include "api/alerts/losses.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/routing/accepted_loss.hpp"
#include "alert/words/data_loss.hpp"
#include "api/alerts/incidents.hpp"
#include "api/detail/json_body.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

struct ClusterLoss {
  std::string cluster;
  alert::UnacceptedLoss loss;
};

std::vector<ClusterLoss> unaccepted_losses(const IncidentSources& sources, const Caller& caller) {
  std::vector<ClusterLoss> losses;
  for (const auto& cluster : caller.visible(sources.views.clusters())) {
    const auto view = sources.views.view(cluster);
    if (auto loss = view ? alert::find_unaccepted_loss(*view) : std::nullopt)
      losses.push_back({cluster, *std::move(loss)});
  }
  return losses;
}

void write_loss(JsonWriter& out, const ClusterLoss& each) {
  out.begin_object().member("id", each.loss.id).member("cluster", each.cluster);
  out.member("summary", each.loss.summary).member("effect", each.loss.effect).end_object();
}

net::Response list_losses(const IncidentSources& sources, const net::Request& request,
                          const Caller& caller) {
  std::string cluster;
  if (!request.parameter("cluster").value_or("").empty()) {
    if (auto unknown = choose_cluster(request, sources.views, caller, cluster))
      return *std::move(unknown);
  }
  JsonWriter out;
  out.begin_object().key("losses").begin_array();
  for (const auto& each : unaccepted_losses(sources, caller)) {
    // The view shows a decision only after its next evaluation.
    const bool is_accepted =
        alert::accepted_loss(sources.alerts.notification_router(), each.cluster) == each.loss.id;
    if (!is_accepted && (cluster.empty() || each.cluster == cluster)) write_loss(out, each);
  }
  out.end_array().end_object();
  return json_response(200, out.take());
}

Result<model::IncidentNote> read_acceptance(const net::Request& request, const Caller& caller,
                                            const alert::UnacceptedLoss& loss, WallTime now) {
  ETCDMON_TRY(auto body, JsonBody::read(request));
  model::IncidentNote note{.at = now,
                           .by = caller.author(body.text("by")),
                           .text = fmt::format("Accepted loss {}: {}", loss.id, loss.summary),
                           .accepted_loss = loss.id};
  if (const auto comment = body.text("comment"); !comment.empty())
    note.text += " Comment: " + comment;
  check_note(note, "comment", body);
  if (auto error = body.error()) return *std::move(error);
  return note;
}

Task<net::Response> accept_loss(const IncidentSources& sources, const net::Request& request,
                                const Caller& caller, std::string id) {
  const auto losses = unaccepted_losses(sources, caller);
  const auto found =
      std::ranges::find(losses, id, [](const ClusterLoss& each) { return each.loss.id; });
  if (found == losses.end()) {
    co_return refusal(
        request, {ErrorCode::kNotFound, fmt::format("there is no unaccepted loss \"{}\"", id)});
  }
  if (!caller.may(auth::Action::kOperate, found->cluster))
    co_return forbidden(request, auth::Action::kOperate);
  auto note = read_acceptance(request, caller, found->loss, sources.clock.now().wall);
  if (!note) co_return refusal(request, note.error());
  const auto* const alert = sources.alerts.notification_router().find_firing(found->loss.alert_id);
  if (alert == nullptr) {
    co_return net::problem(409, "Not firing",
                           "a loss can be accepted only while its alert fires: check that the "
                           "rules DataLost and DataRolledBack are enabled",
                           request.path);
  }
  // The clock may have been set back since then.
  note->at = std::max(note->at, alert->firing_since.value_or(note->at));
  const auto incident = alert->incident;
  if (const auto added = sources.alerts.add_note(incident, *std::move(note)); !added)
    co_return refusal(request, added.error());
  if (const auto saved = co_await sources.alerts.saved(); !saved)
    co_return not_saved(request, fmt::format("the acceptance of loss {}", id), saved.error());
  JsonWriter out;
  write_loss(out, *found);
  co_return json_response(200, out.take());
}

}  // namespace

void add_losses(HttpRouter& router, const IncidentSources& sources) {
  router.add({"GET", "/api/v1/losses", Access::optional_cluster(auth::Action::kRead),
              "losses of data that nobody has accepted"},
             [&sources](const net::Request& request, const Caller& caller) {
               return list_losses(sources, request, caller);
             });
  router.add({"POST", "/api/v1/losses/{id}/accept", Access::any_cluster(auth::Action::kOperate),
              "accept a loss of data, so that next steps no longer protect its last copy"},
             [&sources](const net::Request& request, const Caller& caller, std::string id) {
               return accept_loss(sources, request, caller, std::move(id));
             });
}

}  // namespace etcdmon::api

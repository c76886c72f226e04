#include "api/rest/runbook_page.hpp"

#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "alert/advice/own_command.hpp"
#include "alert/runbooks.hpp"
#include "distribution/distribution.hpp"

namespace etcdmon::api::rest {

namespace {

// The distribution that all of these clusters have. A null view has none.
const distribution::Distribution& common_distribution(
    const std::vector<model::ClusterViewPtr>& views) {
  std::set<std::string> names;
  for (const auto& view : views) names.insert(view ? view->observation.distribution : "");
  return names.size() == 1 ? distribution::find(*names.begin()) : distribution::unknown();
}

// Empty if no member has this name or hexadecimal id.
distribution::Member member_for_commands(const model::ClusterView& view, std::string_view wanted) {
  const auto facts = alert::advice_facts(view.observation, view.assessment);
  for (const auto& member : facts.members) {
    if (member.name == wanted || to_hex(member.id) == wanted)
      return {.name = member.name, .host = member.host};
  }
  return {};
}

}  // namespace

net::Response runbook_page(const net::Request& request, std::string_view name, const Caller& caller,
                           const ViewSource& source) {
  if (name.ends_with(".md")) name.remove_suffix(3);
  const auto* const page = alert::find_runbook(name);
  if (page == nullptr)
    return net::problem(
        404, net::reason_phrase(404),
        fmt::format("there is no runbook \"{}\"; /docs/runbooks/README.md lists them", name),
        request.path);

  const auto wanted_cluster = request.parameter("cluster");
  std::vector<model::ClusterViewPtr> views;
  const alert::EtcdAccess* access = nullptr;
  for (const auto& cluster : caller.visible(source.clusters())) {
    if (wanted_cluster && *wanted_cluster != cluster) continue;
    views.push_back(source.view(cluster));
    access = views.size() == 1 ? source.access(cluster) : nullptr;
  }
  distribution::Member member;
  if (const auto wanted = request.parameter("member"); wanted && views.size() == 1 && views.front())
    member = member_for_commands(*views.front(), *wanted);

  net::Response response;
  response.content_type = "text/plain; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}, {"Vary", "Accept"}};
  response.body = alert::runbook_for(*page, common_distribution(views), member);
  if (access != nullptr) response.body = alert::with_own_commands(response.body, *access);
  return response;
}

}  // namespace etcdmon::api::rest

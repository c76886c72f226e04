#include "cli/target/inspection.hpp"

#include <algorithm>

#include "app/cluster_options.hpp"
#include "async/run_on.hpp"
#include "cli/target/inspecting_monitor.hpp"

namespace etcdmon::cli {

namespace {

Task<model::ClusterViewPtr> observe(InspectingMonitor& inspection, const std::atomic<bool>& stop,
                                    IsSufficient is_sufficient) {
  co_await inspection.start(stop, is_sufficient);
  auto view = inspection.monitor.view();
  co_await inspection.monitor.stop();
  co_return view;
}

Result<model::ClusterViewPtr> inspect_once(const app::Settings& settings,
                                           const app::ClusterSettings& cluster,
                                           const std::atomic<bool>& stop,
                                           std::vector<std::string>& warnings,
                                           IsSufficient is_sufficient) {
  ETCDMON_TRY(const auto options, inspection_options(settings, cluster, warnings));
  auto& inspection = InspectingMonitor::make(options);
  auto view = run_on(inspection.loop, observe(inspection, stop, is_sufficient));
  if (stop) return Error{ErrorCode::kCancelled, "interrupted"};
  return view;
}

}  // namespace

Result<model::ClusterViewPtr> inspect_cluster(const app::Settings& settings,
                                              const app::ClusterSettings& cluster,
                                              const std::atomic<bool>& stop,
                                              std::vector<std::string>& warnings,
                                              IsSufficient is_sufficient) {
  auto view = inspect_once(settings, cluster, stop, warnings, is_sufficient);
  if (!view || cluster.known.members.empty() || !(*view)->observation.membership.members.empty())
    return view;
  // A restored cluster has answered, so the remembered members were discarded. The first health
  // check was spent on them, and the next one, which lists the new members, would come too late.
  auto restored = cluster;
  restored.known = {};
  std::vector<std::string> repeated;
  return inspect_once(settings, restored, stop, repeated, is_sufficient);
}

Result<void> set_connection(bench::RunSpec& spec, const app::ClusterSettings& cluster,
                            const model::ClusterView& view) {
  auto selected = cluster;
  if (spec.target != bench::LoadTarget::kAll || cluster.endpoints.empty()) {
    selected.endpoints.clear();
    for (const auto& member : view.observation.members) {
      if (!member.endpoint.empty()) selected.endpoints.push_back(member.endpoint);
    }
  }
  ETCDMON_TRY(spec.endpoints, endpoints_of(selected));
  spec.user = cluster.user;
  spec.password = cluster.password;
  spec.dial_timeout = cluster.dial_timeout;
  if (std::ranges::any_of(spec.endpoints, &net::Endpoint::tls)) spec.tls = cluster.tls;
  return {};
}

}  // namespace etcdmon::cli

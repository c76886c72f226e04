#include "cli/target/inspection.hpp"

#include <algorithm>
#include <list>

#include "app/cluster_options.hpp"
#include "async/run_on.hpp"

namespace etcdmon::cli {

namespace {

using namespace std::chrono_literals;

// A request rate needs two scrapes of /metrics.
constexpr app::Milliseconds kScrapeInterval{400};
constexpr app::Milliseconds kInspectionTimeout{5'000};
// Every member that works has responded by then, also one of another cluster.
constexpr app::Milliseconds kShortestInspection{1'000};

bool is_complete(const model::ClusterView& view) {
  if (!view.assessment.healthy || !view.observation.last_health_check) return false;
  // One slow response must not make the benchmark skip its checks of quota and traffic.
  const bool timed_out =
      std::ranges::any_of(view.observation.members, [](const model::MemberFacts& member) {
        return member.scrape && member.scrape->error &&
               member.scrape->error->cause == Cause::kTimeout;
      });
  return std::ranges::all_of(view.members, [timed_out](const model::MemberView& member) {
    return member.scrapes >= 2 || member.scrape_failures >= (timed_out ? 4U : 1U);
  });
}

bool has_silent_member(const model::ClusterView& view) {
  return std::ranges::any_of(view.assessment.members, [](const model::MemberAssessment& member) {
    return !member.state.responds();
  });
}

Task<model::ClusterViewPtr> observe(app::ClusterMonitor& cluster, const std::atomic<bool>& stop,
                                    IsSufficient is_sufficient) {
  const auto begun = std::chrono::steady_clock::now();
  cluster.start({});
  while (!stop && !is_complete(*cluster.view())) {
    const auto passed = std::chrono::steady_clock::now() - begun;
    if (passed >= kInspectionTimeout) break;
    const auto& view = cluster.view();
    if (passed >= kShortestInspection && is_sufficient != nullptr && has_silent_member(*view) &&
        is_sufficient(*view))
      break;
    co_await async::sleep_for(50ms);
  }
  auto view = cluster.view();
  co_await cluster.stop();
  co_return view;
}

// A monitor of one cluster, on a loop of its own.
struct InspectingMonitor {
  explicit InspectingMonitor(const app::ClusterOptions& options)
      : monitor(loop.get_executor(), resolver, schedule, options, Logger{}) {}

  Loop loop{1};
  net::Resolver resolver{loop.get_executor()};
  collect::Schedule schedule{loop.get_executor()};
  async::TaskScope scope{loop.get_executor(), Logger{}};
  app::ClusterMonitor monitor;
};

Result<model::ClusterViewPtr> inspect_once(const app::Settings& settings,
                                           const app::ClusterSettings& cluster,
                                           const std::atomic<bool>& stop,
                                           std::vector<std::string>& warnings,
                                           IsSufficient is_sufficient) {
  ETCDMON_TRY(auto options, cluster_options(settings, cluster, warnings));
  options.collect.monitoring.pulse_interval = kScrapeInterval;
  options.collect.monitoring.metrics_interval = kScrapeInterval;
  options.collect.monitoring.hash_check_interval = app::Milliseconds(0);
  options.collect.monitoring.write_probe = false;
  options.collect.monitoring.latency_probe = false;
  options.collect.reads_peer_certificates = false;
  // Never destroyed: calls may still be in progress, and the process ends after its command.
  static auto& inspections = *new std::list<InspectingMonitor>();
  auto& inspection = inspections.emplace_back(options);
  inspection.scope.spawn("schedule", inspection.schedule.run());
  auto view = run_on(inspection.loop, observe(inspection.monitor, stop, is_sufficient));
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

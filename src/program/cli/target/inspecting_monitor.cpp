#include "cli/target/inspecting_monitor.hpp"

#include <algorithm>
#include <list>

#include "app/cluster_options.hpp"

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

}  // namespace

Result<app::ClusterOptions> inspection_options(const app::Settings& settings,
                                               const app::ClusterSettings& cluster,
                                               std::vector<std::string>& warnings) {
  ETCDMON_TRY(auto options, cluster_options(settings, cluster, warnings));
  options.collect.monitoring.pulse_interval = kScrapeInterval;
  options.collect.monitoring.metrics_interval = kScrapeInterval;
  options.collect.monitoring.hash_check_interval = app::Milliseconds(0);
  options.collect.monitoring.write_probe = false;
  options.collect.monitoring.latency_probe = false;
  options.collect.reads_peer_certificates = false;
  return options;
}

InspectingMonitor& InspectingMonitor::make(const app::ClusterOptions& options) {
  static auto& inspections = *new std::list<InspectingMonitor>();
  auto& inspection = inspections.emplace_back(options);
  inspection.scope.spawn("schedule", inspection.schedule.run());
  return inspection;
}

Task<> InspectingMonitor::start(const std::atomic<bool>& stop, IsSufficient is_sufficient) {
  const auto begun = std::chrono::steady_clock::now();
  monitor.start({});
  while (!stop && !is_complete(*monitor.view())) {
    const auto passed = std::chrono::steady_clock::now() - begun;
    if (passed >= kInspectionTimeout) break;
    const auto& view = monitor.view();
    if (passed >= kShortestInspection && is_sufficient != nullptr && has_silent_member(*view) &&
        is_sufficient(*view))
      break;
    co_await async::sleep_for(50ms);
  }
}

}  // namespace etcdmon::cli

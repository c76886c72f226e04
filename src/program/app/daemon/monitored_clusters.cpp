#include "app/daemon/monitored_clusters.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "alert/cause/facts.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/words/command/own_command.hpp"
#include "app/cluster_options.hpp"
#include "app/daemon/overload.hpp"
#include "app/notifications.hpp"
#include "async/when_all.hpp"
#include "base/version.hpp"
#include "collect/scrape/page_reader.hpp"
#include "insight/saved_problems.hpp"
#include "store/known_clusters.hpp"
#include "store/leader_changes.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::app {

using std::chrono::steady_clock;

namespace {

constexpr std::size_t kLargeHeap = 32U << 20U;
constexpr std::chrono::milliseconds kBetweenPages{50};
constexpr std::chrono::milliseconds kUntilHeapGrows{10'000};

std::uint64_t common_applied_index(const model::Observation& seen) {
  std::uint64_t common = 0;
  for (const auto& member : seen.members) {
    if (!member.status || member.status->learner || member.missed > 0) continue;
    const auto applied = member.status->raft_applied_index;
    if (common == 0 || applied < common) common = applied;
  }
  return common;
}

}  // namespace

std::optional<store::Change> ClusterMemory::update(const model::ClusterView& view,
                                                   const Displaced& displaced) {
  return save(view, displaced, std::chrono::minutes(5));
}

std::optional<store::Change> ClusterMemory::finish(const model::ClusterView& view,
                                                   const Displaced& displaced) {
  saved_[view.cluster].health_check.reset();
  return save(view, displaced, Duration(0));
}

std::optional<store::Change> ClusterMemory::save(const model::ClusterView& view,
                                                 const Displaced& displaced,
                                                 Duration revision_every) {
  const auto& seen = view.observation;
  const auto& list = seen.membership;
  if (!list.confirmed_at || !list.cluster_id || view.assessment.quorum.has_quorum != true)
    return std::nullopt;
  auto& saved = saved_[view.cluster];
  if (saved.health_check == seen.last_health_check && saved.cluster.members == list.members &&
      saved.cluster.displaced == displaced)
    return std::nullopt;
  saved.health_check = seen.last_health_check;
  model::KnownCluster known{.id = *list.cluster_id,
                            .members = list.members,
                            .distribution = seen.distribution,
                            .revision = saved.cluster.revision,
                            .applied = saved.cluster.applied,
                            .displaced = displaced};
  for (const auto& endpoint : seen.endpoints)
    known.endpoints.push_back({endpoint.url, endpoint.answered});
  const auto revision = alert::common_revision(seen);
  const bool is_due = revision < known.revision ||
                      (revision > known.revision && seen.at.steady - saved.at >= revision_every);
  if (known == saved.cluster && !is_due) return std::nullopt;
  known.revision = revision;
  known.applied = common_applied_index(seen);
  saved.cluster = std::move(known);
  saved.at = seen.at.steady;
  return store::save_known_cluster(view.cluster, saved.cluster);
}

Task<> LargeHeap::run() {
  while (true) {
    const auto heap = os::heap_range();
    bool has_moved = false;
    if (heap.end - heap.begin >= kLargeHeap) {
      if (!pool_) pool_.emplace(async::BlockingPool::Options{.name = "huge pages", .threads = 1});
      auto move = [pages = pages_, heap] { return pages->move_next(heap); };
      has_moved = (co_await pool_->run(std::move(move))).value_or(false);
    }
    co_await async::sleep_for(has_moved ? kBetweenPages : kUntilHeapGrows);
  }
}

MonitoredClusters::MonitoredClusters(Parts parts, const Logger& logger)
    : executor_(parts.executor),
      settings_(parts.settings),
      notifications_(parts.notifications),
      state_(parts.notifications.state()),
      make_listener_(std::move(parts.make_listener)),
      invocations_(std::make_shared<alert::Invocations>(*parts.invocations)),
      logger_(logger),
      started_(SystemClock{}.now()),
      resolver_(executor_),
      schedule_(executor_),
      line_pool_(std::make_shared<collect::LinePool>()),
      scope_(executor_, logger) {}

Result<MonitoredClusters::OptionsByName> MonitoredClusters::load_options(
    const Settings& settings, std::vector<std::string>& warnings) const {
  OptionsByName all;
  for (const auto& cluster : settings.clusters) {
    ETCDMON_TRY(auto options, cluster_options(settings, cluster, warnings));
    options.collect.line_pool = line_pool_;
    options.invocations = invocations_;
    all.emplace(cluster.name, std::move(options));
  }
  return all;
}

Result<void> MonitoredClusters::add_new(OptionsByName options) {
  std::erase_if(options, [this](const auto& each) { return find(each.first) != nullptr; });
  if (options.empty()) {
    index();
    return {};
  }
  ETCDMON_TRY(auto leader_changes, store::load_leader_changes(state_.store()));
  ETCDMON_TRY(auto known_clusters, store::load_known_clusters(state_.store()));
  ETCDMON_TRY(auto causes, store::load_open_causes(state_.store()));
  ETCDMON_TRY(auto problems, insight::load_problems(state_.store()));
  for (auto& [name, added] : options) {
    const auto& known = known_clusters[name];
    const bool is_known = !known.members.empty() && known.is_of(added.collect.endpoints);
    added.collect.known = known;
    auto& cluster = *clusters_.emplace_back(std::make_unique<ClusterMonitor>(
        executor_, resolver_, schedule_, std::move(added), logger_));
    auto restored = notifications_.load_alerts(name);
    // A reload adds only clusters that the last run of the monitor may not have watched.
    const bool was_watched = !runs_ && (is_known || !restored.alerts.empty());
    if (!restored.alerts.empty()) cluster.restore_alerts(std::move(restored));
    cluster.restore_problems(std::move(problems[name]),
                             was_watched ? notifications_.last_run_until() : std::nullopt);
    if (is_known) cluster.report_changes_since(known);
    if (const auto saved = leader_changes.find(name); saved != leader_changes.end())
      cluster.restore_leader_changes(std::move(saved->second));
    cluster.restore_causes(std::move(causes[name]));
    cluster.continue_versions(last_removed_version_);
  }
  index();
  if (!runs_) return {};
  for (const auto& [name, added] : options) start(*find(name));
  return {};
}

void MonitoredClusters::index() {
  std::map<std::string_view, std::size_t> places;
  for (const auto& configured : settings_.clusters) places.emplace(configured.name, places.size());
  std::ranges::sort(clusters_, {}, [&places](const auto& each) { return places.at(each->name()); });
  names_.clear();
  positions_.clear();
  for (const auto& cluster : clusters_) {
    positions_.emplace(cluster->name(), names_.size());
    names_.push_back(cluster->name());
  }
  invocations_->has_one_cluster = settings_.clusters.size() == 1;
}

void MonitoredClusters::start() {
  runs_ = true;
  schedule_.on_pace([this](const collect::Pace& pace) {
    notifications_.monitor_alerts().set_findings(alert::kMonitorOverloaded,
                                                 overload_findings(pace, settings_.monitoring));
  });
  scope_.spawn("schedule", schedule_.run());
  scope_.spawn("huge pages", heap_.run());
  for (const auto& cluster : clusters_) start(*cluster);
}

Task<> MonitoredClusters::remove(std::string name) {
  auto* const cluster = find(name);
  if (cluster == nullptr) co_return;
  co_await cluster->stop();
  cluster->end_alerts();
  last_removed_version_ = std::max(last_removed_version_, cluster->view()->version);
  std::erase_if(clusters_, [cluster](const auto& each) { return each.get() == cluster; });
  index();
  status_tracker_.forget(name);
  memory_.forget(name);
}

void MonitoredClusters::start(ClusterMonitor& cluster) {
  auto listener = make_listener_(cluster.name());
  listener.on_view = [this, &cluster,
                      next = std::move(listener.on_view)](const model::ClusterViewPtr& view) {
    if (auto change = memory_.update(*view, cluster.displaced_clusters()))
      state_.writer().add(*std::move(change));
    if (next) next(view);
  };
  listener.save_causes = [this, name = cluster.name()](const auto& causes) {
    state_.writer().add(store::save_open_causes(name, causes));
  };
  listener.save_problems = [this, name = cluster.name()](const alert::SavedProblems& problems) {
    state_.writer().add(insight::save_problems(name, problems));
    // After a crash, these problems are known to have lasted until this mark.
    state_.writer().mark_running();
  };
  cluster.start(std::move(listener));
}

Task<> MonitoredClusters::stop() {
  std::vector<Task<>> stops;
  for (const auto& cluster : clusters_) stops.push_back(cluster->stop());
  co_await async::when_all(std::move(stops));
  for (const auto& cluster : clusters_) {
    if (auto change = memory_.finish(*cluster->view(), cluster->displaced_clusters()))
      state_.writer().add(*std::move(change));
  }
  co_await scope_.close();
}

Task<> MonitoredClusters::reload(const OptionsByName& options,
                                 const std::set<std::string>& reconnect) {
  for (auto& cluster : clusters_) {
    const auto& changed = options.at(cluster->name());
    cluster->set_rules(changed.thresholds, changed.rules);
    if (!reconnect.contains(cluster->name())) continue;
    co_await cluster->stop();
    auto state = cluster->take_state();
    cluster = std::make_unique<ClusterMonitor>(executor_, resolver_, schedule_, changed, logger_);
    cluster->restore(std::move(state));
    start(*cluster);
  }
}

ClusterMonitor* MonitoredClusters::find(std::string_view name) const {
  const auto found = positions_.find(name);
  return found == positions_.end() ? nullptr : clusters_[found->second].get();
}

std::vector<notify::ClusterStatus> MonitoredClusters::statuses() {
  std::vector<model::ClusterViewPtr> views;
  for (const auto& cluster : clusters_) views.push_back(cluster->view());
  const collect::MonitoringOptions& configured = settings_.monitoring;
  const auto monitoring = schedule_.pace().achieved(configured);
  const Duration interval = monitoring.pulse_interval > Milliseconds(0)
                                ? monitoring.pulse_interval
                                : monitoring.health_check_interval;
  return status_tracker_.update(names_, views, interval, steady_clock::now());
}

model::ClusterViewPtr MonitoredClusters::view(std::string_view cluster) const {
  const auto* const context = find(cluster);
  return context == nullptr || context->view()->version == 0 ? nullptr : context->view();
}

std::vector<model::ClusterViewPtr> MonitoredClusters::views() const {
  std::vector<model::ClusterViewPtr> all;
  all.reserve(clusters_.size());
  for (const auto& cluster : clusters_)
    all.push_back(cluster->view()->version == 0 ? nullptr : cluster->view());
  return all;
}

std::vector<alert::RuleStatus> MonitoredClusters::rules(std::string_view cluster) const {
  const auto* const context = find(cluster);
  return context == nullptr ? std::vector<alert::RuleStatus>() : context->rules();
}

const alert::EtcdAccess* MonitoredClusters::access(std::string_view cluster) const {
  const auto* const monitor = find(cluster);
  return monitor == nullptr ? nullptr : &monitor->access();
}

interfaces::MonitorFacts MonitoredClusters::monitor() const {
  return {.version = std::string(version()),
          .build = std::string(compiler()),
          .started_at = started_.wall,
          .uptime = steady_clock::now() - started_.steady,
          .write_failure = state_.failure(),
          .alerts = notifications_.monitor_alerts().active()};
}

}  // namespace etcdmon::app

#include "app/daemon/insight.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <utility>

#include "alert/rules/prefix_growth.hpp"
#include "api/api_server.hpp"
#include "app/daemon/anomalies.hpp"
#include "app/daemon/cluster_access.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/daemon/objectives.hpp"
#include "app/daemon/reports.hpp"
#include "app/state_database.hpp"
#include "async/task_scope.hpp"
#include "bench/spec.hpp"
#include "insight/forecast/cluster_past.hpp"
#include "prefixes/clients/expired_keys.hpp"
#include "prefixes/growth_findings.hpp"
#include "prefixes/key_counter.hpp"
#include "prefixes/writes/write_sampler.hpp"
#include "store/history/history_recorder.hpp"

namespace etcdmon::app {

namespace {

using namespace std::chrono_literals;
using model::Metric;

constexpr Duration kUpdateInterval = 1min;
constexpr Duration kFirstViews = 5s;
constexpr Duration kStoredPast = 28 * 24h;

std::unique_ptr<prefixes::KeyCounter> make_key_counter(const Insight::Parts& parts,
                                                       prefixes::GrowthFindings& growth) {
  return std::make_unique<prefixes::KeyCounter>(prefixes::KeyCounter::Parts{
      .executor = parts.executor,
      .settings = parts.settings.key_usage,
      .views = parts.clusters,
      .connections = parts.access,
      .resolver = parts.clusters.resolver(),
      .store = parts.state.store(),
      .writer = parts.state.writer(),
      .work_in_progress =
          [&access = parts.access](const std::string& cluster) {
            return access.work_in_progress(cluster);
          },
      .on_findings =
          [&clusters = parts.clusters, &growth](const std::string& cluster,
                                                std::vector<alert::Finding> findings) {
            if (auto* const monitor = clusters.find(cluster))
              monitor->set_findings(alert::kPrefixGrowth,
                                    growth.set_daily(cluster, std::move(findings)));
          },
      .logger = parts.logger});
}

std::unique_ptr<prefixes::WriteSampler> make_write_sampler(const Insight::Parts& parts,
                                                           const prefixes::KeyCounter& counter,
                                                           prefixes::GrowthFindings& growth) {
  auto& clusters = parts.clusters;
  return std::make_unique<prefixes::WriteSampler>(prefixes::SamplerParts{
      .executor = parts.executor,
      .settings = parts.settings.key_usage,
      .keeps_keys = parts.settings.api.keys,
      .views = clusters,
      .connections = parts.access,
      .resolver = clusters.resolver(),
      .store = parts.state.store(),
      .writer = parts.state.writer(),
      .has_state_file = parts.state.has_file(),
      .observer =
          [&clusters](const std::string& cluster, MemberId member) {
            auto* const monitor = clusters.find(cluster);
            return monitor == nullptr ? nullptr : monitor->own_load_observer(member);
          },
      .work_in_progress =
          [&access = parts.access](const std::string& cluster) {
            return access.work_in_progress(cluster);
          },
      .on_leading_writes =
          [&clusters](const std::string& cluster, const alert::LeadingWrites& recent,
                      const alert::LeadingWrites& retained) {
            if (auto* const monitor = clusters.find(cluster))
              monitor->set_leading_writes(recent, retained);
          },
      .on_rapid_growth =
          [&clusters, &growth](const std::string& cluster, std::optional<alert::Finding> finding) {
            if (auto* const monitor = clusters.find(cluster))
              monitor->set_findings(alert::kPrefixGrowth,
                                    growth.set_rapid(cluster, std::move(finding)));
          },
      .counts_keys =
          [&counter](const std::string& cluster) { return counter.is_counting(cluster); },
      .on_risen_reads =
          [&clusters](const std::string& cluster, const alert::RisenReads& reads) {
            if (auto* const monitor = clusters.find(cluster)) monitor->set_risen_reads(reads);
          },
      .on_lease_expiry =
          [&clusters, &events = parts.events](const std::string& cluster,
                                              const prefixes::LeaseExpiry& expiry,
                                              alert::Finding finding) {
            events.publish(prefixes::event_of(expiry, finding, cluster));
            auto* const monitor = clusters.find(cluster);
            if (monitor == nullptr) return;
            if (expiry.stall)
              monitor->add_expired_leases(std::llround(expiry.expired), expiry.from.wall);
            monitor->set_findings(alert::kLeasesExpired, {std::move(finding)});
          },
      .on_missing_clients =
          [&clusters](const std::string& cluster, const std::optional<alert::Finding>& finding) {
            if (auto* const monitor = clusters.find(cluster); monitor != nullptr && finding)
              monitor->set_findings(alert::kClientsMissing, {*finding});
          },
      .logger = parts.logger});
}

}  // namespace

/// Updates the forecasts of all clusters every minute, from the stored history of four weeks and
/// the published views. Each view may correct them.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class Forecasts {
 public:
  explicit Forecasts(const Insight::Parts& parts);

  void start();
  Task<> stop();
  void add(const model::ClusterView& view);

 private:
  struct Cluster {
    insight::ClusterPast past;
    insight::RecentGrowth recent;
    model::Forecasts from_past;
    WallTime first_at{};       ///< of the first view
    SteadyTime next_at{};      ///< when another view is used
    bool has_history = false;  ///< the stored values were added
  };

  Task<> run();
  Task<> update(std::string name);
  void publish(const std::string& name, const Cluster& cluster) const;
  Task<Result<insight::StoredPast>> load(std::string name, WallTime to);

  Insight::Parts parts_;
  std::map<std::string, Cluster> clusters_;
  async::TaskScope scope_;
};

Forecasts::Forecasts(const Insight::Parts& parts)
    : parts_(parts), scope_(parts.executor, parts.logger) {}

void Forecasts::start() {
  scope_.spawn("forecasts", run());
}

Task<> Forecasts::stop() {
  return scope_.close();
}

void Forecasts::add(const model::ClusterView& view) {
  auto& cluster = clusters_[view.cluster];
  const auto& at = view.assessment.at;
  if (cluster.past.forget_if_repaired(view)) {
    cluster.from_past.db_full.reset();
    cluster.from_past.disk_full.reset();
  }
  cluster.recent.add(view);
  publish(view.cluster, cluster);
  if (at.steady < cluster.next_at || view.members.empty()) return;
  if (cluster.first_at == WallTime{}) cluster.first_at = at.wall;
  cluster.next_at = at.steady + kUpdateInterval;
  cluster.past.add(view);
}

Task<> Forecasts::run() {
  co_await async::sleep_for(kFirstViews);
  while (true) {
    const auto names = parts_.clusters.clusters();
    std::erase_if(clusters_, [&names](const auto& known) {
      return std::ranges::find(names, known.first) == names.end();
    });
    for (const auto& name : names) co_await update(name);
    co_await async::sleep_for(kUpdateInterval);
  }
}

Task<> Forecasts::update(std::string name) {
  // No other function removes clusters.
  const auto found = clusters_.find(name);
  if (found == clusters_.end() || found->second.first_at == WallTime{}) co_return;
  auto& cluster = found->second;
  if (!cluster.has_history && parts_.history.is_persistent()) {
    const auto stored = co_await load(name, cluster.first_at);
    // Otherwise the next update tries again.
    if (stored) cluster.past.add_older(*stored);
    cluster.has_history = stored.has_value();
  }
  model::Forecasts forecasts;
  for (const auto member : cluster.past.members()) {
    forecasts = insight::first_of(std::move(forecasts), cluster.past.forecast(member));
    co_await async::yield();
  }
  cluster.from_past = std::move(forecasts);
  publish(name, cluster);
}

void Forecasts::publish(const std::string& name, const Cluster& cluster) const {
  if (auto* const context = parts_.clusters.find(name))
    context->set_forecasts(cluster.recent.correct(cluster.from_past));
}

Task<Result<insight::StoredPast>> Forecasts::load(std::string name, WallTime to) {
  insight::StoredPast stored;
  const std::pair<Metric, store::MetricsResult*> wanted[] = {
      {Metric::kDbSize, &stored.db_size},
      {Metric::kDbSizeInUse, &stored.db_size_in_use},
      {Metric::kDiskFree, &stored.disk_free},
      {Metric::kOpenFds, &stored.open_fds},
      {Metric::kProcessStartTime, &stored.start_time},
  };
  for (const auto& [metric, result] : wanted) {
    store::MetricsQuery query{
        .cluster = name, .metric = metric, .from = to - kStoredPast, .to = to, .step = 1h};
    auto found = co_await parts_.history.log().query(std::move(query));
    if (!found) co_return std::move(found).error();
    *result = *std::move(found);
  }
  co_return stored;
}

Insight::Insight(const Parts& parts)
    : objectives_(std::make_unique<Objectives>(parts)),
      reports_(std::make_unique<Reports>(parts, *objectives_)),
      anomalies_(std::make_unique<Anomalies>(parts)),
      growth_(std::make_unique<prefixes::GrowthFindings>(bench::RunSpec{}.prefix)),
      key_counter_(make_key_counter(parts, *growth_)),
      write_sampler_(make_write_sampler(parts, *key_counter_, *growth_)),
      forecasts_(std::make_unique<Forecasts>(parts)) {}

Insight::~Insight() = default;

Result<void> Insight::start() {
  if (auto started = reload(); !started) return started;
  reports_->start();
  forecasts_->start();
  return {};
}

Task<> Insight::stop() {
  co_await reports_->stop();
  objectives_->save();
  co_await anomalies_->stop();
  co_await key_counter_->stop();
  co_await write_sampler_->stop();
  co_await forecasts_->stop();
}

Result<void> Insight::reload() {
  if (auto done = objectives_->reload(); !done) return done;
  if (auto done = anomalies_->reload(); !done) return done;
  write_sampler_->reload();
  return key_counter_->reload();
}

Task<> Insight::remove(std::string cluster) {
  objectives_->remove(cluster);
  co_await anomalies_->remove(cluster);
  co_await key_counter_->remove(cluster);
  co_await write_sampler_->remove(cluster);
  growth_->remove(cluster);
}

void Insight::add(const model::ClusterView& view) {
  objectives_->add(view);
  anomalies_->add(view);
  key_counter_->add(view);
  write_sampler_->add(view);
  forecasts_->add(view);
}

api::InsightServices Insight::services() {
  return {.objectives = *objectives_,
          .reports = *reports_,
          .anomalies = *anomalies_,
          .key_usage = *key_counter_,
          .writes = *write_sampler_};
}

}  // namespace etcdmon::app

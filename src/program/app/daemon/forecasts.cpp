#include "app/daemon/forecasts.hpp"

#include <algorithm>
#include <utility>

#include "app/daemon/monitored_clusters.hpp"
#include "store/history/history_recorder.hpp"

namespace etcdmon::app {

namespace {

using namespace std::chrono_literals;
using model::Metric;

constexpr Duration kUpdateInterval = 1min;
constexpr Duration kFirstViews = 5s;
constexpr Duration kStoredPast = 28 * 24h;

}  // namespace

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

}  // namespace etcdmon::app

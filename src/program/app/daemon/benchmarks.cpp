#include "app/daemon/benchmarks.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "app/cluster_options.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/notifications.hpp"
#include "app/state_database.hpp"
#include "base/integer_text.hpp"

namespace etcdmon::app {

namespace {

constexpr const char* kLastBenchmarkKey = "last_benchmark";

// 0: unknown, so the event log decides.
std::uint64_t load_last_benchmark(store::StateStore& store) {
  const auto records = store.load(store::Kind::kMonitor);
  if (!records) return 0;
  const auto saved = std::ranges::find(*records, kLastBenchmarkKey, &store::Record::key);
  return saved == records->end() ? 0 : parse_integer<std::uint64_t>(saved->body).value_or(0);
}

}  // namespace

Benchmarks::Benchmarks(Parts parts)
    : parts_(std::move(parts)),
      runner_(parts_.executor,
              {.program = parts_.program,
               .settings = parts_.settings.benchmark,
               .history = parts_.history,
               .host = *this},
              parts_.logger),
      schedule_(parts_.executor,
                {.runner = runner_,
                 .history = parts_.history,
                 .settings = parts_.settings.benchmark,
                 .views = parts_.clusters,
                 .host = *this},
                parts_.logger) {}

void Benchmarks::start() {
  runner_.start(load_last_benchmark(parts_.state.store()));
  schedule_.start();
}

Task<> Benchmarks::stop() {
  co_await schedule_.stop();
  co_await runner_.stop();
}

Result<std::string> Benchmarks::configuration(const std::string& cluster) const {
  // Two benchmarks at once would overload the cluster.
  if (auto obstacle = parts_.state.fleet_obstacle(); !obstacle.empty())
    return Error{ErrorCode::kUnavailable, std::move(obstacle), Cause::kLocal};
  return child_configuration(parts_.settings, cluster);
}

std::vector<std::pair<std::string, std::chrono::milliseconds>> Benchmarks::intervals() const {
  return benchmark_intervals(parts_.settings);
}

void Benchmarks::on_started(const benchmarks::BenchmarkRun& run) {
  parts_.state.writer().add(
      store::Change{.put = {{store::Kind::kMonitor, kLastBenchmarkKey, run.id}}});
  if (auto* const monitor = parts_.clusters.find(run.parameters.cluster))
    monitor->set_own_work(alert::OwnWork::kBenchmark, true);
  parts_.notifications.send({.cluster = run.parameters.cluster,
                             .kind = "benchmark_started",
                             .subject = {},
                             .text = fmt::format("started benchmark {}{}", run.id,
                                                 run.parameters.scheduled ? " as scheduled" : ""),
                             .at = run.started});
}

Task<> Benchmarks::on_ended(benchmarks::BenchmarkRun& run) {
  if (auto* const monitor = parts_.clusters.find(run.parameters.cluster))
    monitor->set_own_work(alert::OwnWork::kBenchmark, false);
  return schedule_.on_ended(run);
}

void Benchmarks::set_trend(const std::string& cluster, std::optional<alert::BenchmarkTrend> trend) {
  if (auto* const monitor = parts_.clusters.find(cluster)) monitor->set_benchmark(std::move(trend));
}

}  // namespace etcdmon::app

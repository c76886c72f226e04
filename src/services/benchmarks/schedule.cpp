#include "benchmarks/schedule.hpp"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/units.hpp"
#include "benchmarks/records.hpp"
#include "os/machine.hpp"

namespace etcdmon::benchmarks {

namespace {

using namespace std::chrono_literals;
namespace report = bench::report;

constexpr auto kCheckInterval = 5s;
constexpr std::chrono::milliseconds kRetryAfterFailure = 1h;
constexpr std::chrono::milliseconds kConfirmAfter = 10min;
constexpr auto kWarmUp = "5s";
// The keys are written and deleted at the rate of the run: few, to keep that short.
constexpr auto kKeySpace = "1000";
// Regressed runs do not count as a baseline, so keep twice as many as a comparison needs.
constexpr std::size_t kKeptRuns = 2 * (report::Trend::kMaxRuns + report::Trend::kConfirmedAfter);
// The event log also holds the runs that users started.
constexpr std::size_t kLoadedEvents = 5 * kKeptRuns;
constexpr double kTrendMargin = 0.05;

std::string change_text(const report::ComparedValue& value) {
  return fmt::format("{} {:.2f} {}, was {:.2f} {}", value.name, value.after, value.unit,
                     value.before, value.unit);
}

std::optional<alert::BenchmarkTrend> to_alert_input(const report::Trend& trend) {
  if (!trend.newest) return std::nullopt;
  const auto worst = report::largest_regression(*trend.newest);
  if (!trend.is_regression() || worst.value == nullptr) return alert::BenchmarkTrend{};
  return alert::BenchmarkTrend{100 * worst.share, change_text(*worst.value)};
}

}  // namespace

WallTime next_benchmark(std::chrono::milliseconds interval,
                        const std::optional<LastBenchmark>& last, WallTime now) {
  // `began` is in the future if the wall clock was set back.
  if (!last || last->began > now) return now;
  if (!last->finished) return last->began + std::min(interval, kRetryAfterFailure);
  return last->began + (last->needs_confirmation ? std::min(interval, kConfirmAfter) : interval);
}

BenchmarkSchedule::BenchmarkSchedule(Executor executor, Parts parts, const Logger& logger)
    : parts_(parts),
      logger_(logger),
      pool_({.name = "benchmarks", .threads = 1}),
      scope_(executor, logger) {}

void BenchmarkSchedule::start() {
  scope_.spawn("scheduled benchmarks", run());
}

Task<> BenchmarkSchedule::stop() {
  co_await scope_.close();
  co_await pool_.close(std::chrono::steady_clock::now() + 500ms);
}

Task<> BenchmarkSchedule::run() {
  while (true) {
    const auto now = SystemClock{}.now().wall;
    co_await check(now);
    co_await async::sleep_until_tick(kCheckInterval);
  }
}

Task<> BenchmarkSchedule::check(WallTime now) {
  const auto intervals = parts_.host.intervals();
  for (const auto& [cluster, interval] : intervals) {
    if (interval == 0ms) {
      if (past_.erase(cluster) > 0) parts_.host.set_trend(cluster, std::nullopt);
      continue;
    }
    if (!past_.contains(cluster)) co_await load_past(cluster);
    const auto past = past_.find(cluster);
    if (past == past_.end()) continue;
    if (next_benchmark(interval, past->second.last, now) <= now && is_healthy(cluster))
      start_benchmark(cluster, now);
  }
}

bool BenchmarkSchedule::is_healthy(const std::string& cluster) const {
  const auto view = parts_.views.view(cluster);
  return view && view->assessment.healthy.value_or(false);
}

void BenchmarkSchedule::start_benchmark(const std::string& cluster, WallTime now) {
  const auto& settings = parts_.settings;
  BenchmarkParameters parameters{
      .cluster = cluster,
      .workload = settings.type,
      .flags = {{"duration", format_duration(settings.duration)},
                {"warm-up", kWarmUp},
                {"key-space", kKeySpace},
                {"rate", fmt::format("{}", settings.rate)},
                // A prefix of its own, so that the keys of a killed run can be deleted.
                {"prefix", fmt::format("/etcd-monitor/scheduled-bench/{}/", os::host_name())},
                {"clear-prefix", "true"}},
      .scheduled = true};
  const auto started = parts_.runner.start(std::move(parameters));
  // kAlreadyExists: another benchmark is running, and this one stays due.
  if (started || started.error().code == ErrorCode::kAlreadyExists) return;
  past_[cluster].last = LastBenchmark{.began = now};
  logger_.warn("a scheduled benchmark could not be started",
               {{"cluster", cluster}, {"why", started.error().message}});
}

Task<> BenchmarkSchedule::load_past(const std::string& cluster) {
  store::EventQuery query{.clusters = {cluster},
                          .types = {std::string(store::kBenchmarkEnded)},
                          .limit = kLoadedEvents,
                          .max_detail = 2 * kMaxStoredBenchmark};
  const auto page = co_await parts_.history.events(std::move(query));
  // Without the event log the time of the last run is unknown: retry at the next check.
  if (!page.missing.empty()) co_return;
  auto& past = past_[cluster];
  for (const auto& event : std::views::reverse(page.events)) {
    const auto run = parse_benchmark(event);
    if (run && run->parameters.scheduled) add(past, *run);
    co_await async::yield();
  }
  co_await update_trend(cluster);
}

void BenchmarkSchedule::add(Past& past, const BenchmarkRun& run) {
  past.last =
      LastBenchmark{.began = run.started, .finished = run.state == BenchmarkRun::State::kFinished};
  auto past_run = to_past_run(run);
  if (!past_run) return;
  past.runs.push_back(*std::move(past_run));
  if (past.runs.size() > kKeptRuns) past.runs.pop_front();
}

Task<std::optional<report::Trend>> BenchmarkSchedule::update_trend(const std::string& cluster) {
  const auto& runs = past_[cluster].runs;
  auto job = [runs = std::vector(runs.begin(), runs.end())] {
    return report::trend_of(runs, kTrendMargin);
  };
  auto trend = co_await pool_.run(std::move(job));
  if (!trend) co_return std::nullopt;
  auto& last = past_[cluster].last;
  if (last)
    last->needs_confirmation = trend->consecutive_regressions > 0 && !trend->is_regression();
  parts_.host.set_trend(cluster, to_alert_input(*trend));
  co_return *std::move(trend);
}

Task<> BenchmarkSchedule::on_ended(BenchmarkRun& run) {
  const auto& cluster = run.parameters.cluster;
  if (!run.parameters.scheduled || !past_.contains(cluster)) co_return;
  add(past_[cluster], run);
  using State = BenchmarkRun::State;
  if (run.state == State::kCancelled) co_return;
  if (run.state != State::kFinished) {
    logger_.warn("a scheduled benchmark did not finish",
                 {{"cluster", cluster}, {"state", name_of(run.state)}, {"why", run.error}});
    co_return;
  }
  const auto trend = co_await update_trend(cluster);
  if (!trend || !trend->newest || trend->newest->after != std::vector{to_rfc3339(run.started)})
    co_return;
  run.verdict = name_of(trend->newest->change);
  run.comparison = report::json(*trend->newest);
}

}  // namespace etcdmon::benchmarks

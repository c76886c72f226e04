#include "benchmarks/schedule.hpp"

#include <atomic>
#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bench/report/formats.hpp"
#include "bench/report/testing/records.hpp"
#include "benchmarks/records.hpp"
#include "interfaces/testing/fake_views.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::benchmarks {
namespace {

using namespace std::chrono_literals;
using State = BenchmarkRun::State;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

constexpr WallTime kFirstBenchmark{1'760'000'000s};

TEST(NextBenchmark, Table) {
  const LastBenchmark good{.began = kFirstBenchmark, .finished = true};
  const LastBenchmark refused{.began = kFirstBenchmark};
  const LastBenchmark unconfirmed{
      .began = kFirstBenchmark, .finished = true, .needs_confirmation = true};
  const struct {
    const char* about;
    std::chrono::milliseconds interval;
    std::optional<LastBenchmark> last;
    WallTime now;
    WallTime next;
  } cases[] = {
      {"first benchmark", 24h, {}, kFirstBenchmark, kFirstBenchmark},
      {"one interval after the last", 24h, good, kFirstBenchmark + 1h, kFirstBenchmark + 24h},
      {"a refused benchmark is repeated after an hour", 24h, refused, kFirstBenchmark + 1min,
       kFirstBenchmark + 1h},
      {"an interval below an hour applies to refused ones too", 30min, refused,
       kFirstBenchmark + 1min, kFirstBenchmark + 30min},
      {"a regression is confirmed after ten minutes", 24h, unconfirmed, kFirstBenchmark + 1min,
       kFirstBenchmark + 10min},
      {"the wall clock was set back", 24h, good, kFirstBenchmark - 1h, kFirstBenchmark - 1h}};
  for (const auto& each : cases)
    EXPECT_EQ(next_benchmark(each.interval, each.last, each.now), each.next) << each.about;
}

class BenchmarkRunnerFake final : public BenchmarkRunner {
 public:
  Result<std::string> start(BenchmarkParameters parameters) override {
    if (busy) return Error{ErrorCode::kAlreadyExists, "one is running"};
    busy = true;
    orders.push_back(std::move(parameters));
    return std::string("1");
  }
  std::vector<const BenchmarkRun*> runs() const override { return {}; }
  Task<Result<BenchmarkRun>> find_recorded(std::string /*id*/) override {
    co_return Error{ErrorCode::kNotFound, "there is none"};
  }
  void cancel(std::string_view /*id*/) override {}

  std::vector<BenchmarkParameters> orders;
  bool busy = false;
};

struct BenchmarkHostFake final : BenchmarkHost {
  Result<std::string> configuration(const std::string& /*cluster*/) const override { return {}; }
  std::vector<std::pair<std::string, std::chrono::milliseconds>> intervals() const override {
    return every;
  }
  void on_started(const BenchmarkRun& /*run*/) override {}
  Task<> on_ended(BenchmarkRun& /*run*/) override { co_return; }
  void set_trend(const std::string& cluster, std::optional<alert::BenchmarkTrend> trend) override {
    trends[cluster] = std::move(trend);
  }

  std::vector<std::pair<std::string, std::chrono::milliseconds>> every = {{"prod", 24h},
                                                                          {"test", 0ms}};
  std::map<std::string, std::optional<alert::BenchmarkTrend>> trends;
};

class UnavailableHistory final : public store::HistoryBackend {
 public:
  Result<void> write(std::span<const store::MetricsRow> /*rows*/) override { return {}; }
  Result<store::MetricsResult> query(const store::MetricsQuery& /*range*/) override {
    return store::MetricsResult{};
  }
  Result<void> write_events(std::span<const store::EventLogEntry> /*events*/) override {
    return {};
  }
  Result<std::vector<store::EventLogEntry>> events(const store::EventQuery& /*query*/) override {
    if (unavailable) return Error{ErrorCode::kUnavailable, "unavailable"};
    return std::vector<store::EventLogEntry>();
  }
  Result<bool> maintain(WallTime /*now*/, const store::HistoryRetention& /*retention*/) override {
    return false;
  }
  store::HistoryStatus status() const override { return {}; }

  std::atomic<bool> unavailable = true;
};

// 30 seconds with a P50 of about `latency` ms, which varies slightly by second and day.
std::string benchmark_result_of(double latency, int day) {
  auto record = bench::report::test::example_record();
  record.open_loop = true;
  record.result.seconds.clear();
  for (int i = 0; i < 30; ++i) {
    const auto p50 = static_cast<std::uint64_t>(latency * (1e6 + 1e4 * ((i * 7 + day * 3) % 10)));
    record.result.seconds.push_back({.at = std::chrono::seconds(i),
                                     .length = 1s,
                                     .succeeded = 200,
                                     .p50 = p50,
                                     .p99 = 2 * p50,
                                     .max = 3 * p50});
  }
  return bench::report::json(record);
}

struct BenchmarkScheduleTest : testing::Test {
  BenchmarkScheduleTest() { set_healthy(true); }
  ~BenchmarkScheduleTest() override { run(schedule.stop()); }

  void run(Task<> task) {
    const auto done = [](Task<> inner) -> Task<bool> {
      co_await std::move(inner);
      co_return true;
    };
    net::test::run(loop, done(std::move(task)));
  }
  void check(WallTime now) { run(schedule.check(now)); }
  void set_healthy(bool healthy) {
    model::ClusterView view;
    view.assessment.healthy = healthy;
    views.names = {"prod"};
    views.newest = {std::make_shared<const model::ClusterView>(std::move(view))};
  }

  // As the runner does it when the child process has ended.
  BenchmarkRun end(std::size_t parameters, WallTime began, double latency) {
    BenchmarkRun ended{.id = "1",
                       .parameters = runner.orders.at(parameters),
                       .state = latency > 0 ? State::kFinished : State::kFailed,
                       .started = began,
                       .ended = began + 35s};
    if (latency > 0) ended.result = benchmark_result_of(latency, static_cast<int>(parameters));
    runner.busy = false;
    run(schedule.on_ended(ended));
    history.record(to_event(ended));
    return ended;
  }

  bench::BenchmarkSettings settings;
  Loop loop;
  BenchmarkRunnerFake runner;
  interfaces::test::FakeViews views;
  BenchmarkHostFake host;
  std::map<std::string, std::optional<alert::BenchmarkTrend>>& trends = host.trends;
  store::HistoryStore history{nullptr, {}, Logger{}};
  BenchmarkSchedule::Parts parts{
      .runner = runner, .history = history, .settings = settings, .views = views, .host = host};
  BenchmarkSchedule schedule{loop.get_executor(), parts, Logger{}};
};

TEST_F(BenchmarkScheduleTest, StartsWhatIsDue) {
  set_healthy(false);
  check(kFirstBenchmark);
  EXPECT_TRUE(runner.orders.empty()) << "an unhealthy cluster gets no load";
  set_healthy(true);
  check(kFirstBenchmark);
  ASSERT_EQ(runner.orders.size(), 1U);
  EXPECT_EQ(runner.orders[0].cluster, "prod");
  EXPECT_EQ(runner.orders[0].workload, "mixed");
  EXPECT_TRUE(runner.orders[0].scheduled);
  EXPECT_THAT(
      runner.orders[0].flags,
      ElementsAre(Pair("duration", "1m"), Pair("warm-up", "5s"), Pair("key-space", "1000"),
                  Pair("rate", "200"), Pair("prefix", testing::_), Pair("clear-prefix", "true")));
  check(kFirstBenchmark + 5s);
  end(0, kFirstBenchmark, 0);
  check(kFirstBenchmark + 59min);
  EXPECT_EQ(runner.orders.size(), 1U);
  check(kFirstBenchmark + 1h);
  ASSERT_EQ(runner.orders.size(), 2U) << "a failed benchmark is repeated after an hour";
  end(1, kFirstBenchmark + 1h, 4);
  check(kFirstBenchmark + 24h);
  EXPECT_EQ(runner.orders.size(), 2U);
  check(kFirstBenchmark + 25h);
  EXPECT_EQ(runner.orders.size(), 3U);
}

TEST_F(BenchmarkScheduleTest, WaitsForTheEventLog) {
  const auto backend = std::make_shared<UnavailableHistory>();
  store::HistoryStore log(backend, {}, Logger{});
  BenchmarkSchedule restarted(
      loop.get_executor(),
      {.runner = runner, .history = log, .settings = settings, .views = views, .host = host},
      Logger{});
  run(restarted.check(kFirstBenchmark));
  EXPECT_TRUE(runner.orders.empty());
  backend->unavailable = false;
  run(restarted.check(kFirstBenchmark + 5s));
  EXPECT_EQ(runner.orders.size(), 1U);
  run(restarted.stop());
  EXPECT_TRUE(net::test::run(loop, log.close(std::chrono::steady_clock::now() + 5s)));
}

TEST_F(BenchmarkScheduleTest, ReportsTwoRegressionsInARow) {
  auto now = kFirstBenchmark;
  BenchmarkRun last;
  const auto next = [&](double latency, Duration after = 24h) {
    now += after;
    check(now);
    last = end(runner.orders.size() - 1, now, latency);
  };
  for (int i = 0; i < 3; ++i) next(4);
  EXPECT_FALSE(trends["prod"]) << "too few runs to compare with";
  next(4);
  EXPECT_EQ(trends["prod"], alert::BenchmarkTrend{});
  EXPECT_EQ(last.verdict, "no difference");
  next(6);
  EXPECT_EQ(last.verdict, "worse");
  EXPECT_THAT(last.comparison, HasSubstr("\"verdict\": \"worse\""));
  EXPECT_EQ(trends["prod"], alert::BenchmarkTrend{}) << "one regression is not confirmed yet";
  next(6, 10min);
  ASSERT_TRUE(trends["prod"]);
  EXPECT_NEAR(trends["prod"]->worse_percent, 50, 3);
  EXPECT_THAT(trends["prod"]->what, AllOf(HasSubstr(" ms, was "), HasSubstr("P")));

  // After a restart, the runs come from the event log.
  trends.clear();
  BenchmarkSchedule restarted(loop.get_executor(), parts, Logger{});
  run(restarted.check(now + 1min));
  EXPECT_FALSE(runner.busy) << "a day has not passed";
  ASSERT_TRUE(trends["prod"]);
  EXPECT_NEAR(trends["prod"]->worse_percent, 50, 3);
  run(restarted.stop());

  next(4);
  EXPECT_EQ(trends["prod"], alert::BenchmarkTrend{}) << "recovered";
  host.every.front().second = 0ms;
  check(now + 48h);
  EXPECT_FALSE(trends["prod"]) << "scheduled benchmarks are off";
  EXPECT_FALSE(runner.busy);
}

}  // namespace
}  // namespace etcdmon::benchmarks

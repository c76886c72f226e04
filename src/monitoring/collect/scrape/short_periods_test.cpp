#include "collect/scrape/short_periods.hpp"

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "collect/scrape/member_metrics.hpp"
#include "collect/scrape/test_clock.hpp"
#include "model/periods.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Period;

// A member that counts Puts as etcd does with --metrics=extensive.
class CountingMember {
 public:
  explicit CountingMember(const std::string& code = "OK") : ended_{{"OK", 0}, {code, 0}} {
    scrape(0s);
  }

  void puts(int count, const std::string& code = "OK", bool is_slow = false) {
    ended_.at(code) += count;
    all_ += count;
    if (!is_slow) fast_ += count;
  }
  void scrape(Duration after = 10s, std::string page = {}) {
    const char* const labels =
        R"(grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary")";
    page += fmt::format("grpc_server_started_total{{{}}} {}\n", labels, all_);
    for (const auto& [code, count] : ended_)
      page +=
          fmt::format("grpc_server_handled_total{{grpc_code=\"{}\",{}}} {}\n", code, labels, count);
    for (const auto& [bound, count] :
         {std::pair("0.005", fast_), {"5", fast_}, {"10", all_}, {"+Inf", all_}})
      page += fmt::format("grpc_server_handling_seconds_bucket{{{},le=\"{}\"}} {}\n", labels, bound,
                          count);
    wait(after);
    metrics_.on_scrape_start();
    EXPECT_TRUE(metrics_.on_page(page, now(), WallTime{} + elapsed_, 1ms));
  }
  void wait(Duration time) { elapsed_ += time; }

  SteadyTime now() const { return test::at(elapsed_); }
  MemberMetrics& metrics() { return metrics_; }
  std::optional<double> get(Period period, Metric metric) const {
    return model::value_in(period, metrics_.view({now(), WallTime{} + elapsed_}, {}), metric);
  }

 private:
  MemberMetrics metrics_;
  std::map<std::string, int> ended_;
  int all_ = 0;
  int fast_ = 0;
  Duration elapsed_{0};
};

TEST(ShortPeriods, ABurstHasItsHeightAndLength) {
  CountingMember member;
  for (int i = 0; i < 30; ++i) member.scrape();
  for (const auto& [rate, now, for_rules] :
       std::vector<std::tuple<int, double, double>>{{300, 100, 10},
                                                    {300, 200, 20},
                                                    {300, 300, 30},
                                                    {0, 200, 30},
                                                    {0, 100, 30},
                                                    {0, 0, 30}}) {
    member.puts(10 * rate);
    member.scrape();
    EXPECT_EQ(member.get(Period::kLastInterval, Metric::kRequestRate), rate);
    EXPECT_EQ(member.get(Period::kNow, Metric::kRequestRate), now);
    EXPECT_EQ(member.get(Period::kRules, Metric::kRequestRate), for_rules);
  }
}

TEST(ShortPeriods, AdditionalScrapesDoNotShortenAPeriod) {
  CountingMember member;
  member.puts(300);
  for (int i = 0; i < 15; ++i) member.scrape(2s);
  EXPECT_EQ(member.get(Period::kNow, Metric::kRequestRate), 10);
  EXPECT_EQ(member.get(Period::kLastInterval, Metric::kRequestRate), 0);
}

TEST(ShortPeriods, AnIntervalWithoutAPageHasNoRate) {
  CountingMember member;
  member.puts(100);
  member.scrape();
  member.wait(16s);
  EXPECT_EQ(member.get(Period::kLastInterval, Metric::kRequestRate), std::nullopt);
  EXPECT_EQ(member.get(Period::kNow, Metric::kRequestRate), 10);
  member.wait(20s);
  EXPECT_EQ(member.get(Period::kNow, Metric::kRequestRate), std::nullopt);
  member.puts(800);
  member.scrape(4s);
  EXPECT_EQ(member.get(Period::kNow, Metric::kRequestRate), 20);
}

TEST(ShortPeriods, RulesCountTheSameFailures) {
  for (const auto& [code, ratio] :
       std::vector<std::pair<std::string, double>>{{"Canceled", 0.25},
                                                   {"Unavailable", 0.25},
                                                   {"DeadlineExceeded", 0.25},
                                                   {"NotFound", 0}}) {
    CountingMember member(code);
    member.puts(30);
    member.puts(10, code);
    member.scrape();
    EXPECT_EQ(member.get(Period::kNow, Metric::kErrorRatio), ratio) << code;
    EXPECT_EQ(member.get(Period::kRules, Metric::kErrorRatio), ratio) << code;
  }
}

TEST(ShortPeriods, TheMonitorsRequestsAreLeftOut) {
  constexpr std::string_view kPath = "/etcdserverpb.KV/Put";
  for (const int clients : {0, 10}) {
    CountingMember member("Canceled");
    auto& own = *member.metrics().own_requests();
    for (int i = 0; i < 4; ++i) own.on_started(kPath);
    own.on_ended(kPath, true, std::nullopt);
    own.on_ended(kPath, true, ErrorCode::kDeadlineExceeded);
    own.on_ended(kPath, false, ErrorCode::kUnavailable);
    member.puts(1 + clients);
    member.puts(2, "Canceled");  // the monitor does not know yet that the fourth has failed
    member.scrape();
    EXPECT_EQ(member.get(Period::kNow, Metric::kWriteRequestRate), clients / 10.0);
    EXPECT_EQ(member.get(Period::kNow, Metric::kErrorRatio), 0);
    EXPECT_EQ(member.get(Period::kLastInterval, Metric::kErrorRatio).has_value(), clients > 0);
  }
}

TEST(ShortPeriods, AllQuantilesShareSixIntervals) {
  CountingMember member;
  member.puts(100'000);
  for (int i = 1; i <= 7; ++i) {
    member.puts(10, "OK", true);
    member.scrape();
    for (const auto metric : {Metric::kServerWriteP50, Metric::kServerWriteP99}) {
      EXPECT_EQ(member.get(Period::kNow, metric) > 5.0, i == 7) << i;
      EXPECT_EQ(member.get(Period::kLastInterval, metric) > 5.0, i > 1) << i;
    }
  }
}

TEST(ShortPeriods, AFailedRequestIsSlowOrHasNoLatency) {
  for (const bool is_slow : {false, true}) {
    CountingMember member("Unavailable");
    member.puts(100, "Unavailable", is_slow);
    member.scrape();
    EXPECT_EQ(member.get(Period::kNow, Metric::kServerWriteP50),
              is_slow ? std::optional(7.5) : std::nullopt);
  }
}

TEST(ShortPeriods, PercentilesNeedEnoughProbesOrAStall) {
  struct Case {
    int fast;  // probes of 2 ms
    int slow;
    Duration took;  // by the slow ones
    double p95;     // 0: unknown
    double p99;
  };
  for (const auto& row : std::vector<Case>{{9, 1, 200ms, 0, 0},
                                           {18, 2, 200ms, 0.2, 0},
                                           {108, 12, 200ms, 0.2, 0.2},
                                           {119, 1, 200ms, 0.002, 0.002},
                                           {3, 1, 2s, 2, 2},
                                           {39, 1, 5s, 0.002, 5}}) {
    CountingMember member;
    for (int i = 0; i < row.fast + row.slow; ++i)
      member.metrics().on_sample(ProbeKind::kWrite, i < row.fast ? 2ms : row.took, member.now());
    for (const auto period : {Period::kNow, Period::kLastInterval}) {
      EXPECT_EQ(member.get(period, Metric::kProbeWriteSamples), row.fast + row.slow);
      EXPECT_NEAR(member.get(period, Metric::kProbeWriteP50).value_or(0), 0.002, 1e-4);
      EXPECT_NEAR(member.get(period, Metric::kProbeWriteP95).value_or(0), row.p95, row.p95 / 100);
      EXPECT_NEAR(member.get(period, Metric::kProbeWriteP99).value_or(0), row.p99, row.p99 / 100);
    }
  }
}

TEST(ShortPeriods, TheHistoryHasThePercentilesThatTheWindowHas) {
  CountingMember member;
  for (int i = 0; i < 60; ++i) {
    member.wait(1s);
    member.metrics().on_sample(ProbeKind::kLinearizableRead, i < 10 ? 5s : 2ms, member.now());
    member.metrics().on_sample(ProbeKind::kLinearizableRead, 2ms, member.now());
  }
  EXPECT_NEAR(member.get(Period::kNow, Metric::kProbeReadP99).value_or(0), 5, 0.05);
  EXPECT_NEAR(member.get(Period::kLastInterval, Metric::kProbeReadP99).value_or(0), 0.002, 1e-4);
}

TEST(ShortPeriods, ALateRowOfTheHistoryStillHasAStall) {
  CountingMember member;
  member.metrics().on_sample(ProbeKind::kLinearizableRead, 5s, member.now());
  for (const auto& [wait, has_stall] : {std::pair(11s, true), {2s, false}}) {
    member.wait(wait);
    member.metrics().on_sample(ProbeKind::kLinearizableRead, 2ms, member.now());
    EXPECT_EQ(member.get(Period::kLastInterval, Metric::kProbeReadP99) > 1.0, has_stall);
  }
}

TEST(ShortPeriods, TheWindowOfAQuietMemberGrowsToHoldAP99) {
  CountingMember member;
  const auto read = [&member](int count, Duration gap, Duration took = 2ms) {
    for (int i = 0; i < count; ++i) {
      member.wait(gap);
      member.metrics().on_sample(ProbeKind::kLinearizableRead, took, member.now());
    }
    return member.metrics().view({member.now(), {}}, {}).latencies.front().window;
  };
  const auto needs_samples = [&member] { return member.metrics().needs_samples(member.now()); };
  EXPECT_EQ(read(50, 500ms), 1min);
  EXPECT_TRUE(needs_samples());
  EXPECT_EQ(read(50, 500ms), 1min);
  EXPECT_FALSE(needs_samples());
  EXPECT_EQ(read(200, 5s), 9min);
  EXPECT_NEAR(member.get(Period::kNow, Metric::kProbeReadP99).value_or(0), 0.002, 1e-4);

  EXPECT_EQ(read(5, 500ms, 300ms), 8min);
  EXPECT_TRUE(needs_samples());
  EXPECT_NEAR(member.get(Period::kNow, Metric::kProbeReadP99).value_or(0), 0.3, 0.003);
  EXPECT_EQ(read(13, 5s), 1min) << "the slow time is over";
  EXPECT_FALSE(needs_samples());

  member.scrape();
  member.puts(1'000);
  member.scrape();
  EXPECT_TRUE(needs_samples());
}

TEST(ShortPeriods, FollowASlowerPace) {
  CountingMember member;
  member.metrics().set_options({.page_stale_after = 210s, .scrape_interval = 60s});
  member.puts(600);
  member.scrape(60s);
  member.wait(55s);
  for (const auto period : {Period::kNow, Period::kLastInterval})
    EXPECT_EQ(member.get(period, Metric::kRequestRate), 10);
}

TEST(ShortPeriods, RulesDoNotReadAdditionalProbes) {
  CountingMember member;
  member.metrics().on_probe(ProbeKind::kLinearizableRead, 2ms, member.now());
  for (int i = 0; i < 120; ++i)
    member.metrics().on_sample(ProbeKind::kLinearizableRead, 5s, member.now());
  EXPECT_EQ(member.get(Period::kNow, Metric::kProbeReadSamples), 121);
  EXPECT_NEAR(member.get(Period::kRules, Metric::kProbeReadP50).value_or(0), 0.002, 1e-4);
  EXPECT_EQ(member.get(Period::kRules, Metric::kProbeReadP99), std::nullopt);
  EXPECT_FALSE(member.metrics().needs_another_read(member.now() - 5s, member.now()));
}

TEST(ShortPeriods, AProbeCountsUntilTheNextOneFails) {
  CountingMember member;
  member.metrics().on_probe(ProbeKind::kWrite, 2ms, member.now());
  member.wait(18s);
  for (const auto period : {Period::kNow, Period::kLastInterval})
    EXPECT_NEAR(member.get(period, Metric::kProbeWriteP50).value_or(0), 0.002, 1e-4);
  member.metrics().on_failed_probe(ProbeKind::kWrite);
  for (const auto period : {Period::kNow, Period::kLastInterval})
    EXPECT_EQ(member.get(period, Metric::kProbeWriteP50), std::nullopt);
}

}  // namespace
}  // namespace etcdmon::collect

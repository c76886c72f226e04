#include "insight/forecast/cluster_past.hpp"

#include <algorithm>
#include <utility>

#include <gtest/gtest.h>

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using model::Metric;

constexpr WallTime kThen{std::chrono::sys_days(std::chrono::year(2026) / 1 / 5)};
constexpr WallTime kNow = kThen + 20 * 24h;

model::ClusterView view_at(WallTime at, const std::vector<std::pair<Metric, double>>& values) {
  model::ClusterView view;
  view.assessment.at.wall = at;
  for (const std::uint64_t id : {1U, 2U}) {
    model::MemberFacts facts;
    facts.entry.id = MemberId{id};
    facts.entry.name = "m" + std::to_string(id);
    view.observation.members.push_back(facts);
    auto& member = view.members.emplace_back();
    member.values.set(Metric::kProcessStartTime, 1);
    for (const auto& [metric, value] : values)
      member.values.set(metric, value * static_cast<double>(id));
  }
  return view;
}

// One value an hour of m1 and m2, of which m2 has twice as much.
template <class F>
store::MetricsResult stored(const F& value) {
  store::MetricsResult result;
  for (const std::uint64_t id : {1U, 2U}) {
    auto& series = result.series.emplace_back();
    series.member = MemberId{id};
    for (int hour = 0; hour < 20 * 24; ++hour) {
      const double one = value(hour) * static_cast<double>(id);
      series.points.push_back({.at = kThen + hour * 1h,
                               .min = one,
                               .max = one,
                               .average = one,
                               .last = one,
                               .count = 1});
    }
  }
  return result;
}

double days_until(std::optional<WallTime> at) {
  return at ? std::chrono::duration<double>(*at - kNow) / 24h : -1;
}

TEST(ClusterPast, ForecastsFromTheStoredHistory) {
  ClusterPast past;
  past.add(view_at(kNow, {{Metric::kDbSize, 480},
                          {Metric::kDbQuota, 480 + 240},
                          {Metric::kOpenFds, 100 + 240},
                          {Metric::kMaxFds, 100 + 480}}));
  EXPECT_FALSE(past.forecast(MemberId{1}).db_full);

  // The process was started again after ten days, and its open files grow since each start.
  past.add_older({.db_size = stored([](int hour) { return 1.0 * hour; }),
                  .open_fds = stored([](int hour) { return 100.0 + hour % 240; }),
                  .start_time = stored([](int hour) { return hour < 240 ? 0.5 : 1; })});
  const auto forecasts = first_of(past.forecast(MemberId{1}), past.forecast(MemberId{2}));
  ASSERT_TRUE(forecasts.db_full);
  EXPECT_NEAR(days_until(forecasts.db_full->expected), 10, 0.5);
  EXPECT_GE(forecasts.db_full->based_on, 19 * 24h);
  ASSERT_TRUE(forecasts.fd_limit);
  EXPECT_NEAR(days_until(forecasts.fd_limit->expected), 10, 0.5);
  EXPECT_FALSE(forecasts.disk_full);
}

TEST(ClusterPast, DoesNotContinueABurstThatWasCompacted) {
  const struct {
    int minutes;
    bool is_compacted;
  } table[] = {{12, true}, {30, true}, {180, true}, {12, false}, {30, false}};
  for (const auto& [minutes, is_compacted] : table) {
    ClusterPast past;
    for (int minute = 0; minute <= minutes; ++minute) {
      const double size = minute < 5 ? 1e6 : 30e6;
      past.add(view_at(kNow + minute * 1min,
                       {{Metric::kDbSize, size},
                        {Metric::kDbSizeInUse, is_compacted && minute >= 7 ? 1e6 : size},
                        {Metric::kDbQuota, 67e6}}));
    }
    const auto full = past.forecast(MemberId{1}).db_full;
    const bool is_soon = full && full->earliest && *full->earliest < kNow + minutes * 1min + 4h;
    EXPECT_EQ(is_soon, !is_compacted) << minutes;
  }
}

TEST(ClusterPast, ForgetsTheGrowthThatFilledARepairedDatabase) {
  // Quiet for three hours, full within ten minutes, and repaired five minutes later.
  constexpr int kRepaired = 195;
  ClusterPast past;
  for (int minute = 0; minute <= kRepaired + 20; ++minute) {
    const double size = minute < kRepaired ? 1e6 + 6.6e6 * std::clamp(minute - 180, 0, 10) : 1e6;
    auto view =
        view_at(kNow + minute * 1min,
                {{Metric::kDbSize, size}, {Metric::kDbSizeInUse, size}, {Metric::kDbQuota, 67e6}});
    if (size > 66e6) view.assessment.verdicts.emplace_back().check = model::Check::kAlarmNospace;
    EXPECT_EQ(past.forget_if_repaired(view), minute == kRepaired) << minute;
    past.add(view);
    const auto full = past.forecast(MemberId{1}).db_full;
    EXPECT_FALSE(minute >= kRepaired && full && full->earliest) << minute;
  }
  EXPECT_TRUE(past.forecast(MemberId{1}).db_full);
}

TEST(ClusterPast, IgnoresTheStoredSizesBeforeARepair) {
  ClusterPast past;
  past.add(view_at(kNow, {{Metric::kDbSize, 10}, {Metric::kDbQuota, 400}}));
  past.add_older({.db_size = stored([](int hour) { return hour <= 400 ? 1.0 * hour : 10; })});
  const auto full = past.forecast(MemberId{1}).db_full.value();
  EXPECT_FALSE(full.earliest);
  EXPECT_LT(full.based_on, 80h);
}

TEST(ClusterPast, ForecastsNothingForAMemberThatStoppedAnswering) {
  ClusterPast past;
  const auto full = [&past] { return past.forecast(MemberId{1}).db_full.has_value(); };
  auto at = kNow;
  for (int minute = 0; minute <= 30; ++minute, at += 1min)
    past.add(view_at(at, {{Metric::kDbSize, 100 + minute}, {Metric::kDbQuota, 200}}));
  EXPECT_TRUE(full());
  auto silent = view_at(at + 1h, {});
  for (auto& member : silent.members) member.values = {};
  past.add(silent);
  EXPECT_FALSE(full());
}

TEST(ClusterPast, ForecastsNothingFromValuesOfTheFuture) {
  ClusterPast past;
  for (int minute = 0; minute <= 30; ++minute) {
    const auto at = kNow + minute * 1min;
    past.add(view_at(at, {{Metric::kDbSize, 100 + minute}, {Metric::kDbQuota, 200}}));
  }
  EXPECT_TRUE(past.forecast(MemberId{1}).db_full);
  // The clock was five hours ahead.
  past.add(view_at(kNow - 5h, {{Metric::kDbSize, 131}, {Metric::kDbQuota, 200}}));
  EXPECT_FALSE(past.forecast(MemberId{1}).db_full);
}

TEST(ClusterPast, NamesTheMemberThatIsFirst) {
  const auto at = [](int days) {
    return model::Forecasts{.db_full = model::LimitForecast{.earliest = kNow + days * 24h,
                                                            .expected = kNow + days * 24h,
                                                            .member = std::to_string(days)}};
  };
  EXPECT_EQ(first_of(at(5), at(3)).db_full->member, "3");
  EXPECT_EQ(first_of(at(5), {}).db_full->member, "5");
  EXPECT_EQ(first_of({.db_full = model::LimitForecast{}}, at(5)).db_full->member, "5");
}

TEST(ClusterPast, ForgetsRemovedMembers) {
  ClusterPast past;
  auto view = view_at(kNow, {{Metric::kDbSize, 1}});
  past.add(view);
  EXPECT_EQ(past.members().size(), 2U);
  view.observation.members.pop_back();
  view.members.pop_back();
  past.add(view);
  EXPECT_EQ(past.members().size(), 1U);
}

TEST(RecentGrowth, CorrectsAForecastThatAStormHasOvertaken) {
  const struct {
    std::uint64_t per_second;
    const char* text;
  } table[] = {{0, "full in 16 minutes to 2 hours"},
               {10, "full in 16 minutes to 2 hours"},
               {100, "full in 3 minutes to 2 hours"},
               {1'500, "full within a minute"}};
  for (const auto& [per_second, text] : table) {
    RecentGrowth recent;
    // After a quiet minute, it has grown for ten seconds.
    for (std::uint64_t second = 0; second <= 70; ++second) {
      auto view = view_at(kNow - 70s + std::chrono::seconds(second), {});
      view.metrics.db_quota = 100'000;
      view.metrics.db_size = 80'000 - per_second * std::min<std::uint64_t>(10, 70 - second);
      recent.add(view);
    }
    const model::LimitForecast from_past{
        .earliest = kNow + 16min, .expected = kNow + 1h, .latest = kNow + 2h};
    EXPECT_EQ(describe(recent.correct({.db_full = from_past}).db_full.value(), kNow, "full"), text);
    EXPECT_FALSE(recent.correct({}).db_full);
  }
}

}  // namespace
}  // namespace etcdmon::insight

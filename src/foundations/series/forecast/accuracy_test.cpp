// How good forecasts are, compared with simpler ones, on simulated and recorded values.
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "series/forecast/testing/cases.hpp"

namespace etcdmon::series::forecast::test {
namespace {

using namespace std::chrono_literals;
using Hours = std::chrono::duration<double, std::ratio<3600>>;

constexpr double kNever = 1e9;  // hours

double hours_until(std::optional<Duration> time) {
  return time ? Hours(*time).count() : kNever;
}

// When the least-squares line through all values reaches the limit.
double straight_line(const ForecastCase& given) {
  double x_sum = 0;
  double y_sum = 0;
  double xx_sum = 0;
  double xy_sum = 0;
  const auto n = static_cast<double>(given.past.size());
  for (const auto& point : given.past) {
    const double x = Hours(point.at - given.past.back().at).count();
    x_sum += x;
    y_sum += point.value;
    xx_sum += x * x;
    xy_sum += x * point.value;
  }
  const double slope = (n * xy_sum - x_sum * y_sum) / (n * xx_sum - x_sum * x_sum);
  return slope > 0 ? (given.limit - (y_sum - slope * x_sum) / n) / slope : kNever;
}

// When the growth of the last hour reaches the limit.
double last_hour(const ForecastCase& given) {
  const auto& now = given.past.back();
  const auto then = std::ranges::find_if(
      given.past, [&now](const Point& point) { return now.at - point.at <= 1h; });
  const double growth = (now.value - then->value) / Hours(now.at - then->at).count();
  return growth > 0 ? (given.limit - now.value) / growth : kNever;
}

TimeToLimit forecast(const ForecastCase& given) {
  const auto time = time_to_limit(given.past, given.limit, given.drops);
  if (given.in_use.empty()) return time.value();
  return combine(time.value(),
                 time_to_limit(given.in_use, given.limit, Drops::kMayBeUsual).value());
}

class Score {
 public:
  void add(const ForecastCase& given, const TimeToLimit& time) {
    // All shorter times are 3 minutes, and all longer ones the horizon.
    const auto bounded = [horizon = Hours(time.horizon).count()](double hours) {
      return std::clamp(hours, 0.05, horizon);
    };
    const double truth = bounded(hours_until(given.truth));
    const auto wrong_by = [&](double hours) { return std::abs(std::log(bounded(hours) / truth)); };
    cases_ += 1;
    within_ +=
        truth >= bounded(hours_until(time.earliest)) && truth <= bounded(hours_until(time.latest));
    forecast_ += wrong_by(hours_until(time.expected));
    last_value_ += wrong_by(kNever);
    straight_line_ += wrong_by(straight_line(given));
    last_hour_ += wrong_by(last_hour(given));
  }

  std::string row(std::string_view name) const {
    return fmt::format("| {} | {} | {:.0f} % | {:.1f} | {:.1f} | {:.1f} | {:.0f} |\n", name, cases_,
                       100 * within(), factor(forecast_), factor(straight_line_),
                       factor(last_hour_), factor(last_value_));
  }
  double within() const { return static_cast<double>(within_) / cases_; }
  bool is_best() const { return forecast_ <= std::min({last_value_, straight_line_, last_hour_}); }

 private:
  double factor(double sum) const { return std::exp(sum / cases_); }

  int cases_ = 0;
  int within_ = 0;
  double forecast_ = 0;  ///< sums of logarithms
  double last_value_ = 0;
  double straight_line_ = 0;
  double last_hour_ = 0;
};

class Scores {
 public:
  void add(const ForecastCase& given, std::initializer_list<std::string_view> groups) {
    const auto time = forecast(given);
    for (const auto group : groups) {
      auto found = std::ranges::find(scores_, group, &Row::first);
      if (found == scores_.end()) found = scores_.insert(found, {std::string(group), {}});
      found->second.add(given, time);
    }
  }

  void expect_good() const {
    for (const auto& [group, score] : scores_) {
      std::fputs(score.row(group).c_str(), stdout);
      // 8 of 10, with room for chance in the smaller groups.
      EXPECT_GE(score.within(), group == "all" ? 0.8 : 0.7) << group;
      // An interval that is always right is too wide.
      EXPECT_LE(score.within(), 0.97) << group;
      EXPECT_TRUE(score.is_best()) << group;
    }
  }

 private:
  using Row = std::pair<std::string, Score>;
  std::vector<Row> scores_;
};

void score_simulated(std::span<const LoadKind> loads) {
  constexpr int kEach = 12;
  constexpr std::pair<const char*, Cleanup> kCleanups[] = {
      {"defragmentations", Cleanup::kDefragmentations},
      {"compactions", Cleanup::kCompactions},
      {"nightly deletions", Cleanup::kNightlyDeletions},
      {"restarts", Cleanup::kRestarts}};
  Scores scores;
  Random random(20);
  for (const auto& extent : {Extent{"1 hour", 60, 1, 100}, Extent{"1 day", 6, 24, 2400},
                             Extent{"1 week", 1, 168, 8760}, Extent{"4 weeks", 1, 672, 8760}}) {
    for (const auto& [cleanup_name, cleanup] : kCleanups) {
      for (const auto& kind : loads) {
        for (int i = 0; i < kEach; ++i) {
          const auto load = kind.create(random);
          if (const auto given = simulate(cleanup, extent, load, random))
            scores.add(*given, {"all", extent.name, cleanup_name, kind.name});
        }
      }
    }
  }
  scores.expect_good();
}

void score_recorded(std::initializer_list<const char*> names) {
  Scores scores;
  for (const auto& [days, past] : {std::pair(1U, "1 day"), {7U, "1 week"}, {28U, "4 weeks"}}) {
    for (const auto* name : names) {
      const auto cases = recorded_cases(name, days);
      ASSERT_FALSE(cases.empty()) << name;
      for (const auto& given : cases) scores.add(given, {"all", past, name});
    }
  }
  scores.expect_good();
}

// Change constants until these two pass. The other two judge the result.
TEST(ForecastConstants, SuitSimulatedValues) {
  score_simulated(loads_for_choosing());
}

TEST(ForecastConstants, SuitRecordedDatabases) {
  score_recorded({"steady", "kubernetes", "imports"});
}

TEST(ForecastAccuracy, IsBetterThanSimpleForecastsOfSimulatedValues) {
  score_simulated(loads_for_judging());
}

TEST(ForecastAccuracy, IsBetterThanSimpleForecastsOfRecordedDatabases) {
  score_recorded({"deploys", "growing", "sessions"});
}

}  // namespace
}  // namespace etcdmon::series::forecast::test

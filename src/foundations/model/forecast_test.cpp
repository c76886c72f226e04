#include "model/forecast.hpp"

#include <gtest/gtest.h>

namespace etcdmon::model {
namespace {

using namespace std::chrono_literals;

TEST(DescribeForecast, NamesTheTimeInOneUnit) {
  constexpr WallTime kNow{1'760'000'000s};
  struct Row {
    std::optional<Duration> earliest;
    std::optional<Duration> latest;
    const char* text;
  };
  for (const auto& row : {
           Row{12 * 24h, 20 * 24h, "full in 12 to 20 days"},
           Row{2h, 4h + 20min, "full in 2 to 4 hours"},
           Row{90min, 3h, "full in 1 to 3 hours"},
           Row{50min, 3h, "full in 50 minutes to 3 hours"},
           Row{20h, 5 * 24h, "full in 20 hours to 5 days"},
           Row{24h, 26h, "full in 24 to 26 hours"},
           Row{5 * 24h, 5 * 24h + 3h, "full in 5 days"},
           Row{10s, 100s, "full in 1 to 2 minutes"},
           Row{10s, 50s, "full within a minute"},
           Row{40 * 24h, {}, "full in 40 days at the earliest"},
           Row{{}, {}, "not full within a year"},
       }) {
    LimitForecast forecast;
    if (row.earliest) forecast.earliest = kNow + *row.earliest;
    if (row.latest) forecast.latest = kNow + *row.latest;
    forecast.horizon = 365 * 24h;
    EXPECT_EQ(describe(forecast, kNow, "full"), row.text);
  }
  EXPECT_EQ(describe({.horizon = 100h}, kNow, "full"), "not full within 4 days");
}

}  // namespace
}  // namespace etcdmon::model

#include "prefixes/rapid_growth.hpp"

#include <cmath>
#include <functional>

#include <gtest/gtest.h>

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

constexpr SteadyTime kStart{1'000s};

struct GrowthCase {
  const char* name;
  std::function<double(double minute)> size;
  int minutes;
  double growth;
};

TEST(DatabaseSizes, GrowBeyondWhatTheNextCompactionFrees) {
  const GrowthCase cases[] = {
      {"constant", [](double) { return 500.0; }, 30, 0},
      {"faster and faster", [](double minute) { return 500 + 10 * minute; }, 5, 50},
      {"for half an hour", [](double minute) { return 500 + 10 * minute; }, 30, 100},
      {"old revisions until a compaction every five minutes",
       [](double minute) { return 500 + 40 * std::fmod(minute, 5); }, 29, 0},
      {"growth in spite of compactions",
       [](double minute) { return 500 + 20 * minute + 40 * std::fmod(minute, 5); }, 29, 200},
      {"paused for two minutes", [](double minute) { return 50 * std::min(minute, 2.0); }, 4, 100},
      {"ended four minutes ago", [](double minute) { return 50 * std::min(minute, 2.0); }, 6, 0},
      {"shrinks", [](double minute) { return 500 - 10 * minute; }, 12, 0},
  };
  for (const auto& c : cases) {
    DatabaseSizes sizes;
    for (auto at = 0s; at <= std::chrono::minutes(c.minutes); at += 1s)
      sizes.add(kStart + at, c.size(std::chrono::duration<double, std::ratio<60>>(at).count()));
    EXPECT_NEAR(sizes.growth().bytes, c.growth, 15) << c.name;
    EXPECT_LE(sizes.growth().within, 10min) << c.name;
  }
  EXPECT_EQ(DatabaseSizes().growth().bytes, 0);
}

TEST(DatabaseSizes, AQuietTimeDoesNotDiluteTheRate) {
  DatabaseSizes sizes;
  for (auto at = 0s; at <= 9min; at += 1s)
    sizes.add(kStart + at, 500 + 3 * static_cast<double>(std::max(at - 8min, 0s).count()));
  EXPECT_EQ(sizes.growth().within, 1min);
  EXPECT_NEAR(sizes.growth().bytes_per_second, 3, 0.01);
}

}  // namespace
}  // namespace etcdmon::prefixes

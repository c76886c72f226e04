#include "model/outages.hpp"

#include <algorithm>
#include <random>
#include <set>
#include <utility>

#include <gtest/gtest.h>

namespace etcdmon::model {
namespace {

using std::chrono::seconds;

WallTime at_second(int second) {
  return WallTime(seconds(1'760'000'000 + second));
}

TEST(Outages, CountEachSecondOnce) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    Outages outages;
    std::set<int> failed;
    for (int i = 0; i < 12; ++i) {
      const int since = std::uniform_int_distribution(0, 100)(random);
      const int until = since + std::uniform_int_distribution(-2, 15)(random);
      outages.add({at_second(since), at_second(until)});
      for (int second = since; second < until; ++second) failed.insert(second);
    }
    EXPECT_EQ(outages.total(at_second(200)), seconds(failed.size())) << "seed " << seed;
    outages.ongoing_since = at_second(90);
    for (int second = 90; second < 200; ++second) failed.insert(second);
    EXPECT_EQ(outages.total(at_second(200)), seconds(failed.size())) << "seed " << seed;
  }
}

TEST(Outages, KeepTheirTotalBeyondTheLimit) {
  Outages outages;
  for (int i = 0; i < 1'000; ++i) outages.add({at_second(10 * i), at_second(10 * i + 3)});
  EXPECT_EQ(outages.ended.size(), Outages::kMostKept);
  EXPECT_EQ(outages.total(at_second(20'000)), seconds(3'000));
}

}  // namespace
}  // namespace etcdmon::model

#include "top/detail/history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "openapi/testing/from_json.hpp"

namespace etcdmon::top {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using testing::ElementsAre;

WallTime second(int at) {
  return WallTime(seconds(at));
}

TEST(TopHistory, AveragesHoldTheLastValueForAWhile) {
  const Series series = {{second(0), 1}, {second(5), 3}, {second(10), 6}, {second(75), 8}};
  const auto parts = averages(series, second(0), second(80), 8, seconds(20));
  EXPECT_THAT(parts, ElementsAre(2, 6, 6, 6, 6, std::nullopt, std::nullopt, 8));
}

TEST(TopHistory, ReadsAnswersOfTheApi) {
  History history;
  history.add("up", json::parse(R"({"step_seconds": 15, "series": [
    {"member_id": 1, "member": "a", "points": [["1970-01-01T00:00:05Z", 1, 1, 1, 1, 1],
                                               ["1970-01-01T00:00:20Z", null], "wrong"]},
    {"member_id": null, "member": "cluster", "points": [["1970-01-01T00:00:05Z", 3]]}]})"));
  const auto& up = history.of("up");
  ASSERT_EQ(up.members.at("a").size(), 1U);
  EXPECT_EQ(up.members.at("a")[0].at, second(5));
  EXPECT_EQ(up.cluster[0].value, 3);
  EXPECT_EQ(history.step, seconds(15));
  EXPECT_TRUE(history.of("is_leader").cluster.empty());
}

TEST(TopHistory, RecordsCurrentValuesOncePerStepAndForgetsOldOnes) {
  History history;
  for (const int at : {100, 101, 110, 120}) {
    json page = {{"timestamp", to_rfc3339(second(at))},
                 {"totals", {{"up", at}}},
                 {"members", {{{"name", "a"}, {"metrics", {{"up", nullptr}}}}}}};
    history.record(page, seconds(15));
  }
  const auto& up = history.of("up");
  ASSERT_EQ(up.cluster.size(), 2U);
  EXPECT_EQ(up.cluster[0].value, 110);
  EXPECT_TRUE(up.members.at("a").empty());
}

}  // namespace
}  // namespace etcdmon::top

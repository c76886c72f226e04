#include "alert/routing/silence_set.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(SilenceSet, FindsWhatMatches) {
  SilenceSet set;
  const WallTime start{1h};
  const auto put = [&](std::string id, const std::vector<std::string>& matchers) {
    set.put({.id = std::move(id),
             .matchers = promql::parse_matchers(matchers).value(),
             .starts_at = start,
             .ends_at = start + 1h,
             .created_by = {},
             .comment = {}});
  };
  put("a", {"cluster=~prod.*", "severity=info"});
  put("b", {"subject=", "alertname!=x"});
  put("c", {"cluster=prod"});
  const auto id_of = [&](const promql::Labels& labels, WallTime at) {
    std::string ids;
    for (const auto* silence : set.matching(labels, at)) ids += silence->id;
    return ids;
  };
  EXPECT_EQ(id_of({{"cluster", "prod-a"}, {"severity", "info"}, {"subject", "s"}}, start), "a");
  EXPECT_EQ(id_of({{"cluster", "test"}, {"alertname", "y"}}, start), "b");
  EXPECT_EQ(id_of({{"cluster", "prod"}, {"subject", "s"}}, start), "c");
  EXPECT_EQ(id_of({{"cluster", "prod"}, {"subject", "s"}}, start + 1h), "");
  EXPECT_EQ(id_of({{"cluster", "test"}, {"subject", "s"}}, start), "");
  ASSERT_TRUE(set.expire("c", start));
  EXPECT_EQ(id_of({{"cluster", "prod"}, {"subject", "s"}}, start), "");
  EXPECT_EQ(set.find("c")->ends_at, start);
  set.remove_old(start + 1h + SilenceSet::kKept);
  EXPECT_EQ(set.find("c"), nullptr);
  EXPECT_THAT(set.all(), testing::SizeIs(2));
}

TEST(SilenceSet, HasALimitThatExpiredOnesDoNotReach) {
  SilenceSet set;
  const WallTime now{1h};
  for (std::size_t i = 0; i < SilenceSet::kMost; ++i) {
    set.put({.id = std::to_string(i),
             .matchers = promql::parse_matchers({"cluster=prod"}).value(),
             .starts_at = now,
             .ends_at = now + 1h,
             .created_by = {},
             .comment = {}});
  }
  EXPECT_THAT(set.make_room(now).error().message,
              testing::HasSubstr("there are already 10000 silences"));
  ASSERT_TRUE(set.expire("7", now));
  EXPECT_TRUE(set.make_room(now + 1s));
  EXPECT_EQ(set.find("7"), nullptr);
}

}  // namespace
}  // namespace etcdmon::alert

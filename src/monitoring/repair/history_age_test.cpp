#include "repair/history_age.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "repair/request.hpp"
#include "repair/testing/clusters.hpp"

namespace etcdmon::repair {
namespace {

using namespace std::chrono_literals;

// A cluster with 1000 new revisions an hour, of which `compacted` were compacted at each hour.
HistoryAge after_hours(int hours, const std::function<std::int64_t(int)>& compacted) {
  HistoryAge history;
  for (int hour = 0; hour <= hours; ++hour)
    history.add(std::int64_t{1'000} * (hour + 1), compacted(hour), {},
                test::now() + std::chrono::hours(hour));
  return history;
}

TEST(HistoryAge, FindsAHistoryThatNoProgramCompacts) {
  const auto never = [](int) { return std::int64_t{0}; };
  const auto each_hour = [](int hour) { return std::int64_t{1'000} * hour; };
  const CompactSettings settings;
  EXPECT_EQ(after_hours(23, never).compactable(settings, test::now() + 23h), 0);
  // The last hour is kept.
  EXPECT_EQ(after_hours(24, never).compactable(settings, test::now() + 24h), 24'000);
  EXPECT_EQ(after_hours(48, each_hour).compactable(settings, test::now() + 48h), 0);
  EXPECT_EQ(after_hours(24, never).compactable({.min_revisions = 50'000}, test::now() + 24h), 0);
}

TEST(HistoryAge, BeginsAgainAfterARestoreOrAChangedClock) {
  const auto never = [](int) { return std::int64_t{0}; };
  auto restored = after_hours(30, never);
  EXPECT_TRUE(restored.add(500, 0, {}, test::now() + 31h));
  EXPECT_EQ(restored.compactable({}, test::now() + 31h), 0);
  auto set_back = after_hours(30, never);
  EXPECT_TRUE(set_back.add(40'000, 0, {}, test::now() - 24h));
  EXPECT_EQ(set_back.compactable({}, test::now() - 24h), 0);
}

TEST(Request, ReachesAnotherMonitorUnchanged) {
  const Request request{
      .kind = Request::Kind::kReject, .id = "5f", .member = "m1", .by = "ann", .reason = "\"no\""};
  const auto received = parse_request(to_json(request));
  ASSERT_TRUE(received);
  EXPECT_EQ(*received, request);
  EXPECT_FALSE(parse_request("{}"));
  EXPECT_FALSE(parse_request(R"({"request": "reboot"})"));
}

}  // namespace
}  // namespace etcdmon::repair

#include "store/history/shared_events.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

// `monitor` makes the id unique.
EventLogEntry event(std::chrono::seconds at, int monitor, std::string type = "leader_changed",
                    std::string text = "m1 leads", std::string detail = {}) {
  const WallTime time(std::chrono::hours(500'000) + at);
  return {.id = first_event_id(time) + monitor,
          .at = time,
          .type = std::move(type),
          .cluster = "prod",
          .subject = "m1",
          .text = std::move(text),
          .detail = std::move(detail)};
}

struct Case {
  const char* name;
  EventLogEntry own;
  EventLogEntry other;  ///< stored by another monitor
  bool is_new;
};

class SharedEvent : public testing::TestWithParam<Case> {};

TEST_P(SharedEvent, IsStoredOnce) {
  const auto& [name, own, other, is_new] = GetParam();
  EXPECT_EQ(SharedEvents().find_new({&own, 1}, {&other, 1}).size(), is_new ? 1U : 0U);
}

INSTANTIATE_TEST_SUITE_P(
    Events, SharedEvent,
    testing::Values(
        Case{"Same", event(0s, 1), event(20s, 2), false},
        Case{"OtherValue", event(0s, 1, "verdict_raised", "12 ms"),
             event(1s, 2, "verdict_raised", "130 ms"), false},
        Case{"SameAlert", event(0s, 1, "alert_firing", "a", R"({"alert_id":"0a","value":1})"),
             event(1s, 2, "alert_firing", "b", R"({"alert_id":"0a","value":2})"), false},
        Case{"OtherAlert", event(0s, 1, "alert_firing", "a", R"({"alert_id":"0a"})"),
             event(1s, 2, "alert_firing", "a", R"({"alert_id":"0b"})"), true},
        Case{"OtherText", event(0s, 1), event(1s, 2, "leader_changed", "m2 leads"), true},
        Case{"OtherType", event(0s, 1), event(1s, 2, "leader_lost"), true},
        Case{"MuchLater", event(0s, 1), event(61s, 2), true},
        Case{"MessageThatEachHasSent", event(0s, 1, "notification_delivered"),
             event(1s, 2, "notification_delivered"), true}),
    [](const auto& tested) { return std::string(tested.param.name); });

TEST(SharedEvents, EachStoredEventCorrespondsToOneOfThisMonitor) {
  SharedEvents events;
  const std::vector own{event(0s, 1), event(10s, 1)};
  const std::vector stored{event(1s, 2)};
  EXPECT_THAT(events.find_new(own, stored), ElementsAre(own[1]));
  EXPECT_THAT(events.find_new(own, stored), ElementsAre(own[1])) << "it was not stored yet";
}

TEST(SharedEvents, AnEventOfThisMonitorIsNotThatOfAnother) {
  SharedEvents events;
  const std::vector first{event(0s, 1)};
  const std::vector second{event(10s, 1)};
  EXPECT_THAT(events.find_new(first, {}), ElementsAre(first[0]));
  EXPECT_THAT(events.find_new(second, first), ElementsAre(second[0]));
  EXPECT_THAT(SharedEvents().find_new(second, second), IsEmpty()) << "stored before a restart";
}

}  // namespace
}  // namespace etcdmon::store

// store/testing/event_contract.hpp: tests of the event log for all history backends.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "store/testing/history_contract.hpp"

namespace etcdmon::store::contract {

inline EventLogEntry event_at(std::chrono::seconds at, std::string type, std::string cluster) {
  return {.id = first_event_id(kDayBegin + at),
          .at = kDayBegin + at,
          .type = std::move(type),
          .severity = model::Severity::kCritical,
          .cluster = std::move(cluster),
          .member = kFirst,
          .subject = "m1",
          .text = "it's \"so\"",
          .detail = R"({"n":[1,2]})"};
}

TEST_P(HistoryContract, FindsEventsByTimeClusterAndType) {
  const std::vector<EventLogEntry> all = {event_at(0s, "a", "prod"), event_at(1h, "b", "prod"),
                                          event_at(2h, "a", "test"), event_at(3h, "a", "")};
  ASSERT_TRUE(history_->write_events(all));
  ASSERT_TRUE(history_->write_events(all)) << "the same events twice are the same events";
  const auto find = [&](const EventQuery& query) {
    const auto found = history_->events(query);
    EXPECT_TRUE(found) << found.error().message;
    return found.value_or(std::vector<EventLogEntry>());
  };
  using testing::ElementsAre;
  EXPECT_THAT(find({}), ElementsAre(all[3], all[2], all[1], all[0]));
  EXPECT_THAT(find({.limit = 2}), ElementsAre(all[3], all[2]));
  EXPECT_THAT(find({.before = all[2].id}), ElementsAre(all[1], all[0]));
  EXPECT_THAT(find({.from = kDayBegin + 1h, .to = kDayBegin + 2h}), ElementsAre(all[1]));
  EXPECT_THAT(find({.clusters = {"prod"}}), ElementsAre(all[1], all[0]));
  EXPECT_THAT(find({.clusters = {""}}), ElementsAre(all[3]));
  EXPECT_THAT(find({.types = {"a"}}), ElementsAre(all[3], all[2], all[0]));
  EXPECT_THAT(find({.clusters = {"prod", "test"}, .types = {"a", "b"}}),
              ElementsAre(all[2], all[1], all[0]));
  EXPECT_THAT(find({.clusters = {"prod", "test"}, .types = {"a", "b", "a"}, .limit = 2}),
              ElementsAre(all[2], all[1]));
  EXPECT_THAT(find({.clusters = {"test"}, .types = {"b"}}), IsEmpty());
  EXPECT_THAT(find({.subject = "m2"}), IsEmpty());
  EXPECT_EQ(find({.limit = 1, .max_detail = 5})[0].detail, "");
}

TEST_P(HistoryContract, DeletesOldEvents) {
  const auto written = history_->write_events(
      std::vector{event_at(0s, "old", "prod"), event_at(100 * 24h, "new", "prod")});
  ASSERT_TRUE(written) << written.error().message;
  maintain(101 * 24h);
  const auto left = history_->events({});
  ASSERT_TRUE(left) << left.error().message;
  ASSERT_THAT(*left, SizeIs(1));
  EXPECT_EQ((*left)[0].type, "new");
}

}  // namespace etcdmon::store::contract

// Each event of the week alone: all messages about it, as a phone shows them, and its incidents at
// PagerDuty.
#include "week/events.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::week {
namespace {

// NOLINTBEGIN(bugprone-suspicious-missing-comma): long messages continue on the next line

using testing::ElementsAreArray;
using testing::IsEmpty;

struct EventCase {
  std::string name;
  void (*happen)(Simulation& week);
  std::vector<std::string> messages{};
  std::size_t incidents = 0;            ///< at PagerDuty
  std::vector<std::string> to_pager{};  ///< messages; empty: the same
};

const EventCase kCases[] = {
    {"MemberRestarts", &restart_a_member},
    {"AllMembersRestart", &restart_all_members},
    {"QuietHour", &stay_quiet},
    {"MemberDies",
     &lose_a_member,
     {"Warning: u3 of users is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: u3 of users is down. The cluster still works, but stops if one more member fails.",
      "Resolved: u3 is no longer a member of users. This problem lasted 1 h 2 min. The cluster now "
      "tolerates the loss of 1 member."},
     2},
    {"SlowDisk",
     &write_to_a_slow_disk,
     {"Warning: l2 of ledger is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of l2 of ledger is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of l2 of ledger is fast again. It was slow for 40 min."},
     2,
     {"CRITICAL: the disk of l2 of ledger is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of l2 of ledger is fast again. It was slow for 40 min."}},
    {"LeadersChange",
     &change_leaders,
     {"Warning: the leader of users has changed 4 times within 10 minutes.",
      "Resolved: the leader of users is stable again. It changed 6 times within 17 minutes."},
     1},
    {"DatabaseFillsUp",
     &fill_a_database,
     {"Warning: the cluster shop has not been compacted for over 2 hours, so its database keeps "
      "growing.",
      "Reminder (4 h): the cluster shop has not been compacted for over 2 hours, so its database "
      "keeps growing.",
      "Warning: the database of shop will be full within 4 hours at the current growth rate.",
      "Warning: the database of shop is 75 % full: 1.6 GB of 2.1 GB. It will probably be full in 2 "
      "to 7 hours.",
      "Acknowledged by ann: the database of shop is 80 % full: 1.7 GB of 2.1 GB. It will probably "
      "be full in 2 to 5 hours.",
      "CRITICAL: the database of shop is 85 % full: 1.8 GB of 2.1 GB. It will probably be full in "
      "1 to 4 hours. Ann is working on it.",
      "Resolved: the database of shop has space again: 300 MB of 2.1 GB. It was low on space for 3 "
      "h 9 "
      "min."},
     4},
    {"TwoClustersLoseAMember",
     &lose_members_of_two_clusters,
     {"Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: l3 of ledger is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 10 min.",
      "Resolved: l3 of ledger is responding again. It was down for 10 min."},
     2},
    {"SilenceEnds",
     &outlast_a_silence,
     {"CRITICAL: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s3 of shop is responding again. It was down for 1 h 30 min."},
     1},
};

class WeekEvents : public testing::TestWithParam<EventCase> {};

TEST_P(WeekEvents, CausesTheseMessages) {
  const auto& expected = GetParam();
  Simulation week;
  expected.happen(week);
  auto& inbox = week.inbox();
  for (const auto* channel : {"slack", "email"})
    EXPECT_THAT(inbox.shown_on(channel), ElementsAreArray(expected.messages)) << channel;
  EXPECT_THAT(inbox.shown_on("pagerduty"),
              ElementsAreArray(expected.to_pager.empty() ? expected.messages : expected.to_pager));
  EXPECT_EQ(inbox.pages().size(), expected.incidents) << inbox.summary();
  EXPECT_THAT(inbox.services().still_open(), IsEmpty());
  EXPECT_THAT(week.mistakes(), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Table, WeekEvents, testing::ValuesIn(kCases),
                         [](const auto& event) { return event.param.name; });

TEST(DeadMember, IsReportedAfterAMinute) {
  Simulation week;
  week.users.stop("u3");
  week.run(55s);
  EXPECT_THAT(week.inbox().shown_on("slack"), IsEmpty());
  week.run(6s);
  EXPECT_EQ(week.inbox().shown_on("slack").size(), 1U);
}

// NOLINTEND(bugprone-suspicious-missing-comma)

}  // namespace
}  // namespace etcdmon::week

// Faults that overlap in one cluster: what ends is over, and what is worse is reported.
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/events.hpp"

namespace etcdmon::week {
namespace {

// NOLINTBEGIN(bugprone-suspicious-missing-comma): long messages continue on the next line

using testing::ElementsAreArray;
using testing::IsEmpty;

void fill_a_database_completely(Simulation& week) {
  week.shop.database.in_use = 0.88 * kQuota;
  week.run(10min);
  week.acknowledge("shop", "ann");
  week.run(10min);
  week.shop.database.in_use = kQuota;
  week.run(10min);
  compact_and_defragment(week);
  week.shop.disarm();
  week.run(70min);
}

void let_a_certificate_expire(Simulation& week) {
  week.shop.use_certificate(week.now() + 1h);
  week.run(10min);
  week.acknowledge("shop", "ann");
  week.run(70min);
  week.shop.use_certificate(week.now() + 365 * 24h);
  week.run(70min);
}

void lose_quorum_while_requests_fail(Simulation& week) {
  week.shop.requests.failing = 0.3;
  week.run(12min);
  week.shop.stop("s2");
  week.shop.stop("s3");
  week.run(20min);
  week.shop.requests.failing = 0;
  week.shop.start("s2");
  week.shop.start("s3");
  week.run(70min);
}

void stop_a_member_beside_a_slow_disk(Simulation& week) {
  week.shop.slow_disk("s2");
  week.run(5min);
  week.shop.requests.rate = 0;  // applications wait for the new leader
  week.shop.stop("s1");
  week.run(10min);
  week.shop.start("s1");
  week.run(20min);
  week.shop.repair_disk("s2");
  week.run(70min);
}

void stop_a_slow_member(Simulation& week) {
  week.shop.slow_disk("s2");
  week.run(5min);
  week.shop.stop("s2");
  week.run(5h);
  week.shop.repair_disk("s2");
  week.run(1h);
  week.shop.start("s2");
  week.run(70min);
}

// The disk of a member that is down is not known to be fast again.
void slow_a_disk_after_a_slow_member_died(Simulation& week) {
  week.shop.slow_disk("s2");
  week.run(15min);
  week.shop.stop("s2");
  week.run(2h);
  week.shop.slow_disk("s1");
  week.run(1h);
  week.shop.repair_disk("s1");
  week.shop.repair_disk("s2");
  week.run(20min);
  week.shop.start("s2");
  week.run(70min);
}

void fill_a_database_again_while_a_member_is_down(Simulation& week) {
  auto& shop = week.shop;
  shop.database.in_use = 0.9 * kQuota;
  week.run(10min);
  shop.stop("s3");
  week.run(20min);
  shop.compact(300e6);
  for (const auto* member : {"s1", "s2"}) {
    shop.defragment(member);
    week.run(20s);
    shop.finish_defragmentation(member);
  }
  week.run(3h);
  shop.database.in_use = 0.9 * kQuota;
  week.run(20min);
  shop.start("s3");
  week.run(10min);
  compact_and_defragment(week);
  week.run(70min);
}

struct OverlapCase {
  std::string name;
  void (*happen)(Simulation& week);
  std::vector<std::string> messages;
};

const OverlapCase kOverlapCases[] = {
    {"DatabaseFull",
     &fill_a_database_completely,
     {"CRITICAL: the database of shop is 88 % full: 1.9 GB of 2.1 GB.",
      "Acknowledged by ann: the database of shop is 88 % full: 1.9 GB of 2.1 GB.",
      "CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 14 min."}},
    {"CertificateExpires",
     &let_a_certificate_expire,
     {"CRITICAL: the TLS certificate of s1 of shop expires within an hour.",
      "Acknowledged by ann: the TLS certificate of s1 of shop expires within an hour.",
      "CRITICAL: the TLS certificate of s1 of shop has expired, so connections fail.",
      "Resolved: the TLS certificate of s1 of shop was replaced. It had been expired for 20 "
      "min."}},
    {"QuorumLostWhileRequestsFail",
     &lose_quorum_while_requests_fail,
     {"CRITICAL: 30 % of the requests to s1 of shop are failing.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 20 min.",
      "Resolved: Requests to s1 of shop are succeeding again. The error rate was high for 32 "
      "min."}},
    {"MemberStopsBesideASlowDisk",
     &stop_a_member_beside_a_slow_disk,
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Warning: s1 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the disk of s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s1 of shop is responding again. It was down for 10 min. Not resolved: The disk of "
      "s2 of "
      "shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s2 of shop is fast again. It was slow for 35 min."}},
    {"AnotherDiskIsSlowAfterASlowMemberDied",
     &slow_a_disk_after_a_slow_member_died,
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 60 min. Not resolved: s2 of "
      "shop is down.",
      "Resolved: s2 of shop is responding again. It was down for 3 h 20 min.",
      "Resolved: the disk of s2 of shop is fast again. It was slow for 16 min."}},
    {"DatabaseFillsAgainWhileAMemberIsDown",
     &fill_a_database_again_while_a_member_is_down,
     {"CRITICAL: the database of shop is 90 % full: 1.9 GB of 2.1 GB.",
      "Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: the database of shop has space again: 301 MB of 2.1 GB. It was low on space for "
      "31 "
      "min. Not resolved: s3 of shop is down.",
      "CRITICAL: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the database of shop is 90 % full: 1.9 GB of 2.1 GB.",
      "Resolved: s3 of shop is responding again. It was down for 3 h 41 min.",
      "Resolved: the database of shop has space again: 300 MB of 2.1 GB. It was low on space for "
      "29 "
      "min."}},
    {"SlowMemberStops",
     &stop_a_slow_member,
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Reminder (5 h): s2 of shop is down. The cluster still works, but stops if one more member "
      "fails.",
      "Resolved: s2 of shop is responding again. It was down for 6 h.",
      "Resolved: s2 of shop is fast again. It was slow for 5 min."}},
};

class Overlap : public testing::TestWithParam<OverlapCase> {};

TEST_P(Overlap, CausesTheseMessages) {
  Simulation week;
  GetParam().happen(week);
  const auto& [name, happen, messages] = GetParam();
  EXPECT_THAT(week.inbox().shown_on("slack"), ElementsAreArray(messages)) << week.inbox().report();
  EXPECT_THAT(week.inbox().shown_on("pagerduty"), ElementsAreArray(messages));
  EXPECT_THAT(week.mistakes(), IsEmpty()) << week.inbox().report();
  EXPECT_THAT(week.inbox().services().still_open(), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Table, Overlap, testing::ValuesIn(kOverlapCases),
                         [](const auto& overlap) { return overlap.param.name; });

// NOLINTEND(bugprone-suspicious-missing-comma)

}  // namespace
}  // namespace etcdmon::week

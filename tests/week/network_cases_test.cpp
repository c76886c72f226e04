// Cut links, alone and beside other faults.
#include "week/fault_cases.hpp"

namespace etcdmon::week {
namespace {

// NOLINTBEGIN(bugprone-suspicious-missing-comma): long messages continue on the next line

using enum Action;

const FaultCase kNetworkCases[] = {
    {"MemberIsIsolated",
     {{600s, kIsolate, 3}, {1200s, kHealNetwork, 0}},
     {"Warning: Network fault in shop: s3 is cut off from s1 and s2. The cluster still works, but "
      "requests through s3 fail.",
      "CRITICAL: 100 % of the requests to s3 of shop are failing.",
      "Resolved: the members of shop can reach each other again. The partition lasted 10 min."}},
    {"FollowersAreCutFromEachOther",
     {{600s, kCutLink, 2}, {4200s, kHealNetwork, 0}},
     {"Warning: Network fault in shop: s2 and s3 cannot reach each other. The cluster still works.",
      "Resolved: the members of shop can reach each other again. The partition lasted 60 min."}},
    {"QuorumReturnsWhileAMemberHangs",
     {{906s, kCutLink, 2}, {2060s, kHang, 1}, {5549s, kHealNetwork, 0}, {6295s, kStart, 1}},
     {"Warning: Network fault in shop: s2 and s3 cannot reach each other. The cluster still works.",
      "CRITICAL: the cluster shop has no leader, so writes fail.",
      "Resolved: the cluster shop has a leader again. It had none for 58 min. Not resolved: s1 of "
      "shop is hanging: it is running, but not responding.",
      "Resolved: s1 of shop is responding again. It was unresponsive for 1 h 11 min."}},
    {"MemberStopsWhenALinkReturns",
     {{1800s, kCutLink, 3}, {2400s, kHealNetwork, 0}, {2400s, kStop, 2}},
     {"Warning: Network fault in shop: s1 and s3 cannot reach each other. The cluster still works, "
      "but requests through s3 fail.",
      "CRITICAL: 100 % of the requests to s3 of shop are failing.",
      "Resolved: the members of shop can reach each other again. The partition lasted 10 min.",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 10 min."}},
    {"MemberIsReplacedAfterTwoPartitions",
     {{0s, kCutLink, 2},
      {0s, kHang, 2},
      {60s, kStart, 2},
      {709s, kStop, 1},
      {1211s, kHealNetwork, 0},
      {1371s, kIsolate, 3},
      {1562s, kHealNetwork, 0},
      {1567s, kReplace, 1}},
     {"Warning: Network fault in shop: s2 and s3 cannot reach each other. The cluster still works.",
      "CRITICAL: the cluster shop has no leader, so writes fail: the old leader s1 went down.",
      "Resolved: the cluster shop has a leader again. It had none for 8 min 20 s. Not resolved: s1 "
      "of shop is down.",
      "CRITICAL: the cluster shop has no leader, so writes fail.",
      "CRITICAL: Network fault in shop: s2 and s3 cannot reach each other. The cluster is not "
      "accepting writes.",
      "Resolved: the cluster shop is available again. It was down for 3 min 12 s. The outages of "
      "this incident total 12 min."}},
    {"LinkIsCutWhileTheDatabaseIsFull",
     {{600s, kFill, 100}, {1200s, kCutLink, 1}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Warning: Network fault in shop: s1 and s2 cannot reach each other. Also firing: The "
      "database of shop is full, so etcd refuses all writes.",
      "Resolved: the members of shop can reach each other again. The partition lasted 10 min.",
      "Resolved: the cluster shop accepts writes again. It refused them for 20 min."}},
    {"LinkIsCutDuringACorruptAlarm",
     {{600s, kCorrupt, 3}, {660s, kRaiseCorrupt, 0}, {1200s, kCutLink, 1}},
     {"CRITICAL: the members of shop have different data, so etcd refuses all writes.",
      "Warning: Network fault in shop: s1 and s2 cannot reach each other. Also firing: The members "
      "of shop have different data, so etcd refuses all writes.",
      "Resolved: the members of shop can reach each other again. The partition lasted 10 min. Not "
      "resolved: The cluster shop refuses all writes until its CORRUPT alarm is disarmed.",
      "Resolved: the CORRUPT alarm on shop has been cleared. It lasted 20 min."}},
    {"SlowMemberIsCutOff",
     {{725s, kSlowDisk, 2}, {840s, kIsolate, 2}},
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Warning: Network fault in shop: s2 is cut off from s1 and s3. The cluster still works, but "
      "requests through s2 fail.",
      "CRITICAL: 100 % of the requests to s2 of shop are failing.",
      "Now firing: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s). Resolved: the "
      "members of shop can reach each other again. The partition lasted 10 min.",
      "Resolved: s2 of shop is fast again. It was slow for 12 min."}},
    {"MemberReturnsBehindACutLink",
     {{872s, kStop, 2}, {1143s, kCutLink, 2}, {1240s, kStart, 2}, {1293s, kHang, 1}},
     {"Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 6 min 10 s.",
      "Warning: Network fault in shop: s2 and s3 cannot reach each other. The cluster still works.",
      "CRITICAL: the cluster shop has no leader, so writes fail.",
      "Resolved: the cluster shop has a leader again. It had none for 10 min. Not resolved: "
      "Network fault in shop: s2 and s3 cannot reach each other.",
      "Resolved: the members of shop can reach each other again. The partition lasted 11 min."}},
    {"DiskBecomesSlowDuringAPartition",
     {{686s, kIsolate, 2}, {2524s, kSlowDisk, 1}, {3330s, kHealNetwork, 0}},
     {"Warning: Network fault in shop: s2 is cut off from s1 and s3. The cluster still works, but "
      "requests through s2 fail.",
      "CRITICAL: 100 % of the requests to s2 of shop are failing.",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s). Also "
      "firing: Network fault in shop: s2 is cut off from s1 and s3.",
      "Resolved: the members of shop can reach each other again. The partition lasted 44 min. Not "
      "resolved: The disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 23 min."}},
    {"LastConnectedMemberHangs",
     {{600s, kIsolate, 2}, {1800s, kStop, 3}, {2400s, kHang, 1}},
     {"Warning: Network fault in shop: s2 is cut off from s1 and s3. The cluster still works, but "
      "requests through s2 fail.",
      "CRITICAL: 100 % of the requests to s2 of shop are failing.",
      "CRITICAL: the cluster shop has no leader, so writes fail.",
      "CRITICAL: s1 of shop is hanging: it is running, but not responding.",
      "Resolved: the cluster shop is available again. It was down for 20 min."}},
    {"IsolatedMemberStopsDuringAnOutage",
     {{1800s, kStop, 3}, {2400s, kIsolate, 1}, {2434s, kStop, 1}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the cluster shop has no leader, so writes fail.", "CRITICAL: s1 of shop is down.",
      "Resolved: the cluster shop is available again. It was down for 10 min."}},
    {"SpaceIsFreedBehindACutLink",
     {{600s, kFill, 99}, {780s, kCutLink, 3}, {780s, kFreeSpace, 0}},
     {"CRITICAL: the database of shop is 99.0 % full: 2.1 GB of 2.1 GB. It will probably be full "
      "within a minute.",
      "Warning: Network fault in shop: s1 and s3 cannot reach each other. The cluster still works, "
      "but requests through s3 fail.",
      "Resolved: the members of shop can reach each other again. The partition lasted 10 min.",
      "Resolved: the database of shop has space again: 301 MB of 2.1 GB. It was low on space for "
      "13 "
      "min."}},
};

// NOLINTEND(bugprone-suspicious-missing-comma)

INSTANTIATE_TEST_SUITE_P(Network, FaultCases, testing::ValuesIn(kNetworkCases),
                         [](const auto& fault) { return fault.param.name; });

}  // namespace
}  // namespace etcdmon::week

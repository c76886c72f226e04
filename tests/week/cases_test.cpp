// Sequences of faults that once caused wrong, missing or needless messages. random_test.cpp finds
// and prints them.
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "week/fault_cases.hpp"
#include "week/known_failures.hpp"

namespace etcdmon::week {
namespace {

// NOLINTBEGIN(bugprone-suspicious-missing-comma): long messages continue on the next line

using enum Action;
using testing::ElementsAreArray;
using testing::IsEmpty;

const FaultCase kFaultCases[] = {
    {"SlowDisk",
     {{3000s, kSlowDisk, 3}},
     {"Warning: s3 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s3 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s3 of shop is fast again. It was slow for 9 min 50 s."}},
    {"SlowDiskBesideAMemberThatIsDown",
     {{1200s, kStop, 2}, {2400s, kSlowDisk, 3}, {3600s, kStart, 2}},
     {"Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: s3 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s3 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s2 of shop is responding again. It was down for 40 min. Not resolved: The disk of "
      "s3 of "
      "shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s3 of shop is fast again. It was slow for 30 min."}},
    {"SlowDiskRecoversSoon", {{3000s, kSlowDisk, 1}, {3013s, kRepairDisk, 1}}},
    {"SlowMemberStops",
     {{600s, kSlowDisk, 2}, {840s, kStop, 2}, {2040s, kRepairDisk, 2}},
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 30 min.",
      "Resolved: s2 of shop is fast again. It was slow for 4 min."}},
    {"SilenceAfterASlowDisk",
     {{600s, kSlowDisk, 1}, {659s, kRepairDisk, 1}, {959s, kSilence, 8}},
     {"Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Resolved: s1 of shop is fast again. It was slow for 1 min 28 s."}},
    {"AcknowledgedAfterItsEnd",
     {{600s, kSlowDisk, 2}, {1200s, kRepairDisk, 2}, {1500s, kAcknowledge, 0}},
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s2 of shop is fast again. It was slow for 9 min 50 s."}},
    {"RequestsFailBesideASlowDisk",
     {{600s, kSlowDisk, 1}, {1800s, kFailRequests, 19}},
     {"Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "CRITICAL: 19 % of the requests to s1 of shop are failing.",
      "Resolved: Requests to s1 of shop are succeeding again. The error rate was high for 9 min 30 "
      "s."}},
    {"RequestsSucceedBeforeTheMessage", {{1800s, kFailRequests, 24}, {2040s, kFailRequests, 0}}},
    {"MemberDown",
     {{0s, kStop, 3}, {1800s, kStart, 3}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s3 of shop is responding again. It was down for 30 min."}},
    {"MemberDiesAfterItFlapped",
     {{600s, kHang, 3},
      {608s, kStart, 3},
      {616s, kHang, 3},
      {624s, kStart, 3},
      {632s, kHang, 3},
      {640s, kStart, 3},
      {670s, kStop, 3},
      {2470s, kStart, 3}},
     {"Warning: s3 of shop has stopped responding 3 times within 15 minutes.",
      "Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s3 of shop is stable again. It kept failing for 31 min."}},
    {"MemberHangsAndAnotherStops",
     {{1200s, kHang, 3}, {2400s, kStop, 1}},
     {"Warning: s3 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops "
      "if one more member fails.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min."}},
    {"MemberHangsAfterALostQuorum",
     {{1200s, kStop, 1}, {1200s, kHang, 3}, {1234s, kStart, 1}},
     {"CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 35 s.",
      "Warning: s3 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops "
      "if one more member fails.",
      "Resolved: s3 of shop is responding again. It was unresponsive for 10 min."}},
    {"QuorumLost",
     {{0s, kStop, 3}, {0s, kStop, 1}},
     {"CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min."}},
    {"LeaderChangesBesideAMemberThatIsDown",
     {{0s, kElect, 2}, {600s, kStop, 3}, {600s, kElect, 1}, {720s, kElect, 2}, {840s, kElect, 1}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: the leader of shop has changed 4 times within 14 minutes.",
      "Resolved: the leader of shop is stable again. It changed 4 times within 14 minutes.",
      "Resolved: s3 of shop is responding again. It was down for 14 min."}},
    {"DatabaseFull",
     {{4800s, kFill, 100}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 10 min."}},
    {"DatabaseFullAgain",
     {{3000s, kFill, 100}, {3240s, kFreeSpace, 0}, {3480s, kFill, 100}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 4 min 15 s.",
      "CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 10 min."}},
    {"DatabaseFullWhileAMemberIsDown",
     {{600s, kStop, 3}, {600s, kFill, 100}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Warning: s3 of shop is down. Also firing: The database of shop is full, so etcd refuses all "
      "writes.",
      "Resolved: s3 of shop is responding again. It was down for 10 min. Not resolved: The "
      "database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 10 min."}},
    {"DatabaseFullWhileAMemberHangs",
     {{600s, kHang, 2}, {780s, kFill, 100}},
     {"Warning: s2 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops "
      "if one more member fails.",
      "CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: s2 of shop is responding again. It was unresponsive for 13 min.",
      "Resolved: the cluster shop accepts writes again. It refused them for 10 min."}},
    {"DatabaseFullAndQuorumLost",
     {{600s, kFill, 100}, {600s, kHang, 3}, {840s, kHang, 1}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Warning: s3 of shop is hanging: it is running, but not responding. Also firing: The "
      "database of shop is full, so etcd refuses all writes.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min.",
      "Resolved: the cluster shop accepts writes again. It refused them for 14 min."}},
    {"CertificateExpiresDuringASilence",
     {{1800s, kSilence, 42}, {2400s, kExpire, 21}, {6000s, kRenew, 0}},
     {"CRITICAL: the TLS certificate of s1 of shop has expired, so connections fail.",
      "Resolved: the TLS certificate of s1 of shop was replaced. It had been expired for 39 "
      "min."}},
    {"CertificateIsRenewedDuringASilence",
     {{600s, kSilence, 10}, {1140s, kExpire, 86}, {1146s, kRenew, 0}}},
    {"MemberStopsWhileAnotherIsSlow",
     {{1800s, kStop, 1},
      {2141s, kSlowDisk, 3},
      {2141s, kStart, 1},
      {3341s, kStop, 2},
      {4541s, kRepairDisk, 3},
      {5741s, kStart, 2}},
     {"Warning: s1 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s1 of shop is responding again. It was down for 5 min 40 s.",
      "Warning: s3 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s3 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails. "
      "Also firing: The disk of s3 of shop is slow: p99 commit latency is 0.94 s (limit 0.25 s).",
      "Resolved: the disk of s3 of shop is fast again. It was slow for 40 min. Not resolved: s2 of "
      "shop is down.",
      "Resolved: s2 of shop is responding again. It was down for 40 min."}},
    {"SlowDiskAfterRequestsFailed",
     {{2400s, kFailRequests, 54},
      {3000s, kSlowDisk, 3},
      {3000s, kFailRequests, 0},
      {5400s, kRepairDisk, 3}},
     {"CRITICAL: 54 % of the requests to s1 of shop are failing.",
      "Now firing: s3 of shop is slow: median read latency is 0.18 s (limit 0.1 s). Resolved: "
      "Requests to s1 of shop are succeeding again. The error rate was high for 9 min 40 s.",
      "CRITICAL: the disk of s3 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s3 of shop is fast again. It was slow for 40 min."}},
    {"DatabaseFillsUpDuringASilence",
     {{600s, kSilence, 85}, {1800s, kFill, 70}, {4200s, kFill, 100}, {6600s, kFreeSpace, 0}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 40 min."}},
    {"MemberStopsWhileAnotherIsReplaced",
     {{0s, kStop, 3}, {1200s, kReplace, 3}, {1200s, kStop, 2}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s3 is no longer a member of shop. This problem lasted 20 min. The cluster now has "
      "no redundancy.",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 10 min."}},
    {"MemberStopsAfterItsDiskWasRepaired",
     {{1200s, kSlowDisk, 3}, {1800s, kRepairDisk, 3}, {2040s, kStop, 3}},
     {"Warning: s3 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s3 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s3 of shop is responding again. It was down for 10 min.",
      "Resolved: s3 of shop is fast again. It was slow for 10 min."}},
    {"SilenceAfterALostQuorum",
     {{1200s, kStop, 3},
      {1200s, kStop, 2},
      {1800s, kStart, 2},
      {2220s, kSilence, 27},
      {4020s, kStart, 3}},
     {"CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min. Not resolved: s3 of "
      "shop is "
      "down.",
      "Resolved: s3 of shop is responding again. It was down for 47 min."}},
    {"QuorumLostWithAFullDatabase",
     {{2400s, kFill, 100}, {2400s, kStop, 2}, {3600s, kHang, 3}, {3600s, kFreeSpace, 0}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Warning: s2 of shop is down. Also firing: The database of shop is full, so etcd refuses all "
      "writes.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min.",
      "Resolved: the cluster shop accepts writes again. It refused them for 30 min."}},
    {"OneLargeFileIsLeft",
     {{0s, kFill, 100},
      {540s, kStop, 1},
      {540s, kFreeSpace, 0},
      {540s, kStart, 1},
      {1125s, kHang, 1}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Warning: s1 of shop is hanging: it is running, but not responding. Also firing: The "
      "database of shop is full, so etcd refuses all writes.",
      "Resolved: s1 of shop is responding again. It was unresponsive for 10 min. Not resolved: The "
      "database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 29 min."}},
    {"MemberHangsWhenTheDatabaseHasSpace",
     {{1800s, kFill, 100}, {2400s, kHang, 1}, {2400s, kFreeSpace, 0}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 10 min.",
      "Warning: s1 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops "
      "if one more member fails.",
      "Resolved: s1 of shop is responding again. It was unresponsive for 10 min."}},
    {"SlowMemberRestartsBesideAMemberThatIsDown",
     {{600s, kStop, 2},
      {2400s, kSlowDisk, 1},
      {2580s, kStop, 1},
      {2640s, kStart, 1},
      {4440s, kStart, 2}},
     {"Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 1 min 1 s. Not resolved: s2 "
      "of shop is down.",
      "Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s2 of shop is responding again. It was down for 1 h 4 min. Not resolved: The disk "
      "of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 40 min."}},
    {"SlowDiskWhileAMemberHangs",
     {{3000s, kHang, 3}, {3000s, kSlowDisk, 1}, {3600s, kStart, 3}},
     {"Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Warning: s3 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops if one more member fails.",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s3 of shop is responding again. It was unresponsive for 10 min. Not resolved: The "
      "disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 20 min."}},
    {"RequestsFailAfterALostQuorum",
     {{600s, kHang, 2}, {600s, kFailRequests, 26}, {660s, kStop, 1}, {1260s, kStart, 2}},
     {"Warning: s2 of shop is hanging: it is running, but not responding. It is not known yet "
      "whether the cluster still works.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min. Not resolved: s1 of "
      "shop is "
      "down.",
      "CRITICAL: 68 % of the requests to s3 of shop are failing.",
      "Resolved: s1 of shop is responding again. It was down for 20 min. Not resolved: 25 % of the "
      "requests to s2 of shop are failing.",
      "Resolved: Requests to s2 of shop are succeeding again. The error rate was high for 9 min 40 "
      "s."}},
    {"AnotherMemberStopsWhenOneReturns",
     {{1200s, kHang, 3}, {1800s, kStart, 3}, {1800s, kStop, 1}},
     {"Warning: s3 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops "
      "if one more member fails.",
      "Resolved: s3 of shop is responding again. It was unresponsive for 10 min.",
      "Warning: s1 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s1 of shop is responding again. It was down for 10 min."}},
    {"SlowDiskWhileRequestsFail",
     {{1200s, kFailRequests, 45}, {2400s, kSlowDisk, 1}, {2454s, kFailRequests, 0}},
     {"CRITICAL: 45 % of the requests to s1 of shop are failing.",
      "Now firing: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s). Resolved: "
      "Requests to s1 of shop are succeeding again. The error rate was high for 21 min.",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 11 min."}},
    {"SlowMemberIsReplaced",
     {{1800s, kSlowDisk, 1},
      {2400s, kRepairDisk, 1},
      {2492s, kSlowDisk, 2},
      {2492s, kStop, 1},
      {3092s, kReplace, 1}},
     {"Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Warning: s1 of shop is down. The cluster still works, but stops if one more member fails. "
      "Also firing: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s1 is no longer a member of shop. Not resolved: The disk of s2 of shop is slow: "
      "p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s1 is no longer a member of shop. This problem lasted 10 min. The cluster now "
      "tolerates the loss of 1 member. Not resolved: The disk of s2 of shop is slow: p99 fsync "
      "latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s2 of shop is fast again. It was slow for 20 min."}},
    {"SlowMemberRestartsDuringASilence",
     {{0s, kSlowDisk, 1}, {1200s, kSilence, 59}, {1800s, kStop, 1}, {1800s, kStart, 1}},
     {"Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 40 min."}},
    {"MemberStopsAgainAtOnce",
     {{1200s, kStop, 3}, {3000s, kStop, 1}, {3180s, kStart, 3}, {3205s, kStop, 3}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 3 min 1 s. Not resolved: s1 "
      "of "
      "shop is "
      "down.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 10 min. The outages of this "
      "incident total 13 min."}},
    {"GoodMemberIsAloneWithABadOne",
     {{1800s, kCorrupt, 2}, {3000s, kStop, 1}, {3000s, kReplace, 1}},
     {"CRITICAL: the data of s2 of shop differs from the other members, so its clients may read "
      "wrong values.",
      "Resolved: s2 is no longer a member of shop."}},
    {"MonitorRestartsAfterAFullDatabase",
     {{600s, kFill, 100}, {609s, kFreeSpace, 0}, {644s, kRestart, 0}},
     {"CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 24 s."}},
    {"MonitorRestartsAfterASlowDisk",
     {{0s, kSlowDisk, 2}, {300s, kRepairDisk, 2}, {384s, kRestart, 0}},
     {"Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Resolved: s2 of shop is fast again. It was slow for 5 min 30 s."}},
    {"MemberReturnsWithALargeFile",
     {{540s, kFill, 86}, {579s, kStop, 2}, {999s, kFreeSpace, 0}, {999s, kStart, 2}},
     {"CRITICAL: the database of shop is 86 % full: 1.8 GB of 2.1 GB.",
      "Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 7 min 10 s.",
      "Resolved: the database of shop has space again: 300 MB of 2.1 GB. It was low on space for "
      "18 min."}},
    {"AnotherMemberIsDownWhenQuorumReturns",
     {{0s, kStop, 3}, {600s, kStop, 1}, {643s, kStart, 3}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 44 s.",
      "Warning: s1 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s1 of shop is responding again. It was down for 11 min."}},
    {"DatabaseIsFullTwice",
     {{1200s, kFill, 89},
      {1800s, kFill, 100},
      {2400s, kFreeSpace, 0},
      {2460s, kFill, 85},
      {2556s, kFill, 100},
      {2616s, kFreeSpace, 0}},
     {"CRITICAL: the database of shop is 89 % full: 1.9 GB of 2.1 GB. It will probably be full "
      "within a minute.",
      "CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 10 min. Not resolved: "
      "The database of shop is 85 % full: 1.8 GB of 2.1 GB.",
      "CRITICAL: the database of shop is full, so etcd refuses all writes.",
      "Resolved: the cluster shop accepts writes again. It refused them for 1 min 15 s."}},
    {"RequestsSucceedWhileAMemberIsDown",
     {{0s, kFailRequests, 51}, {1800s, kStop, 1}, {3000s, kSlowDisk, 2}, {3000s, kFailRequests, 0}},
     {"CRITICAL: 51 % of the requests to s1 of shop are failing.",
      "Warning: s1 of shop is down. The cluster still works, but stops if one more member fails. "
      "Also firing: 51 % of the requests to s2 of shop are failing.",
      "Now firing: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s). Resolved: "
      "Requests to s2 of shop are succeeding again. The error rate was high for 50 min. Not "
      "resolved: s1 of shop is down.",
      "CRITICAL: the disk of s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s1 of shop is responding again. It was down for 30 min. Not resolved: The disk of "
      "s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s2 of shop is fast again. It was slow for 9 min 50 s."}},
    {"MemberRestartsRepeatedly",
     {{600s, kStop, 3},
      {610s, kStart, 3},
      {730s, kStop, 3},
      {790s, kStart, 3},
      {850s, kStop, 3},
      {875s, kStart, 3}},
     {"Warning: s3 of shop has gone down 3 times within 15 minutes.",
      "Resolved: s3 of shop has stopped restarting. It was restarting or down for 4 min 44 s."}},
    {"AcknowledgedWithoutQuorum",
     {{1800s, kStop, 3}, {1800s, kFailRequests, 43}, {2400s, kStop, 2}, {2580s, kAcknowledge, 0}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: 43 % of the requests to s1 of shop are failing.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Acknowledged by ann: the cluster shop is down: only 1 of its 3 members is up, and 2 are "
      "needed.",
      "Resolved: the cluster shop is available again. It was down for 13 min."}},
    {"MemberIsDownWhileACertificateIsRenewed",
     {{0s, kExpire, 14}, {960s, kStop, 3}, {960s, kExpire, 68}},
     {"CRITICAL: the TLS certificate of s1 of shop expires within an hour.",
      "CRITICAL: the TLS certificate of s1 of shop has expired, so connections fail.",
      "Resolved: the TLS certificate of s1 of shop was replaced. It had been expired for 2 "
      "min. Not resolved: The TLS certificate of s1 of shop expires in 1 h. Not resolved: The TLS "
      "certificate of s2 of shop expires in 1 h. 1 more problem is open.",
      "Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s3 of shop is responding again. It was down for 10 min.",
      "Resolved: the TLS certificate of s1 of shop was replaced. The warning lasted 26 min."}},
    {"AnotherDiskIsSlowBesideAMemberThatIsDown",
     {{0s, kStop, 2},
      {1200s, kSlowDisk, 1},
      {1980s, kStop, 3},
      {2580s, kStart, 2},
      {2580s, kRepairDisk, 1},
      {2580s, kSlowDisk, 2}},
     {"Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Now firing: The disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s). "
      "Resolved: the cluster shop is available again. It was down for 10 min. Not resolved: s3 of "
      "shop is down.",
      "Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s). The diagnosis has "
      "changed since the last notification.",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 23 min. Not resolved: s3 of "
      "shop is down.",
      "Warning: s2 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: s3 of shop is responding again. It was down for 20 min. Not resolved: The disk of "
      "s2 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s2 of shop is fast again. It was slow for 9 min 40 s."}},
    {"OneFileIsStillFullDuringASilence",
     {{2400s, kFill, 99},
      {3000s, kStop, 2},
      {3000s, kFreeSpace, 0},
      {3000s, kStart, 2},
      {3000s, kSilence, 3}},
     {"CRITICAL: the database of shop is 99.0 % full: 2.1 GB of 2.1 GB. It will probably be full "
      "within a minute.",
      "Resolved: the database of shop has space again: 301 MB of 2.1 GB. It was low on space for "
      "20 "
      "min."}},
    {"MonitorRestartsWhileASlowDiskReturns",
     {{0s, kSlowDisk, 1}, {81s, kRepairDisk, 1}, {194s, kSlowDisk, 1}, {223s, kRestart, 0}},
     {"Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "Resolved: s1 of shop is fast again. It was slow for 1 min 50 s.",
      "Warning: s1 of shop is slow: median read latency is 0.18 s (limit 0.1 s).",
      "CRITICAL: the disk of s1 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s).",
      "Resolved: the disk of s1 of shop is fast again. It was slow for 14 min."}},
    {"AnotherMemberMeasuresTheDatabase",
     {{600s, kStop, 3},
      {1800s, kFill, 89},
      {1800s, kStop, 1},
      {2280s, kHang, 2},
      {2880s, kStart, 1}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "CRITICAL: the database of shop is 89 % full: 1.9 GB of 2.1 GB. Also firing: The cluster "
      "shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "CRITICAL: s2 of shop is hanging: it is running, but not responding.",
      "Resolved: s1 of shop is responding again. It was down for 18 min. Not resolved: The cluster "
      "shop is down: only 1 of its 3 members is up, and 2 are needed. Not resolved: s2 of shop is "
      "hanging: it is running, but not responding. 1 more problem is open.",
      "Resolved: the cluster shop is available again. It was down for 28 min.",
      "Resolved: the database of shop has space again: 301 MB of 2.1 GB. It was low on space for "
      "28 min."}},
    {"MemberStillHangsWhenQuorumReturns",
     {{1800s, kStop, 2}, {1800s, kHang, 1}, {2091s, kStart, 2}},
     {"CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "Resolved: the cluster shop is available again. It was down for 4 min 52 s. Not resolved: s1 "
      "of shop is hanging: it is running, but not responding.",
      "Resolved: s1 of shop is responding again. It was unresponsive for 15 min."}},
    {"QuorumIsLostForSeconds",
     {{1200s, kStop, 2}, {1257s, kHang, 1}, {1262s, kStart, 1}},
     {"Warning: s2 of shop is down.",
      "Resolved: s2 of shop is responding again. It was down for 11 min."}},
    {"HashOfAMemberDiffers",
     {{600s, kCorrupt, 3}, {1800s, kRepairData, 0}},
     {"CRITICAL: the data of s3 of shop differs from the other members, so its clients may read "
      "wrong values.",
      "Resolved: s3 is no longer a member of shop."}},
    {"CorruptAlarm",
     {{600s, kCorrupt, 3}, {660s, kRaiseCorrupt, 0}, {780s, kRepairData, 0}},
     {"CRITICAL: the members of shop have different data, so etcd refuses all writes.",
      "Resolved: the CORRUPT alarm on shop has been cleared. It lasted 2 min 40 s."}},
    {"CorruptAlarmAfterADifferentHash",
     {{600s, kCorrupt, 2}, {1800s, kRaiseCorrupt, 0}},
     {"CRITICAL: the data of s2 of shop differs from the other members, so its clients may read "
      "wrong values.",
      "CRITICAL: the members of shop have different data, so etcd refuses all writes.",
      "Resolved: the CORRUPT alarm on shop has been cleared. It lasted 11 min."}},
    {"MemberReturnsAfterASlowDisk",
     {{0s, kHang, 1}, {1200s, kSlowDisk, 3}, {1800s, kRepairDisk, 3}, {1920s, kStart, 1}},
     {"Warning: s1 of shop is hanging: it is running, but not responding. The cluster still works, "
      "but stops if one more member fails.",
      "Warning: s3 of shop is slow: median read latency is 0.18 s (limit 0.1 s). Also firing: s1 "
      "of shop is hanging: it is running, but not responding.",
      "CRITICAL: the disk of s3 of shop is slow: p99 fsync latency is 1.9 s (limit 1 s). Also "
      "firing: s1 of shop is hanging: it is running, but not responding.",
      "Resolved: s1 of shop is responding again. It was unresponsive for 32 min.",
      "Resolved: the disk of s3 of shop is fast again. It was slow for 9 min 50 s."}},
    {"MemberStopsAgainDuringLeaderChanges",
     {{2400s, kStop, 3},
      {2400s, kElect, 2},
      {2400s, kElect, 1},
      {2454s, kElect, 2},
      {2514s, kElect, 1},
      {2634s, kElect, 2},
      {2634s, kStart, 3},
      {2814s, kElect, 1},
      {2934s, kStop, 3}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Warning: the leader of shop has changed 4 times within 4 minutes.",
      "Resolved: s3 of shop is responding again. It was down for 3 min 54 s. Not resolved: The "
      "leader of "
      "shop has changed 4 times within 4 minutes.",
      "Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: the leader of shop is stable again. It changed 5 times within 7 minutes. Not "
      "resolved: s3 of shop is down.",
      "Resolved: s3 of shop is responding again. It was down for 10 min."}},
    {"QuorumIsLostDuringASilence",
     {{478s, kStop, 2},
      {3621s, kSilence, 48},
      {3997s, kStop, 3},
      {5032s, kStart, 2},
      {5065s, kStart, 3}},
     {"Warning: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Now firing: s3 of shop is down. "
      "Resolved: s2 of shop is responding again. It was down for 1 h 16 min."}},
    {"CertificateExpiresDuringAReplacement",
     {{2400s, kStop, 3},
      {2400s, kExpire, 89},
      {2460s, kRenew, 0},
      {2580s, kExpire, 12},
      {3180s, kRefusePages, 0},
      {3180s, kReplace, 3}},
     {"CRITICAL: the TLS certificate of s1 of shop expires in 1 h.",
      "Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: the TLS certificate of s1 of shop was replaced. The warning lasted 1 min. Not "
      "resolved: s3 of shop is down.",
      "CRITICAL: the TLS certificate of s3 of shop expires within an hour.",
      "CRITICAL: the TLS certificate of s4 of shop expires within an hour.",
      "Resolved: s3 is no longer a member of shop. This problem lasted 13 min. The cluster now "
      "tolerates the loss of 1 member.",
      "Resolved: s3 is no longer a member of shop. Not resolved: The TLS certificate of s1 of shop "
      "expires within an hour. Not resolved: The TLS certificate of s2 of shop expires within an "
      "hour. 1 more problem is open.",
      "CRITICAL: the TLS certificate of s1 of shop has expired, so connections fail.",
      "Resolved: the TLS certificate of s1 of shop was replaced. It had been expired for 8 min 20 "
      "s."}},
    {"ThirdMemberStopsDuringAnOutage",
     {{1200s, kStop, 3},
      {1800s, kHang, 1},
      {2220s, kStop, 2},
      {2820s, kStart, 1},
      {4620s, kStart, 3}},
     {"Warning: s3 of shop is down. The cluster still works, but stops if one more member fails.",
      "CRITICAL: the cluster shop is down: only 1 of its 3 members is up, and 2 are needed.",
      "CRITICAL: s2 of shop is down.",
      "Resolved: s1 of shop is responding again. It was unresponsive for 17 min. Not resolved: The "
      "cluster "
      "shop is "
      "down: only 1 of its 3 members is up, and 2 are needed. Not resolved: s2 of shop is down. 1 "
      "more problem is open.",
      "Resolved: the cluster shop is available again. It was down for 47 min. Not resolved: s2 of "
      "shop is "
      "down.",
      "CRITICAL: s2 of shop is down. The cluster still works, but stops if one more member fails.",
      "Resolved: s2 of shop is responding again. It was down for 50 min."}},
    {"MemberWithALargeDatabaseIsReplaced",
     {{600s, kFill, 85}, {3600s, kStop, 1}, {3600s, kReplace, 1}},
     {"CRITICAL: the database of shop is 85 % full: 1.8 GB of 2.1 GB. It will probably be full in "
      "1 to 49 minutes.",
      "Resolved: the database of shop has space again: 301 MB of 2.1 GB. It was low on space for 1 "
      "h 1 "
      "min."}},
};

// NOLINTEND(bugprone-suspicious-missing-comma)

}  // namespace

TEST_P(FaultCases, CauseTrueMessages) {
  Simulation week("shop", 1);
  play(GetParam().steps, week);
  EXPECT_THAT(week.inbox().shown_on("slack"), ElementsAreArray(GetParam().messages));
  EXPECT_THAT(without_known_failures(week.mistakes(), GetParam().steps), IsEmpty())
      << week.inbox().report();
  EXPECT_THAT(week.inbox().services().still_open(), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Table, FaultCases, testing::ValuesIn(kFaultCases),
                         [](const auto& fault) { return fault.param.name; });

}  // namespace etcdmon::week

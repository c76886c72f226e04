// The output of RandomFaults.CauseTrueMessages names the seeds of each kind. To see one of them:
//   ETCDMON_FIRST_SEED=4785 ETCDMON_SEQUENCES=1 ETCDMON_SHOW_RARE=1 week_test
#include "week/known_failures.hpp"

namespace etcdmon::week {

std::span<const RareFailure> rare_failures() {
  static const std::vector<RareFailure> kFailures{
      {"\"still\", but not at the previous message: The cluster still works, but requests through "
       "{s3} fail",
       {3612, 19379, 29882}},
      {"\"still\", but not at the previous message: The cluster still works, but stops if one more "
       "member fails",
       {2500, 9812, 16344, 19379}},
      {"\"still\", but not at the previous message: The database of {shop} is full, so etcd "
       "refuses all writes",
       {13097}},
      {"\"still\", but not at the previous message: The disk of {s1} of {shop} is slow",
       {4499, 10620, 12407, 12735, 21000}},
      {"\"still\", but not at the previous message: The leader of {shop} has changed {4} times "
       "within {3 minutes}",
       {2446, 9754, 29832, 29983}},
      {"\"still\", but not at the previous message: {20} % of the requests to {s1} of {shop} are "
       "failing",
       {16590}},
      {"\"still\", but not at the previous message: {s1} of {shop} is slow", {14551, 22817}},
      {"\"still\", but not at the previous message: {s3} of {shop} [is|are] down",
       {1622, 2550, 3430, 9595, 16590, 22671, 26566}},
      {"an end without a start",
       {3909, 4475, 6884, 9608, 12837, 15051, 20153, 21171, 22339, 22524, 22566, 27064}},
      {"no claim for: It differed for # min",
       {5210, 12093, 18375, 18845, 20502, 23362, 23507, 24365}},
      {"no claim for: It differed for ## s", {5753, 21220, 22975, 24576, 28731}},
      {"no claim for: The data of s# of shop matches the other members again",
       {7842, 22730, 25912, 26207}},
      {"no end: all writes fail", {13650, 29154}},
      {"no end: applications work", {22808, 27444}},
      {"no end: data may be wrong", {12622, 18313, 21499, 22808, 27444}},
      {"no end: some requests fail", {4700, 6617, 7426, 22284, 23923, 27113}},
      {"not sent: the leader changes again and again", {9660}},
      {"nothing new: Network fault in {shop}: {s3} may be cut off from the leader {s1}",
       {2550, 8776, 16590}},
      {"nothing new: Only {2} of the {3} members of {shop} are up", {17302}},
      {"nothing new: The cluster {shop} has no leader, so writes fail", {4245}},
      {"nothing new: The disk of {s1} of {shop} is fast again", {19491}},
      {"nothing new: The leader of {shop} has changed {4} times within {3 minutes}", {29292}},
      {"nothing new: The leader {s1} of {shop} is sending heartbeats late ({12} per minute), so "
       "the members may elect a new leader",
       {13318, 19964, 20591, 22936, 23460}},
      {"nothing new: {20} % of the requests to {s1} of {shop} are failing",
       {7501, 7804, 24836, 28933, 29707}},
      {"nothing new: {s1} of {shop} is slow: median read latency is {0.18 s} (limit {0.1 s})",
       {23137}},
      {"nothing new: {s3} is no longer a member of {shop}", {12776, 17302, 18046, 19307, 27924}},
      {"nothing new: {s3} of {shop} [is|are] down", {4617, 19645, 24305, 25928, 27744, 28323}},
      {"untrue: Do not disarm the alarm yet", {4785}},
      {"untrue: Find the member whose hash differs from the others, and replace it as the runbook "
       "says",
       {4785}},
      {"untrue: If its log says \"has already been bootstrapped\" or \"is out of range\", its data "
       "is lost or too old: use `etcd-monitor member replace {s3}`",
       {29375}},
      {"untrue: They were late for {10 min}", {15278, 18260}},
      {"untrue: It had none for {10 min}", {6526, 23075}},
      {"untrue: It lasted {10 min}", {3868, 11574, 12233, 29154}},
      {"untrue: It refused them for {10 min}", {10983}},
      {"untrue: Network fault in {shop}: {s2 and s3} cannot reach each other",
       {2185, 3088, 3688, 10273, 17546, 17930, 23653, 25727, 29606}},
      {"untrue: Check the log of {s3} to see why etcd keeps exiting", {23923, 29375}},
      {"untrue: Repair the network of {s3}: its [links|link] to {s1 and s2} [are|is] cut",
       {2185, 3088, 3688, 10273, 17546, 17930, 23653, 25727, 29606}},
      {"untrue: Do not restart anything",
       {2185, 3088, 3688, 10273, 17546, 17930, 23653, 25727, 29606}},
      {"untrue: Do not restart anything or delete any data", {5868}},
      {"untrue: Test the peer ports from each of these hosts, then look at the disks", {5868}},
      {"untrue: The CORRUPT alarm on {shop} has been cleared", {29154}},
      {"untrue: The cluster {shop} can tolerate a member failure again", {27095, 27835}},
      {"untrue: The disk of {s1} of {shop} is slow: p99 fsync latency is {1.9 s} (limit {1 "
       "s})",
       {7149}},
      {"untrue: The leader of {shop} has changed {4} times within {3 minutes}",
       {8049, 10348, 16678, 20255, 22584, 23285, 23527}},
      {"untrue: The members of {shop} have different data, so etcd refuses all writes",
       {4785, 10707, 13123, 13187, 18032, 23285, 27158}},
      {"untrue: The warning lasted {1 h 40 min}",
       {6574,  8334,  8407,  8645,  10160, 10725, 12135, 12604, 16005, 16047, 17256, 18825,
        19482, 20083, 20503, 24562, 27533, 27694, 27718, 27734, 27807, 28662, 29656}},
      {"untrue: The error rate was high for {10 min}", {10387, 11088, 23852, 27124}},
      {"untrue: [It was low on space|It was nearly full] for {1 h}",
       {3081, 22419, 23064, 23618, 27112, 28702}},
      {"untrue: {s3} of {shop} has caught up with the leader", {9660}},
  };
  return kFailures;
}

}  // namespace etcdmon::week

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
       {29832, 29983}},
      {"\"still\", but not at the previous message: {s1} of {shop} is slow", {4661, 14551, 22817}},
      {"\"still\", but not at the previous message: {s3} of {shop} [is|are] down",
       {1622, 2550, 3430, 9595, 16590, 22671, 26566}},
      {"an end without a start",
       {3909, 4475, 6884, 9608, 12837, 15051, 20153, 21171, 22339, 22524, 22566}},
      {"no end: all writes fail", {29154}},
      {"nothing new: Network fault in {shop}: {s3} may be cut off from the leader {s1}",
       {2550, 8776}},
      {"nothing new: Only {2} of the {3} members of {shop} are up", {17302}},
      {"nothing new: The disk of {s1} of {shop} is fast again", {19491}},
      {"nothing new: The leader {s1} of {shop} is sending heartbeats late ({12} per minute), so "
       "the members may elect a new leader",
       {3645, 23460}},
      {"nothing new: {20} % of the requests to {s1} of {shop} are failing", {7501, 7804, 24836}},
      {"nothing new: {s1} of {shop} is slow: median read latency is {0.18 s} (limit {0.1 s})",
       {23137}},
      {"nothing new: {s3} is no longer a member of {shop}", {12776, 17302, 18046, 19307, 27924}},
      {"nothing new: {s3} of {shop} [is|are] down", {4617, 19645, 24305, 25928, 27744, 28323}},
      {"untrue: Do not restart anything", {25727}},
      {"untrue: Do not restart anything or delete any data", {5868}},
      {"untrue: If only the large ping fails, check the MTU", {25727}},
      {"untrue: It lasted {10 min}", {3868}},
      {"untrue: It refused them for {10 min}", {10983}},
      {"untrue: Network fault in {shop}: {s2 and s3} cannot reach each other", {25727}},
      {"untrue: Repair the network of {s3}: its [links|link] to {s1 and s2} [are|is] cut", {25727}},
      {"untrue: Test the peer ports from each of these hosts, then look at the disks", {5868}},
      {"untrue: The cluster {shop} can tolerate a member failure again", {27095, 27835}},
      {"untrue: The disk of {s1} of {shop} is slow: p99 fsync latency is {1.9 s} (limit {1 s})",
       {7149}},
      {"untrue: The error rate was high for {10 min}", {10387, 11088, 23852, 27124}},
      {"untrue: The leader of {shop} has changed {4} times within {3 minutes}",
       {16678, 20255, 22584, 23285, 23527}},
      {"untrue: The warning lasted {1 h 40 min}",
       {10160, 10725, 16005, 20083, 20503, 27694, 27807}},
      {"untrue: They were late for {10 min}", {18260}},
      {"untrue: This problem lasted {10 min}", {5553, 9531, 10554}},
      {"untrue: [It was low on space|It was nearly full] for {1 h}", {28702}},
  };
  return kFailures;
}

}  // namespace etcdmon::week

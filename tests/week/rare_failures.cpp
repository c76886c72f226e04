// The output of RandomFaults.CauseTrueMessages names the seeds of each kind. To see one of them:
//   ETCDMON_FIRST_SEED=4785 ETCDMON_SEQUENCES=1 ETCDMON_SHOW_RARE=1 week_test
#include "week/known_failures.hpp"

namespace etcdmon::week {

std::span<const RareFailure> rare_failures() {
  static const std::vector<RareFailure> kFailures{
      {"\"still\", but not at the previous message: The cluster still works, but requests through "
       "{s3} fail",
       {3612, 29882}},
      {"\"still\", but not at the previous message: The cluster still works, but stops if one more "
       "member fails",
       {9812, 16344}},
      {"\"still\", but not at the previous message: The disk of {s1} of {shop} is slow", {4499}},
      {"\"still\", but not at the previous message: The leader of {shop} has changed {4} times "
       "within {3 minutes}",
       {2446}},
      {"an end without a start", {22524}},
      {"no end: applications work", {22808, 27444}},
      {"no end: data may be wrong", {12622, 18313, 21499, 22808, 27444}},
      {"nothing new: The cluster {shop} has no leader, so writes fail", {4245}},
      {"nothing new: {s3} of {shop} [is|are] down", {27744}},
      {"untrue: Do not disarm the alarm yet", {4785}},
      {"untrue: Find the member whose hash differs from the others, and replace it as the runbook "
       "says",
       {4785}},
      {"untrue: It lasted {10 min}", {11574, 12233}},
      {"untrue: It refused them for {10 min}", {10983}},
      {"untrue: The members of {shop} have different data, so etcd refuses all writes", {4785}},
      {"untrue: The warning lasted {1 h 40 min}",
       {6574, 8334, 8407, 8645, 12135, 12604, 16047, 17256, 18825, 19482, 24562, 27533, 27718,
        27734, 28662, 29656}},
      {"untrue: Too many failed for {10 min}", {10387, 11088, 23852, 27124}},
      {"untrue: [Space was short|It was nearly full] for {1 h}", {23064}},
  };
  return kFailures;
}

}  // namespace etcdmon::week

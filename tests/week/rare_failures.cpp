// The output of RandomFaults.CauseTrueMessages names the seeds of each kind. To see one of them:
//   ETCDMON_FIRST_SEED=4785 ETCDMON_SEQUENCES=1 ETCDMON_SHOW_RARE=1 week_test
#include "week/known_failures.hpp"

namespace etcdmon::week {

std::span<const RareFailure> rare_failures() {
  static const std::vector<RareFailure> kFailures{
      {"\"still\", but not at the previous message: Network fault in {shop}",
       {2944, 9323, 10654, 12001, 13704, 15593, 18831, 22287, 29918}},
      {"\"still\", but not at the previous message: Some members of {shop} cannot reach the leader",
       {27630}},
      {"\"still\", but not at the previous message: The cluster still works",
       {3612, 7116, 13285, 25731, 29013, 29882}},
      {"\"still\", but not at the previous message: The cluster still works, but stops if one more "
       "member fails",
       {2064, 2647, 3612, 9812, 11088, 12583, 12957, 12981, 16344, 18363, 18535, 20758, 22778,
        23883, 28234}},
      {"\"still\", but not at the previous message: The database of {shop} is {86} % full",
       {8350, 9881}},
      {"\"still\", but not at the previous message: The disk of {s1} of {shop} is slow",
       {4499, 6548, 9137, 10079, 20387, 22278}},
      {"\"still\", but not at the previous message: The leader of {shop} has changed {4} times "
       "within {3 minutes}",
       {2446, 7470, 16224, 16354, 19715, 29711}},
      {"\"still\", but not at the previous message: The leader {s1} of {shop} sends heartbeats too "
       "late ({12} per minute), so the members may elect another one",
       {8501, 12471, 22011, 29530}},
      {"\"still\", but not at the previous message: {20} % of the requests to {s1} of {shop} fail",
       {11840, 19849, 26388}},
      {"\"still\", but not at the previous message: {s1} of {shop} is slow", {22524}},
      {"\"still\", but not at the previous message: {s3} of {shop} hangs", {10439, 16076}},
      {"an end without a start", {22524, 24972}},
      {"no end: all writes fail", {2173, 26617}},
      {"no end: applications work", {11383, 17752, 22808, 27444}},
      {"no end: data may be wrong", {8936, 11383, 12622, 17752, 18313, 21499, 22808, 27444}},
      {"no end: requests are slow", {14151}},
      {"not sent: a disk is slow", {5276}},
      {"not sent: a link is cut", {28621}},
      {"not sent: many requests fail", {29009}},
      {"not sent: the leader changes again and again", {27912}},
      {"nothing new: The cluster {shop} has no leader, so writes fail", {4245}},
      {"nothing new: The database of {shop} is {86} % full: {1.8 GB} of {2.1 GB}", {7257}},
      {"nothing new: {20} % of the requests to {s1} of {shop} fail", {27711}},
      {"nothing new: {s3} of {shop} [is|are] down",
       {2912, 5168, 5691, 6905, 7199, 11789, 16292, 17408, 17958, 20758, 21438, 25701, 27744, 28171,
        28621}},
      {"untrue: Do not disarm the alarm yet", {4785}},
      {"untrue: Find the member whose hash differs from the others, and replace it as the runbook "
       "says",
       {4785}},
      {"untrue: It did for {10 min}", {20918}},
      {"untrue: It lasted {10 min}", {11574, 12233}},
      {"untrue: It refused them for {10 min}", {10983}},
      {"untrue: Only {2} of the {3} members of {shop} work", {12026}},
      {"untrue: The cluster {shop} can lose a member again without stopping", {20237}},
      {"untrue: The disk of {s1} of {shop} is fast again", {15107}},
      {"untrue: The leader of {shop} has changed {4} times within {3 minutes}", {21275}},
      {"untrue: The members of {shop} have different data, so etcd refuses all writes", {4785}},
      {"untrue: The warning lasted {1 h 40 min}",
       {6574, 8334, 8407, 8645, 8901, 12135, 12604, 16047, 17256, 18825, 19482, 24562, 27533, 27718,
        27734, 28662, 29656}},
      {"untrue: This problem lasted {10 min}",
       {2989, 4254, 5789, 6830, 7176, 10212, 10886, 12182, 14725, 16093, 18539}},
      {"untrue: Too many failed for {10 min}", {10387, 11088, 17885, 23852, 27124}},
      {"untrue: [Space was short|It was nearly full] for {1 h}", {23064}},
      {"untrue: {s3} of {shop} is {6,000} [changes|change] behind the leader", {7775}},
  };
  return kFailures;
}

}  // namespace etcdmon::week

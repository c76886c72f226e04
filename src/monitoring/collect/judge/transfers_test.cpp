// Which leader changes a client has asked for.
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

struct Handover {
  const char* to;
  const char* counted_by;  ///< the member whose counter of MoveLeader grows; nullptr: none
  int seconds;             ///< until the next one
};

// One letter for each change: requested, elected or undecided.
std::string origins_after(const std::vector<Handover>& handovers) {
  test::TestCluster cluster(3);
  for (const auto* const name : {"a", "b", "c"}) cluster[name].leader_transfers = 7;
  cluster.run(31);
  std::uint64_t term = 5;
  for (const auto& [to, counted_by, seconds] : handovers) {
    if (cluster["a"].leader != test::TestCluster::id(to))
      cluster.follow({"a", "b", "c"}, to, ++term);
    if (counted_by != nullptr) {
      auto& counter = cluster[counted_by].leader_transfers;
      counter = counter.value_or(0) + 1;
    }
    cluster.run(seconds);
  }
  std::string origins;
  for (const auto& change : cluster.assessment.leader.history)
    origins += !change.is_requested ? '?' : *change.is_requested ? 'r' : 'e';
  return origins;
}

TEST(LeaderTransfers, AreToldFromElectionsByTheOldLeadersCounter) {
  const struct {
    const char* name;
    std::vector<Handover> handovers;
    const char* origins;
  } table[] = {
      {"four moves between two pages",
       {{"b", "a", 2}, {"c", "b", 2}, {"a", "c", 2}, {"b", "a", 15}},
       "rrrr"},
      {"elections", {{"b", nullptr, 15}, {"c", nullptr, 15}}, "ee"},
      {"an election after a move", {{"b", "a", 2}, {"c", nullptr, 15}}, "re"},
      {"before the next page", {{"b", nullptr, 2}}, "?"},
      {"an earlier move to the leader itself", {{"a", "a", 15}, {"b", nullptr, 15}}, "e"},
  };
  for (const auto& row : table) EXPECT_EQ(origins_after(row.handovers), row.origins) << row.name;
}

TEST(LeaderTransfers, DoNotDelayTheElectionAfterALeaderHasDied) {
  test::TestCluster cluster(3);
  cluster["a"].leader_transfers = 0;
  cluster.run(31);
  cluster.kill("a");
  cluster.follow({"b", "c"}, "b", 6);
  cluster.run(2);
  EXPECT_EQ(cluster.assessment.leader.history.at(0).is_requested, false);
}

}  // namespace
}  // namespace etcdmon::collect

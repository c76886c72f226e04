#include "membership/what_if.hpp"

#include <ostream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "membership/testing/cluster.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::membership {
namespace {

using model::LinkState;
using model::Reach;
using test::cluster_of;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Names = std::vector<std::string>;

// As the judgement marks them: without links.
void take_down(model::ClusterView& view, std::size_t i) {
  auto& judged = view.assessment;
  model::set_reach(judged.members[i], Reach::kUnreachable);
  const auto size = judged.members.size();
  for (std::size_t other = 0; other < size; ++other) {
    judged.peers.cells[i * size + other] = LinkState::kUnknown;
    judged.peers.cells[other * size + i] = LinkState::kUnknown;
  }
}

void cut(model::ClusterView& view, std::size_t from, std::size_t to) {
  view.assessment.peers.cells[from * view.assessment.members.size() + to] = LinkState::kCut;
}

struct WhatIfCase {
  const char* name;
  std::size_t members;
  void (*change)(model::ClusterView&);
  Names down;
  int available;
  Names can_lead;
  int failures_tolerated;
  const char* summary;
  friend std::ostream& operator<<(std::ostream& os, const WhatIfCase& c) { return os << c.name; }
};

void nothing(model::ClusterView& /*view*/) {}

class WhatIf : public testing::TestWithParam<WhatIfCase> {};

TEST_P(WhatIf, CountsTheQuorum) {
  const auto& c = GetParam();
  auto view = cluster_of(c.members);
  c.change(view);
  const auto outlook = what_if(view, c.down);
  ASSERT_TRUE(outlook) << outlook.error().message;
  EXPECT_EQ(outlook->available, c.available);
  EXPECT_EQ(outlook->can_lead, c.can_lead);
  EXPECT_EQ(outlook->failures_tolerated, c.failures_tolerated);
  EXPECT_EQ(outlook->writes, !c.can_lead.empty());
  EXPECT_EQ(outlook->linearizable_reads, !c.can_lead.empty());
  EXPECT_THAT(outlook->summary, HasSubstr(c.summary));
}

INSTANTIATE_TEST_SUITE_P(
    Table, WhatIf,
    testing::Values(
        WhatIfCase{"Nothing",
                   3,
                   nothing,
                   {},
                   3,
                   {"m1", "m2", "m3"},
                   1,
                   "Now, shop accepts reads and writes. It tolerates the loss of 1 more member."},
        WhatIfCase{
            "AFollower",
            3,
            nothing,
            {"m2"},
            2,
            {"m1", "m3"},
            0,
            "Without m2, shop accepts reads and writes. One more failure stops the cluster."},
        WhatIfCase{"TheLeaderById",
                   3,
                   nothing,
                   {"a1"},
                   2,
                   {"m2", "m3"},
                   0,
                   "until a new leader is elected"},
        WhatIfCase{
            "TwoOfThree",
            3,
            nothing,
            {"m2", "m3"},
            1,
            {},
            0,
            "Without m2 and m3, shop cannot accept writes: 1 of 3 voting members is up, and 2 "
            "are needed. Serializable reads from m1 still work, but may return stale data. The "
            "cluster recovers when 1 of the other members is back up."},
        WhatIfCase{
            "All",
            3,
            nothing,
            {"m1", "m2", "m3"},
            0,
            {},
            0,
            "0 of 3 voting members are up, and 2 are needed. The cluster recovers when 2 of"},
        WhatIfCase{"TwoOfFive",
                   5,
                   nothing,
                   {"m1", "m2"},
                   3,
                   {"m3", "m4", "m5"},
                   0,
                   "One more failure stops"},
        WhatIfCase{
            "OneOfFour", 4, nothing, {"m4"}, 3, {"m1", "m2", "m3"}, 0, "One more failure stops"},
        WhatIfCase{"OneWhileAnotherIsDown",
                   3,
                   [](model::ClusterView& view) { take_down(view, 2); },
                   {"m2"},
                   1,
                   {},
                   0,
                   "cannot accept writes"},
        WhatIfCase{"TheOneThatIsDown",
                   3,
                   [](model::ClusterView& view) { take_down(view, 2); },
                   {"m3"},
                   2,
                   {"m1", "m2"},
                   0,
                   "One more failure stops"},
        WhatIfCase{
            "ALearner",
            4,
            [](model::ClusterView& view) { view.observation.membership.members[3].learner = true; },
            {"m4"},
            3,
            {"m1", "m2", "m3"},
            1,
            "It tolerates the loss of 1 more member"},
        WhatIfCase{"OnlyPeersReachIt",
                   3,
                   [](model::ClusterView& view) {
                     view.assessment.members[2].state = {model::State::kOutOfReach,
                                                         model::Contact::kLost};
                   },
                   {"m2"},
                   2,
                   {"m1", "m3"},
                   0,
                   "One more failure stops"},
        // m1 and m2 are cut off from each other; m3 is the only member that reaches both.
        WhatIfCase{"TheBridgeOfAPartition",
                   3,
                   [](model::ClusterView& view) { cut(view, 0, 1); },
                   {"m3"},
                   2,
                   {},
                   0,
                   "2 of 3 voting members are up, and 2 of them must be able to reach"},
        WhatIfCase{"APartitionWithoutFailures",
                   3,
                   [](model::ClusterView& view) { cut(view, 0, 1); },
                   {},
                   3,
                   {"m1", "m2", "m3"},
                   0,
                   "One more failure stops"},
        // Without the hub, nothing is left that reaches a quorum.
        WhatIfCase{"OnlyTheHubReachesTheOthers",
                   5,
                   [](model::ClusterView& view) {
                     for (std::size_t a = 1; a < 5; ++a) {
                       for (std::size_t b = 1; b < 5; ++b) {
                         if (a != b) cut(view, a, b);
                       }
                     }
                   },
                   {},
                   5,
                   {"m1"},
                   0,
                   "One more failure stops"},
        WhatIfCase{"QuorumIsLostAlready",
                   3,
                   [](model::ClusterView& view) { view.assessment.quorum.has_quorum = false; },
                   {},
                   3,
                   {},
                   0,
                   "cannot accept writes"}),
    testing::PrintToStringParamName());

TEST(WhatIfMembers, ListsWhatIsDownAlready) {
  auto view = cluster_of(5);
  take_down(view, 4);
  const auto outlook = what_if(view, {"m2", "m2"});
  ASSERT_TRUE(outlook);
  EXPECT_THAT(outlook->down, ElementsAre("m2"));
  EXPECT_THAT(outlook->already_down, ElementsAre("m5"));
}

TEST(WhatIfMembers, AFullDatabaseTakesNoWrites) {
  auto view = cluster_of(3);
  model::Verdict full;
  full.check = model::Check::kAlarmNospace;
  view.assessment.verdicts = {full};
  const auto outlook = what_if(view, {"m2"});
  ASSERT_TRUE(outlook);
  EXPECT_FALSE(outlook->writes);
  EXPECT_TRUE(outlook->linearizable_reads);
  EXPECT_THAT(outlook->summary, HasSubstr("accepts reads but not writes: its database is full"));
}

TEST(WhatIfMembers, NamesTheMembersIfOneIsUnknown) {
  const auto unknown = what_if(cluster_of(3), {"m2", "m9"});
  ASSERT_FALSE(unknown);
  EXPECT_EQ(unknown.error().code, ErrorCode::kInvalidArgument);
  EXPECT_EQ(unknown.error().message, "no member \"m9\"; the members are m1, m2 and m3");
  const auto too_early = what_if(model::ClusterView{}, {});
  ASSERT_FALSE(too_early);
  EXPECT_EQ(too_early.error().code, ErrorCode::kUnavailable);
}

}  // namespace
}  // namespace etcdmon::membership

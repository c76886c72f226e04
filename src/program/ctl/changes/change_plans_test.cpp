#include "ctl/changes/change_plans.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

using etcd::ClusterState;
using etcd::MemberState;
using testing::HasSubstr;
using testing::IsEmpty;

MemberState voter(std::uint64_t id, bool up = true, bool leader = false) {
  return {.id = MemberId{id},
          .name = "m" + std::to_string(id),
          .up = up,
          .leader = leader,
          .applied_index = up ? 100'000U : 0U};
}

MemberState learner(std::uint64_t id) {
  auto member = voter(id);
  member.learner = true;
  return member;
}

std::string text_of(const ChangePlan& plan) {
  std::string out;
  for (const auto& line : plan.lines) out += line + "\n";
  return out;
}

struct RemoveCase {
  const char* name;
  ClusterState state;
  std::uint64_t removed;
  const char* danger;  ///< empty: none
  const char* line;
};

TEST(PlanToRemove, IsDangerousIfTheQuorumWouldBeLost) {
  const RemoveCase cases[] = {
      {"OneOfThree", {{voter(1), voter(2), voter(3)}}, 2, "", "2 of 2 voters up"},
      {"TheFailedVoter", {{voter(1), voter(2), voter(3, false)}}, 3, "", "no redundancy"},
      {"AHealthyVoterWhileAnotherIsDown",
       {{voter(1), voter(2), voter(3, false)}},
       2,
       "would lose quorum: 1 of 2",
       "the cluster stops"},
      {"OneOfFiveWhileAnotherIsDown",
       {{voter(1), voter(2), voter(3), voter(4), voter(5, false)}},
       1,
       "",
       "Another voter is not responding"},
      {"TheOnlyVoter", {{voter(1)}}, 1, "it is the only voter", "After removing"},
      {"ALearner", {{voter(1), voter(2), learner(3)}}, 3, "", "does not change"},
      {"TheLeader", {{voter(1), voter(2, true, true), voter(3)}}, 2, "", "the leader"},
      {"AnUnknownMember", {{voter(1)}}, 9, "", "not a member of this cluster"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    const auto plan = plan_to_remove(c.state, MemberId{c.removed});
    EXPECT_THAT(text_of(plan), HasSubstr(c.line));
    if (*c.danger == '\0') {
      EXPECT_THAT(plan.danger, IsEmpty());
    } else {
      EXPECT_THAT(plan.danger, HasSubstr(c.danger));
    }
  }
}

TEST(PlanToAdd, CountsTheNewVoterAsDownUntilItHasStarted) {
  const ClusterState all_up{{voter(1), voter(2), voter(3)}};
  const auto fourth = plan_to_add(all_up, "m4", false);
  EXPECT_THAT(fourth.danger, IsEmpty());
  EXPECT_THAT(text_of(fourth), HasSubstr("3 of 4 voters up, quorum is 3: no redundancy"));
  EXPECT_THAT(text_of(fourth), HasSubstr("--learner"));

  const ClusterState one_down{{voter(1), voter(2), voter(3, false)}};
  const auto replacement = plan_to_add(one_down, "m4", false);
  EXPECT_THAT(replacement.danger, HasSubstr("2 of 4 voters"));
  EXPECT_THAT(text_of(replacement), HasSubstr("remove it before adding another"));
  EXPECT_THAT(plan_to_add(one_down, "m4", true).danger, IsEmpty());

  const ClusterState single{{voter(1)}};
  EXPECT_THAT(plan_to_add(single, "m2", false).danger, HasSubstr("1 of 2"));

  auto with_unstarted = all_up;
  with_unstarted.members.push_back(MemberState{.id = MemberId{0xab}});
  EXPECT_THAT(text_of(plan_to_add(with_unstarted, "m5", false)),
              HasSubstr("ab was added but has not"));
}

TEST(PlanToDefragment, NamesTheDiskSpaceThatItNeeds) {
  auto member = voter(1);
  member.db_size = 2'000'000'000;
  member.db_size_in_use = 1'000'000'000;
  const auto plan = plan_to_defragment({{member}}, {member.id});
  EXPECT_THAT(plan.lines, testing::Contains(HasSubstr("needs 1204.9 MB of free space")));
}

TEST(PlanToDefragment, IsDangerousWhileAVoterIsDown) {
  const ClusterState all_up{{voter(1), voter(2), voter(3)}};
  EXPECT_THAT(plan_to_defragment(all_up, {MemberId{1}}).danger, IsEmpty());
  const ClusterState one_down{{voter(1), voter(2), voter(3, false)}};
  EXPECT_THAT(plan_to_defragment(one_down, {MemberId{1}}).danger,
              HasSubstr("1 of 3 voters are not responding"));
  const ClusterState two{{voter(1), voter(2)}};
  EXPECT_THAT(plan_to_defragment(two, {MemberId{1}}).danger, HasSubstr("loses quorum while one"));
  // A cluster of one member stops in any case.
  const ClusterState single{{voter(1)}};
  EXPECT_THAT(plan_to_defragment(single, {MemberId{1}}).danger, IsEmpty());
}

}  // namespace
}  // namespace etcdmon::ctl

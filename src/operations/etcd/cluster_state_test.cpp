#include "etcd/cluster_state.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "etcd/defragmentation.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {
namespace {

using testing::ElementsAre;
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

TEST(QuorumSummary, CountsTheFailuresThatAreTolerated) {
  EXPECT_EQ(quorum_summary(3, 3), "3 of 3 voters up, quorum is 2: tolerates 1 failure");
  EXPECT_EQ(quorum_summary(3, 2), "2 of 3 voters up, quorum is 2: no redundancy");
  EXPECT_EQ(quorum_summary(4, 2), "2 of 4 voters up, quorum is 3: the cluster stops");
  EXPECT_EQ(quorum_summary(1, 1), "1 of 1 voters up, quorum is 1: no redundancy");
}

TEST(ClusterState, TakesMissingAttributesFromTheListOfAnotherMember) {
  ClusterState state{{{.id = MemberId{1}, .name = "a", .client_urls = {"http://a:1"}},
                      {.id = MemberId{2}, .up = true},
                      {.id = MemberId{3}}}};
  EXPECT_EQ(state.members[1].title(), "2") << "it runs, so it is not unstarted";
  EXPECT_EQ(state.members[2].title(), "unstarted (3)");
  wire::MemberListResponse list;
  for (const auto id : {1U, 2U}) {
    auto& member = *list.add_members();
    member.set_id(id);
    member.set_name("b");
    member.add_client_urls("http://b:1");
  }
  add_missing_attributes(state, list);
  EXPECT_EQ(state.members[0].name, "a");
  EXPECT_EQ(state.members[1].name, "b");
  EXPECT_THAT(state.members[1].client_urls, ElementsAre("http://b:1"));
  EXPECT_TRUE(state.members[2].lacks_attributes());
}

TEST(RoomToDefragment, IsThatOfTheDataThatAllMembersHave) {
  constexpr std::int64_t kMargin = kDefragmentationMargin;
  ClusterState state{{voter(1), voter(2), learner(3)}};
  EXPECT_EQ(room_to_defragment(state), kMargin) << "unknown sizes";
  for (auto& member : state.members) member.db_size = 3'000, member.db_size_in_use = 2'000;
  EXPECT_EQ(room_to_defragment(state), kMargin + 2'200);
  state.members[1].db_size_in_use = 1'000;
  EXPECT_EQ(room_to_defragment(state), kMargin + 1'100) << "m1 has not written since a compaction";
  state.members[2].db_size_in_use = 10;
  state.members[2].applied_index = 10;
  EXPECT_EQ(room_to_defragment(state), kMargin + 1'100) << "the new learner has no data yet";
}

TEST(DefragmentOrder, PutsTheLeaderLastAndSkipsUnsuitableMembers) {
  auto behind = voter(4);
  behind.applied_index = 10;
  const ClusterState state{
      {voter(1, true, true), voter(2), voter(3), behind, learner(5), voter(6, false)}};
  std::vector<std::string> skipped;
  const auto order = defragment_order(state, skipped);
  EXPECT_THAT(order, ElementsAre(MemberId{2}, MemberId{3}, MemberId{1}));
  EXPECT_THAT(skipped, ElementsAre(HasSubstr("receiving a snapshot"), HasSubstr("learner"),
                                   HasSubstr("is not responding")));
}

TEST(QuorumDanger, CountsTheMemberThatIsDefragmentedAsDown) {
  struct Case {
    const char* name;
    ClusterState state;
    const char* danger;
  };
  const Case cases[] = {
      {"OneVoter", {{voter(1)}}, ""},
      {"TwoVoters", {{voter(1), voter(2)}}, "2 voters loses quorum"},
      {"ThreeVoters", {{voter(1), voter(2), voter(3)}}, ""},
      {"OneOfThreeIsDown",
       {{voter(1), voter(2), voter(3, false)}},
       "1 of 3 voters are not responding"},
      {"OneOfFiveIsDown",
       {{voter(1), voter(2), voter(3), voter(4), voter(5, false)}},
       "1 of 5 voters are not responding"},
      {"ALearnerDoesNotCount", {{voter(1), voter(2), learner(3)}}, "2 voters loses quorum"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    const auto danger = quorum_danger(c.state);
    EXPECT_THAT(danger, HasSubstr(c.danger));
    EXPECT_EQ(danger.empty(), *c.danger == '\0');
  }
}

TEST(ClusterState, HasALeaderOnlyIfAllMembersThatAreUpFollowIt) {
  ClusterState state{{voter(1, true, true), voter(2), voter(3, false)}};
  state.members[0].follows = state.members[1].follows = MemberId{1};
  ASSERT_NE(state.leader(), nullptr);
  EXPECT_EQ(state.leader()->id, MemberId{1});
  state.members[1].follows = MemberId{3};
  EXPECT_EQ(state.leader(), nullptr);
  EXPECT_EQ(ClusterState{{voter(1)}}.leader(), nullptr);
}

TEST(FindFullMember, LeavesRoomForTheLargestWrite) {
  constexpr std::int64_t kMiB = 1 << 20;
  ClusterState state{{voter(1), voter(2)}};
  state.members[0].db_size = state.members[1].db_size = 99 * kMiB;
  EXPECT_THAT(find_full_member(state), IsEmpty()) << "the quotas are unknown";
  state.members[0].db_size_quota = 200 * kMiB;
  state.members[1].db_size_quota = 100 * kMiB;
  EXPECT_THAT(find_full_member(state),
              HasSubstr("m2 (2) uses 103809024 of its quota of 104857600"));
  state.members[1].db_size = 98 * kMiB;
  EXPECT_THAT(find_full_member(state), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::etcd

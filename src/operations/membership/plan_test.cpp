#include "membership/plan.hpp"

#include <algorithm>
#include <ostream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::membership {
namespace {

using etcd::ClusterState;
using etcd::MemberState;
using testing::HasSubstr;
using testing::IsEmpty;
using Kind = ChangeRequest::Kind;

std::string url_of(std::uint64_t number) {
  return "http://10.0.0." + std::to_string(number) + ":2380";
}

MemberState voter(std::uint64_t number, bool up = true) {
  const auto name = "m" + std::to_string(number);
  return {.id = MemberId{0xa0 + number}, .name = name, .peer_urls = {url_of(number)}, .up = up};
}
MemberState leader(std::uint64_t number) {
  auto member = voter(number);
  member.leader = true;
  return member;
}
MemberState learner(std::uint64_t number, bool up = true) {
  auto member = voter(number, up);
  member.learner = true;
  return member;
}
MemberState unstarted(std::uint64_t number) {
  auto member = learner(number, false);
  member.name.clear();
  return member;
}

MemberState serving_leader() {
  auto member = leader(1);
  member.client_urls = {"http://10.0.0.1:2379"};
  return member;
}

MemberState on_localhost(MemberState member) {
  member.peer_urls = {"http://localhost:2380"};
  return member;
}

MemberState lagging(std::uint64_t number) {
  auto member = voter(number);
  member.applied_index = 10;
  return member;
}
MemberState following(MemberState member, std::uint64_t leader) {
  member.follows = MemberId{0xa0 + leader};
  member.applied_index = 100'000;
  return member;
}

ClusterState running(const char* version, ClusterState state) {
  for (auto& member : state.members) member.version = version;
  return state;
}

ChangeRequest add_m4() {
  return {Kind::kAdd, "m4", {.peer_urls = {url_of(4)}}};
}
ChangeRequest remove_m2() {
  return {Kind::kRemove, "m2", {}};
}
ChangeRequest replace_m2() {
  return {Kind::kReplace, "m2", {}};
}
ChangeRequest replace_m2_by_m4() {
  return {Kind::kReplace, "m2", {.name = "m4", .peer_urls = {url_of(4)}}};
}

const std::string kOldId = "8e9e05c52164694d";

ChangeRequest replace_by_id(NewMember joining = {}) {
  return {Kind::kReplace, kOldId, std::move(joining)};
}

struct PlanCase {
  const char* name;
  ChangeRequest request;
  ClusterState state;
  const char* steps;  ///< or the error of find_goal()
  const char* refusal = "";
  friend std::ostream& operator<<(std::ostream& os, const PlanCase& c) { return os << c.name; }
};

std::string steps_of(const ChangeRequest& request, const ClusterState& state,
                     std::string& refusal) {
  const auto goal = find_goal(request, state);
  if (!goal) return goal.error().message;
  const auto plan = make_plan(*goal, state);
  refusal = plan.refusal;
  std::string steps;
  for (const auto& planned : plan.steps) {
    steps += (steps.empty() ? "" : " ") + std::string(name_of(planned.step.kind));
    if (!planned.step.member.none()) steps += ":" + to_hex(planned.step.member);
  }
  return steps;
}

class PlanOf : public testing::TestWithParam<PlanCase> {};

TEST_P(PlanOf, HasTheSafeOrder) {
  const auto& c = GetParam();
  std::string refusal;
  EXPECT_THAT(steps_of(c.request, c.state, refusal), HasSubstr(c.steps));
  if (*c.refusal == '\0') {
    EXPECT_THAT(refusal, IsEmpty());
  } else {
    EXPECT_THAT(refusal, HasSubstr(c.refusal));
  }
}

INSTANTIATE_TEST_SUITE_P(
    Table, PlanOf,
    testing::Values(
        PlanCase{"AddToThree", add_m4(), {{leader(1), voter(2), voter(3)}}, "add start promote"},
        PlanCase{"AddToALocalPeer", add_m4(), {{on_localhost(leader(1))}}, "", "member update a1 "},
        PlanCase{"AddOnTheHostOfALocalPeer",
                 {Kind::kAdd, "m4", {.peer_urls = {"http://127.0.0.1:2480"}}},
                 {{on_localhost(leader(1))}},
                 "add start promote"},
        PlanCase{"ReplaceBesideALocalPeer",
                 replace_m2(),
                 {{on_localhost(leader(1)), voter(2, false), voter(3)}},
                 "remove:a2",
                 "member update a1 "},
        PlanCase{
            "AddWhileAnotherIsDown",
            add_m4(),
            {{leader(1), voter(2), voter(3, false)}},
            "",
            "etcd does not add a member until all voters are up, and m3 (a3) is unreachable from "
            "this machine: start it, or use a machine that can reach it. If it is lost, remove it: "
            "etcd-monitor member remove m3"},
        PlanCase{"AddWithAnotherLearner",
                 add_m4(),
                 {{leader(1), voter(2), voter(3), learner(5)}},
                 "",
                 "m5 (a5) is a learner, and etcd before 3.6 allows only one"},
        PlanCase{"AddWithAnotherLearnerIn3_6", add_m4(),
                 running("3.6.14", {{leader(1), voter(2), voter(3), learner(5)}}),
                 "add start promote"},
        PlanCase{"AddToFiveWhileOneIsDownIn3_5_29", add_m4(),
                 running("3.5.29", {{leader(1), voter(2), voter(3), voter(5), voter(6, false)}}),
                 "", "etcd does not add a member until all voters are up, and m6"},
        PlanCase{"AddToFiveWhileOneIsDownIn3_5_30", add_m4(),
                 running("3.5.30", {{leader(1), voter(2), voter(3), voter(5), voter(6, false)}}),
                 "add start promote"},
        PlanCase{
            "AddToFiveWhileTwoAreDownIn3_6_11", add_m4(),
            running("3.6.11", {{leader(1), voter(2), voter(3), voter(5, false), voter(6, false)}}),
            "", "etcd only adds a member while at least 4 of 5 voters are up, and m5"},
        PlanCase{"AddToThreeWhileOneIsDownIn3_6_11", add_m4(),
                 running("3.6.11", {{leader(1), voter(2), voter(3, false)}}), "",
                 "etcd does not add a member until all voters are up, and m3"},
        PlanCase{"AddThatWasAddedBefore",
                 add_m4(),
                 {{leader(1), voter(2), voter(3), unstarted(4)}},
                 "start:a4 promote:a4"},
        PlanCase{"AddThatIsComplete", add_m4(), {{leader(1), voter(2), voter(3), voter(4)}}, ""},
        PlanCase{
            "AddWithoutAnAddress", {Kind::kAdd, "m4", {}}, {{leader(1)}}, "--peer-urls is missing"},
        PlanCase{"AddSeveralAtOnce",
                 {Kind::kAdd, "m4,m5", {.peer_urls = {url_of(4)}}},
                 {{leader(1)}},
                 "\"m4,m5\" is not a valid member name"},
        PlanCase{"ReplaceBySeveral",
                 {Kind::kReplace, "m2", {.name = "a,b"}},
                 {{leader(1), voter(2, false), voter(3)}},
                 "\"a,b\" is not a valid member name"},
        PlanCase{"AddWithTheNameOfAnother",
                 {Kind::kAdd, "m1", {.peer_urls = {url_of(4)}}},
                 {{leader(1)}},
                 "m1 (a1) already has this name"},
        PlanCase{"AddWithTheAddressOfAnother",
                 {Kind::kAdd, "m4", {.peer_urls = {url_of(1)}}},
                 {{leader(1)}},
                 "m1 (a1) already has the address http://10.0.0.1:2380"},
        PlanCase{"AddWithTheClientPort",
                 {Kind::kAdd, "m4", {.peer_urls = {"http://10.0.0.4:2379"}}},
                 {{serving_leader()}},
                 "http://10.0.0.4:2379 has the port for clients"},
        PlanCase{"ReplaceWithTheClientPort",
                 {Kind::kReplace, "m2", {.peer_urls = {"http://10.0.0.4:2379"}}},
                 {{serving_leader(), voter(2, false), voter(3)}},
                 "http://10.0.0.4:2379 has the port for clients"},
        PlanCase{"AddWithOtherPorts",
                 {Kind::kAdd,
                  "m4",
                  {.peer_urls = {"http://10.0.0.4:2379"}, .client_urls = {"http://10.0.0.4:4001"}}},
                 {{serving_leader()}},
                 "add start promote"},
        PlanCase{"RemoveAFollower", remove_m2(), {{leader(1), voter(2), voter(3)}}, "remove:a2"},
        PlanCase{"RemoveTheLeader",
                 remove_m2(),
                 {{voter(1), leader(2), voter(3)}},
                 "move_leader:a1 remove:a2"},
        PlanCase{
            "RemoveADeadOne", remove_m2(), {{leader(1), voter(2, false), voter(3)}}, "remove:a2"},
        PlanCase{"RemoveADeadOneOfTwo",
                 remove_m2(),
                 {{leader(1), voter(2, false), voter(3), voter(4), voter(5, false)}},
                 "remove:a2"},
        PlanCase{"RemoveALivingOneWhileAnotherIsDown",
                 remove_m2(),
                 {{leader(1), voter(2), voter(3), voter(4), voter(5, false)}},
                 "",
                 "a running member cannot be removed until all others are up, and m5 (a5) is "
                 "unreachable from this machine: start it, or use a machine that can reach it"},
        PlanCase{"RemoveALivingOneWhileAnotherIsBehind",
                 remove_m2(),
                 {{following(leader(1), 1), following(voter(2), 1), lagging(3)}},
                 "",
                 "m3 (a3) is 99990 entries behind: wait until it has caught up"},
        PlanCase{"RemoveALeaderThatThisMachineDoesNotReach",
                 remove_m2(),
                 {{following(voter(1), 2), voter(2, false), following(voter(3), 2)}},
                 "",
                 "m2 (a2) is the leader, but is not responding at"},
        PlanCase{"RemoveTheOnlyVoter", remove_m2(), {{leader(2)}}, "", "is the only voter"},
        PlanCase{"RemoveALearner", remove_m2(), {{leader(1), learner(2)}}, "remove:a2"},
        PlanCase{"RemoveWithoutQuorum",
                 remove_m2(),
                 {{voter(1), voter(2, false)}},
                 "",
                 "has no quorum (1 of 2 voters up)"},
        PlanCase{"RemoveAnUnknownOne", remove_m2(), {{leader(1)}}, "no member \"m2\""},
        PlanCase{"ReplaceADeadOne",
                 replace_m2(),
                 {{leader(1), voter(2, false), voter(3)}},
                 "remove:a2 add start promote"},
        PlanCase{"ReplaceADeadOneElsewhere",
                 replace_m2_by_m4(),
                 {{leader(1), voter(2, false), voter(3)}},
                 "remove:a2 add start promote"},
        PlanCase{"ReplaceADeadOneWhileAnotherIsDown",
                 replace_m2(),
                 {{leader(1), voter(2, false), voter(3), voter(4), voter(5, false)}},
                 "remove:a2",
                 "etcd does not add a member until all voters are up, and m5 (a5) is unreachable"},
        PlanCase{"ReplaceALivingOne",
                 replace_m2_by_m4(),
                 {{leader(1), voter(2), voter(3)}},
                 "add start promote remove:a2"},
        PlanCase{"ReplaceOneWithALongLog",
                 replace_m2_by_m4(),
                 {{following(leader(1), 1), following(voter(2), 1), following(voter(3), 1)}},
                 "add start promote remove:a2"},
        PlanCase{"ReplaceTheLeader",
                 replace_m2_by_m4(),
                 {{voter(1), leader(2), voter(3)}},
                 "add start promote move_leader:a1 remove:a2"},
        PlanCase{"ReplaceALivingOneAtItsAddress",
                 replace_m2(),
                 {{leader(1), voter(2), voter(3)}},
                 "m2 (a2) is up: if an earlier run has replaced it, there is nothing left to do"},
        PlanCase{"ReplaceOneThatWasRemovedBefore",
                 replace_m2_by_m4(),
                 {{leader(1), voter(3)}},
                 "add start promote"},
        PlanCase{"ReplaceByANewNameThatHasStarted",
                 {Kind::kReplace, "m2", {.name = "m4"}},
                 {{leader(1), voter(3), learner(4)}},
                 "promote:a4"},
        PlanCase{"ReplaceByANewNameThatHasNotStarted",
                 {Kind::kReplace, "m2", {.name = "m4"}},
                 {{leader(1), voter(3), unstarted(4)}},
                 "start:a4 promote:a4"},
        PlanCase{"ReplaceAnIdWhoseReplacementHasStarted",
                 replace_by_id(),
                 {{leader(1), voter(3), learner(2)}},
                 "promote:a2"},
        PlanCase{"ReplaceAnIdWhoseReplacementHasNotStarted",
                 replace_by_id(),
                 {{leader(1), voter(3), unstarted(2)}},
                 "its replacement at http://10.0.0.2:2380 has not started: start it, or add "
                 "--new-name=NAME"},
        PlanCase{"ReplaceAnIdThatWasRemovedBefore",
                 replace_by_id({.peer_urls = {url_of(4)}}),
                 {{leader(1), voter(3)}},
                 "etcd-monitor member add NAME --peer-urls=URL"},
        PlanCase{"ReplaceAMistypedOneWhileAnotherJoins",
                 {Kind::kReplace, "m22", {}},
                 {{leader(1), voter(2), voter(3), learner(5)}},
                 "no member \"m22\""},
        PlanCase{"ReplaceAMistypedOne",
                 {Kind::kReplace, "m22", {.peer_urls = {url_of(4)}}},
                 {{leader(1), voter(2), voter(3)}},
                 "no member \"m22\"; the members are m1 (a1), m2 (a2) and m3 (a3)"}),
    testing::PrintToStringParamName());

TEST(NextStep, StopsIfTheMemberThatWasDownAnswersAgain) {
  const ClusterState one_down{{leader(1), voter(2, false), voter(3)}};
  const auto goal = find_goal(replace_m2(), one_down);
  ASSERT_TRUE(goal);
  const auto next = next_step(*goal, {{leader(1), voter(2), voter(3)}});
  ASSERT_FALSE(next);
  EXPECT_THAT(next.error().message, HasSubstr("m2 (a2) is responding again"));
}

TEST(MakePlan, ShowsTheQuorumAfterEachStep) {
  const ClusterState one_down{{leader(1), voter(2, false), voter(3)}};
  const auto plan = make_plan(*find_goal(replace_m2(), one_down), one_down);
  ASSERT_EQ(plan.steps.size(), 4U);
  EXPECT_EQ(plan.steps[0].quorum, "2 of 2 voters up, quorum is 2: no redundancy");
  EXPECT_EQ(plan.steps[3].quorum, "3 of 3 voters up, quorum is 2: tolerates 1 failure");
  ASSERT_TRUE(plan.at_start);
  EXPECT_EQ(plan.at_start->members.size(), 3U);
}

}  // namespace
}  // namespace etcdmon::membership

#include "collect/membership_tracker.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using testing::SizeIs;

constexpr SteadyTime kStart{1'000s};
constexpr ClusterId kCluster{77};
constexpr ClusterId kSuccessor{88};

model::StatusSample status_of(std::uint64_t member, ClusterId cluster = kCluster) {
  model::StatusSample sample;
  sample.member_id = MemberId{member};
  sample.cluster_id = cluster;
  return sample;
}

model::MemberEntry entry_of(std::uint64_t id) {
  return {.id = MemberId{id}, .name = "m" + std::to_string(id), .peer_urls = {}, .client_urls = {}};
}

class MembershipTrackerTest : public testing::Test {
 protected:
  MembershipTrackerTest() {
    tracker_.on_answer("a:2379", status_of(1));
    tracker_.confirm({entry_of(1), entry_of(2), entry_of(3)}, kStart);
  }

  /// What find_successor() says while `replaced` of three members answer as another cluster.
  std::optional<ClusterId> successor(std::uint64_t replaced, SteadyTime now) {
    std::vector<model::MemberFacts> facts(replaced);
    std::vector<const model::MemberFacts*> members;
    for (std::uint64_t i = 0; i < replaced; ++i) {
      facts[i].entry = entry_of(i + 1);
      facts[i].pulse = model::ProbeOutcome{};
      facts[i].answered_cluster = kSuccessor;
      members.push_back(&facts[i]);
    }
    return tracker_.find_successor(members, now);
  }

  MembershipTracker tracker_{{"a:2379", "b:2379"}};
};

TEST_F(MembershipTrackerTest, ANewMemberAtAnEndpointMakesTheListOutdated) {
  EXPECT_FALSE(tracker_.on_answer("a:2379", status_of(1)));
  EXPECT_FALSE(tracker_.on_answer("b:2379", status_of(2)));
  EXPECT_TRUE(tracker_.has_new_answers());
  EXPECT_THAT(tracker_.targets(), SizeIs(3));
  EXPECT_FALSE(tracker_.has_new_answers());
  EXPECT_TRUE(tracker_.on_answer("b:2379", status_of(4)));
}

TEST_F(MembershipTrackerTest, AListWithoutAClientUrlKeepsTheKnownOne) {
  auto started = entry_of(2);
  started.client_urls = {"http://b:2379"};
  EXPECT_TRUE(tracker_.confirm({entry_of(1), started, entry_of(3)}, kStart));
  EXPECT_FALSE(tracker_.confirm({entry_of(1), entry_of(2), entry_of(3)}, kStart));
  EXPECT_EQ(tracker_.facts().members[1], started);
}

TEST(RememberedMembers, AreWatchedUnlessAnEndpointLeadsToAnotherClusterAtTheStart) {
  const struct {
    ClusterId answers;
    SteadyTime at;
    std::size_t members;
  } table[] = {{kCluster, kStart, 2}, {kSuccessor, kStart, 0}, {kSuccessor, kStart + 1min, 2}};
  for (const auto& [answers, at, members] : table) {
    MembershipTracker tracker({"a:2379"});
    tracker.remember({.id = kCluster,
                      .members = {entry_of(1), entry_of(2)},
                      .endpoints = {{"a:2379", {MemberId{1}}}}},
                     kStart + 10s);
    EXPECT_THAT(tracker.targets().front().urls, testing::ElementsAre("a:2379"));
    auto status = status_of(1, answers);
    status.sent = at;
    tracker.on_answer("a:2379", status);
    EXPECT_THAT(tracker.facts().members, SizeIs(members));
  }
}

TEST(RememberedMembers, AreNotAskedAtAServiceBeforeOneAnswersThere) {
  using testing::ElementsAre;
  std::vector members{entry_of(1), entry_of(2)};
  for (auto& member : members) member.client_urls = {member.name + ":2379", "service:2379"};
  MembershipTracker tracker({"service:2379"});
  tracker.remember(
      {.id = kCluster, .members = members, .endpoints = {{"service:2379", {MemberId{1}}}}}, kStart);
  const auto targets = tracker.targets();
  ASSERT_THAT(targets, SizeIs(3));
  EXPECT_THAT(targets[0].urls, ElementsAre("m1:2379"));
  EXPECT_THAT(targets[2].urls, ElementsAre("service:2379"));
  EXPECT_FALSE(tracker.endpoints().front().tried) << "it may be the only way to the members";

  tracker.on_answer("service:2379", status_of(1));
  EXPECT_TRUE(tracker.has_new_answers());
  EXPECT_THAT(tracker.targets().front().urls, ElementsAre("service:2379", "m1:2379"));
}

TEST_F(MembershipTrackerTest, KnowsWhenMembersLastChanged) {
  EXPECT_EQ(tracker_.facts().changed_at, std::nullopt) << "the first list is no change";
  tracker_.confirm({entry_of(1), entry_of(2)}, kStart + 5s);
  tracker_.confirm({entry_of(1), entry_of(2)}, kStart + 9s);
  EXPECT_EQ(tracker_.facts().changed_at, kStart + 5s);
}

TEST_F(MembershipTrackerTest, ASuccessorMustReplaceMostMembersForTenSeconds) {
  EXPECT_EQ(successor(2, kStart), std::nullopt) << "no configured endpoint leads there";
  tracker_.on_answer("a:2379", status_of(9, kSuccessor));
  EXPECT_EQ(successor(2, kStart), std::nullopt);
  EXPECT_EQ(successor(2, kStart + 9s), std::nullopt);
  EXPECT_EQ(successor(2, kStart + 10s), kSuccessor);
}

// No request to a listed member succeeds, so nothing else would correct the list.
TEST(OutdatedList, IsGivenUpWhenMostAddressesLeadToUnlistedMembers) {
  const struct {
    std::vector<std::uint64_t> answered_by;  // at the addresses of the members 1, 2 and 3
    bool starts_over;
  } table[] = {{{7, 8, 9}, true}, {{7, 8}, true}, {{7}, false}, {{7, 8, 1}, false}};
  for (const auto& [answered_by, starts_over] : table) {
    MembershipTracker tracker({"a:2379"});
    tracker.on_answer("a:2379", status_of(7));
    tracker.confirm({entry_of(1), entry_of(2), entry_of(3)}, kStart);
    std::vector<model::MemberFacts> facts(answered_by.size());
    std::vector<const model::MemberFacts*> members;
    for (std::size_t i = 0; i < facts.size(); ++i) {
      facts[i].entry = entry_of(i + 1);
      facts[i].pulse = model::ProbeOutcome{};
      facts[i].answered_by = MemberId{answered_by[i]};
      facts[i].answered_cluster = kCluster;
      members.push_back(&facts[i]);
    }
    EXPECT_EQ(tracker.find_successor(members, kStart), std::nullopt);
    EXPECT_EQ(tracker.find_successor(members, kStart + 10s).has_value(), starts_over);
    EXPECT_EQ(tracker.facts().restored_as, std::nullopt);
  }
}

TEST_F(MembershipTrackerTest, ASuccessorWithDataWasRestored) {
  const struct {
    std::int64_t before;
    std::int64_t now;
    std::uint64_t replaced;  // of three members
    bool is_restored;
    Duration after = 30s;
  } table[] = {{66, 6, 3, true},       {66, 1, 3, false},      {66, 1'000'000'006, 2, true},
               {48'211, 600, 3, true}, {48'211, 12, 3, false}, {66, 6, 1, true},
               {66, 6, 1, true, 29s},  {66, 6, 0, true, 29s},  {66, 6, 0, false},
               {66, 1, 1, false, 0s}};
  for (const auto& [before, now, replaced, is_restored, after] : table) {
    MembershipTracker tracker({"a:2379"});
    tracker_ = tracker;
    auto answer = status_of(1);
    answer.revision = before;
    tracker_.on_answer("a:2379", answer);
    tracker_.confirm({entry_of(1), entry_of(2), entry_of(3)}, kStart);
    answer = status_of(9, kSuccessor);
    answer.revision = now;
    tracker_.on_answer("a:2379", answer);
    successor(replaced, kStart);
    successor(replaced, kStart + after);
    EXPECT_EQ(tracker_.facts().restored_as.has_value(), is_restored) << before << " → " << now;
  }
}

TEST_F(MembershipTrackerTest, ARestoreOntoFewerHostsIsFollowedAfterTenSeconds) {
  auto answer = status_of(9, kSuccessor);
  answer.revision = 6;
  tracker_.on_answer("a:2379", answer);
  EXPECT_EQ(successor(1, kStart), std::nullopt);
  EXPECT_EQ(successor(1, kStart + 10s), kSuccessor);
}

TEST(RememberedMembers, AreKeptIfAHostThatARestoreLeftOutAnswersFirst) {
  MembershipTracker tracker({"a:2379", "b:2379"});
  tracker.remember({.id = kSuccessor,
                    .members = {entry_of(9)},
                    .endpoints = {{"a:2379", {MemberId{9}}}, {"b:2379", {MemberId{2}}}}},
                   kStart + 10s);
  tracker.on_answer("b:2379", status_of(2));
  EXPECT_EQ(tracker.facts().cluster_id, kSuccessor);
}

TEST_F(MembershipTrackerTest, AnEmptySuccessorThatReplacesSomeMembersMustDoSoForFiveMinutes) {
  tracker_.on_answer("a:2379", status_of(9, kSuccessor));
  EXPECT_EQ(successor(1, kStart), std::nullopt);
  EXPECT_EQ(successor(1, kStart + 299s), std::nullopt);
  EXPECT_EQ(successor(0, kStart + 299s), std::nullopt) << "the wait begins again";
  EXPECT_EQ(successor(1, kStart + 300s), std::nullopt);
  EXPECT_EQ(successor(1, kStart + 600s), kSuccessor);
}

}  // namespace
}  // namespace etcdmon::collect

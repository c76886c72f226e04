// Cut links while etcd still counts the peers as active.
#include <algorithm>
#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using model::PartitionKind;
using test::Mode;
using test::TestCluster;
using testing::AnyOf;
using testing::HasSubstr;
using testing::Not;

std::string cut_names(const TestCluster& cluster) {
  std::string names;
  const auto name = [](MemberId id) { return static_cast<char>('a' + id.value - 1); };
  for (const auto& [from, to] : cluster.assessment.partition.cut_links) {
    if (from > to) continue;
    if (!names.empty()) names += " ";
    names += {name(from), '-', name(to)};
  }
  return names;
}

struct Cut {
  const char* name;
  int voters;
  int learners;
  std::vector<std::pair<const char*, const char*>> links;
  std::function<void(TestCluster&)> then;  ///< how the members react
  const char* named_links;
  const char* text;
  int within;  ///< seconds
};

std::ostream& operator<<(std::ostream& out, const Cut& cut) {
  return out << cut.name;
}

void nothing(TestCluster&) {}

class CutCountedAsActive : public testing::TestWithParam<Cut> {};

// With the cut at every offset from the last scrape.
TEST_P(CutCountedAsActive, IsNamedInTimeAndHeals) {
  const auto& cut = GetParam();
  for (int offset = 0; offset < 10; ++offset) {
    TestCluster cluster(cut.voters, cut.learners);
    cluster.counts_cut_peers_active = true;
    cluster.run(40 + offset);
    ASSERT_EQ(cluster.problems(), "");
    for (const auto& [a, b] : cut.links) cluster.cut(a, b);
    cluster.run(2);
    cut.then(cluster);
    int took = 2;
    while (cut_names(cluster) != cut.named_links && took < 40) {
      cluster.run(1);
      ++took;
    }
    EXPECT_LE(took, cut.within) << "offset " << offset << ": " << cut_names(cluster);
    EXPECT_EQ(cluster.assessment.partition.text, cut.text);
    for (int i = 0; i < 30; ++i) {
      cluster.run(1);
      ASSERT_EQ(cut_names(cluster), cut.named_links) << "offset " << offset << ", second " << i;
    }
    EXPECT_EQ(cluster.problems(), "Partition()");
    cluster.heal();
    cluster.follow({"a", "b", "c"}, cluster.assessment.leader.name, 9);
    if (cut.voters == 5) cluster.follow({"d", "e"}, cluster.assessment.leader.name, 9);
    cluster.run(25);
    EXPECT_EQ(cluster.problems(), "") << "offset " << offset;
    EXPECT_FALSE(cluster.assessment.partition.suspected);
    EXPECT_EQ(cluster.broken_invariants, "");
  }
}

INSTANTIATE_TEST_SUITE_P(
    Table, CutCountedAsActive,
    testing::Values(
        Cut{"TwoFollowers",
            3,
            0,
            {{"b", "c"}},
            nothing,
            "b-c",
            "b and c cannot reach each other",
            15},
        Cut{"FollowerFromLeader",
            3,
            0,
            {{"a", "c"}},
            [](TestCluster& cluster) { cluster.follow({"c"}, "", 5); },
            "a-c",
            "a and c cannot reach each other",
            12},
        Cut{"IsolatedFollower",
            3,
            0,
            {{"a", "c"}, {"b", "c"}},
            [](TestCluster& cluster) { cluster.follow({"c"}, "", 5); },
            "a-c b-c",
            "c is cut off from a and b",
            12},
        Cut{"IsolatedLeader",
            3,
            0,
            {{"a", "b"}, {"a", "c"}},
            [](TestCluster& cluster) {
              cluster.follow({"a"}, "", 5);
              cluster.follow({"b", "c"}, "b", 6);
            },
            "a-b a-c",
            "a is cut off from b and c",
            12},
        Cut{"Learner", 3, 1, {{"a", "d"}}, nothing, "a-d", "a and d cannot reach each other", 20},
        Cut{"TwoFollowersOfFive",
            5,
            0,
            {{"b", "c"}},
            nothing,
            "b-c",
            "b and c cannot reach each other",
            25},
        Cut{"Split",
            5,
            0,
            {{"a", "c"}, {"a", "d"}, {"a", "e"}, {"b", "c"}, {"b", "d"}, {"b", "e"}},
            [](TestCluster& cluster) {
              cluster.follow({"a", "b"}, "", 5);
              cluster.follow({"c", "d", "e"}, "c", 6);
            },
            "a-c a-d a-e b-c b-d b-e",
            "a and b are cut off from c, d and e",
            15}),
    [](const auto& tested) { return std::string(tested.param.name); });

struct Links : testing::Test {
  void SetUp() override { cluster.counts_cut_peers_active = true; }
  void TearDown() override { EXPECT_EQ(cluster.broken_invariants, ""); }
  void expect_no_cut(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      cluster.run(1);
      ASSERT_EQ(cut_names(cluster), "") << "second " << i;
    }
  }
  TestCluster cluster{3};
};

TEST_F(Links, AnIdleClusterIsNotSuspected) {
  for (int i = 0; i < 200; ++i) {
    cluster.run(1);
    ASSERT_EQ(cluster.problems(), "");
    ASSERT_FALSE(cluster.assessment.partition.suspected) << "second " << i;
  }
}

// The heartbeats allow three explanations until probes fail for long enough.
TEST_F(Links, TwoCutsAmongFourFollowersAreNotGuessed) {
  TestCluster five(5);
  five.counts_cut_peers_active = true;
  five.run(40);
  five.cut("b", "c");
  five.cut("d", "e");
  five.run(15);
  EXPECT_EQ(cut_names(five), "");
  EXPECT_TRUE(five.assessment.partition.suspected);
  for (int i = 0; i < 45; ++i) {
    five.run(1);
    ASSERT_THAT(cut_names(five), AnyOf("", "b-c", "d-e", "b-c d-e")) << "second " << i;
  }
  EXPECT_EQ(cut_names(five), "b-c d-e");
}

// Its disk is blocked: it receives messages from its leader, but answers none.
TEST_F(Links, AMemberThatReceivesMessagesIsNotCutOff) {
  cluster.run(40);
  cluster["c"].disk_stuck = true;
  expect_no_cut(60);
}

TEST(LinksAfterAStalledDisk, AreNotSuspected) {
  TestCluster cluster(3);
  cluster.run(31);
  cluster["c"].disk_stuck = true;
  cluster.run(120);
  cluster["c"].disk_stuck = false;
  cluster.run(15);
  for (int second = 0; second < 120; ++second) {
    cluster.run(1);
    ASSERT_FALSE(cluster.assessment.partition.suspected) << second;
  }
}

TEST_F(Links, NoLinkIsCutWhileLeadersChange) {
  cluster.run(40);
  std::uint64_t term = 6;
  for (const char* leader : {"b", "c", "a", "c", "b", "a"}) {
    cluster.follow({"a", "b", "c"}, "", term);
    expect_no_cut(2);
    cluster.follow({"a", "b", "c"}, leader, term++);
    expect_no_cut(7);
  }
  expect_no_cut(30);
}

TEST_F(Links, NoLinkIsCutWhileMembersRestart) {
  cluster.run(40);
  for (const char* name : {"b", "c", "b"}) {
    cluster.kill(name);
    expect_no_cut(12);
    cluster.start(name);
    expect_no_cut(40);
  }
  EXPECT_EQ(cluster.problems(), "");
}

TEST_F(Links, ANewMemberIsNotCutOff) {
  cluster.run(40);
  cluster.add("d", true, true);
  expect_no_cut(60);
  EXPECT_FALSE(cluster.assessment.partition.suspected);
}

// The streams between it and its peers are established late.
TEST_F(Links, AMemberThatStartsLateIsNotCutOff) {
  cluster.counts_cut_peers_active = false;
  cluster.run(40);
  cluster.add("d", false, false);
  cluster.run(60);
  auto& entry = cluster["d"].entry;
  entry.name = "d";
  entry.client_urls = {"http://10.0.0.4:2379"};
  auto& facts =
      *std::ranges::find(cluster.observation.members, entry.id,
                         [](const model::MemberFacts& member) { return member.entry.id; });
  facts.entry = entry;
  facts.endpoint = entry.client_urls.front();
  *std::ranges::find(cluster.observation.membership.members, entry.id, &model::MemberEntry::id) =
      entry;
  cluster.judge_again();
  EXPECT_EQ(cluster.reach("d"), model::Reach::kUnknown) << "known to run, and not asked yet";
  cluster.start("d");
  for (const char* peer : {"a", "b", "c"}) cluster.cut("d", peer);
  expect_no_cut(6);
  cluster.heal();
  expect_no_cut(40);
}

// Then only failing probes name the link.
TEST_F(Links, HeartbeatsAreNotCountedWhileVersionsAreMixed) {
  cluster.run(40);
  cluster["b"].version = "3.6.1";
  cluster["c"].version = "3.6.1";
  cluster.cut("b", "c");
  expect_no_cut(25);
  cluster.run(35);
  EXPECT_EQ(cut_names(cluster), "b-c");
}

TEST_F(Links, PeersReachAMemberThatTheMonitorCannot) {
  for (const std::string& name : std::vector<std::string>{"a", "c"}) {
    cluster.run(40);
    cluster[name].mode = Mode::kBlackHoled;
    cluster.run(13);
    EXPECT_THAT(cluster.event_texts(),
                HasSubstr("This monitor cannot reach " + name + ", but the other members can."));
    EXPECT_THAT(cluster.event_texts(), Not(HasSubstr("hung")));
    EXPECT_EQ(cluster.assessment.partition.kind, PartitionKind::kUnreachableFromUs);
    EXPECT_EQ(cluster.verdict(Check::kMemberUnreachable, name).summary,
              name + " of test is up, but this monitor cannot reach it.");
    EXPECT_EQ(cluster.assessment.quorum.available, 3);
    cluster[name].mode = Mode::kUp;
    cluster.run(30);
    EXPECT_EQ(cluster.problems(), "");
  }
}

TEST_F(Links, TheLastMessagesOfAMemberDoNotShowThatItWorks) {
  cluster.run(40);
  cluster.kill("c");
  auto& page = *cluster.observation.members[0].metrics;
  page.at = cluster.observation.at.steady;
  cluster.judge_again();
  std::vector<model::MetricsFacts::Peer> peers = page.peers;
  peers.back().received_bytes_total += 100;
  page.peers = peers;
  page.at += std::chrono::milliseconds(500);
  cluster.judge_again();
  EXPECT_EQ(cluster.assessment.quorum.available, 2);
  EXPECT_THAT(cluster.event_texts(), Not(HasSubstr("the other members can")));
}

TEST(LinksOfAStartingMember, AreNotCutWhileOnlyOnePeerHasSeenIt) {
  for (int offset = 0; offset < 10; ++offset) {
    TestCluster cluster(3);
    cluster.run(40);
    cluster.kill("c");
    cluster.run(50 + offset);
    cluster.start("c");
    cluster["c"].mode = Mode::kBlackHoled;
    cluster["b"].metrics = false;  // its last page is from before the start
    for (int second = 0; second < 9; ++second) {
      cluster.run(1);
      ASSERT_EQ(cut_names(cluster), "") << "offset " << offset << ", second " << second;
    }
  }
}

TEST_F(Links, PeersReachAMemberInACrashLoopForMomentsOnly) {
  cluster.run(40);
  cluster["c"].mode = Mode::kBlackHoled;
  cluster.run(13);
  ASSERT_EQ(cluster.assessment.quorum.available, 3);
  for (int start = 0; start < 2; ++start) {
    for (const auto cause : {Cause::kRefused, Cause::kReset}) {
      auto& connection = cluster.observation.members[2].connection;
      connection.last_error = Error{ErrorCode::kUnavailable, "closed", cause};
      cluster.judge_again();
    }
  }
  cluster.judge_again();
  EXPECT_EQ(cluster.problems(), "CrashLoop(c) MemberUnreachable(c)");
  EXPECT_EQ(cluster.assessment.quorum.available, 2);
  EXPECT_EQ(cluster.assessment.partition.text, "");
}

// A process that runs for a moment adds heartbeats, so their size may have been overestimated.
TEST_F(Links, OneThatCarriesRaftMessagesIsNotCut) {
  cluster.run(40);
  cluster.kill("c");
  cluster.run(20);
  cluster.heartbeat_size = 0;
  for (int second = 0; second < 40; ++second) {
    cluster.run(1);
    ASSERT_EQ(cut_names(cluster), "") << "second " << second;
  }
}

TEST(LinksOfAFollower, DoNotShowThatAnotherFollowerIsDown) {
  TestCluster cluster(3);
  cluster["a"].mode = cluster["c"].mode = Mode::kBlackHoled;
  for (int second = 0; second < 40; ++second) {
    cluster.run(1);
    if (cluster.assessment.quorum.has_quorum != true) continue;
    for (const auto& verdict : cluster.assessment.verdicts) {
      ASSERT_TRUE(verdict.check != Check::kMemberUnreachable || verdict.monitor_only)
          << "second " << second << ": " << verdict.summary;
    }
  }
  EXPECT_EQ(cluster.assessment.quorum.available, 3);
}

TEST(LinksOfAFollower, ShowThatAHostIsDownOnceItsProbesFail) {
  TestCluster cluster(3);
  cluster.counts_cut_peers_active = true;
  cluster["a"].mode = cluster["c"].mode = Mode::kBlackHoled;
  cluster.cut("a", "c");
  cluster.cut("b", "c");
  cluster.run(40);
  EXPECT_FALSE(cluster.verdict(Check::kMemberUnreachable, "c").monitor_only);
  EXPECT_EQ(cluster.assessment.quorum.available, 2);
}

// etcd 3.5 counts such a member as active for many minutes.
TEST_F(Links, NoPeerReachesAHostWithoutPower) {
  cluster.run(40);
  cluster["c"].mode = Mode::kBlackHoled;
  cluster.cut("a", "c");
  cluster.cut("b", "c");
  for (int i = 0; i < 80; ++i) {
    cluster.run(1);
    ASSERT_EQ(cluster.assessment.partition.text, "") << "second " << i;
  }
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(c)");
}

// It still claims to lead, because its raft loop waits for the disk.
TEST_F(Links, AStalledLeaderBesideADeadMemberIsNoPartition) {
  cluster.run(40);
  cluster.kill("c");
  cluster.run(20);
  cluster.follow({"b"}, "", 5);
  for (int i = 0; i < 5; ++i) {
    cluster.run(1);
    ASSERT_EQ(cluster.assessment.partition.text, "") << "second " << i;
  }
}

TEST_F(Links, NoPeerReachesASuspendedMember) {
  cluster.run(40);
  cluster["c"].mode = Mode::kStopped;
  for (int i = 0; i < 40; ++i) {
    cluster.run(1);
    ASSERT_EQ(cluster.assessment.partition.text, "") << "second " << i;
  }
  EXPECT_EQ(cluster.problems(), "MemberHung(c)");
}

}  // namespace
}  // namespace etcdmon::collect

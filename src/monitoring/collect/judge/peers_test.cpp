#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::State;

// "c" has stopped and lost its name or its address, or only the monitor has that problem.
TEST(Witnesses, PeersDecideAboutAMemberWithoutAnAddress) {
  const struct {
    const char* name;
    bool has_stopped;
    bool is_reused;
    State state;
    const char* summary;
  } table[] = {
      {"stopped, no name", true, false, State::kDown, "c of test is down."},
      {"stopped, address reused", true, true, State::kDown, "c of test is down."},
      {"runs, no name", false, false, State::kOutOfReach, "c of test is up, but"},
  };
  for (const auto& each : table) {
    SCOPED_TRACE(each.name);
    test::TestCluster cluster(3);
    cluster.run(40);
    cluster["c"].mode = each.has_stopped ? test::Mode::kDead : test::Mode::kBlackHoled;
    cluster.run(30);
    auto& facts = cluster.observation.members[2];
    facts.connection.last_error = Error{ErrorCode::kUnavailable, "no such host", Cause::kDns};
    if (each.is_reused) {
      facts.connection = {.state = model::ConnectionFacts::State::kUp};
      facts.pulse->error.reset();
      facts.answered_by = MemberId{1};
      facts.answered_cluster = *cluster.observation.membership.cluster_id;
    }
    cluster.judge_again();
    EXPECT_EQ(cluster.problems(), "MemberUnreachable(c)");
    EXPECT_EQ(cluster.assessment.members[2].state.kind, each.state);
    EXPECT_THAT(cluster.verdict(model::Check::kMemberUnreachable, "c").summary,
                testing::StartsWith(each.summary));
  }
}

TEST(Witnesses, AStoppedContainerStaysDownWhileThereIsNoLeader) {
  test::TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].refusal = Cause::kDns;
  cluster.kill("c");
  cluster.run(20);
  cluster.follow({"a", "b"}, "", 5);
  cluster.run(30);
  EXPECT_EQ(cluster.assessment.members[2].state.kind, State::kDown);
}

TEST(Witnesses, IsUnknownWhenNoPeerCanReport) {
  test::TestCluster cluster(3);
  cluster.run(40);
  for (const auto* name : {"b", "c"}) cluster[name].mode = test::Mode::kBlackHoled;
  cluster.run(30);
  cluster.kill("a");
  cluster.run(30);
  EXPECT_EQ(cluster.assessment.members[0].state.kind, State::kDown);
  EXPECT_EQ(cluster.assessment.members[1].state.kind, State::kUnknown);
  EXPECT_EQ(cluster.assessment.quorum.unknown, 2);
}

TEST(Witnesses, OnlyAProvenLossIsSaidToEndTheRedundancy) {
  for (const auto& [mode, margin] : {std::pair(test::Mode::kDead, "but stops if"),
                                     std::pair(test::Mode::kBlackHoled, "but may stop if")}) {
    test::TestCluster cluster(3);
    for (const auto* name : {"a", "b", "c"}) cluster[name].metrics = false;
    cluster.run(40);
    cluster["c"].mode = mode;
    cluster.run(90);
    EXPECT_THAT(cluster.verdict(model::Check::kMemberUnreachable, "c").summary,
                testing::HasSubstr(margin));
  }
}

// Its peers reach a member that starts before it serves clients.
TEST(Witnesses, AMemberThatHungDoesNotWorkAsSoonAsItsPeersReachIt) {
  test::TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].mode = test::Mode::kStopped;
  cluster.run(40);
  ASSERT_EQ(cluster.assessment.members[2].state.kind, State::kDown);
  cluster["c"].mode = test::Mode::kBlackHoled;
  for (int second = 0; second < 8; ++second) {
    cluster.run(1);
    EXPECT_NE(cluster.assessment.members[2].state.kind, State::kOutOfReach) << second;
  }
  cluster.run(40);
  EXPECT_EQ(cluster.assessment.members[2].state.kind, State::kOutOfReach);
}

TEST(Witnesses, AMemberThatHangsStaysDownWhenTheMonitorLosesTheLeader) {
  for (int hung_for = 12; hung_for < 60; hung_for += 4) {
    test::TestCluster cluster(3);
    cluster.counts_cut_peers_active = true;
    cluster.run(40);
    cluster["c"].mode = test::Mode::kStopped;
    cluster.run(hung_for);
    ASSERT_FALSE(cluster.verdict(model::Check::kMemberHung, "c").monitor_only) << hung_for;
    cluster["a"].mode = test::Mode::kBlackHoled;
    for (int second = 0; second < 20; ++second) {
      cluster.run(1);
      EXPECT_EQ(cluster.assessment.members[2].healthy, false) << hung_for << " + " << second;
    }
  }
}

// The fault is older than the monitor.
TEST(Witnesses, ANewMonitorDoesNotCallAFaultyClusterHealthy) {
  const std::pair<const char*, void (*)(test::SimMember&)> table[] = {
      {"it hangs", [](test::SimMember& member) { member.mode = test::Mode::kStopped; }},
      {"its disk has stalled", [](test::SimMember& member) { member.mode = test::Mode::kBusy; }},
      {"its reads fail", [](test::SimMember& member) { member.reads = false; }}};
  for (const auto& [name, fault] : table) {
    test::TestCluster cluster(3);
    fault(cluster["c"]);
    for (int second = 0; second < 40; ++second) {
      cluster.run(1);
      EXPECT_NE(cluster.assessment.healthy, true) << name << " after " << second << " s";
    }
    EXPECT_EQ(cluster.assessment.healthy, false) << name;
  }
}

// A proxy that closes idle connections may close all of them just as the reads are sent.
TEST(Witnesses, AReadThatEndsWithItsConnectionDoesNotUndoTheLastOne) {
  for (const int monitor_age : {5, 60}) {
    for (const std::size_t members : {1U, 3U}) {
      test::TestCluster cluster(3);
      cluster.run(monitor_age);
      const auto now = cluster.observation.at.steady;
      for (std::size_t i = 0; i < members; ++i) {
        cluster.observation.members[i].linearizable_read = model::ProbeOutcome{
            now, now, Error{ErrorCode::kUnavailable, "connection reset by peer", Cause::kReset}};
      }
      cluster.judge_again();
      EXPECT_EQ(cluster.assessment.healthy, true) << monitor_age << " s, " << members;
    }
  }
}

TEST(Outage, BeginsWithTheFirstFailedRead) {
  test::TestCluster cluster(3);
  cluster.run(40);
  cluster.kill("b");
  cluster.run(40);
  const auto began = cluster.observation.at.steady;
  cluster["c"].mode = test::Mode::kStopped;
  cluster["a"].reads = false;
  cluster.run(20);
  EXPECT_LE(cluster.verdict(model::Check::kQuorumLost).since - began, std::chrono::seconds(2));
}

// docker-proxy keeps its connections open, whatever happens behind it.
TEST(Witnesses, AnOpenConnectionToAPublishedPortProvesNothing) {
  for (const bool is_forwarded : {false, true}) {
    test::TestCluster cluster(3);
    for (auto& facts : cluster.observation.members) facts.fallback = is_forwarded;
    cluster.run(40);
    for (const auto* name : {"a", "b", "c"}) cluster[name].mode = test::Mode::kStopped;
    cluster.run(60);
    EXPECT_EQ(cluster.has(model::Check::kQuorumLost), !is_forwarded);
    EXPECT_EQ(cluster.assessment.members[0].state.kind,
              is_forwarded ? State::kUnknown : State::kDown);
    EXPECT_EQ(cluster.has(model::Check::kMonitorIsolated), is_forwarded);
  }
}

TEST(Witnesses, AMemberBehindAPublishedPortDoesNotHangWithoutAWitness) {
  test::TestCluster cluster(3);
  for (auto& facts : cluster.observation.members) facts.fallback = true;
  cluster.run(40);
  cluster["b"].mode = test::Mode::kBlackHoled;
  cluster.run(40);
  cluster.kill("c");
  cluster.run(15);
  cluster["a"].mode = test::Mode::kStopped;
  cluster.run(10);
  cluster.start("c");
  cluster.run(3);
  EXPECT_FALSE(cluster.has(model::Check::kMemberHung, "a")) << cluster.problems();
  cluster.run(40);
  EXPECT_TRUE(cluster.has(model::Check::kMemberHung, "a")) << cluster.problems();
}

TEST(Witnesses, AMemberThatWorkedIsNotDownBecauseItsPeersAreLostToo) {
  test::TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].mode = test::Mode::kBlackHoled;
  cluster.run(60);
  for (const auto* name : {"a", "b"}) cluster[name].mode = test::Mode::kBlackHoled;
  cluster.run(60);
  for (const auto* name : {"a", "b", "c"}) {
    EXPECT_THAT(cluster.verdict(model::Check::kMemberUnreachable, name).summary,
                testing::HasSubstr("It is not known yet whether the other members can reach it"));
  }
  EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
}

TEST(Witnesses, ASilentMemberIsNotDeadBecauseItsOnlyWitnessHasDied) {
  test::TestCluster cluster(3);
  cluster.run(40);
  cluster["c"].mode = test::Mode::kBlackHoled;
  cluster.run(60);
  cluster["a"].mode = test::Mode::kBlackHoled;
  cluster.run(9);
  ASSERT_EQ(cluster.reach("a"), model::Reach::kHung);
  ASSERT_NE(cluster.assessment.members[0].state.kind, State::kDown);
  cluster.kill("b");
  for (int second = 0; second < 20; ++second) {
    cluster["a"].silent_steps = 5;  // its connection stays open
    cluster.run(1);
    ASSERT_FALSE(cluster.has(model::Check::kQuorumLost)) << second;
  }
}

// A connection stays open for some time after its path was cut, or its host lost power.
TEST(Witnesses, AMemberWhoseHostIsSilentDoesNotHang) {
  for (int witness_dies = 1; witness_dies < 10; ++witness_dies) {
    SCOPED_TRACE(witness_dies);
    test::TestCluster cluster(3);
    cluster.run(40);
    cluster["c"].mode = test::Mode::kBlackHoled;
    cluster.run(60);
    cluster["a"].mode = test::Mode::kBlackHoled;
    cluster["a"].loses_handshakes = true;
    for (int second = 0; second < 20; ++second) {
      if (second == witness_dies) cluster.kill("b");
      cluster.run(1);
      ASSERT_FALSE(cluster.has(model::Check::kMemberHung, "a")) << second;
      ASSERT_NE(cluster.assessment.members[0].state.kind, State::kDown) << second;
      ASSERT_EQ(cluster.assessment.outage_since, std::nullopt) << second;
    }
  }
}

TEST(Witnesses, PeersShowThatAHostHasLostPower) {
  test::TestCluster cluster(3);
  cluster.counts_cut_peers_active = true;
  cluster.run(40);
  cluster["c"].mode = test::Mode::kStopped;
  cluster["c"].loses_handshakes = true;
  cluster.run(10);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(c)");
  EXPECT_EQ(cluster.assessment.members[2].state.kind, State::kDown);
}

// The host completes handshakes at once, while TCP waits before it repeats the monitor's requests.
TEST(Witnesses, AMemberWhoseNetworkHasJustReturnedDoesNotHang) {
  for (const bool was_silent : {false, true}) {
    test::TestCluster cluster(3);
    cluster.run(40);
    cluster["c"].mode = test::Mode::kBlackHoled;
    cluster.run(40);
    const auto now = cluster.observation.at.steady;
    auto& path = cluster.observation.members[2].path;
    path = {.round_trip = std::chrono::milliseconds(1), .tried_at = now, .silent_at = {}};
    if (was_silent) path.silent_at = now - std::chrono::seconds(10);
    cluster.judge_again();
    EXPECT_EQ(cluster.has(model::Check::kMemberHung, "c"), !was_silent);
  }
}

TEST(RemovedMember, LeavesAnInfoAboutItsEndpoint) {
  test::TestCluster cluster(3);
  cluster.run(31);
  cluster.remove("c");
  const Error refused{ErrorCode::kUnavailable, "connection refused", Cause::kRefused};
  cluster.observation.endpoints = {{"http://old:2379", {MemberId{3}}, {}, refused, true}};
  cluster.run(2);
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_EQ(cluster.verdict(model::Check::kEndpointUnusable, "http://old:2379").summary,
            "The endpoint http://old:2379 belonged to c, which is no longer a member of test.");
}

TEST(RemovedMember, IsReportedBeforeItsReplacement) {
  test::TestCluster cluster(3);
  cluster.run(31);
  cluster.remove("c");
  cluster.add("d", false, true);
  cluster.run(1);
  EXPECT_THAT(cluster.event_texts(),
              testing::HasSubstr("The member c was removed.\nThe member d was added."));
}

TEST(RestartedMonitor, ReportsWhatChangedWhileItWasStopped) {
  test::TestCluster cluster(4);
  auto state = make_judge_state();
  restore_known_cluster(*state, {.id = ClusterId{77},
                                 .members = cluster.observation.membership.members,
                                 .revision = 1'000'000});
  cluster.restore(std::move(state));
  cluster.remove("d");
  cluster.run(10);
  EXPECT_THAT(cluster.event_texts(), testing::HasSubstr("The member d was removed."));
  EXPECT_TRUE(cluster.has(model::Check::kDataRolledBack));
}

// `check` has 15 seconds. Followers exchange no raft messages, so only b's probes show how c is.
TEST(Witnesses, ANewMonitorThatReachesOneFollowerWaitsOnlyForItsProbes) {
  for (const auto mode : {test::Mode::kBlackHoled, test::Mode::kStopped}) {
    const bool works = mode == test::Mode::kBlackHoled;
    test::TestCluster cluster(3);
    cluster.counts_cut_peers_active = true;
    cluster["a"].mode = test::Mode::kBlackHoled;
    cluster["c"].mode = mode;
    cluster.run(40);
    cluster.restore(make_judge_state());
    cluster.observation.members[1].metrics.reset();
    for (int second = 0; second < 15; ++second) {
      cluster.run(1);
      EXPECT_TRUE(works || cluster.assessment.healthy != true) << second;
    }
    EXPECT_EQ(cluster.assessment.healthy, works);
  }
}

TEST(Witnesses, AMemberMayReturnToItsPeersFirst) {
  const struct {
    const char* name;
    Cause cause;
    int answered_for;
    int cut_off_for;
  } table[] = {{"a process", Cause::kRefused, 40, 0},
               {"a container loses its name", Cause::kDns, 40, 0},
               {"it was down when the monitor started", Cause::kDns, 0, 0},
               {"its name never resolved", Cause::kDns, 0, 40}};
  for (const auto& each : table) {
    SCOPED_TRACE(each.name);
    test::TestCluster cluster(3);
    const auto blames_path_after = [&](test::Mode mode, int seconds) {
      cluster["c"].mode = mode;
      cluster.run(seconds);
      return cluster.assessment.members[2].state.kind == State::kOutOfReach;
    };
    cluster["c"].refusal = each.cause;
    cluster.run(each.answered_for);
    cluster["c"].mode = test::Mode::kRefusing;
    cluster.run(each.cut_off_for);
    EXPECT_FALSE(blames_path_after(test::Mode::kDead, 70));
    const int patience = each.cause == Cause::kDns ? 14 : 29;
    EXPECT_EQ(blames_path_after(test::Mode::kRefusing, patience), each.cut_off_for > 0);
    EXPECT_TRUE(blames_path_after(test::Mode::kRefusing, 15));
  }
}

TEST(Witnesses, ARenewedCertificateIsSeenBeforeTheNextConnection) {
  test::TestCluster cluster(3);
  cluster.run(5);
  cluster["c"].mode = test::Mode::kRefusing;
  cluster["c"].refusal = Cause::kTls;
  cluster.observation.members[2].certificates = {{"client url", "CN=c", "CN=ca", {}, {}}};
  cluster.run(100);
  EXPECT_EQ(cluster.problems(), "CertificateExpiry(c client url)");
  cluster.observation.members[2].certificates.clear();
  cluster.run(5);
  EXPECT_EQ(cluster.problems(), "");
  cluster.run(15);
  EXPECT_EQ(cluster.problems(), "MemberUnreachable(c)") << "the new one is rejected too";
}

// A health check does not wait for the read of a member that is still catching up.
TEST(Witnesses, ANewMonitorWaitsForAReadThroughEveryVoter) {
  test::TestCluster cluster(3);
  cluster.run(3);
  cluster.observation.last_health_check.emplace();
  ASSERT_EQ(cluster.assessment.healthy, true);
  cluster.observation.members[2].linearizable_read.reset();
  cluster.restore(make_judge_state());
  cluster.judge_again();
  EXPECT_EQ(cluster.assessment.healthy, std::nullopt);
}

}  // namespace
}  // namespace etcdmon::collect

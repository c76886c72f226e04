// Links between the members of recorded clusters: which cuts are reported, when, and for how long.
#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/replay.hpp"

namespace etcdmon::collect {
namespace {

using model::PartitionKind;
using std::chrono::seconds;
using test::Replay;

std::string case_name(std::string recording) {
  std::ranges::replace_if(recording, [](char c) { return c == '.' || c == '-'; }, '_');
  return recording;
}

class HealthyRecording : public testing::TestWithParam<const char*> {};

TEST_P(HealthyRecording, ReportsNothing) {
  Replay replay(GetParam());
  ASSERT_EQ(replay.recording.members.size(), 3U);
  while (replay.step()) {
    ASSERT_EQ(replay.problems(), "") << replay.seconds_since("leader") << " s";
    ASSERT_EQ(replay.assessment.partition.text, "") << replay.seconds_since("leader") << " s";
    ASSERT_FALSE(replay.assessment.partition.suspected) << replay.seconds_since("leader") << " s";
  }
  EXPECT_EQ(replay.assessment.quorum.available, 3);
  EXPECT_EQ(replay.assessment.healthy, true);
}

INSTANTIATE_TEST_SUITE_P(Recordings, HealthyRecording,
                         testing::Values("3.6.14-3-healthy", "3.7.1-3-healthy"),
                         [](const auto& tested) { return case_name(tested.param); });

// Authentication is on, and the monitor has no login: /metrics shows members, leader and quorum.
TEST_P(HealthyRecording, NeedsNoLogin) {
  Replay replay(GetParam(), {.login = false});
  replay.run_until(8);
  EXPECT_EQ(replay.problems(), "NotAuthorised()");
  EXPECT_EQ(replay.assessment.quorum.voters, 3);
  EXPECT_EQ(replay.assessment.quorum.available, 3);
  EXPECT_EQ(replay.assessment.quorum.has_quorum, true);
  EXPECT_EQ(replay.assessment.healthy, true);
  EXPECT_NE(replay.assessment.leader.leader, std::nullopt);
  while (replay.step()) ASSERT_EQ(replay.problems(), "NotAuthorised()");
}

struct LossWithoutLogin {
  const char* name;
  int start;  ///< of the monitor, in seconds; two members die after 40
  std::vector<std::string> endpoints;
  int within;  ///< seconds; two pages of /metrics if the dead members have no known address
  friend std::ostream& operator<<(std::ostream& out, const LossWithoutLogin& loss) {
    return out << loss.name;
  }
};

class QuorumWithoutLogin : public testing::TestWithParam<LossWithoutLogin> {};

TEST_P(QuorumWithoutLogin, IsReportedAsLost) {
  for (const auto* recording : {"3.6.14-3-healthy", "3.7.1-3-healthy"}) {
    SCOPED_TRACE(recording);
    Replay replay(recording, {.start = seconds(GetParam().start),
                              .endpoints = GetParam().endpoints,
                              .login = false,
                              .killed = {"m1", "m2"},
                              .killed_at = seconds(40)});
    if (GetParam().start < 40) {
      replay.run_until(39);
      EXPECT_EQ(replay.assessment.quorum.has_quorum, true);
      EXPECT_EQ(replay.assessment.quorum.voters, 3);
    }
    replay.run_until(std::max(GetParam().start, 40) + GetParam().within);
    EXPECT_THAT(replay.problems(), testing::StartsWith("QuorumLost()"));
    EXPECT_EQ(replay.assessment.healthy, false);
    while (replay.step()) ASSERT_THAT(replay.problems(), testing::StartsWith("QuorumLost()"));
  }
}

INSTANTIATE_TEST_SUITE_P(Table, QuorumWithoutLogin,
                         testing::Values(LossWithoutLogin{"WhileItWatches", 0, {}, 12},
                                         LossWithoutLogin{"BeforeItStarts", 50, {}, 25},
                                         LossWithoutLogin{"WithOneEndpoint", 0, {"m0"}, 25},
                                         LossWithoutLogin{
                                             "WithOneEndpointBeforeItStarts", 50, {"m0"}, 25}),
                         testing::PrintToStringParamName());

struct RecordedCut {
  const char* recording;
  const char* event;
  const char* link;
  int named_within;  ///< seconds
  PartitionKind kind;
  const char* text;  ///< after 70 s
};

std::ostream& operator<<(std::ostream& out, const RecordedCut& cut) {
  return out << cut.recording;
}

class CutRecording : public testing::TestWithParam<RecordedCut> {
 protected:
  // Steps until the link is named; returns the seconds since the fault.
  static double run_until_named(Replay& replay) {
    const auto& cut = GetParam();
    while (replay.step() && replay.cut_links().empty()) {
      if (replay.seconds_since(cut.event) < 0) {
        EXPECT_EQ(replay.problems(), "");
      }
    }
    EXPECT_EQ(replay.cut_links(), cut.link);
    return replay.seconds_since(cut.event);
  }
};

// With the fault at different offsets from the last scrape.
TEST_P(CutRecording, IsNamedOnceAndUntilItsEnd) {
  const auto& cut = GetParam();
  for (int phase = 0; phase < 10; phase += 2) {
    SCOPED_TRACE("phase " + std::to_string(phase));
    Replay replay(cut.recording, {.scrape_phase = seconds(phase)});
    EXPECT_LE(run_until_named(replay), cut.named_within);
    // TCP sends again up to 30 s after the network works.
    while (replay.step() && !replay.cut_links().empty()) {
      ASSERT_EQ(replay.cut_links(), cut.link) << replay.seconds_since(cut.event) << " s";
      if (replay.seconds_since(cut.event) > 70) {
        ASSERT_EQ(replay.assessment.partition.kind, cut.kind);
        ASSERT_EQ(replay.assessment.partition.text, cut.text);
      }
    }
    EXPECT_GE(replay.seconds_since("healed"), 0);
    EXPECT_LE(replay.seconds_since("healed"), 44);
    while (replay.step()) ASSERT_EQ(replay.cut_links(), "");
    EXPECT_EQ(replay.problems(), "");
  }
}

TEST_P(CutRecording, IsNamedByAMonitorThatStartsDuringTheCut) {
  Replay replay(GetParam().recording, {.start = seconds(80)});
  EXPECT_LE(run_until_named(replay), 20 + 20);
}

INSTANTIATE_TEST_SUITE_P(
    Recordings, CutRecording,
    testing::Values(RecordedCut{"3.6.14-3-cut-followers", "cut off", "m1-m2", 15,
                                PartitionKind::kPairwise, "m1 and m2 cannot reach each other"},
                    RecordedCut{"3.7.1-3-cut-followers", "cut off", "m0-m1", 15,
                                PartitionKind::kPairwise, "m0 and m1 cannot reach each other"},
                    RecordedCut{"3.6.14-5-cut-followers", "cut off", "m0-m2", 21,
                                PartitionKind::kPairwise, "m0 and m2 cannot reach each other"},
                    RecordedCut{"3.7.1-5-cut-followers", "cut off", "m1-m2", 21,
                                PartitionKind::kPairwise, "m1 and m2 cannot reach each other"},
                    RecordedCut{"3.7.1-3-cut-leader-follower", "cut off", "m0-m1", 15,
                                PartitionKind::kPairwise, "m0 and m1 cannot reach each other"},
                    RecordedCut{"3.4.23-3-one-way", "no longer reach", "m0-m2", 15,
                                PartitionKind::kOneWay, "packets from m0 do not reach m2"},
                    RecordedCut{"3.5.16-3-one-way", "no longer reach", "m0-m1", 15,
                                PartitionKind::kOneWay, "packets from m0 do not reach m1"},
                    RecordedCut{"3.6.14-5-one-way", "no longer reach", "m0-m1", 21,
                                PartitionKind::kOneWay, "packets from m1 do not reach m0"},
                    RecordedCut{"3.7.1-5-one-way", "no longer reach", "m0-m1", 21,
                                PartitionKind::kOneWay, "packets from m0 do not reach m1"}),
    [](const auto& tested) { return case_name(tested.param.recording); });

// The heartbeats do not tell which of the four followers are cut off from each other; probes do.
TEST(TwoCutsRecording, AreNamedByProbes) {
  Replay replay("3.5.16-5-two-cuts");
  while (replay.step()) {
    ASSERT_THAT(replay.cut_links(), testing::AnyOf("", "m0-m1", "m2-m3", "m0-m1 m2-m3"));
    // Until then, the four members are named.
    if (replay.seconds_since("cut off") > 20 && replay.seconds_since("healed") < 0) {
      ASSERT_EQ(replay.problems(), "Partition()") << replay.seconds_since("cut off") << " s";
    }
    if (replay.seconds_since("cut off") > 60 && replay.seconds_since("healed") < 0) {
      ASSERT_EQ(replay.cut_links(), "m0-m1 m2-m3");
    }
  }
}

// With a fifth of the packets lost, TCP stops a connection for up to 15 s. Only such a link counts
// as cut, and all links work soon after the loss ends.
TEST(PacketLossRecording, NamesOnlyLinksThatCarryNothing) {
  for (int phase = 0; phase < 10; phase += 3) {
    Replay replay("3.7.1-3-packet-loss", {.scrape_phase = seconds(phase)});
    int cut_seconds = 0;
    while (replay.step()) {
      ASSERT_THAT(replay.cut_links(), testing::AnyOf("", "m0-m1", "m1-m2"))
          << replay.seconds_since("lost") << " s";
      cut_seconds += replay.cut_links().empty() ? 0 : 1;
    }
    EXPECT_LT(cut_seconds, 45);
    EXPECT_EQ(replay.problems(), "");
  }
}

// Members of different versions send heartbeats of different sizes, and each of them restarts.
TEST(UpgradeRecording, ReportsNoCutLink) {
  for (const int start : {0, 25, 55, 85}) {
    Replay replay("3.5.16-to-3.6.14", {.start = seconds(start)});
    while (replay.step()) {
      ASSERT_EQ(replay.cut_links(), "") << replay.seconds_since("leader") << " s";
      ASSERT_FALSE(replay.assessment.partition.suspected) << replay.seconds_since("leader") << " s";
    }
  }
}

}  // namespace
}  // namespace etcdmon::collect

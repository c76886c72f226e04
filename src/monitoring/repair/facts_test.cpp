#include "repair/facts.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "model/testing/states.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/views.hpp"

namespace etcdmon::repair {
namespace {

using testing::HasSubstr;
using namespace std::chrono_literals;

const SteadyTime kCheckedAt{24h};

model::ClusterView healthy_view() {
  return test::view_of(test::fragmented(), {kCheckedAt, test::now()});
}

// The text of the first obstacle that is not about a busy leader. Empty: there is none.
std::string find_obstacle(const model::ClusterView& view, SteadyTime now) {
  for (auto& obstacle : find_obstacles(view, now))
    if (obstacle.reason != Wait::kBusyLeader) return std::move(obstacle.text);
  return {};
}

TEST(Facts, FindWhateverIsWrongOrUnknown) {
  using View = model::ClusterView;
  struct Case {
    const char* name;
    std::function<void(View&)> change;
    const char* obstacle;
  };
  const auto verdict = [](model::Check check, const char* summary) {
    return model::Verdict{
        .check = check, .severity = model::Severity::kCritical, .summary = summary};
  };
  const Case cases[] = {
      {"Healthy", [](View&) {}, ""},
      {"NotJudged", [](View& v) { v.assessment.healthy.reset(); }, "not been evaluated"},
      {"Old", [](View& v) { v.assessment.at.steady -= 11s; }, "too old"},
      {"TheMonitorWasLate", [](View& v) { v.observation.round_void = true; }, "was delayed"},
      {"Unhealthy",
       [&](View& v) {
         v.assessment.verdicts = {verdict(model::Check::kMemberHung, "m2 of prod hangs.")};
       },
       "m2 of prod hangs"},
      {"OnlyNospace",
       [&](View& v) {
         v.assessment.healthy = false;
         v.assessment.verdicts = {verdict(model::Check::kAlarmNospace, "m2 is full.")};
       },
       ""},
      {"TheMonitorIsIsolated",
       [&](View& v) {
         v.assessment.verdicts = {verdict(model::Check::kMonitorIsolated, "No member answers.")};
       },
       "No member answers"},
      {"QuorumUnknown", [](View& v) { v.assessment.quorum.has_quorum.reset(); }, "no quorum"},
      {"NoLeader", [](View& v) { v.assessment.leader.leader.reset(); }, "no leader"},
      {"FirstSignsOfAPartition", [](View& v) { v.assessment.partition.suspected = true; },
       "may be a network partition"},
      {"AfterAnElection",
       [](View& v) {
         v.assessment.leader.history = {{.to = MemberId{1}, .at_steady = kCheckedAt - 5s}};
       },
       "has just changed"},
      {"AnElectionLongAgo",
       [](View& v) {
         v.assessment.leader.history = {{.to = MemberId{1}, .at_steady = kCheckedAt - 15s}};
       },
       ""},
      {"ALateAnswer",
       [](View& v) { model::set_reach(v.assessment.members[1], model::Reach::kSuspect); },
       "m2 is suspect"},
      {"AMemberIsNotJudged", [](View& v) { v.assessment.members[2].healthy.reset(); },
       "whether m3 is healthy"},
      {"AnOperatorDefragments",
       [](View& v) { v.observation.members[2].metrics->defrag_inflight = true; },
       "m3 is being defragmented"},
      {"ASnapshotIsApplied",
       [](View& v) { v.observation.members[2].metrics->snapshot_apply_inflight = true; },
       "m3 is receiving a snapshot"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    auto view = healthy_view();
    c.change(view);
    const auto obstacle = find_obstacle(view, kCheckedAt + 1s);
    EXPECT_THAT(obstacle, HasSubstr(c.obstacle));
    EXPECT_EQ(obstacle.empty(), *c.obstacle == '\0') << obstacle;
  }
}

TEST(Facts, TellABusyLeaderFromABusyFollower) {
  for (const auto reach : {model::Reach::kSuspect, model::Reach::kBackendBusy}) {
    for (const std::size_t busy : {0U, 1U}) {
      auto view = healthy_view();
      auto& member = view.assessment.members[busy];
      model::set_reach(member, reach);
      member.healthy.reset();
      view.assessment.verdicts = {{.check = model::Check::kBackendBusy,
                                   .severity = model::Severity::kWarning,
                                   .member = member.id,
                                   .summary = "It is busy."}};
      const bool leads = busy == 0;
      EXPECT_EQ(find_obstacle(view, kCheckedAt).empty(), leads);
      EXPECT_EQ(find_obstacles(view, kCheckedAt).front().reason,
                leads ? Wait::kBusyLeader : Wait::kFault);
    }
  }
  auto hung = healthy_view();
  model::set_reach(hung.assessment.members[0], model::Reach::kHung);
  hung.assessment.members[0].state.kind = model::State::kFailing;
  EXPECT_THAT(find_obstacle(hung, kCheckedAt), HasSubstr("m1 is hung"));
}

TEST(Facts, AFlappingFollowerIsAFaultButAFlappingLeaderIsBusy) {
  for (const std::size_t stalls : {0U, 1U}) {
    auto view = healthy_view();
    view.assessment.verdicts = {{.check = model::Check::kMemberFlapping,
                                 .severity = model::Severity::kWarning,
                                 .member = view.assessment.members[stalls].id,
                                 .summary = "It has stalled."}};
    EXPECT_EQ(find_obstacles(view, kCheckedAt).front().reason,
              stalls == 0 ? Wait::kBusyLeader : Wait::kFault);
  }
}

TEST(Facts, IgnoreTheLastAnswerOfADeadMember) {
  auto state = test::fragmented(5);
  state.members[0].up = false;
  for (auto& member : state.members) member.follows = MemberId{member.up ? 2U : 1U};
  auto view = test::view_of(state, {kCheckedAt, test::now()});
  view.observation.members[0].status->errors = {"memberID:1 alarm:NOSPACE "};
  const auto seen = state_of(view);
  ASSERT_NE(seen.leader(), nullptr);
  EXPECT_EQ(seen.leader()->name, "m2");
  EXPECT_FALSE(seen.has_alarm(model::AlarmType::kNospace));
}

TEST(Facts, HaveTheRevisionOfTheLastCompaction) {
  auto view = healthy_view();
  EXPECT_EQ(compacted_revision(view), std::nullopt);
  view.observation.members[0].metrics->compact_revision = -1;
  EXPECT_EQ(compacted_revision(view), 0);
  view.observation.members[2].metrics->compact_revision = 70;
  EXPECT_EQ(compacted_revision(view), 70);
}

TEST(Facts, KeepTheLastFreeSpaceOfEachDisk) {
  auto view = healthy_view();
  view.members.resize(3);
  std::vector<DiskSpace> disks;
  const SteadyTime start{100h};
  update_disks(disks, {}, view, start);
  EXPECT_TRUE(disks.empty()) << "unknown is not 0";
  view.members[0].values.set(model::Metric::kDiskFree, 5e9);
  view.members[2].values.set(model::Metric::kDiskFree, 7e9);
  update_disks(disks, {}, view, start);
  view.members[0].values.set(model::Metric::kDiskFree, 4e9);
  view.members[2] = {};
  update_disks(disks, {}, view, start + 24h);
  const DiskSpace first{MemberId{1}, 4'000'000'000, true, start + 24h};
  EXPECT_EQ(disks, (std::vector{first, {MemberId{3}, 7'000'000'000, false, start}}));
  std::vector<DiskSpace> after_restart;
  update_disks(after_restart, {{MemberId{1}, 9}, {MemberId{3}, 8}}, view, start + 24h);
  EXPECT_EQ(after_restart, (std::vector{first, {MemberId{3}, 8, false, start + 24h}}));
  update_disks(disks, {}, view, start + 25h);
  EXPECT_FALSE(disks[0].is_outdated);
  EXPECT_TRUE(disks[1].is_outdated);
}

TEST(Facts, HaveTheQuotaOfTheMetrics) {
  auto view = healthy_view();
  view.observation.members[1].status->errors = {"memberID:2 alarm:NOSPACE "};
  const auto state = state_of(view);
  ASSERT_EQ(state.members.size(), 3U);
  EXPECT_EQ(state.members[2].db_size_quota, 2'048 * test::kMiB);
  ASSERT_NE(state.leader(), nullptr);
  EXPECT_EQ(state.leader()->name, "m1");
  EXPECT_TRUE(state.has_alarm(model::AlarmType::kNospace));
}

}  // namespace
}  // namespace etcdmon::repair

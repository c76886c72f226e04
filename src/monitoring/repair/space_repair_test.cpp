#include "repair/space_repair.hpp"

#include <functional>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/simulated_monitor.hpp"

namespace etcdmon::repair {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;
using namespace std::chrono_literals;

// A cluster whose history fills the database, and the runs of a command that repairs it.
struct FilledCluster {
  explicit FilledCluster(bool is_full) {
    cluster.state().id = ClusterId{7};
    if (is_full) return;
    cluster.state().alarms.clear();
    for (auto& member : cluster.state().members) member.db_size_quota = 80 * test::kMiB;
  }

  SpaceProposal propose() {
    SpaceRepair repair(access, cluster.clock(), reads_disks);
    Loop loop;
    return async::test::run(loop, repair.propose());
  }

  Decision run(SpaceProposal proposal) {
    SpaceRepair repair(access, cluster.clock(), reads_disks);
    repair.accept(std::move(proposal));
    for (int second = 0; second < 600; ++second) {
      Loop loop;
      auto decision = async::test::run(loop, repair.advance());
      if (decision.what == Decision::What::kEnd) return decision;
      cluster.advance(1s);
    }
    ADD_FAILURE() << "the repair does not end";
    return {};
  }

  void report_free_disk(double bytes) {
    reads_disks = true;
    cluster.adjust_view = [bytes](model::ClusterView& view) {
      for (auto& member : view.members) member.values.set(model::Metric::kDiskFree, bytes);
    };
  }

  test::SimulatedCluster cluster{Kind::kRecoverSpace};
  test::SimulatedMonitor access{"command", cluster, {}};
  bool reads_disks = false;
};

std::vector<std::string> kinds_of(const std::vector<Step>& steps) {
  std::vector<std::string> kinds;
  kinds.reserve(steps.size());
  for (const auto& step : steps) kinds.emplace_back(name_of(step.kind));
  return kinds;
}

constexpr auto* kFreed = "compacted: true, alarms: 0, m1: 10 MiB, m2: 10 MiB, m3: 10 MiB, leader";

TEST(SpaceRepair, RunsTheStepsThatItHasProposedOnce) {
  for (const bool is_full : {true, false}) {
    FilledCluster filled(is_full);
    const auto proposal = filled.propose();
    ASSERT_THAT(proposal.objections.blockers, IsEmpty());
    EXPECT_THAT(filled.cluster.steps(), IsEmpty());
    EXPECT_EQ(filled.run(proposal).end, Plan::State::kDone);
    EXPECT_EQ(kinds_of(filled.cluster.steps()), kinds_of(proposal.steps));
    EXPECT_EQ(filled.cluster.summary(), kFreed);
    EXPECT_THAT(filled.cluster.harms(), IsEmpty());
    EXPECT_THAT(filled.propose().plans, IsEmpty());
  }
}

TEST(SpaceRepair, IsFinishedByAnotherRunAfterAnyInterruption) {
  for (const bool is_full : {true, false}) {
    for (int last = 0;; ++last) {
      SCOPED_TRACE(testing::Message() << "full: " << is_full << ", moment " << last);
      FilledCluster filled(is_full);
      auto proposal = filled.propose();
      int moments = 0;
      filled.access.at_moment = [&](test::Moment) {
        return moments++ == last ? throw test::Killed() : true;
      };
      try {
        filled.run(proposal);
        EXPECT_GT(last, 20);
        break;
      } catch (const test::Killed&) {
        proposal = filled.propose();
      }
      for (int second = 0; second < 120 && !proposal.objections.blockers.empty(); ++second) {
        filled.cluster.advance(1s);
        proposal = filled.propose();
      }
      if (!proposal.plans.empty()) {
        EXPECT_EQ(filled.run(proposal).end, Plan::State::kDone);
      }
      EXPECT_THAT(filled.cluster.summary(), StartsWith("compacted: true, alarms: 0, m1: 10 MiB"));
      EXPECT_THAT(filled.cluster.summary(), testing::Not(HasSubstr("64 MiB")));
      EXPECT_THAT(filled.cluster.harms(), IsEmpty());
    }
  }
}

struct SpaceRefusal {
  bool is_full;
  std::function<void(FilledCluster&)> arrange;
  const char* why;  ///< nullptr: the repair is not refused
};

TEST(SpaceRepair, IsRefusedOnlyIfItWouldHarmOrNotHelp) {
  const auto m3_down = [](FilledCluster& filled) { filled.cluster.state().members[2].up = false; };
  const auto live_keys = [](FilledCluster& filled) {
    filled.access.live_keys = {.prefix = "/a/", .live_bytes = 63 * test::kMiB};
  };
  const SpaceRefusal table[] = {
      {true, m3_down, "m3 is down. If a defragmentation has filled its disk"},
      {false, m3_down, "m3 is down"},
      {true,
       [&](FilledCluster& filled) {
         m3_down(filled);
         filled.report_free_disk(1e10);
       },
       nullptr},
      {true, live_keys, "the live keys do not fit"},
      {false, live_keys, "would free little space"},
      {true, [](FilledCluster& filled) { filled.report_free_disk(1e6); }, "the disk of m1 has"},
      {true,
       [](FilledCluster& filled) {
         filled.cluster.state().alarms.push_back({MemberId{1}, model::AlarmType::kCorrupt});
       },
       "an alarm other than NOSPACE"},
      {true,
       [](FilledCluster& filled) {
         filled.cluster.begin({.kind = Step::Kind::kDefragment, .member = MemberId{2}});
       },
       "m2"}};
  for (const auto& [is_full, arrange, why] : table) {
    FilledCluster filled(is_full);
    arrange(filled);
    const auto blockers = filled.propose().objections.blockers;
    if (why == nullptr)
      EXPECT_THAT(blockers, IsEmpty());
    else
      EXPECT_THAT(blockers, testing::Contains(testing::Field(&Obstacle::text, HasSubstr(why))));
  }
}

TEST(SpaceRepair, ChangesNothingThatWasNotConfirmed) {
  const std::pair<std::function<void(FilledCluster&, SpaceProposal&)>, const char*> table[] = {
      {[](FilledCluster& filled, SpaceProposal&) { filled.cluster.state().id = ClusterId{8}; },
       "Another cluster"},
      {[](FilledCluster& filled, SpaceProposal&) { filled.cluster.state().alarms.clear(); },
       "etcd accepts writes"},
      {[](FilledCluster& filled, SpaceProposal&) { filled.report_free_disk(1e6); }, "the disk of"},
      {[](FilledCluster& filled, SpaceProposal&) { filled.cluster.state().members[2].up = false; },
       "m3 is down"},
      {[](FilledCluster& filled, SpaceProposal&) {
         for (auto& member : filled.cluster.state().members) member.version = "3.5.2";
       },
       "a new confirmation"},
      {[](FilledCluster&, SpaceProposal& proposal) {
         proposal.steps.erase(proposal.steps.begin());
       },
       "a new confirmation"}};
  for (const auto& [change, result] : table) {
    FilledCluster filled(true);
    auto proposal = filled.propose();
    change(filled, proposal);
    EXPECT_THAT(filled.run(proposal).why, HasSubstr(result));
    EXPECT_THAT(filled.cluster.steps(), IsEmpty()) << result;
  }
}

TEST(SpaceRepair, KeepsTheHistoryAfterTheConfirmedRevision) {
  FilledCluster filled(true);
  const auto proposal = filled.propose();
  filled.cluster.advance(1min);
  EXPECT_EQ(filled.run(proposal).end, Plan::State::kDone);
  EXPECT_EQ(filled.cluster.steps().at(0), proposal.steps.at(0));
}

TEST(SpaceRepair, GoesOnToNoOtherMemberAfterAFailure) {
  FilledCluster filled(true);
  filled.access.at_moment = [&filled](test::Moment moment) {
    return moment != test::Moment::kDuringStep || filled.cluster.steps().size() < 2;
  };
  const auto end = filled.run(filled.propose());
  EXPECT_EQ(end.end, Plan::State::kFailed);
  EXPECT_THAT(end.why, StartsWith("Could not defragment m2: "));
  EXPECT_THAT(kinds_of(filled.cluster.steps()), ElementsAre("compact", "defragment"));
}

}  // namespace
}  // namespace etcdmon::repair

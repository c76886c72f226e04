#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/decision.hpp"
#include "repair/interruption.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using test::all_repairs;
using test::fragmented;
using test::full;
using test::kMiB;
using test::now;
using What = Decision::What;

// A cluster on which members fail, elections happen and the monitor restarts, all at random.
class RandomCluster {
 public:
  explicit RandomCluster(unsigned seed) : random_(seed), facts_{.state = some_state()} {}

  void run() {
    for (int tick = 0; tick < 150; ++tick) {
      disturb();
      now_ += std::chrono::minutes(below(90));
      const auto decision = decide(settings_, memory_, facts_, now_);
      check(decision);
      follow(decision);
    }
  }
  int steps() const { return steps_; }

 private:
  unsigned below(unsigned limit) { return static_cast<unsigned>(random_() % limit); }
  bool one_in(unsigned chance) { return below(chance) == 0; }

  etcd::ClusterState some_state() {
    const auto members = 1 + below(5);
    auto state = one_in(3) ? full(members) : fragmented(members);
    if (one_in(4)) state.members.back().learner = state.members.size() > 1;
    return state;
  }

  void disturb() {
    auto& members = facts_.state.members;
    auto& member = members[below(static_cast<unsigned>(members.size()))];
    if (one_in(6)) member.up = !member.up;
    if (one_in(12)) member.applied_index = one_in(2) ? 100'000 : 5;
    facts_.paused = std::chrono::minutes(below(70));
    if (one_in(12)) is_unknown_ = one_in(3);
    if (one_in(12)) member.follows = MemberId{1 + below(3)};
    if (one_in(8)) member.db_size = 1'000 * kMiB;
    if (one_in(20)) facts_.state = some_state();
    if (one_in(10)) facts_.faster_members = {{.id = MemberId{1 + below(3)}, .percent = below(100)}};
    if (one_in(12)) is_leader_busy_ = one_in(3);
    if (one_in(10)) facts_.compactable = one_in(2) ? 400 : 0;
    if (one_in(10)) {
      const auto free = (one_in(8) ? 200 : 5'000) * kMiB;
      facts_.disks = {{.member = MemberId{1 + below(5)}, .free = free, .is_current = !one_in(4)}};
    }
    if (one_in(40)) settings_.mode = one_in(3) ? Mode::kOff : Mode::kAuto;
    facts_.obstacles.clear();
    if (is_unknown_) facts_.obstacles.push_back({Wait::kNotReady, "unknown"});
    if (is_leader_busy_) facts_.obstacles.push_back({Wait::kBusyLeader, "it answers late"});
    facts_.down.clear();
    for (const auto& each : facts_.state.members)
      if (!each.up && !one_in(4)) facts_.down.push_back(each.id);
  }

  void check(const Decision& decision) const {
    if (decision.what == What::kPropose && memory_.current) {
      EXPECT_EQ(decision.plan.created, memory_.current->created) << "two repairs at once";
    }
    if (decision.what == What::kWait) {
      EXPECT_EQ(decision.why.empty(), !decision.reason) << "not in waits.def: " << decision.why;
    }
    if (decision.what != What::kStep) return;
    ASSERT_TRUE(memory_.current);
    EXPECT_EQ(memory_.current->state, Plan::State::kRunning);
    EXPECT_EQ(settings_.mode, Mode::kAuto);
    EXPECT_FALSE(is_unknown_) << "a judgement is unknown";
    if (memory_.current->kind == Kind::kMoveLeader) {
      EXPECT_EQ(decision.step.member, facts_.faster_members.front().id) << "it may be slow too";
    } else {
      EXPECT_FALSE(is_leader_busy_);
    }
    // Counted here again, without the functions under test.
    int voters = 0;
    int left = 0;
    for (const auto& member : facts_.state.members) {
      const bool pauses =
          decision.step.kind == Step::Kind::kDefragment && decision.step.member == member.id;
      EXPECT_FALSE(pauses && member.leader) << "the leader is defragmented";
      for (const auto& disk : facts_.disks)
        EXPECT_FALSE(pauses && disk.member == member.id && disk.free < member.db_size_in_use)
            << "the disk has no room";
      if (member.learner) continue;
      ++voters;
      if (member.up && !pauses) ++left;
    }
    EXPECT_GT(2 * left, voters) << "the quorum is lost";
    if (voters > 1) {
      EXPECT_GE(left, 2);
    }
  }

  void follow(const Decision& decision) {
    if (decision.what == What::kPropose || decision.what == What::kOutcome)
      memory_.current = decision.plan;
    if (decision.what == What::kEnd) end_current(memory_, decision.end, decision.why, now_);
    if (decision.what != What::kStep) return;
    ++steps_;
    auto& record =
        memory_.current->steps.emplace_back(record_step(decision.step, facts_.state, now_));
    if (!one_in(10)) record.ended = now_;  // else the monitor is killed during the step
    if (one_in(15)) record.error = "timeout";
    for (auto& member : facts_.state.members) {
      if (record.step.kind == Step::Kind::kPromote && record.step.member == member.id)
        member.learner = false;
      if (record.step.kind == Step::Kind::kDefragment && record.step.member == member.id)
        member.db_size = member.db_size_in_use;
      if (record.step.kind == Step::Kind::kMoveLeader) {
        member.leader = member.id == record.step.member;
        member.follows = record.step.member;
      }
    }
    if (record.step.kind == Step::Kind::kDisarm) facts_.state.alarms.clear();
    if (record.step.kind == Step::Kind::kCompact) facts_.compactable = 0;
  }

  std::mt19937 random_;
  RemediationSettings settings_ = all_repairs();
  Memory memory_;
  ClusterFacts facts_;
  WallTime now_ = now();
  bool is_unknown_ = false;
  bool is_leader_busy_ = false;
  int steps_ = 0;
};

TEST(RepairDecision, NeverEndangersTheQuorumOfARandomCluster) {
  int steps = 0;
  for (unsigned seed = 0; seed < 400 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomCluster cluster(seed);
    cluster.run();
    steps += cluster.steps();
  }
  EXPECT_GT(steps, 1'000) << "the clusters are never repaired, which proves nothing";
}

}  // namespace
}  // namespace etcdmon::repair

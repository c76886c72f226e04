#include "repair/disk_room.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/decision.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using test::kMiB;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using What = Decision::What;
using namespace std::chrono_literals;

constexpr std::int64_t kEnough = 600 * kMiB;  ///< for the 400 MiB of each member

struct RoomScene {
  RemediationSettings options = test::settings(Mode::kAuto);
  Memory memory{};
  ClusterFacts facts{
      .state = test::fragmented(),
      .disks = {{MemberId{1}, kEnough}, {MemberId{2}, kEnough}, {MemberId{3}, kEnough}}};
};

StepRecord defragmentation(std::uint64_t id, std::string error = {}) {
  auto record = test::done({.member = MemberId{id}, .name = "m" + std::to_string(id)});
  record.error = std::move(error);
  record.db_size = 1'000 * kMiB;
  return record;
}

StepRecord compaction(Duration ago) {
  auto record = test::done({.kind = Step::Kind::kCompact, .revision = 500});
  record.ended = test::now() - ago;
  return record;
}

// Yesterday, etcd on m2 crashed during the defragmentation.
void fail_before(RoomScene& s, std::string error = "connection reset") {
  auto record = defragmentation(2, std::move(error));
  s.memory.ended = {test::past(Kind::kDefragment, Plan::State::kFailed, 25h)};
  s.memory.ended[0].steps = {record};
  remember_outcome(s.memory, record);
}

// The monitor sees files of m2 of these sizes, one after the other.
void see_sizes(RoomScene& s, std::initializer_list<std::int64_t> sizes) {
  for (const auto size : sizes) {
    s.facts.state.members[1].db_size = size * kMiB;
    forget_settled_failures(s.memory, s.facts.state);
  }
}

TEST(DiskRoom, LimitsWhichDefragmentationsBegin) {
  const struct {
    const char* name;
    std::function<void(RoomScene&)> change;
    What what;
    const char* why;
    bool is_doubtful = false;
  } cases[] = {
      {"Room", [](RoomScene&) {}, What::kPropose, ""},
      {"NoRoomOnOneDisk", [](RoomScene& s) { s.facts.disks[2].free = 500 * kMiB; }, What::kWait,
       "the disk of m3 has 524 MB of free space, but defragmentation needs 566 MB"},
      {"NoRoomWhenItWasLastKnown",
       [](RoomScene& s) { s.facts.disks[2] = {MemberId{3}, 30 * kMiB, false}; }, What::kWait,
       "the disk of m3 had 31 MB of free space when node_exporter last responded"},
      {"NoRoomWhenItWasKnownYesterday",
       [](RoomScene& s) {
         s.facts.disks[2] = {.member = MemberId{3}, .is_current = false, .is_outdated = true};
       },
       What::kWait, "the disk of m3 had 0 B"},
      {"AFullDatabaseWithoutRoomYesterday",
       [](RoomScene& s) {
         s.facts.state = test::full();
         s.facts.disks[2] = {.member = MemberId{3}, .is_current = false, .is_outdated = true};
       },
       What::kPropose, ""},
      {"Unknown", [](RoomScene& s) { s.facts.disks.clear(); }, What::kPropose, ""},
      {"UnknownAfterAFailure",
       [](RoomScene& s) {
         s.facts.disks.clear();
         fail_before(s);
       },
       What::kPropose, "", true},
      {"UnknownAfterAFailureButAnOperatorDecides",
       [](RoomScene& s) {
         s.options.mode = Mode::kApprove;
         s.facts.disks.clear();
         fail_before(s);
       },
       What::kPropose, "", true},
      {"KnownAfterAFailure", [](RoomScene& s) { fail_before(s); }, What::kPropose, ""},
      {"UnknownAfterAMissingPermission",
       [](RoomScene& s) {
         s.facts.disks.clear();
         fail_before(s, "permission denied; " + std::string(kNeedsPrivileges));
       },
       What::kPropose, ""},
      {"UnknownAfterAnOperatorDefragmentedTheMember",
       [](RoomScene& s) {
         s.facts.disks.clear();
         fail_before(s);
         see_sizes(s, {400, 3'000});
       },
       What::kPropose, ""},
      {"UnknownAfterAnOperatorDefragmentedTheMemberWhoseDataHadGrown",
       [](RoomScene& s) {
         s.facts.disks.clear();
         fail_before(s);
         see_sizes(s, {1'000, 3'000, 1'500, 3'000});
       },
       What::kPropose, ""},
      {"UnknownAfterAFailureAndGrowth",
       [](RoomScene& s) {
         s.facts.disks.clear();
         fail_before(s);
         see_sizes(s, {1'000, 3'000});
       },
       What::kPropose, "", true},
      {"UnknownAfterALaterSuccess",
       [](RoomScene& s) {
         s.facts.disks.clear();
         fail_before(s);
         remember_outcome(s.memory, defragmentation(2));
       },
       What::kPropose, ""},
      {"NotReportedYet",
       [](RoomScene& s) {
         s.facts.disks.pop_back();
         s.facts.awaits_disks = true;
       },
       What::kWait, "node_exporter has not reported the free disk space of m3 yet"},
      {"TheRoomShrinksBeforeTheApproval",
       [](RoomScene& s) {
         s.options.mode = Mode::kApprove;
         s.memory.current = test::running(Kind::kDefragment);
         s.memory.current->state = Plan::State::kProposed;
         s.facts.disks[0].free = 30 * kMiB;
       },
       What::kWait, "the disk of m1 has 31 MB"},
      {"TheRoomShrinksDuringTheRepair",
       [](RoomScene& s) {
         s.memory.current = test::running(Kind::kDefragment, {defragmentation(2)});
         s.facts.disks[0].free = 30 * kMiB;
       },
       What::kWait, "the disk of m1 has 31 MB"},
      {"ADefragmentedMemberNeedsNoRoom",
       [](RoomScene& s) {
         s.memory.current = test::running(Kind::kDefragment, {defragmentation(2)});
         s.facts.disks[1].free = 30 * kMiB;
       },
       What::kStep, ""},
      {"AFullDatabaseWithoutRoom",
       [](RoomScene& s) {
         s.facts.state = test::full();
         s.facts.disks[1].free = 30 * kMiB;
       },
       What::kWait, "needs at least 105 MB"},
      // The size after the compaction is unknown.
      {"AFullDatabaseThatACompactionMakesSmaller",
       [](RoomScene& s) {
         s.facts.state = test::full();
         s.facts.disks[1].free = 300 * kMiB;
       },
       What::kPropose, ""},
      {"AFullDatabaseThatStaysTooLarge",
       [](RoomScene& s) {
         s.facts.state = test::full();
         s.facts.disks[1].free = 300 * kMiB;
         s.memory.current =
             test::running(Kind::kRecoverSpace, {test::done({.kind = Step::Kind::kCompact})});
       },
       What::kWait, "needs 566 MB"},
      {"AFullDatabaseWhoseFollowersStillReportTheOldSize",
       [](RoomScene& s) {
         s.facts.state = test::full();
         for (auto& member : s.facts.state.members)
           if (!member.leader) member.db_size_in_use = member.db_size;
         s.memory.current =
             test::running(Kind::kRecoverSpace, {test::done({.kind = Step::Kind::kCompact})});
       },
       What::kStep, ""},
      {"AFullDatabaseWaitsForRoomAsLongAsNeeded",
       [](RoomScene& s) {
         s.facts.state = test::full();
         s.facts.disks[1].free = 300 * kMiB;
         s.facts.paused = 5h;
         s.memory.current = test::running(Kind::kRecoverSpace, {compaction(29min)});
       },
       What::kWait, "needs 566 MB"},
      {"AFullDatabaseWithRoomAfterHours",
       [](RoomScene& s) {
         s.facts.state = test::full();
         s.facts.paused = 5h;
         s.memory.current = test::running(Kind::kRecoverSpace, {compaction(5h)});
       },
       What::kStep, ""},
      {"ADefragmentationThatIsNotUrgentEnds",
       [](RoomScene& s) {
         s.memory.current = test::running(Kind::kDefragment);
         s.memory.current->begun = test::now() - 61min;
         s.facts.disks[0].free = 30 * kMiB;
       },
       What::kEnd, "There was not enough disk space for an hour: the disk of m1 has 31 MB"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    RoomScene scene;
    c.change(scene);
    const auto decision = decide(scene.options, scene.memory, scene.facts, test::now());
    EXPECT_EQ(decision.what, c.what);
    EXPECT_THAT(decision.why, HasSubstr(c.why));
    EXPECT_EQ(decision.why.empty(), *c.why == '\0') << decision.why;
    if (decision.what != What::kPropose) continue;
    EXPECT_EQ(decision.plan.state, c.is_doubtful ? Plan::State::kProposed : Plan::State::kRunning);
    EXPECT_EQ(decision.plan.reason.find(
                  "the last defragmentation of m2 failed (connection reset)") != std::string::npos,
              c.is_doubtful);
  }
}

TEST(DiskRoom, IsMentionedInTheReasonOfARepairIfItIsUnknown) {
  for (const bool is_full : {false, true}) {
    RoomScene scene;
    if (is_full) scene.facts.state = test::full();
    const auto reason = [&scene] {
      return decide(scene.options, scene.memory, scene.facts, test::now()).plan.reason;
    };
    EXPECT_THAT(reason(), Not(HasSubstr("is unknown")));
    scene.facts.disks.erase(scene.facts.disks.begin());
    scene.facts.disks[0].is_current = false;
    EXPECT_THAT(reason(), HasSubstr("disk space for a copy of the data is unknown on m1, m2."));
  }
}

// An operator may have deleted keys, which makes the data smaller only after a compaction.
TEST(DiskRoom, IsMeasuredAgainWhileAFullDatabaseWaitsForIt) {
  RoomScene scene;
  scene.facts.state = test::full();
  scene.facts.disks[1].free = 300 * kMiB;
  scene.memory.current =
      test::running(Kind::kRecoverSpace, {compaction(2h), defragmentation(3), compaction(30min)});
  const auto decision = decide(scene.options, scene.memory, scene.facts, test::now());
  EXPECT_EQ(decision.what, What::kStep);
  EXPECT_EQ(decision.step, (Step{.kind = Step::Kind::kCompact, .revision = 500}));
}

TEST(DiskRoom, DoesNotFailARepairByBeingMissing) {
  RoomScene scene;
  scene.memory.current = test::running(Kind::kDefragment);
  scene.memory.current->begun = test::now() - 61min;
  scene.facts.disks[0].free = 0;
  EXPECT_EQ(decide(scene.options, scene.memory, scene.facts, test::now()).end,
            Plan::State::kCancelled);
}

TEST(DiskRoom, IsSavedIfItChangesMuch) {
  Memory memory;
  const auto remember = [&memory](const std::vector<std::int64_t>& free) {
    std::vector<DiskSpace> disks;
    for (const auto each : free) disks.push_back({MemberId{disks.size() + 1}, each * kMiB});
    return remember_disks(memory, disks);
  };
  EXPECT_FALSE(remember({})) << "unknown";
  EXPECT_TRUE(remember({1'000}));
  EXPECT_FALSE(remember({900}));
  EXPECT_TRUE(remember({800}));
  EXPECT_TRUE(remember({800, 20}));
  EXPECT_FALSE(remember({800, 10}));
  EXPECT_EQ(memory.disks, (std::vector<DiskSpace>{{MemberId{1}, 800 * kMiB, false},
                                                  {MemberId{2}, 20 * kMiB, false}}));
  EXPECT_TRUE(remember({})) << "`node_exporter_url` was removed";
  EXPECT_THAT(memory.disks, IsEmpty());
}

TEST(DiskRoom, DoesNotHideTheRemainingSteps) {
  RoomScene scene;
  scene.facts.disks = {{MemberId{1}, 0}};
  scene.facts.awaits_disks = true;
  const auto steps = remaining_steps(scene.options, test::running(Kind::kDefragment), scene.facts);
  EXPECT_EQ(steps.size(), 4U);
}

}  // namespace
}  // namespace etcdmon::repair

#include "repair/decision.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/pauses.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using What = Decision::What;
using test::all_repairs;
using test::done;
using test::fragmented;
using test::full;
using test::kMiB;
using test::now;
using test::past;
using test::running;
using test::settings;
using namespace std::chrono_literals;

struct Scene {
  RemediationSettings options = settings(Mode::kAuto);
  Memory memory{};
  ClusterFacts facts{.state = fragmented()};
};

// Without a reason for a repair.
etcd::ClusterState healthy(std::uint64_t members = 3) {
  auto state = fragmented(members);
  for (auto& member : state.members) member.db_size = member.db_size_in_use;
  return state;
}

// With m4, a learner.
etcd::ClusterState with_learner() {
  auto state = healthy(4);
  state.members[3].learner = true;
  return state;
}

std::vector<FasterMember> faster(const std::vector<std::uint64_t>& ids,
                                 std::uint32_t percent = 70) {
  std::vector<FasterMember> members;
  for (const auto id : ids)
    members.push_back({.id = MemberId{id}, .percent = percent, .leader_sync = 0.48, .sync = 0.012});
  return members;
}

struct Case {
  const char* name;
  std::function<void(Scene&)> change;
  What what;
  const char* why;
};

void expect(const Case& c) {
  SCOPED_TRACE(c.name);
  Scene scene;
  c.change(scene);
  const auto decision = decide(scene.options, scene.memory, scene.facts, now());
  EXPECT_EQ(decision.what, c.what);
  EXPECT_THAT(decision.why, HasSubstr(c.why));
  EXPECT_EQ(decision.why.empty(), *c.why == '\0') << decision.why;
}

TEST(RepairDecision, ProposesARepairOnlyIfItIsNeededAndSafe) {
  const Case cases[] = {
      {"Needed", [](Scene&) {}, What::kPropose, ""},
      {"Off", [](Scene& s) { s.options.mode = Mode::kOff; }, What::kWait, ""},
      {"FewFreeSpace",
       [](Scene& s) {
         for (auto& m : s.facts.state.members) m.db_size_in_use = 600 * kMiB;
       },
       What::kWait, ""},
      {"SmallFiles",
       [](Scene& s) {
         for (auto& m : s.facts.state.members) m.db_size = 99 * kMiB, m.db_size_in_use = kMiB;
       },
       What::kWait, ""},
      {"SomethingIsWrongOrUnknown",
       [](Scene& s) { s.facts.obstacles = {{Wait::kNotReady, "m2 is hung"}}; }, What::kWait,
       "m2 is hung"},
      {"AVoterIsDown", [](Scene& s) { s.facts.state.members[2].up = false; }, What::kWait,
       "1 of 3 voters are not responding"},
      {"OneOfFiveVotersIsDown",
       [](Scene& s) {
         s.facts = {.state = fragmented(5), .down = {MemberId{3}}};
         s.facts.state.members[2].up = false;
       },
       What::kWait, "m3 is down"},
      {"AFullDatabaseWhileAVoterIsOnlySilent",
       [](Scene& s) {
         s.facts.state = full(5);
         s.facts.state.members[2].up = false;
       },
       What::kWait, "1 of 5 voters are not responding"},
      {"TheMembersDisagree", [](Scene& s) { s.facts.state.members[2].follows = MemberId{2}; },
       What::kWait, "do not agree on a leader"},
      {"AMemberIsBehind", [](Scene& s) { s.facts.state.members[1].applied_index = 9; }, What::kWait,
       "m2 is 99991 entries behind"},
      {"AReleaseThatACrashDamages",
       [](Scene& s) {
         for (auto& m : s.facts.state.members) m.version = "3.5.5";
       },
       What::kWait, "may corrupt the data"},
      {"ACorruptMember",
       [](Scene& s) { s.facts.state.alarms = {{MemberId{2}, model::AlarmType::kCorrupt}}; },
       What::kWait, "an alarm other than NOSPACE"},
      {"MuchFreeSpaceInALargeFile",
       [](Scene& s) {
         s.options.defragment.min_free = Bytes{200U * kMiB};
         for (auto& m : s.facts.state.members)
           m.db_size = 8'000 * kMiB, m.db_size_in_use = 7'700 * kMiB;
       },
       What::kPropose, ""},
      {"NearTheQuota",
       [](Scene& s) {
         s.options.defragment.min_quota_percent = 80;
         for (auto& m : s.facts.state.members)
           m.db_size = 1'700 * kMiB, m.db_size_in_use = 1'500 * kMiB;
       },
       What::kPropose, ""},
      {"NearTheQuotaWithoutFreeSpace",
       [](Scene& s) {
         s.options.defragment.min_quota_percent = 80;
         for (auto& m : s.facts.state.members)
           m.db_size = 1'700 * kMiB, m.db_size_in_use = 1'600 * kMiB;
       },
       What::kWait, ""},
      {"OutsideItsTimes", [](Scene& s) { s.options.defragment.times = {"04:00-05:00"}; },
       What::kWait, "outside the configured window"},
      {"CoolDown",
       [](Scene& s) { s.memory.ended = {past(Kind::kDefragment, Plan::State::kDone, 5h)}; },
       What::kWait, "can start in 1 h"},
      {"AfterTheCoolDown",
       [](Scene& s) { s.memory.ended = {past(Kind::kDefragment, Plan::State::kDone, 7h)}; },
       What::kPropose, ""},
      {"AfterAFailure",
       [](Scene& s) { s.memory.ended = {past(Kind::kRecoverSpace, Plan::State::kFailed, 20min)}; },
       What::kWait, "the last repair failed: the next one can start in 10 min"},
      {"ADayAfterARejection",
       [](Scene& s) { s.memory.ended = {past(Kind::kDefragment, Plan::State::kRejected, 23h)}; },
       What::kWait, "an operator rejected the last repair"},
      {"TheDaysBudget",
       [](Scene& s) {
         s.memory.ended.assign(3, past(Kind::kRecoverSpace, Plan::State::kDone, 8h));
       },
       What::kWait, "`max_per_day` is 3"},
      {"AfterAnOperatorEndedThePause",
       [](Scene& s) {
         s.memory.ended.assign(3, past(Kind::kDefragment, Plan::State::kRejected, 1min));
         lift_pauses(s.memory, "ann", {}, now());
       },
       What::kPropose, ""},
      {"AFullDatabaseAtAnyTime",
       [](Scene& s) {
         s.facts.state = full();
         s.options.defragment.times = {"04:00-05:00"};
       },
       What::kPropose, ""},
  };
  for (const auto& c : cases) expect(c);
}

TEST(RepairDecision, ContinuesEndsOrPausesARepair) {
  const auto defragment = [](std::uint64_t id) {
    return done({.member = MemberId{id}, .name = "m" + std::to_string(id)});
  };
  const Case cases[] = {
      {"NextMember",
       [&](Scene& s) { s.memory.current = running(Kind::kDefragment, {defragment(2)}); },
       What::kStep, ""},
      {"ASecondMemberDies",
       [&](Scene& s) {
         s.memory.current = running(Kind::kDefragment, {defragment(2)});
         s.facts.state.members[1].up = false;
       },
       What::kWait, "1 of 3 voters are not responding"},
      {"AMaintenanceWaitsForIt",
       [&](Scene& s) {
         s.memory.current = running(Kind::kDefragment, {defragment(2)});
         s.facts.obstacles = {{Wait::kSilenced, "a silence"}, {Wait::kMaintenance, "ann works"}};
       },
       What::kEnd, "Maintenance has started"},
      {"AFullDatabaseWaitsForIt",
       [&](Scene& s) {
         s.memory.current = running(Kind::kDefragment, {defragment(2)});
         s.facts = {.state = full(), .obstacles = {{Wait::kMuteTime, "it is night"}}};
       },
       What::kEnd, "A NOSPACE alarm was raised"},
      {"ARequestThatNobodyWaitsForAnyMore",
       [](Scene& s) {
         s.memory.current = running(Kind::kMoveLeader);
         s.memory.current->created = now() - 2min;
       },
       What::kEnd, "The request has expired"},
      {"PausedForTooLong",
       [&](Scene& s) {
         s.memory.current = running(Kind::kDefragment);
         s.facts.paused = 61min;
         s.facts.obstacles = {{Wait::kNotReady, "m2 is hung"}};
       },
       What::kEnd, "was blocked for an hour: m2 is hung"},
      {"TheMonitorWasStoppedForHours",
       [&](Scene& s) {
         s.memory.current = running(Kind::kDefragment);
         s.memory.current->begun = now() - 5h;
         s.facts.obstacles = {{Wait::kNotReady, "the cluster has not been evaluated yet"}};
       },
       What::kWait, "not been evaluated"},
      {"AnOperatorDefragmentedAllMeanwhile",
       [&](Scene& s) {
         s.memory.current = running(Kind::kDefragment);
         for (auto& m : s.facts.state.members) m.db_size = 401 * kMiB;
       },
       What::kEnd, "All members were defragmented"},
      {"AStepFailed",
       [&](Scene& s) {
         auto failed = defragment(2);
         failed.error = "permission denied";
         s.memory.current = running(Kind::kDefragment, {failed});
       },
       What::kEnd, "defragment m2: permission denied"},
      {"TurnedOff",
       [](Scene& s) {
         s.memory.current = running(Kind::kDefragment);
         s.options.mode = Mode::kOff;
       },
       What::kEnd, "turned off"},
      {"InterruptedBeforeItsEffect",
       [&](Scene& s) {
         auto interrupted = defragment(2);
         interrupted.ended.reset();
         interrupted.db_size = 1'000 * kMiB;
         s.memory.current = running(Kind::kDefragment, {interrupted});
       },
       What::kOutcome, "the step \"defragment m2\", which will be repeated"},
      {"InterruptedAfterItsEffect",
       [&](Scene& s) {
         auto interrupted = defragment(2);
         interrupted.ended.reset();
         interrupted.db_size = 1'000 * kMiB;
         s.memory.current = running(Kind::kDefragment, {interrupted});
         s.facts.state.members[1].db_size = 401 * kMiB;
       },
       What::kOutcome, "the step \"defragment m2\", which etcd has completed"},
      {"InterruptedWhileTheMemberIsStillDefragmented",
       [&](Scene& s) {
         auto interrupted = defragment(2);
         interrupted.ended.reset();
         s.memory.current = running(Kind::kDefragment, {interrupted});
         s.facts.obstacles = {{Wait::kNotReady, "m2 is being defragmented"}};
       },
       What::kWait, "m2 is being defragmented"},
      {"TheLeaderMovesBackEachTime",
       [&](Scene& s) {
         const auto moved = done({.kind = Step::Kind::kMoveLeader, .member = MemberId{2}});
         s.memory.current =
             running(Kind::kDefragment, {defragment(2), defragment(3), moved, moved, moved});
       },
       What::kEnd, "m1 was repeatedly re-elected as leader"},
      {"AnOperatorDisarmed", [](Scene& s) { s.memory.current = running(Kind::kRecoverSpace); },
       What::kEnd, "accepts writes"},
      {"TheDataDoesNotFit",
       [&](Scene& s) {
         s.facts.state = full();
         s.memory.current = running(
             Kind::kRecoverSpace,
             {done({.kind = Step::Kind::kCompact}), defragment(1), defragment(2), defragment(3)});
       },
       What::kEnd, "The data does not fit"},
      {"TheDataDoesNotFitEvenAfterADefragmentation",
       [&](Scene& s) {
         s.facts.state = full();
         for (auto& m : s.facts.state.members) m.db_size_in_use = 2'047 * kMiB;
         s.facts.filled_by = "/registry/events/ has 2 GB.";
         s.memory.current = running(Kind::kRecoverSpace, {done({.kind = Step::Kind::kCompact})});
       },
       What::kEnd, "2147483648 bytes. /registry/events/ has 2 GB. Delete keys"},
      {"TheAlarmCameBack",
       [&](Scene& s) {
         s.facts.state = full();
         s.memory.current = running(Kind::kRecoverSpace, {done({.kind = Step::Kind::kDisarm})});
       },
       What::kEnd, "raised the NOSPACE alarm again"},
      {"AProposalWaits",
       [](Scene& s) {
         s.options.mode = Mode::kApprove;
         s.memory.current = running(Kind::kDefragment);
         s.memory.current->state = Plan::State::kProposed;
       },
       What::kWait, "an operator has to approve it"},
      {"AProposalWithALittleLessFreeSpace",
       [](Scene& s) {
         s.options.mode = Mode::kApprove;
         s.memory.current = running(Kind::kDefragment);
         s.memory.current->state = Plan::State::kProposed;
         for (auto& m : s.facts.state.members) m.db_size_in_use = 600 * kMiB;
       },
       What::kWait, "an operator has to approve it"},
      {"AProposalBeforeTheDatabaseIsFull",
       [](Scene& s) {
         s.options.mode = Mode::kApprove;
         s.memory.current = running(Kind::kDefragment);
         s.memory.current->state = Plan::State::kProposed;
         s.facts.state = full();
       },
       What::kEnd, "A NOSPACE alarm was raised"},
      {"AProposedMoveWhileTheLeaderIsFastAtTimes",
       [](Scene& s) {
         s.options = all_repairs(Mode::kApprove);
         s.memory.current = running(Kind::kMoveLeader);
         s.memory.current->members = {MemberId{1}};
         s.memory.current->state = Plan::State::kProposed;
         s.facts.faster_members = faster({2}, 55);
       },
       What::kWait, "an operator has to approve it"},
      {"TheLeaderIsFastAgain",
       [](Scene& s) {
         s.options = all_repairs();
         s.memory.current = running(Kind::kMoveLeader);
         s.memory.current->requested = false;
         s.facts.faster_members = faster({2}, 40);
       },
       What::kEnd, "no longer a member that is known to be faster"},
      {"TheFormerLeaderIsStillBusy",
       [](Scene& s) {
         s.memory.current = running(
             Kind::kMoveLeader, {done({.kind = Step::Kind::kMoveLeader, .member = MemberId{1}})});
         s.memory.current->members = {MemberId{3}};
         s.facts.obstacles = {{Wait::kNotReady, "m3 is backend_busy"}};
       },
       What::kEnd, "m1 is now the leader"},
      {"TheFormerLeaderIsStillBusyAfterAnInterruption",
       [&](Scene& s) {
         auto interrupted = done({.kind = Step::Kind::kMoveLeader, .member = MemberId{2}});
         interrupted.ended.reset();
         s.memory.current = running(Kind::kMoveLeader, {interrupted});
         s.memory.current->members = {MemberId{3}};
         s.facts.obstacles = {{Wait::kNotReady, "m3 is backend_busy"}};
       },
       What::kOutcome, "which etcd has completed"},
      {"ABusyLeaderDuringADefragmentation",
       [](Scene& s) {
         s.memory.current = running(Kind::kDefragment);
         s.facts.obstacles = {{Wait::kBusyLeader, "m1 is suspect"}};
       },
       What::kWait, "m1 is suspect"},
      {"AProposalIsNoLongerNeeded",
       [](Scene& s) {
         s.options.mode = Mode::kObserve;
         s.memory.current = running(Kind::kRecoverSpace);
         s.memory.current->state = Plan::State::kProposed;
       },
       What::kEnd, "no longer needed"},
  };
  for (const auto& c : cases) expect(c);
}

struct NeedCase {
  const char* name;
  std::function<void(Scene&)> change;
  const char* repair;  ///< kind, and its reason
  std::vector<std::string> steps;
};

std::vector<std::string> texts_of(const std::vector<Step>& steps);

TEST(RepairDecision, ChoosesTheRepairThatTheClusterNeeds) {
  const NeedCase cases[] = {
      {"Healthy", [](Scene&) {}, "", {}},
      {"ASlowLeader",
       [](Scene& s) { s.facts.faster_members = faster({3}); },
       "move_leader: The disk or CPU of the leader m1 is slow, which slows down all writes: its "
       "fsync p90 "
       "is 0.48 s, while m3 has 12 ms.",
       {"move the leader to m3"}},
      {"TheFarthestOfTheFasterMembers",
       [](Scene& s) {
         s.facts.faster_members = faster({2, 3});
         s.facts.state.members[1].applied_index -= 5;
       },
       "move_leader: ",
       {"move the leader to m3"}},
      {"ASlowLeaderThatAnswersLate",
       [](Scene& s) {
         s.facts.faster_members = faster({2});
         s.facts.obstacles = {{Wait::kBusyLeader, "m1 answers no requests: its database is busy"}};
         s.facts.compactable = 400;
       },
       "move_leader: ",
       {"move the leader to m2"}},
      {"ALeaderThatIsSlowAtTimes",
       [](Scene& s) { s.facts.faster_members = faster({2, 3}, 69); },
       "",
       {}},
      {"ALearnerThatHasCaughtUp",
       [](Scene& s) { s.facts.state = with_learner(); },
       "promote: The learner m4 has caught up",
       {"promote m4 to a voter"}},
      {"ALearnerThatIsBehind",
       [](Scene& s) {
         s.facts.state = with_learner();
         s.facts.state.members[3].applied_index = 50'000;
       },
       "",
       {}},
      {"ALongHistory",
       [](Scene& s) { s.facts.compactable = 400; },
       "compact: Nothing else compacts",
       {"compact the history before revision 400"}},
      {"AnAlarmWhoseCauseIsGone",
       [](Scene& s) { s.facts.state.alarms = {{MemberId{2}, model::AlarmType::kNospace}}; },
       "disarm: All databases are below their quota",
       {"disarm the NOSPACE alarm"}},
      {"AFullDatabaseBeforeAllOthers",
       [](Scene& s) {
         s.facts.state = full();
         s.facts.compactable = 400;
       },
       "recover_space: ",
       {"compact the history before revision 500", "defragment m2", "defragment m3",
        "move the leader to m3", "defragment m1", "disarm the NOSPACE alarm"}},
      {"AnotherRepairWhileTheFirstMustWait",
       [](Scene& s) {
         s.facts.state = with_learner();
         s.facts.compactable = 400;
         s.memory.ended = {past(Kind::kPromote, Plan::State::kDone, 1h)};
       },
       "compact: ",
       {"compact the history before revision 400"}},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    Scene scene{.options = all_repairs(), .facts = {.state = healthy()}};
    c.change(scene);
    const auto decision = decide(scene.options, scene.memory, scene.facts, now());
    const bool is_needed = *c.repair != '\0';
    ASSERT_EQ(decision.what, is_needed ? What::kPropose : What::kWait);
    if (!is_needed) continue;
    EXPECT_THAT(std::string(name_of(decision.plan.kind)) + ": " + decision.plan.reason,
                testing::StartsWith(c.repair));
    const auto steps = remaining_steps(scene.options, decision.plan, scene.facts);
    EXPECT_EQ(texts_of(steps), c.steps);
    // What the configuration does not name is not repaired.
    std::erase(scene.options.repairs, decision.plan.kind);
    const auto other = decide(scene.options, scene.memory, scene.facts, now());
    EXPECT_TRUE(other.what == What::kWait || other.plan.kind != decision.plan.kind);
  }
}

TEST(RepairDecision, HoldsEveryRepairToTheSameSafety) {
  const auto plan_of = [](Kind kind) {
    auto plan = running(kind);
    plan.members = {MemberId{kind == Kind::kPromote ? 4U : 1U}};
    return plan;
  };
  const struct {
    const char* name;
    std::function<void(ClusterFacts&)> change;
  } dangers[] = {
      {"SomethingIsUnknown",
       [](ClusterFacts& f) { f.obstacles = {{Wait::kNotReady, "the leader has just changed"}}; }},
      {"AVoterIsDown", [](ClusterFacts& f) { f.state.members[2].up = false; }},
      {"NoAgreementOnTheLeader", [](ClusterFacts& f) { f.state.members[1].follows = MemberId{3}; }},
      {"AMemberIsBehind", [](ClusterFacts& f) { f.state.members[2].applied_index = 7; }},
      {"ACorruptMember",
       [](ClusterFacts& f) { f.state.alarms = {{MemberId{2}, model::AlarmType::kCorrupt}}; }},
  };
  for (const auto kind : all_repairs().repairs) {
    Scene scene{.options = all_repairs(), .facts = {.state = with_learner(), .compactable = 400}};
    if (kind == Kind::kDisarm || kind == Kind::kRecoverSpace)
      scene.facts.state.alarms = {{MemberId{2}, model::AlarmType::kNospace}};
    if (kind == Kind::kDefragment) scene.facts.state.members[1].db_size *= 3;
    scene.memory.current = plan_of(kind);
    if (kind == Kind::kDefragment) scene.memory.current->members = {MemberId{2}};
    const auto safe = decide(scene.options, scene.memory, scene.facts, now());
    EXPECT_EQ(safe.what, What::kStep) << name_of(kind) << ": " << safe.why;
    for (const auto& danger : dangers) {
      auto facts = scene.facts;
      danger.change(facts);
      const auto decision = decide(scene.options, scene.memory, facts, now());
      EXPECT_EQ(decision.what, What::kWait) << name_of(kind) << ", " << danger.name;
      EXPECT_THAT(decision.why, testing::Not(IsEmpty()));
    }
  }
}

TEST(RepairDecision, MovesTheLeaderOnRequest) {
  Scene scene{.options = settings(Mode::kApprove), .facts = {.state = healthy()}};
  scene.memory.ended.assign(3, past(Kind::kMoveLeader, Plan::State::kDone, 1min));
  EXPECT_FALSE(plan_requested_move(scene.facts.state, "m9", "ann", now()));
  auto plan = plan_requested_move(scene.facts.state, "m1", "ann", now());
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->approved_by, "ann");
  scene.memory.current = *plan;
  auto decision = decide(scene.options, scene.memory, scene.facts, now());
  ASSERT_EQ(decision.what, What::kStep) << decision.why;
  EXPECT_EQ(to_text(decision.step), "move the leader to m2");
  auto behind = scene.facts;
  behind.state.members[1].applied_index -= 5;
  decision = decide(scene.options, scene.memory, behind, now());
  EXPECT_EQ(to_text(decision.step), "move the leader to m3") << "m3 is farther ahead";

  // The operator waits for an answer, and a pause is no failure that needs a page.
  scene.facts.obstacles = {{Wait::kNotReady, "m3 is hung"}};
  scene.facts.paused = 3min;
  decision = decide(scene.options, scene.memory, scene.facts, now());
  EXPECT_EQ(decision.end, Plan::State::kCancelled);
  EXPECT_THAT(decision.why, HasSubstr("m3 is hung"));

  // Members that are restarted one after the other need more requests than the daily budget.
  end_current(scene.memory, Plan::State::kDone, "m2 is now the leader.", now());
  scene.memory.ended = {scene.memory.ended.back()};
  scene.options = all_repairs();
  scene.facts = {.state = fragmented()};
  EXPECT_EQ(decide(scene.options, scene.memory, scene.facts, now()).what, What::kPropose);
}

TEST(RepairDecision, EndsRepairsWithTheirEffect) {
  const auto after = [](Step::Kind step, Kind kind, std::uint64_t member) {
    auto plan = running(kind, {done({.kind = step, .member = MemberId{2}})});
    plan.members = {MemberId{member}};
    return plan;
  };
  const struct {
    Plan plan;
    etcd::ClusterState state;
    Plan::State end;
    const char* why;
  } cases[] = {
      {after(Step::Kind::kMoveLeader, Kind::kMoveLeader, 3), healthy(), Plan::State::kDone,
       "m1 is now the leader"},
      {after(Step::Kind::kMoveLeader, Kind::kMoveLeader, 1), healthy(), Plan::State::kFailed,
       "m1 became the leader again"},
      {after(Step::Kind::kPromote, Kind::kPromote, 3), healthy(), Plan::State::kDone,
       "m3 is now a voter"},
      {after(Step::Kind::kPromote, Kind::kPromote, 9), healthy(), Plan::State::kCancelled,
       "no longer in the cluster"},
      {after(Step::Kind::kCompact, Kind::kCompact, 1), healthy(), Plan::State::kDone, "compacted"},
      {after(Step::Kind::kDisarm, Kind::kDisarm, 1), healthy(), Plan::State::kDone,
       "accepts writes"},
      {running(Kind::kDisarm), full(), Plan::State::kCancelled, "is full again"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.why);
    const auto decision = decide(all_repairs(), {.current = c.plan}, {.state = c.state}, now());
    ASSERT_EQ(decision.what, What::kEnd);
    EXPECT_EQ(decision.end, c.end);
    EXPECT_THAT(decision.why, HasSubstr(c.why));
  }
}

std::vector<std::string> texts_of(const std::vector<Step>& steps) {
  std::vector<std::string> out;
  for (const auto& step : steps) out.push_back(to_text(step));
  return out;
}

TEST(RepairDecision, DefragmentsTheLeaderLastAndNeverAsLeader) {
  const auto steps = remaining_steps(settings(Mode::kApprove), running(Kind::kDefragment),
                                     {.state = fragmented()});
  EXPECT_THAT(texts_of(steps), ElementsAre("defragment m2", "defragment m3",
                                           "move the leader to m3", "defragment m1"));
}

TEST(RepairDecision, ListsTheStepsThatAreLeftWhileTheRepairWaits) {
  const auto plan = running(Kind::kDefragment);
  const auto expected =
      texts_of(remaining_steps(settings(Mode::kAuto), plan, {.state = fragmented()}));
  EXPECT_THAT(expected, testing::SizeIs(4));
  const ClusterFacts waiting[] = {
      {.state = fragmented(), .obstacles = {{Wait::kNotReady, "the leader has just changed"}}},
      {.state = fragmented(), .obstacles = {{Wait::kBusyLeader, "m1 is backend busy"}}},
      {.state = fragmented(), .awaits_disks = true}};
  for (const auto& facts : waiting)
    EXPECT_EQ(texts_of(remaining_steps(settings(Mode::kAuto), plan, facts)), expected);
}

TEST(RepairDecision, DisarmsAfterThereIsSpace) {
  const auto steps =
      remaining_steps(settings(Mode::kAuto), running(Kind::kRecoverSpace), {.state = full()});
  EXPECT_THAT(
      texts_of(steps),
      ElementsAre("compact the history before revision 500", "defragment m2", "defragment m3",
                  "move the leader to m3", "defragment m1", "disarm the NOSPACE alarm"));
}

}  // namespace
}  // namespace etcdmon::repair

#include "repair/pauses.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using test::all_repairs;
using test::now;
using test::past;
using namespace std::chrono_literals;
using enum Plan::State;

struct PauseCase {
  const char* name;
  Kind next;
  std::vector<Plan> ended;  ///< the oldest first
  Duration pause;           ///< from now on; 0: none
};

TEST(Pauses, GrowAfterEachFailureAndAreShortForAFullDatabase) {
  const auto failed = [](Kind kind, Duration ago) { return past(kind, kFailed, ago); };
  const std::vector<Plan> two_failures{failed(Kind::kDefragment, 3h), failed(Kind::kCompact, 0h)};
  const std::vector<Plan> many_recoveries(12, past(Kind::kRecoverSpace, kDone, 0h));
  auto requested = past(Kind::kMoveLeader, kDone, 0h);
  requested.requested = true;
  const auto cancelled_while = [](Plan::State state) {
    Memory memory{.current = past(Kind::kRecoverSpace, kDone, 0h)};
    memory.current->state = state;
    memory.current->risks = {Wait{}};
    end_current(memory, kCancelled, "Cancelled.", now());
    return memory.ended;
  };
  const PauseCase cases[] = {
      {"CancelledWhileItWaitedForApproval", Kind::kRecoverSpace, cancelled_while(kProposed), 0h},
      {"CancelledAfterItsApproval", Kind::kRecoverSpace, cancelled_while(kRunning), 5min},
      {"Nothing", Kind::kDefragment, {}, 0h},
      {"FirstFailure", Kind::kDefragment, {failed(Kind::kRecoverSpace, 10min)}, 20min},
      {"SecondFailure", Kind::kDefragment, two_failures, 1h},
      {"SecondFailureWhileFull", Kind::kRecoverSpace, two_failures, 10min},
      {"AnotherKind", Kind::kDefragment, {past(Kind::kRecoverSpace, kDone, 1min)}, 0h},
      {"TheSameKind", Kind::kDefragment, {past(Kind::kDefragment, kDone, 1h)}, 5h},
      {"FullAgain", Kind::kRecoverSpace, {past(Kind::kRecoverSpace, kDone, 1min)}, 4min},
      {"FullAgainAndAgain", Kind::kDisarm, many_recoveries, 2h},
      {"ManyRecoveriesCountForOthers", Kind::kDefragment, many_recoveries, 24h},
      {"Rejected", Kind::kDefragment, {past(Kind::kCompact, kRejected, 1h)}, 23h},
      {"RejectedWhileFull",
       Kind::kRecoverSpace,
       {past(Kind::kDefragment, kRejected, 20min)},
       40min},
      {"Requested", Kind::kMoveLeader, {requested, requested, requested}, 0h},
      {"TheClockWasSetBack", Kind::kDefragment, {failed(Kind::kDefragment, -9000h)}, 0h},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    const Memory memory{.ended = c.ended};
    const auto pause = find_pause(all_repairs(), memory, c.next, now());
    EXPECT_EQ(pause ? pause->until - now() : Duration(0), c.pause) << (pause ? pause->reason : "");
    auto lifted = memory;
    lift_pauses(lifted, "ann", "keys were deleted", now());
    EXPECT_FALSE(find_pause(all_repairs(), lifted, c.next, now()));
    EXPECT_EQ(lifted.resumed->by, "ann");
  }
}

TEST(Pauses, AreListedForTheAllowedRepairs) {
  const Memory memory{.ended = {past(Kind::kDefragment, kFailed, 1min)}};
  EXPECT_EQ(active_pauses(all_repairs(), memory, now()).size(), 6U);
  EXPECT_EQ(active_pauses(test::settings(Mode::kAuto), memory, now()).size(), 2U);
  EXPECT_THAT(active_pauses(test::settings(Mode::kOff), memory, now()), testing::IsEmpty());
}

}  // namespace
}  // namespace etcdmon::repair

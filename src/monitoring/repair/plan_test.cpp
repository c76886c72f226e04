#include "repair/plan.hpp"

#include <gtest/gtest.h>

#include "repair/decision.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using test::done;
using test::now;
using test::past;
using test::running;
using namespace std::chrono_literals;

TEST(Memory, ForgetsProposalsBeforeRepairsThatLimitTheNextOnes) {
  Memory memory{.ended = {past(Kind::kDefragment, Plan::State::kFailed, 1h)}};
  for (std::size_t i = 0; i < 2 * Memory::kKept; ++i) {
    memory.current = running(Kind::kDefragment);
    end_current(memory, Plan::State::kCancelled, "It is no longer needed.", now());
  }
  EXPECT_EQ(memory.ended.size(), Memory::kKept);
  EXPECT_EQ(memory.ended.front().state, Plan::State::kFailed);
}

TEST(Memory, PausesRepairsAfterItCouldNotBeRead) {
  Memory memory{.current = running(Kind::kDefragment)};
  end_unreadable(memory, "prod", "5f", now());
  EXPECT_FALSE(memory.current);
  const ClusterFacts facts{.state = test::fragmented()};
  const auto decision = decide(test::settings(Mode::kAuto), memory, facts, now() + 20min);
  EXPECT_EQ(decision.what, Decision::What::kWait);
  EXPECT_TRUE(parse_memory(to_json(memory)));
}

TEST(Memory, SurvivesARestart) {
  Memory memory{.current = running(Kind::kRecoverSpace,
                                   {done({.kind = Step::Kind::kCompact, .revision = 500})})};
  memory.current->steps.push_back(
      {.step = {.member = MemberId{0xab}, .name = "m2"}, .started = now(), .error = "x \"y\""});
  memory.current->steps.push_back({.step = {.member = MemberId{0xab}, .name = "m2"},
                                   .started = now(),
                                   .interrupted = true,
                                   .db_size = 64'000'000});
  memory.version = 7;
  memory.ended = {past(Kind::kDefragment, Plan::State::kRejected, 1h)};
  memory.ended[0].approved_by = "bob";
  memory.ended[0].approval_reason = "the disk is full";
  memory.ended[0].backup = "A backup was made before the history was deleted.";
  memory.ended[0].rejected_by = "ann";
  memory.ended[0].rejection_reason = "a backup runs";
  memory.ended[0].requested = true;
  memory.history = {.compacted = {5, now()}, .older = {9, now()}, .newer = {12, now() + 1h}};
  memory.failed_defragmentations = {
      {.member = MemberId{0xab}, .db_size = 64'000'000, .error = "connection reset"}};
  memory.disks = {{.member = MemberId{0xab}, .free = 5'000'000'000, .is_current = false}};
  const auto restored = parse_memory(to_json(memory));
  ASSERT_TRUE(restored) << restored.error().message;
  EXPECT_EQ(*restored, memory);
  EXPECT_TRUE(parse_memory(R"({"current": null, "ended": []})")) << "written by older releases";
  EXPECT_FALSE(parse_memory("{}"));
  EXPECT_FALSE(parse_memory(R"({"current": {"kind": "reboot"}, "ended": []})"));
}

}  // namespace
}  // namespace etcdmon::repair

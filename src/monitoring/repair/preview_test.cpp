#include "repair/preview.hpp"

#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/decision.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using testing::HasSubstr;

Preview preview_of(Kind kind, const RemediationSettings& settings, const ClusterFacts& facts,
                   const Memory& memory = {}) {
  const auto all = preview(settings, memory, facts, test::now());
  EXPECT_EQ(all.size(), 6U) << "each kind once";
  return *std::ranges::find(all, kind, &Preview::kind);
}

TEST(Preview, ShowsWhatBeginsAndWhatWaits) {
  const ClusterFacts fragmented{.state = test::fragmented()};
  const auto begins = preview_of(Kind::kDefragment, test::settings(Mode::kApprove), fragmented);
  EXPECT_TRUE(begins.is_needed);
  EXPECT_EQ(begins.waits_for, "");
  EXPECT_EQ(begins.steps.size(), 4U);
  EXPECT_THAT(begins.reason, HasSubstr("60 % of 1 GB on m1"));

  const auto off = preview_of(Kind::kDefragment, test::settings(Mode::kOff), fragmented);
  EXPECT_THAT(off.waits_for, HasSubstr("mode` is off"));
  const Memory failed{.ended = {test::past(Kind::kDefragment, Plan::State::kFailed, Duration(0))}};
  EXPECT_THAT(preview_of(Kind::kDefragment, test::all_repairs(), fragmented, failed).waits_for,
              HasSubstr("can start in 30 min"));
}

TEST(Preview, ShowsWhyNothingIsNeeded) {
  auto state = test::fragmented();
  for (auto& member : state.members) member.db_size_in_use = member.db_size * 9 / 10;
  const auto settings = test::all_repairs();
  EXPECT_THAT(preview_of(Kind::kDefragment, settings, {.state = state}).reason,
              HasSubstr("little free space: 10 % of 1 GB on m1"));
  const auto full = preview_of(Kind::kDefragment, settings, {.state = test::full()});
  EXPECT_EQ(full.reason, "The full database must be repaired first.");
  EXPECT_FALSE(full.is_needed);
}

TEST(Preview, SaysOnlyOfFullDatabasesThatTheyAreFull) {
  const struct {
    const char* name;
    bool is_full;
    bool is_up;
    const char* recover_space;
    const char* disarm;
  } table[] = {
      {"Full", true, true, "The database has reached its quota", "A database is still full"},
      {"SpaceAgain", false, true, "etcd rejects writes", "All databases are below"},
      {"AMemberIsDown", false, false, "etcd rejects writes",
       "The databases of the responding members"},
  };
  for (const auto& [name, is_full, is_up, recover_space, disarm] : table) {
    SCOPED_TRACE(name);
    auto state = test::full();
    for (auto& member : state.members)
      if (!is_full) member.db_size = member.db_size_quota / 2;
    state.members[2].up = is_up;
    const auto settings = test::settings(Mode::kApprove);
    EXPECT_THAT(preview_of(Kind::kRecoverSpace, settings, {.state = state}).reason,
                testing::StartsWith(recover_space));
    EXPECT_THAT(preview_of(Kind::kDisarm, settings, {.state = state}).reason,
                testing::StartsWith(disarm));
  }
}

TEST(Preview, OfAFullDatabaseHasTheStepsOfItsAlert) {
  const auto with_files = [](std::array<std::int64_t, 3> sizes, std::int64_t in_use) {
    auto state = test::full();
    for (std::size_t i = 0; i < sizes.size(); ++i) {
      state.members[i].db_size = sizes.at(i) * test::kMiB;
      state.members[i].db_size_in_use = in_use * test::kMiB;
    }
    return state;
  };
  const struct {
    const char* name;
    ClusterFacts facts;
    std::vector<std::string> steps;
    const char* waits_for = "";
  } table[] = {
      {"LiveKeys",
       {.state = with_files({2'048, 2'048, 2'048}, 2'048), .live_bytes = 2'000 * test::kMiB},
       {},
       "the live keys do not fit in the quota"},
      {"OnlyTheAlarmIsLeft", {.state = with_files({1, 1, 1}, 1)}, {"disarm the NOSPACE alarm"}},
      {"OneLargeFile",
       {.state = with_files({1, 1, 2'048}, 1), .live_bytes = test::kMiB, .compacted = 400},
       {"defragment m3", "disarm the NOSPACE alarm"}},
  };
  for (const auto& [name, facts, steps, waits_for] : table) {
    const auto found = preview_of(Kind::kRecoverSpace, test::settings(Mode::kApprove), facts);
    EXPECT_TRUE(found.is_needed) << name;
    EXPECT_EQ(found.steps, steps) << name;
    EXPECT_EQ(found.waits_for, waits_for) << name;
  }
}

TEST(Recovery, IsCancelledIfLiveKeysAreFoundBeforeItsFirstStep) {
  ClusterFacts facts{.state = test::full(), .live_bytes = 2'000 * test::kMiB};
  for (auto& member : facts.state.members) member.db_size_in_use = member.db_size;
  for (const auto state : {Plan::State::kProposed, Plan::State::kRunning}) {
    Memory memory{.current = test::running(Kind::kRecoverSpace)};
    memory.current->state = state;
    const auto decision = decide(test::settings(Mode::kApprove), memory, facts, test::now());
    EXPECT_EQ(decision.end, Plan::State::kCancelled);
    EXPECT_THAT(decision.why, HasSubstr("It would not help"));
  }
}

TEST(Preview, NamesRepairsThatTheSettingsLeaveOut) {
  const auto compact = preview_of(Kind::kCompact, test::settings(Mode::kAuto),
                                  {.state = test::fragmented(), .compactable = 400});
  EXPECT_TRUE(compact.is_needed);
  EXPECT_EQ(compact.waits_for, "`remediation.repairs` does not include compact");
}

}  // namespace
}  // namespace etcdmon::repair

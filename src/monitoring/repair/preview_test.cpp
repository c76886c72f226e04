#include "repair/preview.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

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

TEST(Preview, NamesRepairsThatTheSettingsLeaveOut) {
  const auto compact = preview_of(Kind::kCompact, test::settings(Mode::kAuto),
                                  {.state = test::fragmented(), .compactable = 400});
  EXPECT_TRUE(compact.is_needed);
  EXPECT_EQ(compact.waits_for, "`remediation.repairs` does not include compact");
}

}  // namespace
}  // namespace etcdmon::repair

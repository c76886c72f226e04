#include "maintenance/maintenance_record.hpp"

#include <gtest/gtest.h>

namespace etcdmon::maintenance {
namespace {

using namespace std::chrono_literals;

TEST(MaintenanceRecord, KeepsEverythingThatARestartNeeds) {
  constexpr WallTime kStart{1'760'000'000s};
  const MaintenanceRecord record{
      .all = {{.id = "a1",
               .cluster = "prod",
               .members = {{.id = MemberId{17},
                            .name = "m1",
                            .state = model::MaintainedMember::State::kDone,
                            .stopped_at = kStart + 1min,
                            .back_at = kStart + 2min,
                            .done_at = kStart + 3min,
                            .version_before = "3.6.12",
                            .process_start = 1'759'000'000.25},
                           {.id = MemberId{18}, .name = "m2"}},
               .starts_at = kStart,
               .until = kStart + 1h,
               .by = "ann",
               .reason = "etcd 3.6.13",
               .ended_at = kStart + 30min,
               .ended_by = "bob",
               .unsent = {{.alert_id = "0a",
                           .rule = "MemberUnreachable",
                           .subject = "m1",
                           .severity = model::Severity::kWarning,
                           .is_resolved = true,
                           .text = "m1 of prod is down.",
                           .at = kStart + 2min}},
               .longest_pause = model::WritePause{.length = 900ms, .at = kStart + 2min}}},
      .members_silence = "5f",
      .cluster_silence = "60",
      .is_announced = true};
  const auto read = parse_maintenance(to_json(record));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->all, record.all);
  EXPECT_EQ(read->members_silence, "5f");
  EXPECT_EQ(read->cluster_silence, "60");
  EXPECT_TRUE(read->is_announced);
}

TEST(MaintenanceRecord, ReportsDamage) {
  for (const auto* text : {"", "{}", "[]", R"({"members_silence": "", "cluster_silence": "",
      "announced": true, "all": [{"id": "a1"}]})"})
    EXPECT_EQ(parse_maintenance(text).error().code, ErrorCode::kDataLoss) << text;
}

}  // namespace
}  // namespace etcdmon::maintenance

#include "notify/sending/alert_records.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using model::Severity;

constexpr Now kThen{SteadyTime(5000s), WallTime(1'760'000'000s)};
// In another process, an hour later.
constexpr Now kLater{SteadyTime(100'000s), WallTime(1'760'003'600s)};

TEST(SilenceRecord, IsReadAsItWasWritten) {
  alert::Silence silence{
      .id = "5f",
      .matchers = promql::parse_matchers({"rule=~\"a\\\\w+\"", "cluster!=x"}).value(),
      .starts_at = kThen.wall,
      .ends_at = kLater.wall,
      .created_by = "ops",
      .comment = "disk swap"};
  const auto written = record_of(silence);
  const auto read = parse_silence(written);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(record_of(*read), written);
  EXPECT_EQ(read->matchers.size(), 2U);
}

model::IncidentAnalysis analysis() {
  return {.cause = {.kind = model::CauseKind::kDiskFull,
                    .text = "The disk of s3 was full.",
                    .certainty = model::Certainty::kLikely,
                    .evidence = {{.text = "free disk space of s3",
                                  .metric = "disk_free_bytes",
                                  .member = "s3",
                                  .before = 9e9,
                                  .now = 0,
                                  .unit = "bytes",
                                  .at = kThen.wall},
                                 {.text = "s3 refuses connections",
                                  .before = {},
                                  .now = {},
                                  .unit = {},
                                  .at = {}}}},
          .ended_by = "s3 is responding again.",
          .budget = model::ErrorBudget{.left_seconds = -3, .seconds = 60, .period_seconds = 600},
          .cause_since = kThen.wall,
          .cause_until = kThen.wall + std::chrono::minutes(1)};
}

TEST(IncidentRecord, IsReadAsItWasWritten) {
  const alert::IncidentRecord incident{
      .incident = {.id = "0a-1760000000",
                   .key = "0a",
                   .cluster = "prod",
                   .cause = "0b",
                   .title = "s3 of prod is down.",
                   .severity = Severity::kCritical,
                   .began_at = kThen.wall - 1min,
                   .started_at = kThen.wall,
                   .ended_at = kLater.wall,
                   .alerts = {"0a", "0b"},
                   .effect = {.level = model::Impact::kSlow,
                              .rule = "HighLatency",
                              .subject = "s3",
                              .threshold = 0.1,
                              .since = kThen.wall,
                              .until = kLater.wall,
                              .paused = 1min,
                              .member_state = model::State::kUnknown},
                   .outages = model::Outages{{{kThen.wall, kThen.wall + 4s}}, kThen.wall + 9s},
                   .notes = {{.at = kThen.wall, .by = "ann", .text = "on it", .acknowledges = true},
                             {kLater.wall, "ben", "done"}},
                   .analysis = analysis()},
      .opened_by = {{"alertname", "NoLeader"}}};
  const auto read = parse_incident(record_of(incident));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->incident, incident.incident);
  EXPECT_EQ(read->opened_by, incident.opened_by);
}

TEST(IncidentRecord, OfAnEarlierReleaseHasTheOutageOfItsHeadline) {
  using enum model::Impact;
  const auto began = kThen.wall;
  const struct {
    const char* name;
    model::IncidentEffect effect;
    std::optional<Duration> without_writes;
  } rows[] = {
      {"ongoing", {.level = kWritesFail, .rule = "QuorumLost", .since = began}, 5min},
      {"ended, with a pause",
       {.level = kWritesFail,
        .rule = "AlarmNospace",
        .since = began,
        .until = began + 4min,
        .paused = 1min},
       3min},
      {"no outage", {.level = kSlow, .rule = "HighLatency", .since = began}, 0s},
      {"of another alert", {.level = kWritesFail, .rule = "HighLatency", .since = began}, {}},
      {"release 0.2.0", {}, {}},
  };
  for (const auto& row : rows) {
    const auto read = parse_incident(record_of(
        alert::IncidentRecord{.incident = {.effect = row.effect, .outages = std::nullopt}}));
    ASSERT_TRUE(read) << row.name;
    const auto& outages = read->incident.outages;
    EXPECT_EQ(outages ? std::optional(outages->total(began + 5min)) : std::nullopt,
              row.without_writes)
        << row.name;
  }
}

TEST(AcknowledgementRecord, IsReadAsItWasWritten) {
  const auto written =
      record_of(alert::Acknowledgement{"0a", "ops", "on it", kThen.wall, kLater.wall});
  const auto read = parse_acknowledgement(written);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(record_of(*read), written);
  EXPECT_EQ(read->until, kLater.wall);
}

TEST(Records, AnErrorNamesTheBrokenRecord) {
  const auto broken = parse_silence({store::Kind::kSilence, "the key", "{"});
  ASSERT_FALSE(broken);
  EXPECT_EQ(broken.error().code, ErrorCode::kDataLoss);
  EXPECT_THAT(broken.error().message, testing::HasSubstr("the key"));
}

}  // namespace
}  // namespace etcdmon::notify

#include "notify/sending/alert_records.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using model::Severity;
using SentState = alert::SentAlert::State;

constexpr Now kThen{SteadyTime(5000s), WallTime(1'760'000'000s)};
// In another process, an hour later.
constexpr Now kLater{SteadyTime(100'000s), WallTime(1'760'003'600s)};

alert::NotificationGroup group() {
  alert::NotificationGroup group;
  group.key = "root{cluster=\"prod\"}";
  group.route = "root";
  group.labels = {{"cluster", "prod"}};
  group.created_at = kThen;
  group.last_sent = {{"slack", kThen}, {"email", kThen}};
  group.escalated = true;
  auto& entry = group.entries["0a"];
  entry.alert.id = "0a";
  entry.alert.rule = "NoLeader";
  entry.alert.labels = {{"alertname", "NoLeader"}};
  entry.alert.severity = Severity::kCritical;
  entry.alert.starts_at = kThen.wall;
  entry.critical_since = kThen;
  entry.alert.incident = "0b";
  entry.handed_to = {"opsgenie"};
  entry.sent["slack"] = {.severity = Severity::kCritical,
                         .highest = Severity::kCritical,
                         .impact = model::Impact::kSlow,
                         .slowness = 12.5,
                         .at = kThen,
                         .is_implied = true,
                         .returned = true,
                         .bases = {"keys /jobs/"}};
  entry.sent["pagerduty"] = {
      .state = SentState::kClosed, .highest = Severity::kCritical, .at = kThen};
  entry.sent["pagerduty"].page = {"0b-3", "c0ffee", kThen.wall, true, true};
  entry.sent["pagerduty"].acknowledgement_shown = true;
  entry.first_labels = {{"cluster", "prod"}};
  return group;
}

TEST(GroupRecord, IsReadAsItWasWritten) {
  const auto written = record_of(group());
  const auto read = parse_group(written, kLater, {});
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->entries.at("0a").sent.at("slack").bases, std::vector<std::string>{"keys /jobs/"});
  EXPECT_EQ(record_of(*read), written);
  const auto& entry = read->entries.at("0a");
  EXPECT_EQ(entry.alert, group().entries.at("0a").alert);
  EXPECT_EQ(entry.sent.at("pagerduty").state, SentState::kClosed);
  EXPECT_EQ(entry.sent.at("pagerduty").page, group().entries.at("0a").sent.at("pagerduty").page);
  EXPECT_TRUE(entry.sent.at("pagerduty").acknowledgement_shown);
  EXPECT_EQ(entry.first_labels.size(), 1U);
  EXPECT_EQ(entry.sent.at("pagerduty").highest, Severity::kCritical);
  EXPECT_EQ(entry.sent.at("slack").at.steady, kLater.steady - 1h);
  EXPECT_EQ(entry.sent.at("slack").impact, model::Impact::kSlow);
  EXPECT_TRUE(entry.sent.at("slack").is_implied && entry.sent.at("slack").returned);
  EXPECT_EQ(entry.critical_since->steady, kLater.steady - 1h);
  EXPECT_EQ(read->last_sent.at("email").steady, kLater.steady - 1h);
}

TEST(GroupRecord, WhatJoinedAnIncidentInRelease030IsKnown) {
  auto record = record_of(group());
  auto json = nlohmann::json::parse(record.body);
  auto& sent = json["entries"][0]["sent"]["slack"];
  sent["joined"] = true;
  sent.erase("implied");
  record.body = json.dump();
  const auto read = parse_group(record, kLater, {});
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_TRUE(read->entries.at("0a").sent.at("slack").is_known());
}

TEST(GroupRecord, AClockThatWasSetBackDelaysNoMessage) {
  Now earlier = kLater;
  earlier.wall = kThen.wall - 1h;
  const auto read = parse_group(record_of(group()), earlier, {});
  ASSERT_TRUE(read);
  EXPECT_EQ(read->last_sent.at("slack").steady, earlier.steady);
}

// Of release 0.1.0, which sent the alert to slack only.
store::Record record_of_0_1_0(const std::string& state) {
  return {store::Kind::kGroup, "root{cluster=\"prod\"}",
          R"({"route": "root", "labels": {"cluster": "prod"}, "each_alone": false,
              "first_seen": 1760000000000000000, "last_sent": 1760000000000000000, "messages": 1,
              "escalated": false, )"
          R"("told_to": ["pagerduty", "slack"],
              "entries": [{"acknowledged_news": false,
                           "alert": "{\"alerts\": [{\"id\": \"0a\", \"severity\": \"warning\"}]}", )"
          R"("told": {"at": 1760000000000000000, )" +
              state + "}}]}"};
}

alert::RoutingOptions critical_to_pagerduty() {
  alert::RoutingOptions options;
  options.channels["pagerduty"].min_severity = Severity::kCritical;
  return options;
}

TEST(GroupRecord, OfRelease010HasTheChannelsThatWereNotified) {
  const auto record =
      record_of_0_1_0(R"("severity": "warning", "resolved": false, "firing": 1760000000000000000)");
  const auto read = parse_group(record, kLater, critical_to_pagerduty());
  ASSERT_TRUE(read) << read.error().message;
  const auto& entry = read->entries.at("0a");
  ASSERT_THAT(entry.sent, testing::SizeIs(1));
  EXPECT_EQ(entry.sent.at("slack").state, SentState::kFiring);
  EXPECT_FALSE(entry.critical_since);
  EXPECT_EQ(read->last_sent.at("slack").steady, kLater.steady - 1h);
}

TEST(GroupRecord, OfRelease010StillNeedsResolvedMessagesOfClosedIncidents) {
  const auto record = record_of_0_1_0(
      R"("severity": "warning", "worst": "critical", "resolved": true,
         "awaited_by": ["email", "pagerduty"], "firing": 1760000000000000000)");
  const auto read = parse_group(record, kLater, critical_to_pagerduty());
  ASSERT_TRUE(read) << read.error().message;
  const auto& sent = read->entries.at("0a").sent;
  ASSERT_THAT(sent, testing::SizeIs(2));
  EXPECT_EQ(sent.at("email").state, SentState::kClosed);
  EXPECT_EQ(sent.at("pagerduty").highest, Severity::kCritical);
}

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
  const auto broken = parse_group({store::Kind::kGroup, "the key", "{"}, kLater, {});
  ASSERT_FALSE(broken);
  EXPECT_EQ(broken.error().code, ErrorCode::kDataLoss);
  EXPECT_THAT(broken.error().message, testing::HasSubstr("the key"));
}

}  // namespace
}  // namespace etcdmon::notify

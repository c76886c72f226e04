#include "notify/sending/notified_records.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/testing/router_scene.hpp"
#include "alert/words/notified_alert.hpp"
#include "store/alert_json.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using alert::RouterScene;
using alert::ShownAs;
using model::Severity;
using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

constexpr Now kSavedAt{SteadyTime(1000s), WallTime(1'760'000'000s)};
// In another process, an hour later.
constexpr Now kReadAt{SteadyTime(100'000s), WallTime(1'760'003'600s)};

alert::RoutingOptions to_three_kinds() {
  alert::RoutingOptions options;
  options.root.channels = {"pagerduty", "slack", "webhook"};
  options.channels["pagerduty"] = {.keeps_incidents = true, .destination = "c0ffee"};
  options.channels["webhook"].keeps_groups = true;
  return options;
}

store::Record full_database() {
  RouterScene scene(to_three_kinds());
  const auto id = scene.fire("QuotaSteps", "a", Severity::kCritical);
  scene.books.alerts.at(id).step_key = {"keys /jobs/"};
  scene.fire("QuotaSteps", "b");
  scene.resolve("QuotaSteps", "b");
  (void)scene.step();
  return record_of(scene.last.problems.begin()->second.value());
}

alert::NotifiedProblem only_problem_in(const store::Record& record, Now now,
                                       const alert::RoutingOptions& options = {}) {
  const auto read = parse_notified({&record, 1}, now, options).value();
  EXPECT_EQ(read.problems.size(), 1U);
  return read.problems.begin()->second;
}

TEST(NotifiedRecord, IsReadAsItWasWritten) {
  const auto written = full_database();
  const auto read = only_problem_in(written, kReadAt);
  EXPECT_EQ(record_of(read), written);
  const auto& told = read.told.at({"pagerduty"});
  EXPECT_THAT(told.alerts.at(0).answers, ElementsAre("keys /jobs/"));
  EXPECT_EQ(told.alerts.at(0).highest, Severity::kCritical);
  EXPECT_EQ(told.page.destination, "c0ffee");
  EXPECT_EQ(told.at.steady, kReadAt.steady - 1h);
  EXPECT_EQ(read.record->reports.size(), 2U);
}

TEST(NotifiedRecord, AClockThatWasSetBackDelaysNoMessage) {
  const Now earlier{kReadAt.steady, kSavedAt.wall - 1h};
  EXPECT_EQ(only_problem_in(full_database(), earlier).told.at({"slack"}).at.steady, earlier.steady);
}

TEST(NotifiedRecord, AnErrorNamesTheBrokenRecord) {
  for (const auto kind : {store::Kind::kNotified, store::Kind::kGroup}) {
    const store::Record record{kind, "the key", "{"};
    const auto broken = parse_notified({&record, 1}, kReadAt, {});
    ASSERT_FALSE(broken);
    EXPECT_EQ(broken.error().code, ErrorCode::kDataLoss);
    EXPECT_THAT(broken.error().message, testing::HasSubstr("the key"));
  }
}

// `state`: the fields of each entry that say what was sent.
store::Record released_group(const std::vector<model::Alert>& alerts, const json& state) {
  const auto at = kSavedAt.wall.time_since_epoch().count();
  const auto& rule = alerts.front().rule;
  json group{{"route", "root"},
             {"labels", {{"alertname", rule}, {"cluster", "prod"}}},
             {"first_seen", at},
             {"told_to", {"pagerduty", "slack", "webhook"}}};
  for (const auto& alert : alerts) {
    auto& entry = group["entries"].emplace_back(state);
    entry["alert"] = store::to_json(model::Notification{.alerts = {alert::to_notified(alert)}});
  }
  return {store::Kind::kGroup, fmt::format(R"(root{{alertname="{}",cluster="prod"}})", rule),
          group.dump()};
}

// Release 0.1.0 kept one state for all channels.
json state_of_0_1_0(json fields = {{"resolved", false}}) {
  const auto at = kSavedAt.wall.time_since_epoch().count();
  fields.update({{"at", at}, {"firing", at}, {"severity", "warning"}});
  return {{"told", fields}};
}

alert::RoutingOptions critical_to_pagerduty() {
  alert::RoutingOptions options;
  options.channels["pagerduty"].min_severity = Severity::kCritical;
  options.channels["webhook"].enabled = false;
  return options;
}

TEST(ReleasedGroup, WhatJoinedAnIncidentInRelease030IsKnown) {
  const json sent{{"state", "firing"}, {"severity", "warning"}, {"at", 0}, {"joined", true}};
  const auto record =
      released_group({RouterScene::alert("NoLeader", "")}, {{"sent", {{"slack", sent}}}});
  EXPECT_TRUE(only_problem_in(record, kReadAt).told.at({"slack"}).is_known());
}

TEST(ReleasedGroup, OfRelease010HasTheChannelsThatWereNotified) {
  const auto record = released_group({RouterScene::alert("NoLeader", "")}, state_of_0_1_0());
  const auto told = only_problem_in(record, kReadAt, critical_to_pagerduty()).told;
  ASSERT_THAT(told, testing::SizeIs(1));
  EXPECT_EQ(told.at({"slack"}).shown_as, ShownAs::kKnown);
  EXPECT_EQ(told.at({"slack"}).at.steady, kReadAt.steady - 1h);
}

TEST(ReleasedGroup, OfRelease010StillNeedsResolvedMessagesOfClosedIncidents) {
  const auto state = state_of_0_1_0(
      {{"worst", "critical"}, {"resolved", true}, {"awaited_by", {"email", "pagerduty"}}});
  const auto record = released_group({RouterScene::alert("NoLeader", "")}, state);
  const auto told = only_problem_in(record, kReadAt, critical_to_pagerduty()).told;
  ASSERT_THAT(told, testing::SizeIs(2));
  EXPECT_EQ(told.at({"email"}).shown_as, ShownAs::kDropped);
  EXPECT_TRUE(told.at({"email"}).alerts.at(0).is_open());
  EXPECT_EQ(told.at({"pagerduty"}).alerts.at(0).highest, Severity::kCritical);
}

std::vector<std::string> subjects_of(const std::vector<model::Notification>& messages) {
  std::vector<std::string> texts;
  for (const auto& message : messages) {
    auto& text = texts.emplace_back(message.channel + ":");
    std::set<std::string> subjects;
    for (const auto& alert : message.alerts)
      subjects.insert((alert.resolved ? " -" : " +") + alert.subject);
    for (const auto& subject : subjects) text += subject;
  }
  return texts;
}

// Release 0.1.0 had each alert in the group of its rule, and a page for each.
TEST(ReleasedGroup, OfRelease010KeepsOnePageAndClosesAllThatWasOpened) {
  const std::vector alerts{RouterScene::alert("QuotaSteps", "a"),
                           RouterScene::alert("QuotaSteps", "b"),
                           RouterScene::alert("DatabaseSize", "c")};
  const std::vector records{released_group({alerts[0], alerts[1]}, state_of_0_1_0()),
                            released_group({alerts[2]}, state_of_0_1_0())};
  RouterScene scene(to_three_kinds());
  auto read = parse_notified(records, scene.now, scene.router.options()).value();
  EXPECT_THAT(subjects_of(read.migration.notifications),
              ElementsAre("pagerduty: -b", "pagerduty: -c"));
  EXPECT_EQ(read.migration.remove.size(), 2U);
  EXPECT_EQ(read.migration.put.size(), 1U);
  for (const auto& [id, problem] : read.problems) scene.books.problems.restore(*problem.record);
  scene.router.restore({.problems = std::move(read.problems)}, scene.now);
  for (const auto& alert : alerts) scene.books.alerts[alert.id].alert = alert;
  scene.books.continue_incidents({}, scene.now);
  scene.evaluate();
  EXPECT_THAT(scene.run(1h), IsEmpty());

  for (const auto& alert : alerts) scene.resolve(alert.rule, alert.subject);
  (void)scene.step();
  EXPECT_THAT(subjects_of(scene.last.notifications),
              UnorderedElementsAre("pagerduty: -a -b -c", "slack: -a -b -c", "webhook: -a -b",
                                   "webhook: -c"));
  EXPECT_THAT(scene.router.open_incidents(scene.now.wall), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::notify

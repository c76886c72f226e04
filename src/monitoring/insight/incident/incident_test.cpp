#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "insight/incident/timeline.hpp"
#include "insight/incident/times.hpp"
#include "model/restore_token.hpp"
#include "store/alert_history.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

constexpr WallTime kOutageBegan{1'760'000'000s};

model::Incident quorum_lost() {
  return {.id = "0a-1760000000",
          .key = "0a",
          .cluster = "ledger",
          .cause = "0a",
          .title = "The cluster ledger is down.",
          .severity = model::Severity::kCritical,
          .started_at = kOutageBegan,
          .ended_at = {},
          .alerts = {"0a"},
          .effect = {.level = model::Impact::kWritesFail,
                     .rule = "QuorumLost",
                     .subject = "",
                     .threshold = {},
                     .since = kOutageBegan,
                     .until = {}}};
}

store::EventLogEntry event(Duration after, std::string type, std::string subject,
                           std::string text) {
  return {.at = kOutageBegan + after,
          .type = std::move(type),
          .cluster = "ledger",
          .subject = std::move(subject),
          .text = std::move(text)};
}

TEST(IncidentCause, EndsAtTheLatestWithItsProblem) {
  auto incident = quorum_lost();
  incident.analysis.emplace();
  EXPECT_EQ(end_of_cause(incident), std::nullopt);
  incident.effect.until = kOutageBegan + 9min;
  EXPECT_EQ(end_of_cause(incident), kOutageBegan + 9min);
  incident.analysis->cause_until = kOutageBegan + 7min;
  EXPECT_EQ(end_of_cause(incident), kOutageBegan + 7min);
}

TEST(IncidentEnd, IsTheLastChangeBeforeIt) {
  auto incident = quorum_lost();
  EXPECT_EQ(find_end(incident, {}), "");
  incident.effect.until = kOutageBegan + 20min;
  const auto up = event(20min - 14s, "member_up", "m2", "m2 answers again.");
  const auto elected = event(20min, "leader_changed", "m1", "The leader changed to m1 (term 4).");
  EXPECT_EQ(find_end(incident, {up, elected}), "m2 answers again. 14 s later m1 was elected.");
  EXPECT_EQ(find_end(incident, {event(20min - 14s, "member_restarted", "m2", "m2 was restarted."),
                                up, event(21min, "member_up", "m3", "m3 answers again.")}),
            "m2 answers again.");
  EXPECT_EQ(find_end(incident, {elected}), "m1 was elected.");
  EXPECT_EQ(find_end(incident, {event(20min - 1s, "repair_ended", "", "Repair 1 is done."),
                                event(20min, "alarm_cleared", "m1", "The alarm was cleared.")}),
            "Repair 1 is done. The alarm was cleared.");
  EXPECT_EQ(find_end(incident, {event(10min, "member_up", "m2", "m2 answers again.")}), "");
  incident.effect.since = kOutageBegan + 20min - 10s;
  EXPECT_EQ(find_end(incident, {up}), "") << "it happened before the problem";
}

TEST(IncidentCause, IsARestoreThatWasPlannedBeforeTheOutage) {
  auto incident = quorum_lost();
  incident.began_at = kOutageBegan;
  incident.outages = model::Outages{.ended = {{kOutageBegan, kOutageBegan + 15s}}};
  const auto is_restore = [&incident](Duration planned, Duration restored) {
    model::MemberEntry member{.peer_urls = {"http://10.0.0.1:2380"}};
    member.id =
        model::initial_member_id(member, model::restore_token(kOutageBegan + planned)).value();
    return find_planned_restore(incident, {event(restored, "cluster_restored", "", "")},
                                std::array{member})
        .has_value();
  };
  EXPECT_TRUE(is_restore(-1min, 16s));
  EXPECT_FALSE(is_restore(5s, 16s)) << "the cluster was down before";
  EXPECT_FALSE(is_restore(-9min, -5min)) << "an earlier restore";
}

std::vector<std::string> lines_of(const model::Incident& incident, const IncidentLogs& logs) {
  std::vector<std::string> lines;
  for (const auto& entry : make_timeline(incident, logs)) {
    const auto after =
        std::chrono::duration_cast<std::chrono::seconds>(entry.at - kOutageBegan).count();
    lines.push_back(std::to_string(after) + " " + std::string(name_of(entry.kind)) + " " +
                    entry.by + entry.text);
  }
  return lines;
}

model::AlertEvent fired(Duration after, std::string id, std::string rule, std::string summary) {
  model::AlertEvent transition{.alert = {}, .at = kOutageBegan + after};
  transition.alert.id = std::move(id);
  transition.alert.rule = std::move(rule);
  transition.alert.summary = std::move(summary);
  transition.alert.state = model::AlertState::kFiring;
  return transition;
}

TEST(IncidentTimeline, HasTheTurningPointsInTheOrderOfTime) {
  auto incident = quorum_lost();
  incident.effect.until = kOutageBegan + 20min;
  incident.ended_at = kOutageBegan + 30min;
  incident.notes = {{.at = kOutageBegan + 4min, .by = "ann", .text = "on it", .acknowledges = true},
                    {.at = kOutageBegan + 2h, .by = "ben", .text = "new disk"}};
  IncidentLogs logs;
  logs.events = {event(-10min, "member_down", "m2", "m2 is down."),
                 event(-1s, "member_down", "m3", "m3 is down.")};
  logs.transitions = {fired(1s, "0a", "QuorumLost", "ledger is down."),
                      fired(2s, "0b", "ReadFailing", "Reads fail."),
                      fired(3min, "0c", "Mine", "Orders wait.")};
  const auto attempt = [](Duration after, std::string channel, const std::string& outcome) {
    store::Attempt made{
        .channel = std::move(channel), .at = kOutageBegan + after, .outcome = outcome};
    if (outcome != "delivered") made.why = "HTTP 404";
    return made;
  };
  logs.attempts = {attempt(15s, "slack", "delivered"), attempt(16s, "pagerduty", "delivered"),
                   attempt(20min, "slack", "delivered"), attempt(17s, "teams", "rejected")};
  EXPECT_THAT(
      lines_of(incident, logs),
      ElementsAre("-600 event m2 is down.", "-1 event m3 is down.", "0 impact Quorum is lost.",
                  "15 notification slack and pagerduty notified",
                  "17 notification teams could not be notified: HTTP 404", "180 alert Orders wait.",
                  "240 acknowledgement annon it", "1200 notification slack notified again",
                  "1200 recovery Writes work again.", "1800 end The incident ended.",
                  "7200 note bennew disk"));
}

TEST(IncidentTimeline, HasEachMessageThatWasDelivered) {
  using enum model::NotificationKind;
  auto incident = quorum_lost();
  incident.ended_at = kOutageBegan + 4h;
  IncidentLogs logs;
  const store::AlertHistory history([&logs](store::EventLogEntry event, store::Change* /*with*/) {
    if (event.type == "notification_delivered") logs.messages.push_back(std::move(event));
  });
  const auto send = [&](Duration after, const char* channel, model::NotificationKind kind,
                        std::vector<model::NotifiedAlert> alerts,
                        const char* outcome = "delivered") {
    model::Notification message;
    message.kind = kind;
    message.alerts = std::move(alerts);
    store::Settlement settlement;
    history.record(message,
                   {.channel = channel,
                    .message_id = std::to_string(after.count()),
                    .at = kOutageBegan + after,
                    .outcome = outcome,
                    .why = "HTTP 500"},
                   settlement);
    logs.attempts.push_back(*settlement.attempt);
  };
  const model::NotifiedAlert down{.rule = "MemberUnreachable", .subject = "m1"};
  model::NotifiedAlert outage{.rule = "QuorumLost", .impact = model::Impact::kWritesFail};
  send(1s, "slack", kNew, {down});
  send(20s, "slack", kChanged, {down, outage}, "retry");
  send(21s, "slack", kChanged, {down, outage});
  send(22s, "pager", kNew, {outage});
  send(23s, "teams", kNew, {outage}, "rejected");
  for (const auto after : {1h, 2h, 3h}) send(after, "slack", kRepeat, {down, outage});
  send(210min, "teams", kRepeat, {outage});
  outage.resolved = true;
  send(4h, "slack", kResolved, {outage});
  send(4h + 12min, "slack", kNew, {down});
  auto lines = lines_of(incident, logs);
  std::erase_if(lines, [](const auto& line) { return line.find("notification") == line.npos; });
  EXPECT_THAT(lines, ElementsAre("1 notification slack notified of MemberUnreachable on m1",
                                 "21 notification slack and pager notified of QuorumLost",
                                 "23 notification teams could not be notified: HTTP 500",
                                 "3600 notification slack reminded of QuorumLost (3 times)",
                                 "12600 notification teams reminded of QuorumLost",
                                 "14400 notification slack notified that QuorumLost is resolved"));
}

TEST(IncidentTimeline, KeepsAFailedDeliveryAfterItsRetryHasSucceeded) {
  IncidentLogs logs;
  for (const auto after : {10s, 20s, 110s}) {
    logs.attempts.push_back({.channel = "webhook",
                             .at = kOutageBegan + after,
                             .outcome = after == 110s ? "delivered" : "retry",
                             .why = "HTTP 500"});
  }
  auto lines = lines_of(quorum_lost(), logs);
  std::erase_if(lines, [](const auto& line) { return line.find("notification") == line.npos; });
  EXPECT_THAT(lines, ElementsAre("10 notification webhook could not be notified: HTTP 500",
                                 "110 notification webhook notified"));
}

TEST(IncidentTimeline, NamesTheRequestsThatFailed) {
  auto incident = quorum_lost();
  model::Alert alert;
  alert.rule = incident.effect.rule = "etcdHighNumberOfFailedGRPCRequests";
  alert.summary = "Lock requests are failing.";
  const IncidentLogs logs{
      .transitions = {{model::AlertEvent::What::kFiring, alert, kOutageBegan + 5min}}};
  EXPECT_EQ(make_timeline(incident, logs).back().text, alert.summary);
}

TEST(IncidentTimeline, CountsRepeatedEvents) {
  IncidentLogs logs;
  for (int i = 0; i < 40; ++i)
    logs.events.push_back(event(i * 1s, "leader_changed", "m1", "m1 leads."));
  const auto lines = lines_of(quorum_lost(), logs);
  ASSERT_EQ(lines.size(), 6U);
  EXPECT_EQ(lines.back(), "4 event m1 leads. 35 more events like this followed.");
}

TEST(IncidentTimes, AreMeasuredFromTheFirstSign) {
  using Incident = model::Incident;
  const struct {
    const char* name;
    void (*change)(Incident&);
    const char* seconds;  ///< detected, notified, acknowledged, impact began, recovered, resolved
  } rows[] = {
      {"AMemberDiesAndThenQuorumIsLost", [](Incident&) {}, "60 61 70 300 390 420"},
      {"StillOpen",
       [](Incident& one) {
         one.notes.clear();
         one.ended_at = one.effect.until = std::nullopt;
       },
       "60 61 - 300 - -"},
      {"WithoutImpact", [](Incident& one) { one.effect.rule = "QuorumAtRisk"; },
       "60 61 70 - 390 420"},
      {"OfRelease030", [](Incident& one) { one.began_at.reset(); }, "- 1 10 240 330 360"},
      {"OfRelease020",
       [](Incident& one) {
         one.began_at.reset();
         one.effect = {};
       },
       "- 1 10 - - 360"},
  };
  for (const auto& row : rows) {
    auto incident = quorum_lost();
    const auto began = kOutageBegan - 300s;
    incident.began_at = began;
    incident.started_at = began + 60s;
    incident.notes = {{.at = began + 65s, .by = "ben", .text = "a note"},
                      {.at = began + 70s, .by = "ann", .text = {}, .acknowledges = true},
                      {.at = began + 310s, .by = "ben", .text = {}, .acknowledges = true}};
    incident.effect.until = began + 390s;
    incident.ended_at = began + 420s;
    row.change(incident);
    const auto times = times_of(incident, began + 1h, began + 61s);
    std::string seconds;
    for (const auto& each : {times.detected, times.notified, times.acknowledged, times.impact_began,
                             times.recovered, times.resolved})
      seconds += (seconds.empty() ? "" : " ") + (each ? std::to_string(*each / 1s) : "-");
    EXPECT_EQ(seconds, row.seconds) << row.name;
  }
}

TEST(TimeWithoutWrites, IsMeasuredOnlyForOutages) {
  auto incident = quorum_lost();
  incident.outages->ongoing_since = kOutageBegan;
  EXPECT_EQ(times_of(incident, kOutageBegan + 5min).without_writes, 5min);
  incident.outages = {
      .ended = {{kOutageBegan, kOutageBegan + 1min}, {kOutageBegan + 2min, kOutageBegan + 4min}}};
  EXPECT_EQ(times_of(incident, kOutageBegan + 5min).without_writes, 3min);
  incident.outages = model::Outages{};
  EXPECT_EQ(times_of(incident, kOutageBegan + 5min).without_writes, 0s);
  incident.effect.rule = "MonitorIsolated";
  EXPECT_EQ(times_of(incident, kOutageBegan + 5min).without_writes, std::nullopt);
  incident = quorum_lost();
  incident.outages.reset();
  EXPECT_EQ(times_of(incident, kOutageBegan + 5min).without_writes, std::nullopt);
}

}  // namespace
}  // namespace etcdmon::insight

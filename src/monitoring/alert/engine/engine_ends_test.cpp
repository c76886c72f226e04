// When alerts end, and how long their problems are said to have lasted.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/followed_incidents.hpp"
#include "alert/testing/scene.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::AlertEvent;
using model::Check;
using model::Severity;

// One rule, whose events are passed to the incidents.
struct Watched {
  explicit Watched(std::string_view name) : rule(find_rule(name)) {}

  void run(std::chrono::seconds time) {
    for (; time > 0s; --time) {
      scene.advance(1s);
      auto events = engine.step(scene.now, scene.input());
      book.step(events, engine.state(), scene.now);
      for (auto& record : book.take_changes()) incidents.put(std::move(record), scene.now.wall);
      for (const auto& event : events) {
        if (event.what == AlertEvent::What::kResolved) resolved = event.alert;
      }
    }
  }

  const Rule* rule;
  Scene scene = Scene::of(3);
  WordedEngine engine{"prod", {{rule, rule->tuning}}};
  FollowedIncidents book;
  IncidentList incidents;
  std::optional<model::Alert> resolved;
};

TEST(EndOfAnOutage, CountsOnlyTheTimeWithoutWrites) {
  Watched watched("QuorumLost");
  for (const auto pause : {8s, 120s}) {
    watched.scene.verdict(Check::kQuorumLost, Severity::kCritical, "", {});
    watched.run(20s);
    watched.scene.assessment.verdicts.clear();
    watched.run(pause);
  }
  ASSERT_TRUE(watched.resolved);
  EXPECT_THAT(watched.resolved->summary, testing::HasSubstr("for 40 s"));
  EXPECT_EQ(headline_of(*watched.resolved, nullptr).impact,
            "Applications could not write for 40 s.");
  ASSERT_EQ(watched.incidents.all().size(), 1U);
  EXPECT_EQ(summary_of(*watched.incidents.all()[0]).headline.impact,
            "Applications could not write for 40 s.");
}

TEST(EndOfAnOutage, CountsTheSecondsUntilItsReturnWasProven) {
  Watched watched("QuorumLost");
  for (const auto pause : {8s, 120s}) {
    watched.scene.verdict(Check::kQuorumLost, Severity::kCritical, "", {});
    watched.scene.assessment.verdicts.back().since -= 3s;
    watched.run(20s);
    watched.scene.assessment.verdicts.clear();
    watched.run(pause);
  }
  ASSERT_TRUE(watched.resolved);
  EXPECT_THAT(watched.resolved->summary, testing::HasSubstr("for 46 s"));
}

TEST(EndOfALostMember, DescribesWhatWasTrueMostOfTheTime) {
  for (const auto& [is_mostly_monitor, text] :
       {std::pair(false, "It was down for"), std::pair(true, "This monitor could not reach it")}) {
    Watched watched("MemberUnreachable");
    auto& verdicts = watched.scene.assessment.verdicts;
    watched.scene.verdict(Check::kMemberUnreachable, Severity::kWarning, "infra2", MemberId{2});
    for (const auto time : {4s, 120s, 4s}) {
      verdicts.back().monitor_only = is_mostly_monitor == (time == 120s);
      watched.run(time);
    }
    verdicts.clear();
    watched.run(120s);
    ASSERT_TRUE(watched.resolved);
    EXPECT_THAT(watched.resolved->summary, testing::HasSubstr(text));
  }
}

TEST(EndOfALostMember, SaysThatItWasDownOnlyIfThatWasProven) {
  using enum model::State;
  constexpr auto kCutOff = "The monitor could not reach infra2.";
  const struct {
    model::State state;
    const char* summary;
    const char* text;
    const char* impact;
  } rows[] = {
      {kDown, "It was down for", "One member was down.", "Applications worked. infra2 was down"},
      {kOutOfReach, "This monitor could not reach it", kCutOff,
       "Applications worked. The other members could reach it."},
      {kUnknown, "This monitor could not reach it", kCutOff, "The state of infra2 was unknown for"},
  };
  for (const auto& row : rows) {
    for (const bool restarts : {false, true}) {
      SCOPED_TRACE(testing::Message() << name_of(row.state) << ", restart: " << restarts);
      Watched watched("MemberUnreachable");
      auto& member = watched.scene.assessment.members[1];
      auto& verdicts = watched.scene.assessment.verdicts;
      const auto working = member;
      model::set_reach(member, model::Reach::kUnreachable);
      member.state.kind = row.state;
      watched.scene.verdict(Check::kMemberUnreachable, Severity::kWarning, "infra2", member.id);
      verdicts.back().monitor_only = row.state == kOutOfReach;
      watched.run(120s);
      if (restarts) {
        auto saved = watched.engine.state();
        for (auto& [id, record] : saved) record.time_by_state = {};
        watched.engine.restore(std::move(saved), watched.scene.now.steady + 90s);
        member.state.kind = kUnknown;
        watched.run(10s);
      }
      member = working;
      verdicts.clear();
      watched.run(120s);
      ASSERT_TRUE(watched.resolved);
      EXPECT_THAT(watched.resolved->summary, testing::HasSubstr(row.summary));
      EXPECT_EQ(headline_of(*watched.resolved, nullptr).text, row.text);
      const auto headline = summary_of(*watched.incidents.all().at(0)).headline;
      EXPECT_EQ(headline.text, row.text);
      EXPECT_THAT(headline.impact, testing::StartsWith(row.impact));
    }
  }
}

TEST(EndOfSlowWatchers, DoesNotWaitForOtherAlertsAboutSlowness) {
  auto scene = Scene::of(1);
  WordedEngine engine("prod");
  const auto alerts_after_3min = [&] {
    for (auto left = 180s; left > 0s; left -= 5s) {
      scene.advance(5s);
      (void)engine.step(scene.now, scene.input());
    }
    std::vector<std::string> alerts;
    for (const auto& [id, record] : engine.state())
      alerts.push_back(record.alert.rule + " " + std::string(name_of(record.alert.state)));
    return alerts;
  };
  scene.set(model::Metric::kSlowWatchers, 1);
  ASSERT_THAT(alerts_after_3min(), testing::Contains("SlowWatchers firing"));
  scene.set(model::Metric::kSlowWatchers, 0).set(model::Metric::kWalFsyncP99, 0.6);
  const auto alerts = alerts_after_3min();
  EXPECT_THAT(alerts, testing::Contains("etcdHighFsyncDurations pending"));
  EXPECT_THAT(alerts, testing::Not(testing::Contains("SlowWatchers firing")));
}

TEST(EndOfAnOutage, NeedsOnlyOneHealthCheckAfterARestart) {
  for (const auto check : {Check::kQuorumLost, Check::kAlarmNospace}) {
    for (const bool is_checked : {true, false}) {
      Watched watched(name_of(check));
      auto& assessment = watched.scene.assessment;
      watched.scene.verdict(check, Severity::kCritical, "", {});
      watched.run(20s);
      watched.engine.restore(watched.engine.state(), watched.scene.now.steady + 90s);
      assessment.verdicts.clear();
      assessment.leader.leader = assessment.members[0].id;
      if (is_checked)
        watched.scene.seen.alarms.emplace();
      else
        assessment.quorum.has_quorum.reset();
      watched.run(45s);
      EXPECT_EQ(watched.resolved.has_value(), is_checked) << name_of(check);
    }
  }
}

TEST(EndOfAnAlert, NeedsOnlyAnAnswerOfItsMemberAfterARestart) {
  for (const auto reach : {model::Reach::kReachable, model::Reach::kUnknown}) {
    Watched watched("MemberUnreachable");
    watched.scene.verdict(Check::kMemberUnreachable, Severity::kWarning);
    watched.run(70s);
    watched.engine.restore(watched.engine.state(), watched.scene.now.steady + 90s);
    watched.scene.assessment.verdicts.clear();
    model::set_reach(watched.scene.assessment.members[0], reach);
    watched.run(15s);
    EXPECT_EQ(watched.resolved.has_value(), reach == model::Reach::kReachable);
  }
}

TEST(EndOfAnAlert, DoesNotAdviseToStartAMemberThatIsBack) {
  Watched watched("MemberUnreachable");
  auto& member = watched.scene.assessment.members[0];
  const auto healthy = member;
  model::set_reach(member, model::Reach::kUnreachable);
  member.cause = Cause::kRefused;
  watched.scene.verdict(Check::kMemberUnreachable, Severity::kWarning);
  watched.run(70s);
  const auto next_step = [&] { return watched.engine.active()->at(0)->next->text; };
  ASSERT_THAT(next_step(), testing::StartsWith("Start infra1"));
  watched.scene.assessment.verdicts.clear();
  member = healthy;
  watched.run(5s);
  EXPECT_EQ(next_step(), "");
}

TEST(EndOfAnAlert, ComesSoonAfterItsMemberIsRemoved) {
  for (const bool is_removed : {false, true}) {
    Watched watched("DataDivergence");
    auto& listed = watched.scene.seen.membership.members;
    for (const auto& member : watched.scene.seen.members) listed.push_back(member.entry);
    watched.scene.verdict(Check::kDataDivergence, Severity::kCritical);
    watched.run(60s);
    watched.scene.assessment.verdicts.clear();
    if (is_removed) listed.erase(listed.begin());
    watched.run(40s);
    EXPECT_EQ(watched.resolved.has_value(), is_removed);
  }
}

TEST(EndOfAnOutage, WaitsWhileAllReadsTimeOutAgain) {
  Watched watched("QuorumLost");
  watched.scene.verdict(Check::kQuorumLost, Severity::kCritical, "", {});
  watched.run(20s);
  watched.scene.assessment.verdicts.clear();
  auto& members = watched.scene.assessment.members;
  for (auto& member : members) member.state.settled = false;
  watched.run(30s);
  EXPECT_FALSE(watched.resolved);
  members[1].state.settled = true;
  watched.run(30s);
  EXPECT_TRUE(watched.resolved);
}

TEST(EndOfAnAlert, IsUnknownBeforeTheFirstAnswerOfItsMember) {
  Watched watched("HighLatency");
  watched.scene.members[0].read_probe_median_1m_ms = 400;
  watched.run(70s);
  watched.engine.restore(watched.engine.state(), watched.scene.now.steady + 90s);
  watched.scene.members[0].read_probe_median_1m_ms.reset();
  model::set_reach(watched.scene.assessment.members[0], model::Reach::kUnknown);
  watched.run(2s);
  const auto alert = watched.engine.active()->at(0);
  EXPECT_EQ(alert->evidence, model::Evidence::kAssumed);
  EXPECT_THAT(alert->summary, testing::HasSubstr("is slow"));
}

TEST(EndOfAnAlert, DoesNotBeginAgainWhenItsMemberIsBusyForAMoment) {
  Watched watched("CrashLoop");
  watched.scene.verdict(Check::kCrashLoop, Severity::kWarning);
  watched.run(60s);
  watched.scene.assessment.verdicts.clear();
  watched.run(200s);
  model::set_reach(watched.scene.assessment, 0, model::Reach::kBackendBusy);
  watched.scene.assessment.members[0].since = watched.scene.now.steady;
  watched.run(1s);
  watched.scene.assessment.verdicts.clear();
  model::set_reach(watched.scene.assessment, 0, model::Reach::kReachable);
  watched.run(5s);
  EXPECT_THAT(watched.engine.active()->at(0)->summary,
              testing::Not(testing::HasSubstr("not responding")));
  watched.run(40s);
  EXPECT_TRUE(watched.resolved);
}

TEST(EndOfAnAlert, CountsTheLastFailureOfAFlappingMemberWhole) {
  for (const bool is_monitor_cut_off : {false, true}) {
    Watched watched("MemberFlapping");
    auto& assessment = watched.scene.assessment;
    watched.scene.verdict(Check::kMemberFlapping, Severity::kWarning);
    model::set_reach(assessment.members[0], model::Reach::kUnreachable);
    assessment.members[0].healthy = false;
    if (!is_monitor_cut_off) assessment.healthy = false;
    watched.run(120s);
    assessment.verdicts.clear();
    watched.run(480s);
    model::set_reach(assessment.members[0], model::Reach::kReachable);
    watched.run(130s);
    ASSERT_TRUE(watched.resolved);
    EXPECT_THAT(watched.resolved->summary,
                testing::HasSubstr(is_monitor_cut_off ? "for 2 min" : "for 10 min"));
  }
}

}  // namespace
}  // namespace etcdmon::alert

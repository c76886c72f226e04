#include "alert/problem/record/problem_book.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/incident/incident_book.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

// Feeds a book with alerts of the cluster "prod".
struct BookScene {
  void fire(const std::string& rule, const std::string& subject) {
    const auto id = fingerprint("prod", rule, subject);
    alerts[id].alert = {.id = id,
                        .cluster = "prod",
                        .rule = rule,
                        .subject = subject,
                        .state = model::AlertState::kFiring,
                        .pending_since = now.wall};
    step({});
  }
  void resolve(const std::string& rule, const std::string& subject) {
    auto alert = alerts.extract(fingerprint("prod", rule, subject)).mapped().alert;
    alert.state = model::AlertState::kResolved;
    step({{model::AlertEvent::What::kResolved, alert, now.wall}});
  }
  void step(const std::vector<model::AlertEvent>& events) {
    for (const auto& record : book.step({events, alerts, {}}, now)) records[record->key] = record;
  }
  void advance_to(Duration time) { now = {SteadyTime(time), WallTime(time)}; }
  const ProblemRecord& record(const std::string& rule, const std::string& subject) const {
    return *records.at(key_of(rule, subject));
  }

  ProblemBook book;
  EngineState alerts;
  std::map<ProblemKey, ProblemPtr> records;
  Now now{};
};

TEST(ProblemKey, JoinsTheRulesAndMembersThatReportOneProblem) {
  const struct {
    std::pair<const char*, const char*> one;
    std::pair<const char*, const char*> other;
    bool is_same;
  } table[] = {{{"MemberHung", "a"}, {"CrashLoop", "a"}, true},
               {{"MemberHung", "a"}, {"MemberHung", "b"}, false},
               {{"QuorumLost", ""}, {"NoLeader", ""}, true},
               {{"QuotaSteps", "a"}, {"DatabaseSize", "b"}, true},
               {{"QuotaSteps", "a"}, {"AlarmNospace", "a"}, false},
               {{"CertificateExpiry", "a ca"}, {"CertificateExpired", "a ca"}, true},
               {{"HighLatency", "a"}, {"etcdGRPCRequestsSlow", "a"}, false},
               {{"RuleOfUser", "a"}, {"AnotherRule", "a"}, false}};
  for (const auto& [one, other, is_same] : table)
    EXPECT_EQ(key_of(one.first, one.second) == key_of(other.first, other.second), is_same)
        << one.first << " and " << other.first;
}

TEST(ProblemBook, AProblemThatMovesBetweenMembersHasOneSpan) {
  BookScene scene;
  scene.fire("QuotaSteps", "a");
  scene.advance_to(5min);
  scene.fire("QuotaSteps", "b");
  scene.advance_to(10min);
  scene.resolve("QuotaSteps", "a");
  EXPECT_FALSE(scene.record("QuotaSteps", "").is_over());
  scene.advance_to(20min);
  scene.resolve("QuotaSteps", "b");
  EXPECT_TRUE(scene.record("QuotaSteps", "").is_over());
  EXPECT_THAT(scene.record("QuotaSteps", "").spans.ended,
              testing::ElementsAre(model::Outage{WallTime(0min), WallTime(20min)}));
}

TEST(ProblemBook, AnOutageReturnsOnlyAfterARealPause) {
  for (const auto pause : {4s, 5s}) {
    BookScene scene;
    scene.fire("QuorumLost", "");
    scene.advance_to(1min);
    scene.resolve("QuorumLost", "");
    scene.advance_to(1min + pause);
    scene.fire("NoLeader", "");
    EXPECT_EQ(scene.record("QuorumLost", "").returned_at.has_value(), pause == 5s);
  }
}

TEST(ProblemBook, AnEndIsUnconfirmedWhileItsAlertIsPendingAgain) {
  for (const std::string rule : {"MemberHung", "RuleOfUser"}) {
    BookScene scene;
    scene.fire(rule, "a");
    const auto [id, fired] = *scene.alerts.begin();
    scene.resolve(rule, "a");
    (scene.alerts[id] = fired).alert.state = model::AlertState::kPending;
    scene.step({});
    EXPECT_EQ(scene.record(rule, "a").reports.at(0).phase, Phase::kUnconfirmed) << rule;
    scene.alerts.clear();
    scene.step({});
    EXPECT_TRUE(scene.record(rule, "a").is_over()) << rule;
  }
}

TEST(Aftereffects, FadeOnlyAfterTheirCause) {
  const struct {
    const char* name;
    const char* cause;  ///< began ten minutes ago
    Duration ended_ago;
    const char* effect;
    Duration began_ago;
    const char* still_fires;
    bool fades;
  } table[] = {
      {"slowness after a lost quorum", "QuorumLost", 1min, "HighLatency", 5min, nullptr, true},
      {"slowness that lasts", "QuorumLost", 3min, "HighLatency", 5min, nullptr, false},
      {"slowness that began first", "MemberHung", 1min, "HighLatency", 1h, nullptr, false},
      {"a milder cause", "MemberUnreachable", 1min, "HighLatency", 5min, nullptr, false},
      {"a member that stays down", "QuorumLost", 1min, "MemberUnreachable", 5min, nullptr, false},
      {"too few members", "MemberUnreachable", 1min, "QuorumAtRisk", 5min, nullptr, true},
      {"another missing member", "MemberUnreachable", 1min, "QuorumAtRisk", 5min, "MemberHung",
       false},
      {"growth after a full database", "AlarmNospace", 1min, "PrefixGrowth", 1h, nullptr, true}};
  constexpr auto kNow = 2h;
  for (const auto& row : table) {
    BookScene scene;
    // The book takes the times from the alerts, so the order of these does not matter.
    scene.advance_to(kNow - row.began_ago);
    scene.fire(row.effect, "b");
    scene.advance_to(kNow - 10min);
    scene.fire(row.cause, "a");
    if (row.still_fires != nullptr) scene.fire(row.still_fires, "c");
    scene.advance_to(kNow - row.ended_ago);
    scene.resolve(row.cause, "a");
    EXPECT_EQ(scene.record(row.effect, "b").reports.at(0).fades(WallTime(kNow)), row.fades)
        << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::alert

#include "alert/routing/cluster_alerts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using testing::ElementsAre;

model::NotifiedAlert notified(const std::string& rule, const std::string& subject) {
  auto alert = to_notified(RouterScene::alert(rule, subject));
  alert.summary = rule + " " + subject + ". The cluster still works.";
  return alert;
}

TEST(RemainingProblems, AreNamedByTheirCausesWithTheWorstFirst) {
  const auto down = notified("MemberUnreachable", "a");
  const auto risk = notified("QuorumAtRisk", "");
  const auto full = notified("AlarmNospace", "b");
  EXPECT_THAT(describe_remaining({&risk, &down, &full, &down}),
              ElementsAre("Not resolved: AlarmNospace b.", "Not resolved: MemberUnreachable a."));
}

TEST(RemainingProblems, AreAtMostTwoAndANumber) {
  std::vector<model::NotifiedAlert> alerts;
  for (const auto* member : {"a", "b", "c", "d"}) alerts.push_back(notified("CrashLoop", member));
  EXPECT_THAT(describe_remaining({alerts.data(), &alerts[1], &alerts[2], &alerts[3]}),
              ElementsAre("Not resolved: CrashLoop a.", "Not resolved: CrashLoop b.",
                          "2 more problems are open."));
}

TEST(RemainingProblems, LeadTheTitleIfTheyCanBringBackWhatHasEnded) {
  const struct {
    const char* remaining;
    const char* ended;
    const char* incident;  ///< of what has ended; the remaining problem is in "a"
    bool leads;
  } table[] = {{"MemberFlapping", "NoLeader", "a", true},
               {"etcdHighFsyncDurations", "LeaderChanges", "a", true},
               {"MemberFlapping", "NoLeader", "b", false},
               {"MemberFlapping", "MemberUnreachable", "a", false},
               {"MemberFlapping", "AlarmNospace", "a", false},
               {"MemberUnreachable", "QuorumLost", "a", false}};
  for (const auto& row : table) {
    auto remaining = notified(row.remaining, "m1");
    remaining.incident = "a";
    auto end = notified(row.ended, "m2");
    end.incident = row.incident;
    const auto text = describe_remaining({&remaining}, nullptr, &end).at(0);
    EXPECT_EQ(leads_title(text), row.leads) << text << " After " << row.ended;
    EXPECT_THAT(text, testing::StartsWith(row.leads ? "Still firing: " : "Not resolved: "));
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
  const WallTime now(1'760'000'000s);
  for (const auto& row : table) {
    GroupEntry ended{.alert = notified(row.cause, "a"), .sent = {}, .critical_since = {}};
    ended.alert.starts_at = now - 10min;
    auto other = ended;
    ended.alert.resolved = true;
    ended.alert.ends_at = now - row.ended_ago;
    ClusterAlerts alerts{{.entry = &ended}};
    if (row.still_fires != nullptr) {
      other.alert.rule = row.still_fires;
      alerts.push_back({.entry = &other});
    }
    auto effect = notified(row.effect, "b");
    effect.starts_at = now - row.began_ago;
    EXPECT_EQ(fades_until(alerts, effect, now).has_value(), row.fades) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::alert

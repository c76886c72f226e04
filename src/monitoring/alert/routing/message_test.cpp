#include "alert/routing/message.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using testing::ElementsAre;
using Alerts = std::vector<std::pair<std::string, std::string>>;  // rules and subjects

// The reader knows all of them. They are in one group.
struct Known : RouterScene {
  explicit Known(const Alerts& alerts) : RouterScene(in_one_group()) {
    for (const auto& [rule, subject] : alerts) {
      auto found = alert(rule, subject);
      found.summary = fmt::format("{} {}. The cluster still works.", rule, subject);
      found.pending_since = now.wall;
      handle(model::AlertEvent::What::kFiring, found);
    }
    (void)run(10min);
  }
  static RoutingOptions in_one_group() {
    auto options = to_slack();
    options.root.group_by = {"cluster"};
    return options;
  }

  model::Notification end(const Alerts& alerts) {
    for (const auto& [rule, subject] : alerts) resolve(rule, subject);
    (void)step();
    return last.notifications.at(0);
  }
};

TEST(RemainingProblems, AreNamedByTheirCausesWithTheWorstFirst) {
  Known scene(
      {{"QuorumAtRisk", ""}, {"MemberUnreachable", "a"}, {"AlarmNospace", "b"}, {"BackupAge", ""}});
  EXPECT_THAT(scene.end({{"BackupAge", ""}}).remains,
              ElementsAre("Not resolved: AlarmNospace b.", "Not resolved: MemberUnreachable a."));
}

TEST(RemainingProblems, AreAtMostTwoAndANumber) {
  Known scene({{"CrashLoop", "a"},
               {"CrashLoop", "b"},
               {"CrashLoop", "c"},
               {"CrashLoop", "d"},
               {"BackupAge", ""}});
  EXPECT_THAT(scene.end({{"BackupAge", ""}}).remains,
              ElementsAre("Not resolved: CrashLoop a.", "Not resolved: CrashLoop b.",
                          "2 more problems are open."));
}

TEST(RemainingProblems, LeadTheTitleIfTheyCanBringBackWhatHasEnded) {
  const struct {
    const char* remaining;
    const char* ended;
    bool leads;
  } table[] = {{"MemberFlapping", "NoLeader", true},
               {"MemberFlapping", "MemberUnreachable", false},
               {"MemberFlapping", "AlarmNospace", false},
               {"MemberUnreachable", "QuorumLost", false}};
  for (const auto& row : table) {
    Known scene({{row.remaining, "m1"}, {row.ended, "m2"}});
    const auto message = scene.end({{row.ended, "m2"}});
    EXPECT_EQ(message.leading_remains, row.leads ? 1U : 0U) << row.ended;
    EXPECT_THAT(message.remains,
                ElementsAre(testing::StartsWith(row.leads ? "Still firing: " : "Not resolved: ")));
  }
}

std::vector<std::string> named_in(const model::Notification& message) {
  std::vector<std::string> named;
  for (const auto& alert : message.alerts) {
    if (!alert.is_implied) named.push_back(alert.rule + " " + alert.subject);
  }
  return named;
}

TEST(ImpliedAlerts, LeaveEachFactOfAnIncidentOnce) {
  const Alerts all{
      {"QuorumLost", ""}, {"NoLeader", ""}, {"MemberUnreachable", "a"}, {"HighLatency", "b"}};
  RouterScene scene;
  for (const auto& [rule, subject] : all) scene.fire(rule, subject);
  (void)scene.step();
  EXPECT_THAT(named_in(scene.last.notifications.at(0)),
              ElementsAre("QuorumLost ", "MemberUnreachable a"));
  Known known(all);
  EXPECT_THAT(named_in(known.end(all)), ElementsAre("QuorumLost ", "MemberUnreachable a"));
}

}  // namespace
}  // namespace etcdmon::alert

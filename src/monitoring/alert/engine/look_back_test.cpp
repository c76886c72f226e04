#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/user/user_rule.hpp"
#include "alert/testing/scene.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using testing::ElementsAre;
using testing::IsEmpty;

ActiveRule user_rule(const std::string& expr) {
  std::vector<UserRuleFault> faults;
  const auto made = UserRule::make({.alert = "Own", .expr = expr}, faults);
  EXPECT_THAT(faults, IsEmpty()) << expr;
  return {&made->rule(), made->rule().tuning, made};
}

TEST(LookBack, OfUserRulesIsTheLongestRange) {
  EXPECT_EQ(look_back_of(user_rule("up == 0")), 0s);
  EXPECT_EQ(look_back_of(user_rule("rate(a[5m]) > 1 or increase(b[1h]) > 2")), 1h);
  EXPECT_EQ(look_back_of(user_rule("max_over_time(rate(a[5m])[1h:1m]) > 1")), 65min);
  EXPECT_EQ(look_back_of(user_rule("a > a offset 1d")), 24h);
}

TEST(LookBack, ConditionsThatMissingValuesMeetNeedTheWholeRange) {
  for (const auto* expr : {"increase(backups[1d]) == 0", "rate(a[5m]) < 1", "1 > rate(a[5m])",
                           "sum(rate(a[5m])) <= 1 and b > 2", "predict_linear(free[4h], 60) < 0"})
    EXPECT_TRUE(user_rule(expr).user->needs_whole_range()) << expr;
  for (const auto* expr : {"up == 0", "rate(a[5m]) > 1", "1 < rate(a[5m])", "a < 1"})
    EXPECT_FALSE(user_rule(expr).user->needs_whole_range()) << expr;
}

std::vector<std::string> names_of(const std::vector<model::AlertEvent>& events) {
  std::vector<std::string> names;
  for (const auto& event : events)
    names.push_back(std::string(model::name_of(event.what)) + " " + event.alert.rule);
  return names;
}

// The monitor restarts after the disk was slow. The new window begins with fast syncs.
TEST(LookBack, AnAlertContinuesUntilItsTimeIsCoveredAgain) {
  const std::vector<ActiveRule> rules{
      {find_rule("etcdHighFsyncDurations"), find_rule("etcdHighFsyncDurations")->tuning}};
  auto scene = Scene::of(1);
  WordedEngine before("prod", rules);
  scene.set(Metric::kWalFsyncP99, 0.7);
  (void)before.step(scene.now, scene.input());
  scene.advance(10min);
  EXPECT_THAT(names_of(before.step(scene.now, scene.input())),
              ElementsAre("firing etcdHighFsyncDurations"));
  WordedEngine after("prod", rules);
  after.restore(before.state(), scene.now.steady + 90s);
  scene.set(Metric::kWalFsyncP99, 0.005);
  scene.advance(299s);
  EXPECT_THAT(after.step(scene.now, scene.input()), IsEmpty());
  scene.advance(1s);
  EXPECT_THAT(names_of(after.step(scene.now, scene.input())),
              ElementsAre("resolved etcdHighFsyncDurations"));
}

// A lost quorum leaves several rules without data, whatever the version of etcd.
TEST(BlindRules, AreNotFoundWhileMembersDoNotAnswer) {
  std::vector<ActiveRule> rules;
  for (const auto* name : {"RevisionStall", "DeadRule"})
    rules.push_back({find_rule(name), find_rule(name)->tuning});
  auto scene = Scene::of(3);
  for (auto& member : scene.seen.members) member.scrape.emplace();
  for (auto& member : scene.members) member.scrapes = 3;
  for (auto& member : scene.assessment.members) member.lag = 0;
  WordedEngine engine("prod", rules);
  const auto steps = [&] {
    std::vector<std::string> names;
    for (int i = 0; i < 3; ++i) {
      scene.advance(1s);
      for (auto& name : names_of(engine.step(scene.now, scene.input()))) names.push_back(name);
    }
    return names;
  };
  EXPECT_THAT(steps(), IsEmpty());
  for (auto& member : scene.assessment.members) member.lag.reset();
  model::set_reach(scene.assessment.members[1], model::Reach::kUnreachable);
  EXPECT_THAT(steps(), IsEmpty()) << "a member is down";
  model::set_reach(scene.assessment.members[1], model::Reach::kReachable);
  scene.assessment.quorum.has_quorum = false;
  EXPECT_THAT(steps(), IsEmpty()) << "there is no quorum";
  scene.assessment.quorum.has_quorum = true;
  EXPECT_THAT(steps(), ElementsAre("pending DeadRule"));
  model::set_reach(scene.assessment.members[1], model::Reach::kUnreachable);
  scene.advance(10min);
  EXPECT_THAT(steps(), ElementsAre("firing DeadRule")) << "what was found before continues";
}

}  // namespace
}  // namespace etcdmon::alert

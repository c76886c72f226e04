// The next step of an alert follows the present figures.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

model::Advice step_after_a_second(WordedEngine& engine, Scene& scene) {
  scene.advance(std::chrono::seconds(1));
  (void)engine.step(scene.now, scene.input());
  return *engine.active()->at(0)->next;
}

TEST(StepOfAFullDatabase, FollowsItsSizeAndQuota) {
  using enum model::Metric;
  constexpr double kMegabyte = 1e6;
  const struct {
    const char* name;
    double size, in_use, quota, compacted;
    const char* begins;
  } table[] = {
      {"full", 100, 99, 100, 0, "Discard the old revisions, defragment "},
      {"a large write did not fit", 3, 3, 4, 0, "Discard the old revisions, defragment "},
      {"compacted, but its free pages are not counted yet", 100, 99, 100, 500, "Defragment "},
      {"compacted earlier", 100, 10, 100, 400, "Defragment "},
      {"defragmented", 10, 10, 100, 500, "Disarm the alarm"},
      {"a larger quota", 100, 99, 1'600, 0, "Disarm the alarm"},
  };
  auto scene = Scene::of(1);
  scene.seen.members[0].status->revision = 500;
  scene.verdict(model::Check::kAlarmNospace, model::Severity::kCritical);
  const auto* const rule = find_rule("AlarmNospace");
  WordedEngine engine("prod", {{rule, rule->tuning}});
  for (const auto& row : table) {
    scene.set(kDbSize, row.size * kMegabyte).set(kDbSizeInUse, row.in_use * kMegabyte);
    scene.set(kDbQuota, row.quota * kMegabyte);
    scene.set(kRevision, 500).set(kCompactRevision, row.compacted);
    EXPECT_THAT(step_after_a_second(engine, scene).text, testing::StartsWith(row.begins))
        << row.name;
  }
}

TEST(StepOfAnAlert, EndsWithItsProblemAndReturnsWithIt) {
  for (const auto check : {model::Check::kAlarmNospace, model::Check::kMemberUnreachable,
                           model::Check::kLearnerNotPromoted}) {
    SCOPED_TRACE(name_of(check));
    auto scene = Scene::of(3);
    const auto* const rule = find_rule(name_of(check));
    WordedEngine engine("prod", {{rule, rule->tuning}});
    scene.verdict(check, model::Severity::kCritical);
    step_after_a_second(engine, scene);
    scene.advance(std::chrono::hours(2));
    const auto step = step_after_a_second(engine, scene);
    EXPECT_NE(step.text, "");
    scene.assessment.verdicts.clear();
    EXPECT_EQ(step_after_a_second(engine, scene), model::Advice{});
    scene.verdict(check, model::Severity::kCritical);
    EXPECT_EQ(step_after_a_second(engine, scene), step);
  }
}

}  // namespace
}  // namespace etcdmon::alert

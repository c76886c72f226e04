// Notifications about a known problem whose cause, culprit or remedy has changed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"

namespace etcdmon::alert {
namespace {

using model::Severity;
using testing::ElementsAre;
using testing::IsEmpty;

void set_key(RouterScene& scene, const std::string& rule, const StepKey& step_key,
             const std::string& subject = "infra1") {
  scene.books.alerts.at(RouterScene::alert(rule, subject).id).step_key = step_key;
  scene.evaluate();
}

TEST(ChangedAnswer, IsNewsOnceItHasLasted) {
  const StepKey disk{"The disk of m1 is slow."};
  const StepKey cpu{"m1 is not getting enough CPU."};
  const StepKey unknown{"unknown", true};
  const struct {
    const char* name;
    std::vector<StepKey> bases;
    const char* sent;  ///< for each of them
    Duration lasts = 1min;
  } table[] = {
      {"another cause", {disk, cpu}, "yy"},
      {"only for a moment", {disk, cpu, disk, disk}, "ynnn", 20s},
      {"the cause was found", {unknown, disk}, "yy"},
      {"the cause was lost", {disk, unknown, disk}, "ynn"},
      {"a guess was confirmed", {{disk.text, true}, disk}, "yn"},
      {"another guess", {disk, {cpu.text, true}}, "yn"},
      {"the culprit was found", {{"old revisions "}, {"old revisions /events/"}}, "yn"},
      {"another culprit", {{"keys /events/"}, {"keys /events/a/"}, {"keys /reports/"}}, "yny"},
      {"the keys were deleted", {{"old revisions "}, {"keys /a/"}, {"old revisions "}}, "yyy"},
      {"it keeps alternating", {disk, cpu, disk, cpu, disk, cpu}, "yyyynn"},
      {"an earlier release has sent it", {{}, disk}, "yn"}};
  for (const auto& row : table) {
    RouterScene scene;
    scene.fire("HighLatency");
    std::string sent;
    for (const auto& step_key : row.bases) {
      set_key(scene, "HighLatency", step_key);
      sent += scene.run(row.lasts).empty() ? 'n' : 'y';
    }
    EXPECT_EQ(sent, row.sent) << row.name;
  }
}

TEST(ChangedAnswer, IsOneMessageForAllMembers) {
  RouterScene scene;
  for (const auto* cause : {"disk", "cpu"}) {
    for (const auto* member : {"infra1", "infra2"}) {
      scene.fire("HighLatency", member);
      set_key(scene, "HighLatency", {cause}, member);
    }
    EXPECT_THAT(scene.run(30s), testing::SizeIs(1)) << cause;
  }
  EXPECT_EQ(scene.last.notifications.at(0).reason,
            "the diagnosis has changed since the last notification");
  EXPECT_THAT(scene.run(10min), IsEmpty());
}

TEST(ChangedAnswer, DoesNotWaitForTheDedupWindow) {
  for (const auto& [cause, is_sent] : {std::pair("keys /a/", false), {"keys /b/", true}}) {
    RouterScene scene;
    scene.fire("QuotaSteps");
    set_key(scene, "QuotaSteps", {"keys /a/"});
    (void)scene.run(1min);
    scene.resolve("QuotaSteps");
    (void)scene.run(1min);
    scene.fire("QuotaSteps");
    set_key(scene, "QuotaSteps", {cause});
    EXPECT_EQ(!scene.run(1min).empty(), is_sent) << cause;
  }
}

TEST(DedupWindow, DoesNotDelayWhatApplicationsNotice) {
  for (const auto& [rule, is_sent] : {std::pair("HighLatency", true), {"QuotaSteps", false}}) {
    RouterScene scene;
    scene.fire(rule);
    (void)scene.run(1min);
    scene.resolve(rule);
    (void)scene.run(1min);
    scene.fire(rule);
    EXPECT_EQ(!scene.run(30s).empty(), is_sent) << rule;
  }
}

TEST(ChangedAnswer, IncludesAStormInANearlyFullDatabaseButNotInAFullOne) {
  for (const auto& [rule, is_sent] : {std::pair("QuotaSteps", true), {"AlarmNospace", false}}) {
    RouterScene scene;
    scene.fire(rule, "infra1", Severity::kCritical);
    set_key(scene, rule, {"keys /events/"});
    (void)scene.run(1min);
    scene.fire("PrefixGrowth", "/reports/");
    set_key(scene, "PrefixGrowth", {"/reports/ grows"}, "/reports/");
    EXPECT_EQ(!scene.run(1min).empty(), is_sent) << rule;
  }
}

TEST(FullDatabase, IsOneIncidentWithItsGrowthAndItsProposedRepair) {
  RouterScene scene;
  scene.fire("PrefixGrowth", "/reports/");
  scene.fire("AlarmNospace", "infra1", Severity::kCritical);
  (void)scene.run(5s);
  scene.fire("RepairProposed", "prod");
  EXPECT_THAT(scene.run(1min), ElementsAre(testing::HasSubstr("RepairProposed")));
  EXPECT_THAT(scene.router.incidents().all(), testing::SizeIs(1));
}

}  // namespace
}  // namespace etcdmon::alert

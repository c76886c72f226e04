#include "alert/problem/cause_problem.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/cause/diagnosis.hpp"
#include "alert/cause/testing/timed_scene.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/words/headline/cause_headline.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Severity;

// The status after `time`.
model::ClusterView status_after(Scene& scene, Duration time) {
  scene.assessment.healthy = true;
  auto& peers = scene.assessment.peers;
  peers.cells.assign(peers.rtt_ms.size(), model::LinkState::kUp);
  WordedEngine engine("prod");
  (void)engine.step(scene.now, scene.input());
  scene.advance(time);
  (void)engine.step(scene.now, scene.input());
  model::ClusterView view;
  view.observation = scene.seen;
  view.assessment = scene.assessment;
  view.members = scene.members;
  return concluded(std::move(view), engine, scene.input());
}

void throttle_first(Scene& scene) {
  scene = scene_of({{.read = 400, .sync = 300, .usual_sync = 3, .metrics = 400}, {}, {}});
  scene.members[0].recent.syncs = recent_times(60, 3, 40);
}

void fill_to(Scene& scene, double percent) {
  for (std::size_t i = 0; i < scene.members.size(); ++i)
    scene.set(Metric::kDbQuota, 1e8, i).set(Metric::kDbSize, percent * 1e6, i);
}

TEST(CauseProblem, IsNamedWithAStepBeforeAnyAlertFires) {
  const struct {
    const char* name;
    void (*arrange)(Scene&);
    std::chrono::seconds after;
    const char* headline;
    const char* step;  ///< a part of it; empty: there is none
  } table[] = {
      {"no cause", [](Scene&) {}, 10s, "Healthy.", ""},
      {"too little CPU", &throttle_first, 10s, "Some requests are slow.",
       "infra1 is not getting enough CPU. Check whether"},
      {"a slow disk", [](Scene& s) { s = scene_of({{}, {.sync = 80}, {}}); }, 10s,
       "A disk is slow.", "Check the disk of infra2"},
      {"a snapshot", [](Scene& s) { s.assessment.members[2].receives_snapshot = true; }, 10s,
       "A member is catching up.", "do not restart any member"},
      {"a smaller quota",
       [](Scene& s) {
         fill_to(s, 8);
         s.set(Metric::kDbQuota, 1e7, 1);
       },
       10s, "A member is close to its quota.", "--quota-backend-bytes"},
      {"beside an info finding",
       [](Scene& s) {
         throttle_first(s);
         s.verdict(model::Check::kMemberRestarted, Severity::kInfo, "infra2", MemberId{2});
       },
       10s, "Some requests are slow.", "not getting enough CPU"},
      {"beside a warning that applications do not notice",
       [](Scene& s) {
         s = scene_of({{}, {.sync = 80}, {}});
         fill_to(s, 78);
       },
       70s, "A disk is slow.", "Check the disk of infra2"},
      {"beside a critical alert",
       [](Scene& s) {
         s = scene_of({{}, {.sync = 80}, {}});
         fill_to(s, 90);
       },
       70s, "The database is nearly full.", "Discard the old revisions"},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    auto scene = scene_of({{}, {}, {}});
    row.arrange(scene);
    const auto view = status_after(scene, row.after);
    EXPECT_EQ(headline_of(view).text, row.headline);
    const auto step = view.conclusion.lead.value_or(model::Lead{}).advice.text;
    EXPECT_THAT(step, testing::HasSubstr(row.step));
    EXPECT_EQ(step.empty(), *row.step == '\0');
  }
}

TEST(GrowthThatAFullDatabaseHid, IsOverWhenTheClusterIsHealthyAgain) {
  auto scene = scene_of({{}, {}, {}});
  auto view = status_after(scene, 1s);
  auto alert = std::make_shared<model::Alert>();
  alert->rule = "PrefixGrowth";
  alert->state = model::AlertState::kFiring;
  alert->evidence = model::Evidence::kHidden;
  alert->cleared_at = scene.now.wall - 10s;
  view.alerts = std::vector<model::AlertPtr>{alert};
  EXPECT_THAT(headline_of(view).text, testing::Not(testing::HasSubstr("is growing")));
}

TEST(CauseProblem, HasAHeadlineAndARunbookForEachKind) {
  for (int kind = 1; kind <= static_cast<int>(CauseKind::kOther); ++kind) {
    const model::Diagnosis cause{.kind = static_cast<CauseKind>(kind), .text = "It is so."};
    SCOPED_TRACE(name_of(cause.kind));
    const auto headline = describe_cause(cause);
    EXPECT_EQ(headline.tone, model::Tone::kNotice);
    EXPECT_LE(headline.text.size(), 50U);
    EXPECT_LE(headline.impact.size(), 90U);
    const auto rule = rule_for_cause(cause);
    EXPECT_TRUE(find_rule(rule) != nullptr || model::parse_check(rule)) << rule;
  }
}

}  // namespace
}  // namespace etcdmon::alert

// What the monitor says while a member may have the last copy of lost data.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/maintenance/next_stop.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/scene.hpp"
#include "alert/words/advice/testing/advised_cluster.hpp"
#include "base/testing/patterns.hpp"

namespace etcdmon::alert {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(DataAtRisk, NoStepStartsOrReplacesAMember) {
  const struct {
    const char* name;
    void (*change)(AdvisedCluster& cluster);
  } table[] = {
      {"it is stopped", [](AdvisedCluster&) {}},
      {"its host is gone", [](AdvisedCluster& c) { c["s3"].may_be_lost = true; }},
      {"it hangs", [](AdvisedCluster& c) { c["s3"].reach = model::Reach::kHung; }},
      {"it has never joined", [](AdvisedCluster& c) { c["s3"].reach = model::Reach::kUnstarted; }},
      {"quorum is lost", [](AdvisedCluster& c) { c.down("s2").facts.has_quorum = false; }},
  };
  const auto changes_member = contains_pattern(
      "systemctl (re)?start|member (replace|remove)|(^|[.:] )(Start|Restart|Bring) s[23]");
  for (const auto& row : table) {
    AdvisedCluster cluster;
    row.change(cluster.down("s3"));
    for (const bool is_confirmed : {false, true}) {
      cluster.facts.loss.is_suspected = !is_confirmed;
      cluster.facts.loss.rule = is_confirmed ? "DataLost" : "";
      for (const auto& rule : catalogue()) {
        for (const auto* const member : {"", "s3"})
          EXPECT_THAT(cluster.about(rule.name, member), Not(changes_member))
              << row.name << ": " << rule.name << ", confirmed: " << is_confirmed;
      }
    }
  }
}

TEST(DataAtRisk, TheStepSavesTheLastCopyOrAcceptsTheLoss) {
  AdvisedCluster cluster;
  cluster.facts.loss.rule = "DataLost";
  cluster.facts.loss.id = "0a1b2c3d";
  const auto accepts = HasSubstr("incident accept-loss 0a1b2c3d");
  EXPECT_THAT(cluster.about("DataLost"), AllOf(HasSubstr("restore a backup"), accepts));
  cluster["s2"].has_other_data = true;
  EXPECT_THAT(cluster.about("DataLost"),
              AllOf(HasSubstr("snapshot save"), HasSubstr("http://10.0.0.2:2379"), accepts));
  EXPECT_THAT(cluster.down("s3").about("DataLost"),
              AllOf(HasSubstr("Do not start or replace s3"), HasSubstr("check --hosts"), accepts));
  cluster.facts.loss.rule = {};
  EXPECT_THAT(cluster.about("MemberUnreachable", "s3"), testing::StartsWith("Start s3"));
}

TEST(DataAtRisk, OutranksEveryOtherProblem) {
  using enum model::Severity;
  const struct {
    model::Severity severity;
    bool is_at_risk;
    const char* headline;
    const char* rule;
  } table[] = {{kCritical, true, "The cluster has lost its data.", "DataLost"},
               {kWarning, true, "The cluster has older data than before.", "DataRolledBack"},
               {kCritical, false, "Quorum is lost.", "QuorumLost"},
               {kWarning, false, "Quorum is lost.", "QuorumLost"}};
  for (const auto& row : table) {
    auto scene = Scene::of(3);
    scene.assessment.quorum.has_quorum = false;
    scene.verdict(model::Check::kQuorumLost, kCritical, {}, {});
    scene.verdict(model::Check::kDataRolledBack, row.severity, {}, {});
    scene.assessment.verdicts.back().is_data_at_risk = row.is_at_risk;
    WordedEngine engine("prod");
    (void)engine.step(scene.now, scene.input());
    const auto view = scene.view(engine);
    EXPECT_EQ(headline_of(view).text, row.headline);
    EXPECT_EQ(view.conclusion.lead.value_or(model::Lead{}).rule, row.rule);
  }
}

TEST(DataAtRisk, AnotherLossIsAChangeOfItsAlert) {
  auto scene = Scene::of(3);
  scene.verdict(model::Check::kDataRolledBack, model::Severity::kCritical, {}, {});
  WordedEngine engine("prod");
  (void)engine.step(scene.now, scene.input());
  EXPECT_THAT(engine.step(scene.now, scene.input()), testing::IsEmpty());
  scene.assessment.verdicts.back().detail = "Its revision dropped again.";
  EXPECT_THAT(engine.step(scene.now, scene.input()),
              testing::ElementsAre(
                  testing::Field(&model::AlertEvent::what, model::AlertEvent::What::kChanged)));
}

TEST(DataAtRisk, StopsAMaintenance) {
  auto scene = Scene::of(3);
  scene.verdict(model::Check::kDataRolledBack, model::Severity::kWarning, {}, {});
  scene.assessment.verdicts.back().is_data_at_risk = true;
  WordedEngine engine("prod");
  EXPECT_EQ(find_next_stop(scene.view(engine), {}, {}).reason, "The cluster has lost data.");
}

}  // namespace
}  // namespace etcdmon::alert

#include "alert/cause/leading_cause.hpp"

#include "alert/cause/testing/cause_cases.hpp"

namespace etcdmon::alert {
namespace {

TEST(LeadingCause, OfTheStatusIsThatOfTheWorstProblem) {
  const auto scene = scene_of({{.sync = 480}, {}, {}});
  model::ClusterView view;
  view.observation = scene.seen;
  view.assessment = scene.assessment;
  view.members = scene.members;
  const auto disk = diagnose(symptoms_of(view));
  ASSERT_EQ(disk.kind, CauseKind::kDisk);
  for (const auto severity : {model::Severity::kWarning, model::Severity::kCritical}) {
    const model::Diagnosis keys{.kind = CauseKind::kDatabase, .text = "Live keys fill it."};
    std::vector<model::RecordedCause> records{{.diagnosis = keys, .severity = severity},
                                              {.diagnosis = disk}};
    records.back().diagnosis.evidence.clear();
    view.causes = std::make_shared<const std::vector<model::RecordedCause>>(std::move(records));
    EXPECT_EQ(cause_of_status(view), severity == model::Severity::kCritical ? keys : disk);
  }
}

}  // namespace
}  // namespace etcdmon::alert

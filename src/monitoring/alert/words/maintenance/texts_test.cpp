#include "alert/words/maintenance/texts.hpp"

#include <memory>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using model::Evidence;
using model::Severity;

TEST(MaintenanceStart, CountsTheAlertsThatNeedAttention) {
  const struct {
    Severity severity;
    Evidence evidence;
    const char* says;
  } table[] = {{Severity::kWarning, Evidence::kFound, "1 alert needs attention"},
               {Severity::kCritical, Evidence::kEnding, "no alert needs attention"},
               {Severity::kWarning, Evidence::kHidden, "no alert needs attention"},
               {Severity::kInfo, Evidence::kFound, "no alert needs attention"}};
  for (const auto& [severity, evidence, says] : table) {
    model::Alert alert;
    alert.state = model::AlertState::kFiring;
    alert.severity = severity;
    alert.evidence = evidence;
    if (evidence != Evidence::kFound) alert.cleared_at = WallTime();
    model::ClusterView view;
    view.assessment.healthy = true;
    view.alerts = std::vector<model::AlertPtr>{std::make_shared<const model::Alert>(alert)};
    EXPECT_THAT(describe_start(view), testing::HasSubstr(says));
  }
}

TEST(MaintenanceEnd, NamesAMemberThatIsStillDown) {
  using State = model::MaintainedMember::State;
  model::Maintenance maintenance;
  maintenance.ended_at = WallTime();
  maintenance.members = {{.id = MemberId{1}, .name = "m1", .state = State::kDone},
                         {.id = MemberId{2}, .name = "m2", .state = State::kDone}};
  EXPECT_EQ(headline_of(maintenance, WallTime()).tone, model::Tone::kOk);
  maintenance.members[1].state = State::kStopped;
  const auto headline = headline_of(maintenance, WallTime());
  EXPECT_EQ(headline.tone, model::Tone::kNotice);
  EXPECT_THAT(headline.impact, testing::StartsWith("m2 was still down."));
}

}  // namespace
}  // namespace etcdmon::alert

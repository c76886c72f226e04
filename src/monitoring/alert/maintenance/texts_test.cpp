#include "alert/maintenance/texts.hpp"

#include <memory>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using model::Severity;

TEST(MaintenanceStart, CountsTheAlertsThatNeedAttention) {
  const struct {
    Severity severity;
    bool has_ended;
    const char* says;
  } table[] = {{Severity::kWarning, false, "1 alert needs attention"},
               {Severity::kCritical, true, "no alert needs attention"},
               {Severity::kInfo, false, "no alert needs attention"}};
  for (const auto& [severity, has_ended, says] : table) {
    model::Alert alert;
    alert.state = model::AlertState::kFiring;
    alert.severity = severity;
    if (has_ended) alert.evidence = model::Evidence::kEnding;
    model::ClusterView view;
    view.alerts = std::vector<model::AlertPtr>{std::make_shared<const model::Alert>(alert)};
    EXPECT_THAT(describe_start(view), testing::HasSubstr(says));
  }
}

}  // namespace
}  // namespace etcdmon::alert

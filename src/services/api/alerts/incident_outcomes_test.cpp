#include "api/alerts/incident_outcomes.hpp"

#include <gtest/gtest.h>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/error_budget.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;

struct ClockAfterNoon final : Clock {
  Now now() const override { return {SteadyTime(1000s) + passed, test::kNoon + passed}; }
  Duration passed{0};
};

class IncidentOutcomesTest : public testing::Test {
 protected:
  void record(Duration after, std::string type, std::string text) {
    log_.record(store::EventLogEntry{.at = test::kNoon + after,
                                     .type = std::move(type),
                                     .cluster = "prod",
                                     .subject = "s3",
                                     .text = std::move(text)});
  }
  void set_state(model::AlertState state, Duration at) {
    using enum model::AlertEvent::What;
    clock_.passed = at;
    alert_.state = state;
    const auto what = state == model::AlertState::kFiring ? kFiring : kResolved;
    service_.handle({what, alert_, clock_.now().wall}, clock_.now());
  }
  model::IncidentAnalysis analysis_after(Duration passed) {
    clock_.passed = passed;
    async::test::run(test::test_loop(), outcomes_.step());
    const auto* const incident = service_.alerts.incidents().find("0a-1760000000");
    return incident->analysis.value_or(model::IncidentAnalysis{});
  }

  ClockAfterNoon clock_;
  test::FakeAlertService service_;
  model::Alert alert_ = *service_.alerts.find_firing("0a");
  test::FakeViews views_;
  test::FakeBudget budget_;
  store::HistoryStore log_{nullptr, {}, Logger{}};
  IncidentOutcomes outcomes_{{.alerts = service_,
                              .objectives = budget_,
                              .log = log_,
                              .keeps_metrics = false,
                              .views = views_,
                              .clock = clock_}};
};

TEST_F(IncidentOutcomesTest, FindsWhatEndedAnIncident) {
  record(-5s, "member_down", "s3 refuses connections.");
  EXPECT_EQ(analysis_after(1s).ended_by, "");
  record(1h - 10s, "member_up", "s3 is responding again.");
  set_state(model::AlertState::kResolved, 1h);
  service_.set_analysis("0a-1760000000", {.cause = {.text = "s3 has stopped."}});
  EXPECT_EQ(analysis_after(1h + 1s).ended_by, "") << "events may be missing";
  const auto analysis = analysis_after(1h + 10s);
  EXPECT_EQ(analysis.ended_by, "s3 is responding again.");
  EXPECT_EQ(analysis.cause.text, "s3 has stopped.");
  EXPECT_EQ(analysis.budget.value_or(model::ErrorBudget{}).left_seconds, 1200);
}

TEST_F(IncidentOutcomesTest, FindsTheLastEndOfAReopenedIncident) {
  record(1min - 10s, "member_up", "s3 is responding again.");
  set_state(model::AlertState::kResolved, 1min);
  EXPECT_EQ(analysis_after(2min).ended_by, "s3 is responding again.");
  alert_.pending_since = test::kNoon + 3min;
  set_state(model::AlertState::kFiring, 3min);
  EXPECT_EQ(analysis_after(4min).ended_by, "");
  record(9min - 10s, "member_up", "s3 is back.");
  set_state(model::AlertState::kResolved, 9min);
  EXPECT_EQ(analysis_after(10min).ended_by, "s3 is back.");
}

}  // namespace
}  // namespace etcdmon::api

#include "api/alerts/incident_analyzer.hpp"

#include <gtest/gtest.h>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/error_budget.hpp"
#include "api/testing/views.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view kStopped = "etcd on s3 has stopped, and only its log can show why.";

struct ClockAfterNoon final : Clock {
  Now now() const override { return {SteadyTime(1000s) + passed, test::kNoon + passed}; }
  Duration passed{0};
};

class IncidentAnalyzerTest : public testing::Test {
 protected:
  void record(Duration after, std::string type, std::string text) {
    log_.record(store::EventLogEntry{.at = test::kNoon + after,
                                     .type = std::move(type),
                                     .cluster = "prod",
                                     .subject = "s3",
                                     .text = std::move(text)});
  }
  void show_member(model::Reach reach, Cause cause) {
    auto view = test::example_view();
    view.observation.members[2].entry.name = "s3";
    model::set_reach(view.assessment.members[2], reach);
    view.assessment.members[2].cause = cause;
    views_.names.clear();
    views_.newest.clear();
    views_.set("prod", test::shared(std::move(view)));
  }
  const std::optional<model::IncidentAnalysis>& analyzed_after(Duration passed) {
    clock_.passed = passed;
    async::test::run(test::test_loop(), analyzer_.step());
    return service_.alerts.incidents().find("0a-1760000000")->analysis;
  }

  ClockAfterNoon clock_;
  test::FakeAlertService service_;
  test::FakeViews views_;
  test::FakeBudget budget_;
  store::HistoryStore log_{nullptr, {}, Logger{}};
  IncidentAnalyzer analyzer_{{.alerts = service_,
                              .objectives = budget_,
                              .log = log_,
                              .keeps_metrics = false,
                              .views = views_,
                              .clock = clock_}};
};

TEST_F(IncidentAnalyzerTest, FindsTheCauseSoonAndKeepsIt) {
  EXPECT_EQ(analyzed_after(1s)->cause.text, "");
  show_member(model::Reach::kUnreachable, Cause::kRefused);
  EXPECT_EQ(analyzed_after(3s)->cause.text, "") << "not looked again yet";
  EXPECT_EQ(analyzed_after(30s)->cause.text, kStopped);
  show_member(model::Reach::kReachable, Cause::kNone);
  EXPECT_EQ(analyzed_after(2min)->cause.text, kStopped);
}

TEST_F(IncidentAnalyzerTest, LooksAgainForWhyAMemberWentDown) {
  service_.set_analysis("0a-1760000000", {.cause = {.kind = model::CauseKind::kMemberDown,
                                                    .text = "s3 went down.",
                                                    .certainty = model::Certainty::kCertain}});
  EXPECT_EQ(analyzed_after(1s)->cause.text, "s3 went down.");
  show_member(model::Reach::kUnreachable, Cause::kRefused);
  EXPECT_EQ(analyzed_after(30s)->cause.text, kStopped);
}

TEST_F(IncidentAnalyzerTest, FindsWhatEndedAnIncident) {
  record(-5s, "member_down", "s3 refuses connections.");
  show_member(model::Reach::kUnreachable, Cause::kRefused);
  EXPECT_EQ(analyzed_after(1s)->ended_by, "");
  record(1h - 10s, "member_up", "s3 is responding again.");
  auto alert = *service_.alerts.find_firing("0a");
  alert.state = model::AlertState::kResolved;
  clock_.passed = 1h;
  service_.alerts.handle({model::AlertEvent::What::kResolved, alert, clock_.now().wall},
                         clock_.now());
  EXPECT_EQ(analyzed_after(1h + 1s)->ended_by, "") << "events may be missing";
  const auto& analysis = analyzed_after(1h + 10s);
  EXPECT_EQ(analysis->ended_by, "s3 is responding again.");
  EXPECT_EQ(analysis->cause.text, kStopped);
  EXPECT_EQ(analysis->budget->left_seconds, 1200);
}

}  // namespace
}  // namespace etcdmon::api

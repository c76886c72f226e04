#include "api/alerts/incident_analyzer.hpp"

#include <gtest/gtest.h>

#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/error_budget.hpp"
#include "api/testing/views.hpp"
#include "model/recorded_cause.hpp"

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
  // The record of the incident's alert.
  void show_cause(std::optional<Duration> until = {}) {
    auto view = test::example_view();
    const model::RecordedCause record{
        .diagnosis = {.kind = model::CauseKind::kMemberDown,
                      .text = std::string(kStopped),
                      .certainty = model::Certainty::kLikely,
                      .members = {"s3"}},
        .since = test::kNoon,
        .until = until ? std::optional(test::kNoon + *until) : std::nullopt,
        .alerts = {"0a"}};
    view.causes = std::make_shared<const std::vector<model::RecordedCause>>(1, record);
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

TEST_F(IncidentAnalyzerTest, FollowsTheRecordAndKeepsIt) {
  EXPECT_EQ(analyzed_after(1s)->cause.text, "");
  show_cause();
  EXPECT_EQ(analyzed_after(3s)->cause.text, kStopped);
  EXPECT_FALSE(analyzed_after(10min)->cause_until);
  show_cause(11min);
  EXPECT_EQ(analyzed_after(12min)->cause_until, test::kNoon + 11min);
  views_.names.clear();
  views_.newest.clear();
  views_.set("prod", test::shared(test::example_view()));
  EXPECT_EQ(analyzed_after(13min)->cause.text, kStopped);
}

TEST_F(IncidentAnalyzerTest, DoesNotTakeAnEventForTheCause) {
  record(-5s, "version_changed", "s3 runs another version.");
  record(-2s, "member_down", "s3 refuses connections.");
  EXPECT_FALSE(analyzed_after(30s)->cause.is_known());
}

TEST_F(IncidentAnalyzerTest, KeepsTheCauseThatAnEarlierReleaseStored) {
  service_.set_analysis("0a-1760000000", {.cause = {.kind = model::CauseKind::kMemberDown,
                                                    .text = "s3 went down.",
                                                    .certainty = model::Certainty::kCertain}});
  show_cause();
  EXPECT_EQ(analyzed_after(30s)->cause.text, "s3 went down.");
}

TEST_F(IncidentAnalyzerTest, FindsWhatEndedAnIncident) {
  record(-5s, "member_down", "s3 refuses connections.");
  show_cause();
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

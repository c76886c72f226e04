#include "api/past/explanations.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/problem/problem.hpp"
#include "api/testing/alert_service.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/contract.hpp"
#include "api/testing/views.hpp"
#include "store/history/sqlite_history.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using test::kNoon;
using testing::HasSubstr;
using testing::IsEmpty;

class ExplanationsTest : public testing::Test {
 protected:
  ExplanationsTest() {
    views_.set("prod", nullptr);
    log_.record(store::EventLogEntry{.at = kNoon - 400s,
                                     .type = "leader_changed",
                                     .cluster = "prod",
                                     .member = MemberId{1},
                                     .subject = "m 1",
                                     .text = "The leader changed."});
  }

  static std::shared_ptr<store::HistoryBackend> three_hours() {
    std::shared_ptr<store::HistoryBackend> backend = *store::open_sqlite_history(":memory:");
    std::vector<store::MetricsRow> rows;
    for (auto ago = Duration(3h); ago > 0s; ago -= 10s) {
      store::MetricsRow row{.cluster = "prod", .member = MemberId{1}, .member_name = "m 1"};
      row.at = kNoon - ago;
      row.values.set(model::Metric::kUp, 1);
      rows.push_back(std::move(row));
    }
    EXPECT_TRUE(backend->write(rows));
    return backend;
  }
  net::Response ask(const std::string& query, bool keeps_metrics = true) {
    Explanations explanations(log_, keeps_metrics, views_, clock_);
    HttpRouter router(views_);
    explanations.add_to(router);
    return test::answer_of(router.dispatch(test::request_to("GET", "/api/v1/explain" + query),
                                           Caller::unrestricted()));
  }

  test::FakeViews views_;
  test::FixedClock clock_;
  store::HistoryStore log_{three_hours(), {}, Logger{}};
};

TEST_F(ExplanationsTest, LinkToTheObservationsAndEvents) {
  const model::RecordedCause record{.diagnosis = {.text = "Logins rose.", .member = "m 1"},
                                    .since = kNoon - 8min,
                                    .until = kNoon - 7min,
                                    .load = model::RisenLoad::kOther};
  log_.record(store::EventLogEntry{.at = kNoon - 7min,
                                   .type = "value_fell",
                                   .cluster = "prod",
                                   .detail = store::to_event_detail(record)});
  const auto page = json::parse(ask("").body);
  EXPECT_THAT(test::Contract().differences(page, "Explanation"), IsEmpty());
  EXPECT_EQ(page["missing"], nullptr);
  const auto& findings = page["findings"];
  ASSERT_EQ(findings.size(), 2U) << page.dump(1);
  EXPECT_EQ(page["history_since"], nullptr);
  EXPECT_EQ(findings[0]["rank"], 1);
  EXPECT_EQ(findings[0]["certainty"], nullptr);
  EXPECT_THAT(findings[0]["link"].get<std::string>(), HasSubstr("&type=value_rose&from="));
  EXPECT_EQ(findings[1]["kind"], "event");
  EXPECT_EQ(findings[1]["explained_by"], nullptr);
  EXPECT_THAT(findings[1]["link"].get<std::string>(),
              HasSubstr("/api/v1/events?cluster=prod&type=leader_changed&from="));
}

TEST_F(ExplanationsTest, ShowACauseThatBeganLongBeforeAndEndedLongAfter) {
  const model::RecordedCause record{.diagnosis = {.kind = model::CauseKind::kNetwork,
                                                  .text = "The network is slow.",
                                                  .certainty = model::Certainty::kLikely},
                                    .since = kNoon - 20h,
                                    .until = kNoon - 1h};
  log_.record(store::EventLogEntry{.at = kNoon - 1h,
                                   .type = "cause_ended",
                                   .cluster = "prod",
                                   .detail = store::to_event_detail(record)});
  const auto page = json::parse(ask("?at=10h").body);
  EXPECT_THAT(test::Contract().differences(page, "Explanation"), IsEmpty());
  EXPECT_EQ(page["summary"], "Some requests are slow. Most likely cause: the network is slow.");
  EXPECT_EQ(page["problems"][0]["cause"]["kind"], "network");
  EXPECT_EQ(page["findings"][0]["certainty"], "likely");
  EXPECT_EQ(page["findings"][0]["ended_at"], "2025-10-09T07:53:20Z");
  EXPECT_THAT(json::parse(ask("").body)["summary"].get<std::string>(),
              testing::StartsWith("No problem was recorded at this time."));
}

TEST_F(ExplanationsTest, ShowHowToFindAReaderExceptBelowAnUnrelatedCriticalProblem) {
  using enum model::Severity;
  const model::RecordedCause rise{.diagnosis = {.text = "Reads rose."},
                                  .since = kNoon - 5min,
                                  .until = kNoon - 1min,
                                  .load = model::RisenLoad::kSentBytes};
  log_.record(store::EventLogEntry{.at = kNoon - 1min,
                                   .type = "reads_fell",
                                   .cluster = "prod",
                                   .detail = store::to_event_detail(rise)});
  const struct {
    std::string rule;
    model::Severity severity;
    bool has_step;
  } table[] = {{"", kInfo, true},
               {"HighLatency", kCritical, true},
               {"QuotaSteps", kWarning, true},
               {"AlarmNospace", kCritical, false}};
  for (const auto& [rule, severity, has_step] : table) {
    auto view = test::example_view();
    std::vector<alert::Problem> problems;
    if (!rule.empty()) problems.push_back(alert::problem_of(rule, "m 1", severity, kNoon - 4min));
    view.problems = std::make_shared<const std::vector<alert::Problem>>(problems);
    views_.newest = {std::make_shared<const model::ClusterView>(std::move(view))};
    const auto page = json::parse(ask("").body);
    EXPECT_EQ(page["problems"].size(), problems.size()) << rule;
    EXPECT_EQ(page["next"].is_object(), has_step) << rule;
  }
}

TEST_F(ExplanationsTest, SayThatThereAreNoMetrics) {
  const auto page = json::parse(ask("?at=1m", false).body);
  EXPECT_EQ(page["at"], "2025-10-09T08:52:20Z");
  EXPECT_THAT(page["missing"].get<std::string>(), HasSubstr("storage.history"));
  EXPECT_EQ(page["findings"].size(), 1U);
}

TEST_F(ExplanationsTest, RejectInvalidRequests) {
  EXPECT_EQ(ask("?at=tomorrow").status, 400);
  EXPECT_EQ(ask("?cluster=other").status, 404);
}

}  // namespace
}  // namespace etcdmon::api

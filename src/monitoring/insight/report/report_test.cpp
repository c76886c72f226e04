#include "insight/report/report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/testing/design_tokens.hpp"
#include "insight/report/document.hpp"
#include "insight/report/formats.hpp"
#include "insight/report/testing/sample_facts.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class ReportOfAMonth : public testing::Test {
 protected:
  Report report() { return sample_.report(); }

  test::SampleFacts sample_;
};

TEST_F(ReportOfAMonth, ComparesObjectivesWithWhatWasMeasured) {
  const auto clusters = report().clusters;
  ASSERT_EQ(clusters.size(), 2U);
  const auto& availability = clusters[0].objectives[0];
  // Unknown time is neither good nor bad.
  EXPECT_EQ(availability.is_met, std::nullopt);
  EXPECT_EQ(availability.evidence, "unavailable for 1 s of 33 min; 30 days not measured");
  const auto& latency = clusters[0].objectives[1];
  EXPECT_EQ(latency.is_met, std::nullopt);
  EXPECT_EQ(latency.actual_percent, 98);
  EXPECT_EQ(clusters[1].objectives[0].evidence, "not measured");
}

TEST_F(ReportOfAMonth, JudgesObjectivesByTheBudgetOfThePeriod) {
  sample_.facts().from = test::kEnd - 480h;
  sample_.facts().to = sample_.facts().from + 40min;
  EXPECT_EQ(report().clusters[0].objectives[0].is_met, true);
  EXPECT_EQ(report().clusters[0].objectives[1].is_met, false);
  sample_.facts().clusters[0].objective.availability = 99.99;
  EXPECT_EQ(report().clusters[0].objectives[0].is_met, false);
}

TEST_F(ReportOfAMonth, DoesNotCountAFullDatabaseAsAvailable) {
  ServiceLevel level;
  model::ClusterView view;
  view.assessment.quorum.has_quorum = true;
  view.assessment.leader.leader = MemberId{1};
  for (int second = 0; second <= 1'200; ++second) {
    if (second == 901) view.assessment.verdicts.push_back({.check = model::Check::kAlarmNospace});
    view.assessment.at = {SteadyTime(second * 1s), test::kEnd - 30min + second * 1s};
    level.add(view, 100ms);
  }
  sample_.facts().from = test::kEnd - 30min;
  sample_.facts().clusters[0].level = &level;
  const auto availability = report().clusters[0].objectives[0];
  EXPECT_EQ(availability.actual_percent, 100);
  EXPECT_EQ(availability.writes_percent, 75);
  EXPECT_EQ(availability.is_met, false);
  EXPECT_THAT(report_markdown(report()), HasSubstr("**75 %** (for writes; 100 % with quorum)"));
}

TEST_F(ReportOfAMonth, MeasuresIncidentsFromTheFirstSign) {
  const auto incidents = report().incidents;
  ASSERT_EQ(incidents.size(), 2U);
  EXPECT_EQ(incidents[0].resolved, std::nullopt);
  EXPECT_EQ(incidents[0].acknowledged, std::nullopt);
  EXPECT_EQ(incidents[1].detected, 30s);
  EXPECT_EQ(incidents[1].acknowledged, 4min + 30s);
  EXPECT_EQ(incidents[1].resolved, 14min + 30s);
}

TEST_F(ReportOfAMonth, LeavesOutOtherTimesAndClusters) {
  sample_.facts().to = test::kEnd - 3h;
  sample_.facts().from = test::kEnd - 24h;
  EXPECT_THAT(report().incidents, IsEmpty());
  EXPECT_THAT(report().noisy_rules, IsEmpty());
  sample_.facts().from = test::kEnd - 720h;
  sample_.facts().clusters.erase(sample_.facts().clusters.begin());
  EXPECT_THAT(report().incidents, IsEmpty());
  EXPECT_THAT(report().noisy_rules, IsEmpty());
}

TEST_F(ReportOfAMonth, ProposesTheShortestWaitThatAvoidsMostAlerts) {
  const auto rules = report().noisy_rules;
  ASSERT_EQ(rules.size(), 2U);
  const auto& slow = rules[1];
  EXPECT_EQ(slow.rule, "SlowWatchers");
  EXPECT_EQ(slow.alerts, 10U);
  EXPECT_EQ(slow.proposal, "for: 4m");
  EXPECT_EQ(slow.reason, "9 of 10 alerts would not have fired");
}

TEST_F(ReportOfAMonth, ProposesToJoinAlertsThatComeBack) {
  const auto rules = report().noisy_rules;
  ASSERT_EQ(rules.size(), 2U);
  EXPECT_EQ(rules[0].rule, "ApplyLag");
  EXPECT_EQ(rules[0].proposal, "keep_firing_for: 6m");
  EXPECT_EQ(rules[0].reason, "9 of 10 alerts would have merged with the previous one");
}

TEST_F(ReportOfAMonth, ListsWhatNeedsWorkByUrgency) {
  const auto work = report().work;
  ASSERT_EQ(work.size(), 4U);
  EXPECT_EQ(work[0].subject, "certificate of m2 (client url)");
  EXPECT_EQ(work[0].text, "Renew it: it expires in 12 days.");
  EXPECT_EQ(work[1].subject, "etcd 3.5.16 on m1 and m2");
  EXPECT_THAT(work[1].text, HasSubstr("Upgrade to 3.5.37."));
  EXPECT_EQ(work[2].subject, "mixed versions");
  EXPECT_EQ(work[3].subject, "backup");
}

TEST_F(ReportOfAMonth, TheCaCertificateBelongsToNoMember) {
  auto& cluster = sample_.facts().clusters.front();
  auto view = std::make_shared<model::ClusterView>(*cluster.view);
  for (auto& member : view->observation.members)
    member.certificates = {{"certificate authority", "CN=ca", "CN=ca", {}, test::kEnd + 48h}};
  cluster.view = view;
  const auto work = report().work;
  ASSERT_EQ(work.size(), 4U);
  EXPECT_EQ(work[0].subject, "CA certificate CN=ca");
}

TEST_F(ReportOfAMonth, SaysWhatARestoreWouldLose) {
  auto& own = sample_.facts().clusters.emplace_back(sample_.facts().clusters.front());
  auto view = std::make_shared<model::ClusterView>(*own.view);
  view->backup.last = test::kEnd - 3h;
  view->backup.verification = "restored";
  own.view = std::move(view);
  own.backups = BackupCounts{.stored = 20, .restored = 17, .failed = 1};
  const auto all = report();
  const auto markdown = report_markdown(all);
  for (const auto* text : {"17 restored in a test, 1 failed, 2 not verified",
                           "| restored | changes from the last 3 h |",
                           "not verified: made by another program", "none known"})
    EXPECT_THAT(markdown, HasSubstr(text));
  const auto backups = nlohmann::json::parse(report_json(all))["backups"];
  EXPECT_EQ(backups[0]["rpo_seconds"], 50 * 3'600);
  EXPECT_EQ(backups[0]["stored"], nullptr);
  EXPECT_EQ(backups[1]["rpo_seconds"], nullptr);
  EXPECT_EQ(backups[2]["restored"], 17);
  own.recovery_point = 26s;
  EXPECT_THAT(report_markdown(report()), HasSubstr("| restored | changes from the last 26 s |"));
}

TEST_F(ReportOfAMonth, NamesTheFullestMember) {
  const auto capacity = report().capacity;
  ASSERT_EQ(capacity.size(), 2U);
  EXPECT_EQ(capacity[0].member, "m3");
  EXPECT_EQ(capacity[0].percent(), 75);
  EXPECT_THAT(capacity[0].forecast, HasSubstr("full in 12 to 20"));
}

TEST_F(ReportOfAMonth, IsSummarisedInOneLine) {
  EXPECT_EQ(to_document(report()).summary,
            "There is not enough data to evaluate the objectives. There were 2 incidents. 1 is "
            "still open. 4 items need attention.");
  sample_.facts().from = test::kEnd - 480h;
  sample_.facts().to = sample_.facts().from + 40min;
  EXPECT_THAT(to_document(report()).summary,
              testing::StartsWith("One objective was missed: read latency of prod."));
}

TEST_F(ReportOfAMonth, BeginsWithTheOutagesOfItsIncidents) {
  auto& incident = sample_.facts().incidents.front();
  const auto since = incident.started_at;
  incident.effect = {.level = model::Impact::kWritesFail,
                     .rule = "QuorumLost",
                     .since = since,
                     .until = since + 74s};
  incident.outages->add({since, since + 74s});
  EXPECT_THAT(to_document(report()).summary,
              testing::StartsWith("Applications could not write to prod for 1 min 14 s. "));
  incident.is_end_unobserved = true;
  const auto markdown = report_markdown(report());
  EXPECT_THAT(markdown, HasSubstr("could not write to prod for at least 1 min 14 s. "));
  EXPECT_THAT(markdown,
              HasSubstr("Quorum was lost. Applications could not write for at least 1 min 14 s."));
}

TEST_F(ReportOfAMonth, GivesAnOutageOneLength) {
  auto& incident = sample_.facts().incidents.front();
  incident.effect.level = model::Impact::kWritesFail;
  incident.outages->add({incident.started_at, incident.started_at + 3s});
  EXPECT_THAT(report().clusters.front().objectives.front().evidence,
              testing::StartsWith("unavailable for 3 s of"));
}

TEST_F(ReportOfAMonth, BeginsWithALossOfData) {
  auto& incident = sample_.facts().incidents.front();
  incident.effect = {.level = model::Impact::kWrongData,
                     .rule = "DataLost",
                     .since = incident.started_at,
                     .until = incident.started_at + 12min};
  EXPECT_THAT(to_document(report()).summary,
              testing::StartsWith("The cluster prod lost all its data, and was without it for 12"));
}

TEST_F(ReportOfAMonth, HasNoPathsOrIdsForItsReader) {
  const auto markdown = report_markdown(report());
  EXPECT_THAT(markdown, Not(HasSubstr("/api/")));
  EXPECT_THAT(markdown, Not(HasSubstr(sample_.facts().incidents.front().id)));
}

TEST_F(ReportOfAMonth, NamesThePeriodOfTheErrorBudget) {
  const auto section = to_document(report()).sections.front();
  EXPECT_EQ(section.rows[0][3].text, "99 %") << "a second was used";
  EXPECT_EQ(section.rows[0][3].detail, "for 30 days");
  EXPECT_EQ(section.rows[1][3].text, "99 %") << "40 reads were slow";
  sample_.facts().clusters[0].objective.fast_reads = 99.999;
  EXPECT_EQ(to_document(report()).sections.front().rows[1][3].text, "none");
}

TEST_F(ReportOfAMonth, TextOfUsersStaysText) {
  sample_.facts().clusters[1].name = test::kHostile;
  const auto all = report();
  const auto page = report_html(all);
  EXPECT_THAT(page, Not(HasSubstr("<img")));
  EXPECT_THAT(page, HasSubstr("&lt;img src=x onerror=alert(1)&gt;"));
  const auto markdown = report_markdown(all);
  EXPECT_THAT(markdown, HasSubstr("\\<img src=x onerror=alert(1)\\>\\|\\[a\\](http://b)"));
  EXPECT_EQ(nlohmann::json::parse(report_json(all))["incidents"][0]["title"], test::kHostile);
}

TEST_F(ReportOfAMonth, ThePageHasTheColoursOfTheDashboardAndLoadsNothing) {
  const auto page = report_html(report());
  EXPECT_THAT(::etcdmon::test::colours_without_token(page), IsEmpty());
  for (const auto* part : {"<script", "<img", "<link", "href=", "url(", "@import"})
    EXPECT_THAT(page, Not(HasSubstr(part)));
}

TEST_F(ReportOfAMonth, EveryTableNamesItsSource) {
  for (const auto& section : to_document(report()).sections) {
    EXPECT_THAT(section.source, Not(IsEmpty())) << section.heading;
    for (const auto& row : section.rows) EXPECT_EQ(row.size(), section.columns.size());
  }
}

TEST(EmptyReport, SaysThatNothingIsKnown) {
  const auto document = to_document(make_report({}));
  EXPECT_EQ(document.summary,
            "There is not enough data to evaluate the objectives. There were no incidents.");
}

}  // namespace
}  // namespace etcdmon::insight

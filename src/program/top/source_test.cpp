#include "top/source.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "openapi/testing/from_json.hpp"
#include "top/detail/poller.hpp"
#include "top/last_hour.hpp"
#include "top/testing/scenes.hpp"
#include "top/values.hpp"

namespace etcdmon::top {
namespace {

using nlohmann::json;

TEST(ClusterFacts, SayWhenTheDatabaseIsFullIfThatIsSoon) {
  struct Row {
    const char* earliest;
    const char* text;
  };
  for (const auto& row : {Row{"2026-01-05T14:00:00Z", "80 % of quota, full in 2 to 4 hours"},
                          Row{"2026-02-05T14:00:00Z", "80 % of quota"}}) {
    Pages pages;
    pages.status = json{{"timestamp", "2026-01-05T12:00:00Z"}};
    pages.metrics =
        json{{"db_size", 80},
             {"db_quota", 100},
             {"db_full_at", {{"earliest", row.earliest}, {"text", "full in 2 to 4 hours"}}}};
    EXPECT_EQ(cluster_data(pages).facts.database, row.text);
  }
}

TEST(ClusterFacts, DoNotTakeUnknownAlertsForNone) {
  Pages pages;
  pages.status = json{{"alarms", json::array()}};
  EXPECT_EQ(cluster_data(pages).facts.alarms, "no alarms, alerts unknown");
  pages.alerts = json{{"alerts", json::array()}};
  EXPECT_EQ(cluster_data(pages).facts.alarms, "no alarms");
}

TEST(ClusterData, HasWhatHasEndedInThePastTense) {
  testing_scenes::use_utc();
  Pages pages;
  pages.status = json::parse(R"({"timestamp": "2026-01-05T12:00:00Z",
    "ended": {"at": "2026-01-05T11:59:40Z", "text": "It was full."}})");
  pages.alerts = json::parse(R"({"alerts": [{"state": "firing", "severity": "critical",
    "summary": "It is full.", "headline": {"text": "It was full."},
    "problem_ended_at": "2026-01-05T11:59:40Z"}]})");
  const auto cluster = cluster_data(pages);
  EXPECT_EQ(cluster.ended, "Ended at 11:59: It was full.");
  EXPECT_EQ(cluster.alerts.at(0).summary, "It was full.");
  EXPECT_EQ(cluster.alerts.at(0).tone, Tone::kNone);
}

TEST(ClusterData, ChartLabelsShowCurrentValuesAndNotTheLastPoint) {
  Pages pages;
  pages.metrics = json::parse(R"({
    "totals": {"read_requests_per_second": 200, "write_requests_per_second": 6},
    "windows": {"rates_seconds": 6, "quantiles_seconds": 12, "probes_seconds": 60},
    "failing": {"reads": false, "writes": true}})");
  auto cluster = testing_scenes::healthy().cluster;
  cluster.current = cluster_data(pages).current;
  const auto rows = last_hour(cluster, {std::chrono::hours(1), "LAST HOUR"}, {80, 24},
                              {.members = 0, .strips = kStrips, .strip_height = 2});
  std::size_t row = 0;
  for (const auto* label :
       {" LAST HOUR", " reads/s     200", " last 6 s", " writes/s   FAIL", " attempts",
        " read ms       —", " p99 last 60 s", " fsync ms      —", " p99 last 12 s"})
    EXPECT_THAT(rows.at(row++).text(), ::testing::StartsWith(label));
}

TEST(ClusterData, ShowsTheMedianWhileProbesAreTooFew) {
  Pages pages;
  pages.members = json::parse(R"({"members": [{"id_hex": "a", "name": "m1"}]})");
  pages.metrics = json::parse(R"({"totals": {"probe_read_p50_seconds": 0.002},
    "windows": {"probes_seconds": 60},
    "members": [{"id_hex": "a", "metrics": {"probe_read_p50_seconds": 0.002}}]})");
  const auto cluster = cluster_data(pages);
  EXPECT_EQ(cluster.members.at(0).values.read, 0.002);
  EXPECT_EQ(cluster.current.read_latency.value, 0.002);
  const auto rows = last_hour(cluster, {std::chrono::hours(1), "LAST HOUR"}, {80, 24},
                              {.members = 0, .strips = kStrips, .strip_height = 2});
  EXPECT_THAT(rows.at(5).text(), ::testing::StartsWith(" read p50"));
  EXPECT_THAT(rows.at(6).text(), ::testing::StartsWith(" p50 last 60 s"));
}

TEST(ClusterData, HasTheHeadlineOfTheMonitor) {
  testing_scenes::use_utc();
  Pages pages;
  EXPECT_EQ(cluster_data(pages).headline.text, "Status unknown.");
  json status = {{"state", "unhealthy"}};
  status["timestamp"] = "2026-01-05T12:00:00Z";
  status["headline"] = {{"text", "Quorum is lost."},
                        {"impact", "All writes have failed since {since}."},
                        {"tone", "critical"},
                        {"since", "2026-01-05T11:48:07Z"},
                        {"until", nullptr}};
  pages.status = status;
  const auto headline = cluster_data(pages).headline;
  EXPECT_EQ(headline.text, "Quorum is lost.");
  EXPECT_EQ(headline.impact, "All writes have failed since 11:48 UTC.");
  EXPECT_EQ(headline.tone, model::Tone::kCritical);
  const auto rows = cluster_rows(json{{"clusters", {status}}});
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_EQ(rows[0].text, "Quorum is lost. All writes have failed since 11:48 UTC.");
  EXPECT_EQ(rows[0].tone, Tone::kCritical);
}

TEST(ClusterRows, FollowTheUrgencyOfTheMonitorAndThenTheNames) {
  const auto cluster = [](const char* name, int urgency) {
    return nlohmann::json{{"name", name}, {"urgency", urgency}};
  };
  const auto rows = cluster_rows(json{
      {"clusters",
       {cluster("well-10", -3), cluster("well-9", -3), cluster("silent", 0), cluster("lost", 7)}}});
  std::vector<std::string> names;
  for (const auto& row : rows) names.push_back(row.name);
  EXPECT_THAT(names, testing::ElementsAre("lost", "silent", "well-9", "well-10"));
}

TEST(AlertRows, FollowTheRanksOfTheMonitor) {
  Pages pages;
  pages.alerts = json::parse(R"({"alerts": [{"id": "c", "severity": "critical", "rank": 2},
    {"id": "a", "severity": "warning", "rank": 0}, {"id": "b", "severity": "info", "rank": 1}]})");
  std::string ids;
  for (const auto& row : cluster_data(pages).alerts) ids += row.id;
  EXPECT_EQ(ids, "abc");
}

TEST(MonitorsOfTheFleet, AreNamedIfThereAreSeveral) {
  const auto monitor = [](const char* name, const char* state) {
    return nlohmann::json{{"name", name}, {"state", state}};
  };
  Pages pages;
  pages.monitors = json{{"monitors", {monitor("mon-1", "active")}}, {"problem", nullptr}};
  EXPECT_EQ(cluster_data(pages).facts.monitors, "");
  for (const auto& [state, text] : {std::pair("standby", "mon-1 active, mon-2 standby"),
                                    std::pair("not ready", "mon-1 active, mon-2 not ready"),
                                    std::pair("no answer", "mon-1 active, mon-2 not responding")}) {
    pages.monitors = json{{"monitors", {monitor("mon-1", "active"), monitor("mon-2", state)}}};
    EXPECT_EQ(cluster_data(pages).facts.monitors, text);
  }
  pages.monitors.problem = "PostgreSQL does not answer.";
  EXPECT_EQ(cluster_data(pages).facts.monitors, "PostgreSQL does not answer.");
}

TEST(IncidentOfTheCluster, HasTheWordsOfItsPeople) {
  testing_scenes::use_utc();
  Pages pages;
  EXPECT_FALSE(cluster_data(pages).incident.is_known);
  pages.alerts = json{{"alerts", json::array()}};
  EXPECT_TRUE(cluster_data(pages).incident.is_known);
  EXPECT_EQ(cluster_data(pages).incident.id, "");
  pages.status = json{{"timestamp", "2026-03-02T14:20:00Z"}};
  pages.incident =
      json{{"id", "9f3b-1772"},
           {"headline",
            {{"text", "Quorum is lost."},
             {"impact", "All writes have failed since {since}."},
             {"since", "2026-03-02T14:11:00Z"}}},
           {"acknowledgement", {{"by", "ann"}, {"comment", nullptr}}},
           {"facts",
            {{{"since", "2026-03-02T14:11:00Z"}, {"kind", "impact"}, {"text", "Quorum is lost."}},
             {{"since", "2026-03-02T14:12:00Z"},
              {"kind", "acknowledgement"},
              {"text", ""},
              {"by", "ann"}},
             {{"since", "2026-03-02T14:13:00Z"},
              {"kind", "note"},
              {"text", "In rack 4."},
              {"by", "ben"}}}}};
  const auto found = cluster_data(pages).incident;
  EXPECT_EQ(found.headline, "Quorum is lost. All writes have failed since 14:11 UTC.");
  EXPECT_EQ(found.handling, "ann is working on it.");
  std::vector<std::string> texts;
  for (const auto& entry : found.timeline) texts.push_back(entry.text);
  EXPECT_THAT(texts,
              testing::ElementsAre("ben: “In rack 4.”", "ann acknowledged it.", "Quorum is lost."));
}

TEST(MaintenanceOfTheCluster, IsTheOneThatHasNotEnded) {
  testing_scenes::use_utc();
  Pages pages;
  EXPECT_FALSE(cluster_data(pages).maintenance.is_known);
  pages.maintenance = json{{"maintenance", json::array()}};
  EXPECT_TRUE(cluster_data(pages).maintenance.is_known);
  EXPECT_TRUE(cluster_data(pages).maintenance.members.empty());
  const json member{{"name", "m1"},
                    {"role", "leader"},
                    {"state", "catches_up"},
                    {"down_seconds", 72.5},
                    {"behind", 18'204}};
  pages.status = json{{"timestamp", "2026-03-02T14:20:00Z"}};
  const json maintenance = {
      {{"state", "ended"}, {"members", {member, member}}},
      {{"state", "running"},
       {"by", "ann"},
       {"until", "2026-03-02T15:05:00Z"},
       {"done", 0},
       {"reason", "new disks"},
       {"members", {member}},
       {"headline", {{"text", "Stop no other member."}, {"impact", "m1 has not caught up yet."}}},
       {"steps", {{{"text", "Wait until m1 has caught up."}}}}}};
  pages.maintenance = json{{"maintenance", maintenance}};
  const auto found = cluster_data(pages).maintenance;
  EXPECT_EQ(found.about, "by ann until 15:05: new disks. 0 of 1 members done.");
  ASSERT_EQ(found.members.size(), 1U);
  EXPECT_EQ(found.members[0].state, "catching up");
  EXPECT_EQ(found.members[0].behind, "18204");
  EXPECT_EQ(found.members[0].stopped, kUnknownValue);
  ASSERT_EQ(found.steps.size(), 1U);
  EXPECT_EQ(found.steps[0].text, "Wait until m1 has caught up.");
}

TEST(MemberRows, HaveShortWordsForTheDisplayedState) {
  const struct {
    const char* state;
    const char* tone;
    const char* word;
    Tone shown;
  } table[] = {{"up", "ok", "up", Tone::kGood},
               {"no_leader", "warning", "no leader", Tone::kWarning},
               {"out_of_reach", "warning", "no path", Tone::kWarning},
               {"unreachable", "critical", "refused", Tone::kCritical},
               {"defragmenting", "notice", "defrag", Tone::kNone},
               {"alerting", "critical", "alerting", Tone::kCritical},
               {"", "", "unknown", Tone::kUnknown}};
  for (const auto& [state, tone, word, shown] : table) {
    const json display{{"state", state}, {"tone", tone}, {"since_seconds", 20}};
    Pages pages;
    pages.members = json{{"members", {{{"cause", "refused"}, {"display", display}}}}};
    const auto row = member_rows(pages).at(0);
    EXPECT_EQ(row.state, word);
    EXPECT_EQ(row.tone, shown) << state;
    EXPECT_EQ(row.state_since, 20.0);
  }
}

TEST(MemberRows, MarkTheLimitsThatTheMonitorReportsAsExceeded) {
  Pages pages;
  pages.members =
      json::parse(R"({"members": [{"id_hex": "1", "display": {"lag_severity": "warning"}}]})");
  pages.metrics = json::parse(R"({"members": [{"id_hex": "1", "exceeded_limits": [
      {"metric": "fsync", "severity": "critical"}, {"metric": "size", "severity": "info"}]}]})");
  const decltype(MemberRow::above_limit) marks{
      {"fsync", Tone::kCritical}, {"lag", Tone::kWarning}, {"size", Tone::kNone}};
  EXPECT_EQ(member_rows(pages).at(0).above_limit, marks);
}

TEST(ClusterData, HasTheVotersThatTheMonitorReportsAsCutOff) {
  Pages pages;
  pages.status = json{
      {"voters", 3}, {"available", 3}, {"partition", {{"cut_off", json::array({"m3", "m4"})}}}};
  pages.members = json::parse(R"({"members": [{"name": "m1", "voter": true},
      {"name": "m3", "voter": true}, {"name": "m4", "voter": false}]})");
  EXPECT_EQ(cluster_data(pages).quorum.up, 2);
  EXPECT_EQ(cluster_data(pages).quorum.cut_off, 1);
}

TEST(ClusterData, HasNoBackticksInSentences) {
  Pages pages;
  pages.status = json{{"next", {{"text", "Run `alerts test`."}, {"command", "echo `date`"}}}};
  EXPECT_EQ(cluster_data(pages).next.text, R"(Run "alerts test".)");
  EXPECT_EQ(cluster_data(pages).next.command, "echo `date`");
}

TEST(NotableEvents, AreAllButTheRepeatedOnes) {
  const auto types = "," + notable_types() + ",";
  for (const auto* type : {",leader_changed,", ",configuration_changed,", ",alert_firing,"})
    EXPECT_THAT(types, testing::HasSubstr(type));
  EXPECT_THAT(types, testing::Not(testing::HasSubstr("verdict")));
}

}  // namespace
}  // namespace etcdmon::top

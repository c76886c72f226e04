#include "insight/incident/charts.hpp"

#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kChartedStart =
    std::chrono::sys_days(std::chrono::year(2026) / 3 / 2) + std::chrono::hours(3);

model::Incident charted_incident(model::CauseKind cause, const std::string& rule,
                                 model::Impact level) {
  model::Incident incident;
  incident.cluster = "prod";
  incident.started_at = kChartedStart;
  incident.effect.level = level;
  incident.effect.rule = rule;
  incident.effect.subject = "m1";
  incident.effect.since = kChartedStart;
  incident.analysis.emplace().cause.kind = cause;
  return incident;
}

// "*" stands for a line for each member.
std::vector<std::string> chart_names(const model::Incident& incident) {
  std::vector<std::string> names;
  for (const auto& chart : charts_of(incident, kChartedStart).charts) {
    const auto member = chart.by_member ? "*" : chart.member;
    names.push_back(std::string(name_of(chart.metric)) + (member.empty() ? "" : " " + member));
  }
  return names;
}

TEST(IncidentCharts, ShowTheCauseThenTheEffectThenTheTraffic) {
  using model::CauseKind;
  using model::Impact;
  struct Case {
    model::Incident incident;
    std::vector<std::string> charts;
    bool is_about_space = false;
  };
  const std::vector<Case> cases{
      {charted_incident(CauseKind::kDisk, "HighLatency", Impact::kSlow),
       {"wal_fsync_p99_seconds *", "backend_commit_p99_seconds *", "probe_read_p50_seconds *",
        "write_requests_per_second"}},
      {charted_incident(CauseKind::kDatabase, "AlarmNospace", Impact::kWritesFail),
       {"db_size_bytes *", "db_size_in_use_bytes *", "client_receive_bytes_per_second", "keys *",
        "error_ratio"},
       true},
      {charted_incident(CauseKind::kUnknown, "AlarmNospace", Impact::kWritesFail),
       {"db_size_bytes *", "error_ratio", "write_requests_per_second", "read_requests_per_second"},
       true},
      {charted_incident(CauseKind::kLargeReads, "HighLatency", Impact::kSlow),
       {"client_send_bytes_per_second *", "read_requests_per_second", "cpu_cores *",
        "probe_read_p50_seconds *"}},
      {charted_incident(CauseKind::kMemberDown, "MemberUnreachable", Impact::kNone),
       {"write_requests_per_second", "read_requests_per_second"}},
      {charted_incident(CauseKind::kUnknown, "etcdHighNumberOfFailedProposals", Impact::kSomeFail),
       {"proposals_failed_per_second m1", "error_ratio", "write_requests_per_second",
        "read_requests_per_second"}},
  };
  for (const auto& each : cases) {
    SCOPED_TRACE(each.incident.effect.rule);
    EXPECT_EQ(chart_names(each.incident), each.charts);
    EXPECT_EQ(charts_of(each.incident, kChartedStart).is_about_space, each.is_about_space);
  }
}

TEST(IncidentCharts, ShowWhatChangedMostIfTheCauseIsUnknown) {
  auto incident = charted_incident(model::CauseKind::kUnknown, "", model::Impact::kNone);
  incident.analysis->cause.evidence = {{.text = "Watchers", .metric = "watchers", .member = "m2"},
                                       {.text = "m3 restarted"}};
  EXPECT_THAT(
      chart_names(incident),
      testing::ElementsAre("watchers m2", "write_requests_per_second", "read_requests_per_second"));
}

TEST(IncidentCharts, ShowTheLeasesIfSomeExpired) {
  auto incident = charted_incident(model::CauseKind::kDisk, "HighLatency", model::Impact::kSlow);
  incident.expired_leases = 30;
  EXPECT_THAT(chart_names(incident), testing::Contains("leases *"));
}

TEST(IncidentCharts, HaveAMarginThatFitsTheIncident) {
  struct Case {
    Duration length;
    Duration before;
    Duration after;
  };
  for (const auto& each : {Case{10s, 2min, 1min}, Case{4min, 2min, 1min}, Case{20min, 5min, 2min},
                           Case{1h, 15min, 7min}, Case{48h, 30min, 15min}}) {
    auto incident = charted_incident(model::CauseKind::kDisk, "HighLatency", model::Impact::kSlow);
    const auto open = charts_of(incident, kChartedStart + each.length);
    EXPECT_EQ(open.from, kChartedStart - each.before);
    EXPECT_EQ(open.to, std::nullopt);
    incident.ended_at = kChartedStart + each.length;
    const auto ended = charts_of(incident, kChartedStart + 100h);
    EXPECT_EQ(ended.from, open.from);
    EXPECT_EQ(ended.to, *incident.ended_at + each.after);
    EXPECT_EQ(ended.writes_from, kChartedStart - 1min);
    EXPECT_EQ(ended.writes_to, incident.ended_at);
    incident.effect.until = kChartedStart + 5s;
    EXPECT_EQ(charts_of(incident, kChartedStart + 100h).writes_to, kChartedStart + 5s);
  }
}

TEST(IncidentCharts, IncludeTheWritesThatFilledTheDatabase) {
  auto incident =
      charted_incident(model::CauseKind::kDatabase, "AlarmNospace", model::Impact::kWritesFail);
  EXPECT_EQ(charts_of(incident, kChartedStart).writes_from, kChartedStart - 5min);
  EXPECT_EQ(charts_of(incident, kChartedStart).from, kChartedStart - 5min);
  EXPECT_EQ(charts_of(incident, kChartedStart, kChartedStart - 150s).writes_from,
            kChartedStart - 2min)
      << "after another incident";
  incident.analysis->cause_since = kChartedStart - 10min;
  EXPECT_EQ(charts_of(incident, kChartedStart).writes_from, kChartedStart - 15min);
  incident.analysis->cause_since = kChartedStart - 72h;
  EXPECT_EQ(charts_of(incident, kChartedStart).writes_from, kChartedStart - 35min);
  incident.outages = {.ended = {{kChartedStart, kChartedStart + 1min},
                                {kChartedStart + 3min, kChartedStart + 4min}}};
  incident.ended_at = kChartedStart + 5min;
  EXPECT_EQ(charts_of(incident, kChartedStart + 1h).writes_to, kChartedStart + 3min);
}

}  // namespace
}  // namespace etcdmon::insight

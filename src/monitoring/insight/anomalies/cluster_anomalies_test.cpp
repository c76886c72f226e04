#include "insight/anomalies/cluster_anomalies.hpp"

#include <limits>
#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "insight/anomalies/anomaly_json.hpp"
#include "insight/anomalies/testing/simulated_cluster.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using nlohmann::json;
using test::SimulatedCluster;
using testing::HasSubstr;

constexpr double kMissing = std::numeric_limits<double>::quiet_NaN();

TEST(ClusterAnomalies, WatchAtMostFourSeriesForEachMember) {
  int of_members = 0;
  int of_cluster = 0;
  for (const auto& name : AnomalySettings().metrics) {
    const auto* const metric = find_watched_metric(name);
    ASSERT_NE(metric, nullptr) << name;
    ++(metric->extent == WatchedMetric::Extent::kMember ? of_members : of_cluster);
  }
  // A cluster of one has no peers.
  EXPECT_LE(of_members - 1 + of_cluster, 4);
  EXPECT_LE(2 * of_members + of_cluster, 2 * 4);
  EXPECT_LE(of_members, 4);
}

TEST(ClusterAnomalies, TakeAValueEveryFiveMinutes) {
  SimulatedCluster cluster;
  cluster.step = 1min;
  cluster.run(10min);
  EXPECT_EQ(cluster.values(), 0) << "the monitor has just started";
  cluster.run(60min);
  EXPECT_EQ(cluster.anomalies.series().size(), 3 * 3 + 2);
  EXPECT_EQ(cluster.values(), 12 * (3 * 3 + 2));
}

TEST(ClusterAnomalies, AreFoundAfterTheClockStoodYearsAhead) {
  constexpr auto kAhead = 4 * 365 * 24h;
  SimulatedCluster cluster;
  const auto slow_disk = [&cluster] { cluster.set(Metric::kWalFsyncP99, 1, 0.2); };
  cluster.run(5 * 24h);
  const auto learned = cluster.values();
  // The monitor learns nothing while it starts: it must not forget everything either.
  cluster.is_benchmarked = true;
  cluster.now.wall += kAhead;
  cluster.run(10min);
  cluster.is_benchmarked = false;
  EXPECT_EQ(cluster.values(), learned);
  cluster.run(26h);
  cluster.run(30min, slow_disk);
  ASSERT_EQ(cluster.alerts.size(), 1U);
  cluster.now.wall -= kAhead;
  cluster.run(26h);
  for (const auto& anomaly : cluster.anomalies.anomalies())
    EXPECT_TRUE(anomaly.ended) << headline(anomaly);
  // For a while after an alert, the next one needs a higher score.
  cluster.run(3 * 24h);
  cluster.alerts.clear();
  cluster.run(30min, [&cluster] { cluster.set(Metric::kWalFsyncP99, 1, 10); });
  EXPECT_EQ(cluster.alerts.size(), 1U);
}

TEST(ClusterAnomalies, ReportFewValuesOfAnOrdinaryMonth) {
  SimulatedCluster cluster;
  cluster.run(30 * 24h);
  EXPECT_LE(cluster.alerts.size(), 4);
  EXPECT_LE(cluster.anomalies.anomalies().size(), 60);
}

TEST(ClusterAnomalies, JoinWhatBeginsTogether) {
  SimulatedCluster cluster;
  cluster.run(14 * 24h);
  cluster.alerts.clear();
  const auto slow_disk = [&] { cluster.set(Metric::kWalFsyncP99, 1, 0.048); };
  cluster.run(5min, slow_disk);
  cluster.run(20min, [&] {
    slow_disk();
    for (std::size_t i = 0; i < 3; ++i) cluster.set(Metric::kProbeReadP50, i, 0.4);
  });
  ASSERT_EQ(cluster.alerts.size(), 1);
  const auto anomaly = cluster.anomalies.anomalies().back();
  EXPECT_EQ(headline(anomaly), "WAL fsync of m2, then read latency of all members");
  EXPECT_THAT(summary(anomaly),
              HasSubstr("Unusual values in prod: WAL fsync of m2 (48 ms, usually "));
  EXPECT_FALSE(anomaly.ended);

  const auto finding = finding_of(anomaly);
  EXPECT_EQ(finding.subject, "WAL fsync of m2");
  EXPECT_EQ(finding.member, MemberId{2});
  EXPECT_EQ(finding.severity, model::Severity::kInfo);
  EXPECT_THAT(finding.detail, HasSubstr("read latency of m3: 0.4 s, usually "));

  cluster.run(30min);
  EXPECT_TRUE(cluster.anomalies.anomalies().back().ended);
  EXPECT_EQ(cluster.alerts.size(), 1);
}

TEST(ClusterAnomalies, ReportNothingInTheFirstTwoDays) {
  SimulatedCluster cluster;
  const auto slow_disk = [&] { cluster.set(Metric::kWalFsyncP99, 0, 1); };
  cluster.run(47h);
  cluster.run(30min, slow_disk);
  EXPECT_TRUE(cluster.anomalies.anomalies().empty());
  cluster.run(24h);
  cluster.run(30min, slow_disk);
  EXPECT_FALSE(cluster.anomalies.anomalies().empty());
}

TEST(ClusterAnomalies, IgnoreRestartsDefragmentationsAndBenchmarks) {
  const auto disturb = [](const auto& change) {
    SimulatedCluster cluster;
    cluster.run(7 * 24h);
    cluster.alerts.clear();
    const auto before = cluster.values();
    change(cluster);
    EXPECT_TRUE(cluster.alerts.empty());
    EXPECT_EQ(cluster.values(), before);
    // Ten minutes later the values count again.
    cluster.run(20min);
    EXPECT_GT(cluster.values(), before);
  };
  disturb([](SimulatedCluster& cluster) {
    cluster.run(10min, [&] {
      cluster.set(Metric::kProcessStartTime, 0, 2e9);
      cluster.set(Metric::kWalFsyncP99, 0, 3);
    });
  });
  disturb([](SimulatedCluster& cluster) {
    cluster.run(2h, [&] {
      cluster.set(Metric::kDefragInflight, 2, 1);
      cluster.set(Metric::kProbeReadP50, 2, 3);
    });
    cluster.set(Metric::kDefragInflight, 2, 0);
  });
  disturb([](SimulatedCluster& cluster) {
    cluster.is_benchmarked = true;
    cluster.run(1h, [&] { cluster.view.metrics.totals.set(Metric::kRequestRate, 20'000); });
    cluster.is_benchmarked = false;
  });
}

TEST(ClusterAnomalies, AFewFailedRequestsAreNoErrorRate) {
  for (const double failed : {1, 100}) {
    SimulatedCluster cluster;
    const auto fail = [&cluster](double requests) {
      cluster.view.metrics.totals.set(Metric::kRequestRate, requests / 300);
      cluster.view.metrics.totals.set(Metric::kErrorRatio, requests > 0 ? 1 : 0);
    };
    cluster.run(5 * 24h, [&] { fail(0); });
    cluster.alerts.clear();
    cluster.run(30min, [&] { fail(failed); });
    EXPECT_EQ(cluster.alerts.size(), failed > 1 ? 1U : 0U) << failed;
  }
}

TEST(ClusterAnomalies, ContinueWithTheMembersThatAreLeft) {
  SimulatedCluster cluster;
  cluster.run(7 * 24h);
  const auto values_of = [&](std::uint64_t member) {
    return cluster.anomalies.series()
        .at({find_watched_metric("wal_fsync_p99_seconds"), MemberId{member}})
        .values();
  };
  const auto lost = values_of(1);
  const auto left = values_of(2);
  cluster.run(10h, [&] {
    model::set_reach(cluster.view.assessment.members[0], model::Reach::kUnreachable);
  });
  EXPECT_EQ(values_of(1), lost);
  EXPECT_GE(values_of(2), left + std::uint64_t{9} * 12);
}

TEST(ClusterAnomalies, ReportNothingForADayAfterALongGap) {
  SimulatedCluster cluster;
  cluster.run(7 * 24h);
  const auto slow_disk = [&] { cluster.set(Metric::kWalFsyncP99, 0, 1); };
  cluster.run(4h, [&] { cluster.set(Metric::kWalFsyncP99, 0, kMissing); });
  cluster.alerts.clear();
  cluster.run(23h);
  cluster.run(30min, slow_disk);
  EXPECT_TRUE(cluster.alerts.empty());
  // An alert needs a higher score for a while after the last one, and a larger value.
  cluster.run(3 * 24h);
  cluster.run(30min, [&] { cluster.set(Metric::kWalFsyncP99, 0, 10); });
  EXPECT_FALSE(cluster.alerts.empty());
}

TEST(ClusterAnomalies, ReportNothingOfMutedSeries) {
  SimulatedCluster cluster;
  cluster.run(7 * 24h);
  const auto* const fsync = find_watched_metric("wal_fsync_p99_seconds");
  cluster.anomalies.mute({.metric = fsync, .member = "m1", .until = cluster.now.wall + 1h});
  cluster.anomalies.mute({.metric = find_watched_metric("probe_read_p50_seconds")});
  const auto slow = [&] {
    cluster.set(Metric::kWalFsyncP99, 0, 1);
    cluster.set(Metric::kProbeReadP50, 1, 1);
  };
  cluster.alerts.clear();
  cluster.run(10min, slow);
  EXPECT_TRUE(cluster.alerts.empty());
  cluster.run(3 * 24h);
  cluster.run(10min, slow);
  ASSERT_EQ(cluster.alerts.size(), 1);
  EXPECT_EQ(headline(cluster.alerts[0]), "WAL fsync of m1");
  EXPECT_FALSE(cluster.anomalies.unmute(*fsync, ""));
  EXPECT_TRUE(cluster.anomalies.unmute(*fsync, "m1"));
}

TEST(ClusterAnomalies, ContinueAfterARestart) {
  SimulatedCluster before;
  before.run(7 * 24h);
  before.run(10min, [&] { before.set(Metric::kWalFsyncP99, 0, 1); });
  before.anomalies.mute({.metric = find_watched_metric("error_ratio"), .member = ""});
  ASSERT_FALSE(before.anomalies.anomalies().empty());

  auto records = before.anomalies.series_records();
  records.push_back(before.anomalies.mutes_record());
  for (const auto& anomaly : before.anomalies.anomalies())
    records.push_back(before.anomalies.record_of(anomaly));
  records.push_back({.kind = store::Kind::kMonitor, .key = "repairs/prod", .body = "other"});
  ClusterAnomalies after("prod", {});
  ClusterAnomalies other("pro", {});
  std::set<std::string> keys;
  for (const auto& record : records) {
    EXPECT_TRUE(after.restore(record)) << record.key;
    EXPECT_TRUE(other.restore(record)) << record.key;
    EXPECT_TRUE(keys.insert(record.key).second) << record.key;
    EXPECT_LT(record.body.size(), 8'000);
  }
  EXPECT_EQ(after.series_records(), before.anomalies.series_records());
  EXPECT_EQ(after.mutes(), before.anomalies.mutes());
  // Scores are saved with two digits.
  ASSERT_EQ(after.anomalies().size(), before.anomalies.anomalies().size());
  EXPECT_EQ(to_json(after.anomalies().back()), to_json(before.anomalies.anomalies().back()));
  EXPECT_TRUE(other.series().empty());
  EXPECT_TRUE(other.anomalies().empty());
}

TEST(ClusterAnomalies, RefuseDamagedRecords) {
  SimulatedCluster cluster;
  cluster.run(1h);
  for (auto record : cluster.anomalies.series_records()) {
    record.body.resize(record.body.size() / 2);
    EXPECT_EQ(ClusterAnomalies("prod", {}).restore(record).error().code, ErrorCode::kDataLoss);
  }
  for (const auto* const name : {"found/1", "muted/", "series/error_ratio/x", "series/error_ratio"})
    EXPECT_FALSE(ClusterAnomalies("prod", {})
                     .restore({store::Kind::kMonitor, std::string("anomalies/prod/") + name, "{"}))
        << name;
}

TEST(ClusterAnomalies, ForgetMetricsThatAreNoLongerWatched) {
  SimulatedCluster cluster;
  cluster.run(1h);
  AnomalySettings settings;
  settings.metrics = {"error_ratio", "watchers"};
  settings.alert_score = 8;
  cluster.anomalies.set_settings(settings);
  EXPECT_EQ(cluster.anomalies.series().size(), 1);
  settings.metrics.clear();
  cluster.anomalies.set_settings(settings);
  cluster.run(1h);
  cluster.anomalies.learn(*find_watched_metric("watchers"), {}, {}, cluster.now.wall, 5);
  EXPECT_TRUE(cluster.anomalies.series().empty());
}

TEST(ClusterAnomalies, LearnFromTheHistory) {
  SimulatedCluster cluster;
  const auto& metric = *find_watched_metric("wal_fsync_p99_seconds");
  for (int i = 0; i < 1000; ++i)
    cluster.anomalies.learn(metric, MemberId{1}, "m1", cluster.now.wall - 5min * (1000 - i),
                            0.004 + 0.001 * (i % 5));
  cluster.anomalies.learn(metric, MemberId{1}, "m1", cluster.now.wall - 24h, 7);
  EXPECT_EQ(cluster.values(), 1000) << "older values come too late";
  cluster.run(15min);
  cluster.run(10min, [&] { cluster.set(Metric::kWalFsyncP99, 0, 1); });
  EXPECT_EQ(cluster.alerts.size(), 1);
}

TEST(AnomalyPage, ShowsFindingsMarksAndSeries) {
  SimulatedCluster cluster;
  cluster.run(7 * 24h);
  const auto begin = cluster.now.wall;
  cluster.run(10min, [&] { cluster.set(Metric::kWalFsyncP99, 0, 1); });
  cluster.anomalies.mute({.metric = find_watched_metric("error_ratio")});
  const auto page = json::parse(make_page(cluster.anomalies, begin, {}, cluster.now.wall));
  ASSERT_EQ(page["findings"].size(), 1) << page.dump(1);
  const auto& finding = page["findings"][0];
  EXPECT_EQ(finding["headline"], "WAL fsync of m1");
  EXPECT_TRUE(finding["ended_at"].is_null());
  const auto& mark = page["marks"][0];
  EXPECT_EQ(mark["metric"], "wal_fsync_p99_seconds");
  EXPECT_EQ(mark["member"], "m1");
  EXPECT_EQ(mark["value"], 1);
  EXPECT_LT(mark["expected_max"], 0.02);
  EXPECT_GE(mark["score"], 9);
  ASSERT_EQ(page["series"].size(), 11);
  for (const auto& series : page["series"]) {
    EXPECT_EQ(series["state"], "watching");
    EXPECT_EQ(series["muted"], series["metric"] == "error_ratio");
  }
  const auto earlier = json::parse(make_page(cluster.anomalies, {}, begin - 8 * 24h, begin));
  EXPECT_TRUE(earlier["marks"].empty());
}

}  // namespace
}  // namespace etcdmon::insight

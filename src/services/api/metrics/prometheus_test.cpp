#include "api/metrics/prometheus.hpp"

#include <array>
#include <cmath>
#include <memory>
#include <numeric>
#include <set>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/metrics/exposition.hpp"
#include "api/metrics/process_stats.hpp"
#include "api/testing/views.hpp"
#include "model/counters.hpp"
#include "os/platform.hpp"

namespace etcdmon::api {
namespace {

using namespace test;
using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string page(std::vector<model::ClusterViewPtr> views) {
  const ClusterExposition exposition(std::move(views));
  std::string out;
  TextWriter writer(out);
  for (std::size_t i = 0; i < exposition.parts(); ++i) exposition.append(writer, i);
  return out;
}

TEST(TextWriter, EscapesLabelsAndHelp) {
  std::string labels;
  append_label(labels, "a", "x\"y\\z\n");
  append_label(labels, "b", "");
  std::string out;
  TextWriter writer(out);
  writer.family("m", "one\\two\nthree", metrics::Kind::kGauge);
  writer.sample(labels, 1.5);
  writer.sample({}, NAN);
  writer.sample({}, INFINITY);
  EXPECT_EQ(out,
            "# HELP m one\\\\two\\nthree\n# TYPE m gauge\n"
            "m{a=\"x\\\"y\\\\z\\n\",b=\"\"} 1.5\nm +Inf\n");
}

TEST(Labels, AreSplitAgain) {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"a", "x\"y\\z\n=,"}, {"b", ""}, {"c", "1"}};
  std::string labels;
  for (const auto& [name, value] : all) append_label(labels, name, value);
  EXPECT_EQ(split_labels(labels), all);
  EXPECT_THAT(split_labels(""), IsEmpty());
}

TEST(TextWriter, OmitsFamiliesWithoutSamples) {
  std::string out;
  TextWriter writer(out);
  writer.family("m", "help", metrics::Kind::kGauge);
  writer.sample({}, NAN);
  EXPECT_THAT(out, IsEmpty());
}

TEST(TextWriter, WritesOpenMetrics) {
  metrics::Registry registry;
  registry.counter("etcdmon_sent_bytes_total", "Say \"sent\".").add(2);
  registry.gauge("etcdmon_things", "Things.").set(1);
  std::string out;
  TextWriter writer(out, TextFormat::kOpenMetrics);
  append_registry(writer, registry);
  writer.finish();
  EXPECT_EQ(out,
            "# HELP etcdmon_sent_bytes Say \\\"sent\\\".\n# TYPE etcdmon_sent_bytes counter\n"
            "# UNIT etcdmon_sent_bytes bytes\netcdmon_sent_bytes_total 2\n"
            "# HELP etcdmon_things Things.\n# TYPE etcdmon_things gauge\netcdmon_things 1\n"
            "# EOF\n");
}

TEST(Registry, IsWrittenWithHistograms) {
  metrics::Registry registry;
  registry.counter("etcdmon_a_total", "A.", {{"kind", "x"}}).add(2);
  registry.counter("etcdmon_a_total", "A.", {{"kind", "y"}}).add(3);
  auto& histogram = registry.histogram("etcdmon_b_seconds", "B.", {0.1, 1});
  histogram.observe(0.05);
  histogram.observe(0.5);
  histogram.observe(5);
  std::string out;
  TextWriter writer(out);
  append_registry(writer, registry);
  EXPECT_EQ(out,
            "# HELP etcdmon_a_total A.\n# TYPE etcdmon_a_total counter\n"
            "etcdmon_a_total{kind=\"x\"} 2\netcdmon_a_total{kind=\"y\"} 3\n"
            "# HELP etcdmon_b_seconds B.\n# TYPE etcdmon_b_seconds histogram\n"
            "etcdmon_b_seconds_bucket{le=\"0.1\"} 1\netcdmon_b_seconds_bucket{le=\"1.0\"} 2\n"
            "etcdmon_b_seconds_bucket{le=\"+Inf\"} 3\netcdmon_b_seconds_sum 5.55\n"
            "etcdmon_b_seconds_count 3\n");
}

TEST(ClusterExposition, WritesKnownValues) {
  auto view = example_view();
  view.members[0].values.set(model::Metric::kDbSize, 1e6);
  view.members[0].values.set(model::Metric::kLeaderChangesSeen, 2);
  model::Verdict verdict;
  verdict.check = model::Check::kNoLeader;
  verdict.severity = model::Severity::kCritical;
  view.assessment.verdicts = {verdict};
  view.assessment.peers.cells[1] = model::LinkState::kCut;
  view.assessment.alarms = {{.member = MemberId{17}, .type = model::AlarmType::kCorrupt}};
  const auto text = page({shared(std::move(view))});
  for (const auto* line : {
           "etcdmon_cluster_healthy{cluster=\"prod\"} 1\n",
           "etcdmon_cluster_failures_tolerated{cluster=\"prod\"} 1\n",
           "# TYPE etcdmon_cluster_leader_changes_total counter\n",
           "etcdmon_cluster_leader_changes_total{cluster=\"prod\"} 1\n",
           "etcdmon_cluster_read_latency_p50_seconds{cluster=\"prod\"} 0.0025\n",
           "etcdmon_verdict{cluster=\"prod\",check=\"NoLeader\",severity=\"critical\",subject=\"\"}"
           " 1\n",
           "etcdmon_cluster_alarm{cluster=\"prod\",member_id=\"11\",member=\"infra2\","
           "type=\"CORRUPT\"} 1\n",
           "etcdmon_alerts{cluster=\"prod\",state=\"firing\"} 0\n",
           "etcdmon_member_db_size_bytes{cluster=\"prod\",member_id=\"11\",member=\"infra2\"} "
           "1000000\n",
           "# TYPE etcdmon_member_leader_changes_seen_total counter\n",
           "etcdmon_member_reach{cluster=\"prod\",member_id=\"12\",member=\"infra3\","
           "reach=\"reachable\"} 1\n",
           "etcdmon_peer_link{cluster=\"prod\",from_id=\"11\",from=\"infra2\",to_id=\"12\","
           "to=\"infra3\",state=\"cut\"} 1\n",
       }) {
    EXPECT_THAT(text, HasSubstr(line));
  }
  EXPECT_THAT(text, Not(HasSubstr("etcdmon_member_open_fds")));
}

TEST(ClusterExposition, OmitsUnknownValues) {
  model::ClusterView view;
  view.cluster = "prod";
  const auto text = page({shared(std::move(view)), nullptr});
  for (const auto* name : {"_healthy", "_has_quorum", "_failures_tolerated", "_db_size", "alarm"}) {
    EXPECT_THAT(text, Not(HasSubstr(name)));
  }
}

// The first member has every metric. Counter N has the value N.
model::ClusterView view_with_counters() {
  static constexpr std::array kBounds{0.001, 0.002};
  auto view = example_view();
  auto counters = std::make_shared<model::MemberCounters>();
  std::iota(counters->totals.begin(), counters->totals.end(), 0.0);
  counters->histograms.fill({.bounds = kBounds, .counts = {1, 2, 4}, .sum = 0.5});
  counters->page_current_until = counters->host_current_until = view.observation.at.steady;
  view.members[0].counters = counters;
  for (const auto& doc : model::metric_definitions()) view.members[0].values.set(doc.metric, 1);
  return view;
}

// A sample of the first member. `labels` begins with a comma.
std::string member_sample(const std::string& name, const std::string& labels, const char* value) {
  return "\netcdmon_member_" + name + R"({cluster="prod",member_id="11",member="infra2")" + labels +
         "} " + value + "\n";
}

TEST(ClusterExposition, AddsTheLabelsOfTheCluster) {
  auto view = example_view();
  view.labels = std::map<std::string, std::string>{{"team", "a\"b"}};
  const auto text = page({shared(view)});
  EXPECT_THAT(text, HasSubstr(R"(etcdmon_cluster_healthy{cluster="prod",team="a\"b"})"));
  EXPECT_THAT(text, HasSubstr(R"(etcdmon_member_state{cluster="prod",team="a\"b",member_id=)"));
}

TEST(ClusterExposition, WritesStatesCountersAndHistograms) {
  const auto text = page({shared(view_with_counters())});
  for (const auto& line : {
           member_sample("state", R"(,state="serving")", "1"),
           member_sample("state_code", "", "1"),
           member_sample("requests_total", R"(,method="range")", "0"),
           member_sample("requests_total", R"(,method="other")", "5"),
           member_sample("request_errors_total", R"(,code="unavailable")", "8"),
           member_sample("request_errors_total", R"(,code="other")", "12"),
           member_sample("cpu_seconds_total", "", "13"),
           member_sample("wal_fsync_duration_seconds_bucket", R"(,le="0.002")", "3"),
           member_sample("wal_fsync_duration_seconds_bucket", R"(,le="+Inf")", "7"),
           member_sample("wal_fsync_duration_seconds_sum", "", "0.5"),
           member_sample("wal_fsync_duration_seconds_count", "", "7"),
       }) {
    EXPECT_THAT(text, HasSubstr(line));
  }
  for (const auto* name : {"_put_requests_per_second", "_canceled_ratio", "_probe_read_samples"})
    EXPECT_THAT(text, Not(HasSubstr(name)));
}

TEST(ClusterExposition, EveryGaugeOfARateHasItsCounter) {
  const auto text = page({shared(view_with_counters())});
  for (const auto& doc : model::metric_definitions()) {
    const auto name = "\netcdmon_member_" + std::string(doc.name);
    const auto suffix = name.find("_per_second");
    if (suffix == std::string::npos || doc.window == model::MetricWindow::kNone) continue;
    if (text.find(name) == std::string::npos) continue;
    EXPECT_THAT(text, HasSubstr(name.substr(0, suffix) + "_total{"));
  }
}

TEST(ClusterExposition, OmitsStaleCountersButNotThoseOfProbes) {
  auto view = view_with_counters();
  view.observation.at.steady += std::chrono::seconds(1);
  EXPECT_THAT(page({shared(std::move(view))}),
              AllOf(Not(HasSubstr("_requests_total")), Not(HasSubstr("_host_send_bytes_total")),
                    Not(HasSubstr("_wal_fsync_duration")), HasSubstr("_probe_read_duration")));
}

TEST(ClusterExposition, OmitsTheRatesOfAMemberThatDoesNotRespond) {
  auto view = view_with_counters();
  view.members[0].values.set(model::Metric::kUp, 0);
  view.members[0].values.set(model::Metric::kStateCode, 3);
  view.members[1].values.set(model::Metric::kRequestRate, 20);
  const auto text = page({shared(std::move(view))});
  EXPECT_THAT(text, AllOf(HasSubstr(member_sample("up", "", "0")),
                          HasSubstr(member_sample("state_code", "", "3")),
                          HasSubstr("etcdmon_cluster_requests_per_second{cluster=\"prod\"} 20\n")));
  for (const auto* name : {"_committed_per_second", "_wal_fsync_p99", "_is_leader", "_watchers",
                           "_requests_total", "_duration_seconds_bucket"})
    EXPECT_THAT(text, Not(HasSubstr(name)));
}

// Prometheus rejects duplicate series and divided families.
TEST(ClusterExposition, FamiliesAreContiguousAndSeriesUnique) {
  auto first = view_with_counters();
  for (auto& member : first.members) {
    for (const auto& doc : model::metric_definitions()) member.values.set(doc.metric, 1);
  }
  auto second = first;
  second.cluster = "test";
  second.observation.members[0] = second.observation.members[1] = {};
  const auto text = page({shared(std::move(first)), shared(std::move(second))});
  std::set<std::string> families;
  std::set<std::string> series;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# HELP ")) {
      EXPECT_TRUE(families.insert(line.substr(7, line.find(' ', 7) - 7)).second) << line;
    } else if (!line.starts_with('#')) {
      EXPECT_TRUE(series.insert(line.substr(0, line.rfind(' '))).second) << line;
    }
  }
  EXPECT_GT(families.size(), model::kMetricCount);
}

TEST(ProcessStats, DescribeThisProcess) {
  const auto stats = ProcessStats::read();
  EXPECT_GT(stats.cpu_seconds, 0);
  EXPECT_GT(stats.resident_bytes.value_or(0), 1'000'000U);
  // Wine does not count handles.
  EXPECT_GE(stats.open_fds.value_or(os::kPlatform == os::Platform::kWindows ? 3 : 0), 3U);
  EXPECT_GT(stats.max_fds.value_or(0), stats.open_fds.value_or(0));
  const auto unix_now = std::chrono::duration<double>(SystemClock().now().wall.time_since_epoch());
  EXPECT_GT(stats.start_time_seconds.value_or(0), unix_now.count() - 3600);
  EXPECT_LE(stats.start_time_seconds.value_or(0), unix_now.count() + 2);
  std::string out;
  TextWriter writer(out);
  append_process_stats(writer, stats);
  EXPECT_THAT(out, HasSubstr("# TYPE process_cpu_seconds_total counter\n"));
  EXPECT_EQ(out.find("\nprocess_open_fds ") != std::string::npos, stats.open_fds.has_value());
}

TEST(HttpCounts, HaveTheStatusClass) {
  net::HttpServerCounts counts;
  counts.responses[2] = 7;
  std::string out;
  TextWriter writer(out);
  append_http_counts(writer, counts);
  EXPECT_THAT(out, AllOf(HasSubstr("etcdmon_http_responses_total{code=\"2xx\"} 7\n"),
                         HasSubstr("etcdmon_http_connections_open 0\n")));
}

}  // namespace
}  // namespace etcdmon::api

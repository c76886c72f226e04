#include <fstream>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/testing/design_tokens.hpp"
#include "bench/report/formats.hpp"
#include "bench/report/preset.hpp"
#include "bench/report/progress.hpp"
#include "bench/report/testing/records.hpp"

namespace etcdmon::bench::report {
namespace {

using namespace std::chrono_literals;
using test::example_record;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

TEST(TextReport, WholeReport) {
  EXPECT_EQ(text(example_record()), R"(=== Benchmark Results ===
Type:             mixed
Duration:         2.5s
Total Operations: 100
Successful:       98
Failed:           2
Throughput:       39.20 ops/sec

Latency:
  Average:        35.00 ms
  P50:            34.87 ms
  P95:            64.75 ms
  P99:            69.00 ms
  Min:            1.00 ms
  Max:            69.00 ms
  P99.9:          69.00 ms

Operations (ms):
                         ok   failed      ok/sec   average       P50       P99     P99.9       max
  read                   69        1       27.60     35.00     34.87     69.00     69.00     69.00
  write                  29        1       11.60     35.00     34.87     49.00     49.00     49.00

Errors:
  Unavailable               2  etcdserver: <leader> changed, "retry"

Second by second (ms):
       at      ok/sec   failed       P50       P99       max
       0s        40.0        0     30.00     60.00     65.00
       1s        40.0        2     31.00     61.00     69.00
       2s        36.0        0     29.00     59.00     62.00

Targets:
  missed      reads and writes >= 40000 and 20000 ops/sec, shared: 27.60 and 11.60 ops/sec (0 % of the target)
  missed      P99 < 100ms: 2 of 100 operations failed or were dropped

Notes:
  - closed loop: the clients send nothing while the cluster stalls, so a stall affects only one operation per client; --rate shows the latency that users would see
)");
}

TEST(TextReport, SaysIfTheLoadGeneratorWasTheLimit) {
  auto record = example_record();
  record.result.client.limited = "the load generator was busy 97 % of the time";
  EXPECT_THAT(text(record), HasSubstr("Throughput:       39.20 ops/sec (the load generator was the "
                                      "bottleneck, not the cluster: "
                                      "the load generator was busy 97 % of the time)\n"));
  EXPECT_THAT(html(record), HasSubstr("The load generator was the bottleneck, not the cluster"));
}

TEST(TextReport, UnknownLatenciesAreNotZero) {
  BenchmarkRecord record;
  record.result.workload = "read";
  EXPECT_THAT(text(record),
              AllOf(HasSubstr("  P99:            -\n"), HasSubstr("Duration:         0.000s\n")));
}

TEST(TextReport, MergesTheSecondsOfLongRuns) {
  auto record = example_record();
  record.result.seconds.clear();
  for (int i = 0; i < 100; ++i) {
    record.result.seconds.push_back({.at = std::chrono::seconds(i),
                                     .length = 1s,
                                     .succeeded = 100,
                                     .p50 = test::kMs,
                                     .p99 = (i == 42 ? 900 : 2) * test::kMs});
  }
  const auto report = text(record);
  EXPECT_THAT(report, AllOf(HasSubstr("Every 5 seconds"),
                            HasSubstr("      40s       100.0        0      1.00    900.00"),
                            HasSubstr("      95s ")));
  EXPECT_THAT(report, Not(HasSubstr("      41s")));
}

TEST(TextReport, OmitsAVeryShortLastSecond) {
  auto record = example_record();
  record.result.seconds.push_back({.at = 3s, .length = 2ms});
  EXPECT_THAT(text(record), Not(HasSubstr("       3s")));
}

TEST(TextReport, NotesProblems) {
  auto record = example_record();
  record.result.end = RunResult::End::kAborted;
  record.result.abort_reason = "the leader changed";
  record.result.leader_changes = {{.at = 1'200ms, .term_before = 4, .term_after = 5}};
  record.result.client.dropped = 7;
  record.result.keys_removed.reset();
  EXPECT_THAT(text(record),
              AllOf(HasSubstr("  - aborted: the leader changed\n"),
                    HasSubstr("  - the leader changed 1.2s into the run (term 4 to 5)\n"),
                    HasSubstr("  - 7 operations were due but not sent"),
                    HasSubstr("  - the keys were not deleted\n")));
}

TEST(TextReport, ShowsASearch) {
  auto record = example_record();
  record.result.steps = {
      {.offered = 1'000, .achieved = 999.5, .p99 = 3 * test::kMs, .sustained = true},
      {.offered = 2'000, .achieved = 1'400, .p99 = 143 * test::kMs, .why_not = "P99 143 ms"}};
  record.result.best_rate = 1'000;
  EXPECT_THAT(text(record), AllOf(HasSubstr("sustained\n"), HasSubstr("P99 143 ms\n"),
                                  HasSubstr("Highest sustained rate: 1000 ops/sec\n")));
  record.result.client.limited = "the load generator was busy";
  EXPECT_THAT(text(record),
              HasSubstr("1000 ops/sec (limited by the load generator, not by the cluster)\n"));
}

TEST(EtcdFormat, MatchesTheBenchmarkToolOfEtcd) {
  const auto printed = etcd_format(example_record());
  EXPECT_THAT(printed, StartsWith("\nSummary:\n"
                                  "  Total:\t2.5000 secs.\n"
                                  "  Slowest:\t0.0690 secs.\n"
                                  "  Fastest:\t0.0010 secs.\n"
                                  "  Average:\t0.0350 secs.\n"
                                  "  Stddev:\t0.0173 secs.\n"
                                  "  Requests/sec:\t39.2000\n"
                                  "\nResponse time histogram:\n"
                                  "  0.0010 [1]\t|∎"));
  EXPECT_THAT(printed, AllOf(HasSubstr("\nLatency distribution:\n  10% in 0.0100 secs.\n"),
                             HasSubstr("  99.9% in 0.0690 secs.\n"),
                             HasSubstr("\nError distribution:\n"
                                       "  [2]\trpc error: code = Unavailable desc = etcdserver: "
                                       "<leader> changed, \"retry\"\n")));
}

TEST(EtcdFormat, HistogramContainsAllOperations) {
  std::istringstream lines(etcd_format(example_record()));
  std::string line;
  std::uint64_t counted = 0;
  while (std::getline(lines, line)) {
    const auto open = line.find('[');
    if (line.find("]\t|") != std::string::npos) counted += std::stoull(line.substr(open + 1));
  }
  EXPECT_EQ(counted, 98U);
}

TEST(JsonReport, ContainsAllResults) {
  const auto document = nlohmann::json::parse(json(example_record()));
  EXPECT_EQ(document["type"], "mixed");
  EXPECT_EQ(document["total_operations"], 100);
  EXPECT_EQ(document["throughput"], 39.2);
  EXPECT_EQ(document["latency"]["max_ms"], 69.0);
  EXPECT_EQ(document["operations"].size(), 2U);
  EXPECT_EQ(document["operations"][1]["histogram_ms"].size(), 29U);
  EXPECT_EQ(document["errors"][0]["code"], "Unavailable");
  EXPECT_EQ(document["seconds"].size(), 3U);
  EXPECT_EQ(document["targets"][1]["outcome"], "missed");
  EXPECT_EQ(document["end"], "finished");
  EXPECT_EQ(document["place"]["versions"][0], "3.5.16");
  EXPECT_EQ(document["settings"]["clients"], "10");
  EXPECT_EQ(document["began"], "2026-11-25T00:00:00Z");
  EXPECT_EQ(document["throughput_is_clients_limit"], false);
}

TEST(JsonReport, CanBeParsedForComparisons) {
  const auto run = parse_run(json(example_record()), "a.json");
  ASSERT_TRUE(run) << run.error().message;
  EXPECT_EQ(run->workload, "mixed");
  EXPECT_FALSE(run->open_loop);
  EXPECT_THAT(run->rates, ElementsAre(40, 40, 36));
  EXPECT_THAT(run->p99s, ElementsAre(60, 61, 59));
  EXPECT_EQ(run->throughput, 39.2);
}

TEST(JsonReport, RejectsOtherDocuments) {
  for (const auto* wrong :
       {"", "[]", "{}", "{\"format\": 3}", "nonsense", "{\"format\": \"etcd-monitor-benchmark/1\"}",
        "{\"format\": \"etcd-monitor-benchmark/1\", \"type\": 7}"}) {
    const auto run = parse_run(wrong, "a.json");
    ASSERT_FALSE(run) << wrong;
    EXPECT_THAT(run.error().message, HasSubstr("a.json is not a benchmark result"));
  }
}

TEST(JsonReport, ReplacesInvalidUtf8) {
  auto record = example_record();
  record.result.errors[ErrorCode::kUnknown] = {1, "\xff\x01 bytes"};
  EXPECT_TRUE(nlohmann::json::accept(json(record)));
}

TEST(CsvReport, RowsHaveTheSameNumberOfCells) {
  std::istringstream lines(csv(example_record()));
  std::string line;
  std::vector<std::string> first;
  while (std::getline(lines, line)) {
    first.push_back(line.substr(0, line.find(',')));
    EXPECT_EQ(std::ranges::count(line, ','), 13) << line;
  }
  EXPECT_THAT(first,
              ElementsAre("row", "total", "operation", "operation", "second", "second", "second"));
}

TEST(HtmlReport, HasNoScriptsAndNoExternalFiles) {
  const auto page = html(example_record());
  EXPECT_THAT(page, StartsWith("<!doctype html>"));
  EXPECT_THAT(page, AllOf(HasSubstr("Latency by percentile"), HasSubstr("Throughput over time"),
                          HasSubstr("Latency over time"),
                          HasSubstr("&lt;leader&gt; changed, &quot;retry&quot;")));
  EXPECT_THAT(page, AllOf(Not(HasSubstr("<script")), Not(HasSubstr("href=")),
                          Not(HasSubstr("src=")), Not(HasSubstr("nan")), Not(HasSubstr("inf"))));
}

TEST(HtmlReport, HasTheColoursOfTheDashboard) {
  EXPECT_THAT(etcdmon::test::colours_without_token(html(example_record())), IsEmpty());
}

TEST(HtmlReport, SupportsAnEmptyRun) {
  BenchmarkRecord record;
  record.result.workload = "read";
  EXPECT_THAT(html(record), AllOf(HasSubstr("</html>"), Not(HasSubstr("<svg"))));
}

TEST(ProgressLine, Table) {
  const Progress half{.phase = Progress::Phase::kMeasuring,
                      .done = 0.5,
                      .elapsed = 1s,
                      .succeeded = 100,
                      .rate = 12'345,
                      .p99 = 3'210'000};
  EXPECT_EQ(bar(half, 80), "measuring   [##########          ]  50 %  12345 ops/s  P99 3.21 ms");
  EXPECT_EQ(bar(half, 20), "measuring   [#######");
  const auto line = json_line(half);
  EXPECT_THAT(line, testing::EndsWith("}\n"));
  const auto parsed = nlohmann::json::parse(line);
  EXPECT_EQ(parsed["phase"], "measuring");
  EXPECT_EQ(parsed["p99_ms"], 3.21);
  EXPECT_EQ(nlohmann::json::parse(json_line({}))["p99_ms"], nullptr);
}

TEST(PresetResult, HasTheCriteriaOfCheckPerf) {
  const auto& preset = *find_preset("s");
  RunResult good;
  good.measured = 60s;
  good.succeeded = 8'990;
  for (int i = 0; i < 8'990; ++i) good.latency.record(5 * test::kMs);
  EXPECT_TRUE(check_preset(good, preset).passed);
  auto failing = good;
  failing.failed = 1;
  EXPECT_FALSE(check_preset(failing, preset).passed);
  auto slow = good;
  slow.succeeded = 8'100;
  EXPECT_FALSE(check_preset(slow, preset).passed) << "the rate must be above 90 %";
  auto outlier = good;
  outlier.latency.record(501 * test::kMs);
  EXPECT_FALSE(check_preset(outlier, preset).passed);
  auto scattered = good;
  scattered.latency.record(480 * test::kMs, 8'990);
  EXPECT_FALSE(check_preset(scattered, preset).passed);
  auto ended = good;
  ended.end = RunResult::End::kStopped;
  EXPECT_FALSE(check_preset(ended, preset).passed);
}

}  // namespace
}  // namespace etcdmon::bench::report

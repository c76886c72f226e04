#include "benchmarks/records.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bench/report/formats.hpp"
#include "bench/report/testing/records.hpp"

namespace etcdmon::benchmarks {
namespace {

using namespace std::chrono_literals;
using State = BenchmarkRun::State;
using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr WallTime kBenchmarkBegan{1'760'000'000s};

BenchmarkRun finished_benchmark() {
  return {.id = "7",
          .parameters = {.cluster = "prod",
                         .workload = "mixed",
                         .flags = {{"duration", "60s"}, {"warm-up", "5s"}},
                         .scheduled = true},
          .state = State::kFinished,
          .started = kBenchmarkBegan,
          .ended = kBenchmarkBegan + 65s,
          .exit_code = 0,
          .progress = R"({"phase":"measuring"})",
          .result = bench::report::json(bench::report::test::example_record()),
          .verdict = "worse",
          .comparison = R"({"verdict":"worse"})"};
}

TEST(BenchmarkRecords, RoundTrip) {
  const auto event = to_event(finished_benchmark());
  EXPECT_EQ(event.at, kBenchmarkBegan + 65s);
  EXPECT_EQ(event.type, "benchmark_ended");
  EXPECT_EQ(event.cluster, "prod");
  EXPECT_EQ(event.subject, "mixed");
  EXPECT_THAT(event.text, AllOf(StartsWith("benchmark finished: 39 operations per second, P99 6"),
                                EndsWith(" ms; worse than before")));
  EXPECT_THAT(event.detail, Not(HasSubstr("\n"))) << "stored as one line";

  const auto run = parse_benchmark(event);
  ASSERT_TRUE(run) << run.error().message;
  EXPECT_EQ(to_event(*run), event);
  EXPECT_EQ(run->parameters.flags, finished_benchmark().parameters.flags);
  EXPECT_EQ(run->progress, "");
  const auto past = to_past_run(*run);
  ASSERT_TRUE(past);
  EXPECT_EQ(past->began, kBenchmarkBegan);
  EXPECT_EQ(past->run.workload, "mixed");
  EXPECT_EQ(past->run.rates.size(), 3U);
}

TEST(BenchmarkRecords, FailedRun) {
  auto run = finished_benchmark();
  run.state = State::kFailed;
  run.result = run.verdict = run.comparison = "";
  run.error = "the cluster is not fit for load\nmore";
  const auto event = to_event(run);
  EXPECT_EQ(event.severity, model::Severity::kWarning);
  EXPECT_EQ(event.text, "benchmark failed: the cluster is not fit for load");
  ASSERT_TRUE(parse_benchmark(event));
  EXPECT_FALSE(to_past_run(*parse_benchmark(event)));
}

TEST(BenchmarkRecords, InvalidDocumentsAreErrors) {
  for (const auto* detail : {"", "[]", "{}", R"({"id":"7","scheduled":true,"settings":{}})"})
    EXPECT_FALSE(parse_benchmark({.detail = detail})) << detail;
}

}  // namespace
}  // namespace etcdmon::benchmarks

#include "bench/load/counters.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::Field;
using testing::SizeIs;

constexpr OperationKind kKinds[] = {{"read"}, {"put", false}};

TEST(RunTotals, MergesTheSecondsOfAllWorkers) {
  RunTotals totals(kKinds, 2);
  WorkerCounters first(2);
  WorkerCounters second(2);
  first.succeed(0, 1ms);
  first.succeed(1, 50ms);
  first.fail(0, ErrorCode::kUnavailable, "gone");
  second.succeed(0, 3ms);
  totals.add(0, 1s, first);
  EXPECT_EQ(totals.current().seconds, 0U);  // the other worker has not added it yet
  totals.add(0, 1s, second);
  EXPECT_EQ(totals.current().seconds, 1U);
  EXPECT_EQ(totals.current().rate, 2);

  second.fail(0, ErrorCode::kUnavailable, "later");
  second.backlog = 7;
  totals.add(1, 500ms, second);
  totals.finish_worker(1);
  totals.finish_worker(2);

  RunResult result;
  totals.move_to(result);
  EXPECT_EQ(result.succeeded, 2U);
  EXPECT_EQ(result.failed, 2U);
  EXPECT_EQ(result.latency.count(), 2U);
  EXPECT_EQ(result.latency.max(), 3'000'000U);
  EXPECT_THAT(result.operations, ElementsAre(Field(&OperationResult::succeeded, 2),
                                             Field(&OperationResult::succeeded, 1)));
  ASSERT_THAT(result.errors, SizeIs(1));
  EXPECT_EQ(result.errors.begin()->second.count, 2U);
  EXPECT_EQ(result.errors.begin()->second.example, "gone");
  ASSERT_THAT(result.seconds, SizeIs(2));
  EXPECT_EQ(result.seconds[0].failed, 1U);
  EXPECT_EQ(result.seconds[1].at, 1s);
  EXPECT_EQ(result.seconds[1].length, 500ms);
  EXPECT_EQ(result.client.backlog_max, 7U);
}

TEST(RunTotals, WarmUpIsCurrentButNotInTheResult) {
  RunTotals totals(kKinds, 1);
  WorkerCounters counters(2);
  counters.warm_up.record(7'000'000, 5);
  totals.add(-1, 1s, counters);
  EXPECT_EQ(totals.current().seconds, 1U);
  EXPECT_EQ(totals.current().rate, 5);
  EXPECT_EQ(totals.current().p99, 7'000'000U);
  counters.succeed(0, 1ms);
  totals.add(0, 1s, counters);
  EXPECT_EQ(totals.current().seconds, 2U);
  EXPECT_EQ(totals.current().p99, 1'000'000U);
  totals.finish_worker(1);
  RunResult result;
  totals.move_to(result);
  EXPECT_EQ(result.succeeded, 1U);
  EXPECT_THAT(result.seconds, SizeIs(1));
}

TEST(RunTotals, DoesNotWaitForFinishedWorkers) {
  RunTotals totals(kKinds, 2);
  WorkerCounters counters(2);
  counters.succeed(0, 1ms);
  totals.finish_worker(0);
  totals.add(0, 1s, counters);
  EXPECT_EQ(totals.current().seconds, 1U);
}

TEST(RunTotals, MergesTheLastSecond) {
  RunTotals totals(kKinds, 2);
  WorkerCounters counters(2);
  for (const auto length : {400ms, 600ms}) {
    counters.succeed(0, 1ms);
    totals.add(0, length, counters);
    totals.finish_worker(1);
  }
  RunResult result;
  totals.move_to(result);
  ASSERT_THAT(result.seconds, SizeIs(1));
  EXPECT_EQ(result.seconds[0].succeeded, 2U);
  EXPECT_EQ(result.seconds[0].length, 600ms);
}

TEST(RunTotals, ClearsTheCountersOfTheWorker) {
  RunTotals totals(kKinds, 1);
  WorkerCounters counters(2);
  for (int second = 0; second < 3; ++second) {
    counters.succeed(0, 1ms);
    counters.fail(0, ErrorCode::kAborted, "x");
    totals.add(second, 1s, counters);
  }
  totals.finish_worker(3);
  RunResult result;
  totals.move_to(result);
  EXPECT_EQ(result.succeeded, 3U);
  EXPECT_EQ(result.failed, 3U);
  EXPECT_EQ(result.latency.count(), 3U);
}

}  // namespace
}  // namespace etcdmon::bench

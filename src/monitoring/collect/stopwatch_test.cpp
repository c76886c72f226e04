#include "collect/stopwatch.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

struct Busy {
  Duration from;
  Duration to;
};

// A request with a timeout of 900 ms is sent at 0, and the loop handles its end at `end`.
TimedRequest time_request(const std::vector<Busy>& busy, Duration end, std::optional<Cause> failure,
                          Duration slack = 0s) {
  const SteadyTime sent(100s);
  const auto delay = std::make_shared<OwnDelay>();
  delay->start(sent);
  const Stopwatch stopwatch(delay, sent, 900ms, slack);
  while (true) {
    auto beat = delay->next_beat();
    for (const auto& [from, to] : busy) {
      if (beat >= sent + from && beat < sent + to) beat = sent + to;
    }
    if (beat >= sent + end) break;
    delay->beat(beat, true);
  }
  std::optional<Error> error;
  if (failure) error = Error{ErrorCode::kUnavailable, "failed", *failure};
  return stopwatch.stop(error, sent + end);
}

// The loop is always busy, and comes round every `cycle`.
std::vector<Busy> saturated(Duration cycle) {
  std::vector<Busy> busy;
  for (int i = 0; i < 100; ++i) busy.push_back({i * cycle + 1ms, (i + 1) * cycle});
  return busy;
}

TEST(Stopwatch, LeavesOutTheTimeInsideTheMonitor) {
  const struct {
    const char* name;
    std::vector<Busy> busy;
    Duration end;
    Duration latency;
    bool is_measured;
  } table[] = {
      {"a fast member", {}, 2ms, 2ms, true},
      {"a slow member", {}, 305ms, 305ms, true},
      {"the answer waits for a CPU limit", {{1ms, 95ms}}, 95ms, 10ms, false},
      {"a beat comes before the answer is read", {{1ms, 95ms}}, 96ms, 10ms, false},
      {"the monitor is busy while the member works", {{100ms, 200ms}}, 305ms, 305ms, true},
      {"the request of a slow member waits", {{0ms, 50ms}}, 355ms, 305ms, true},
      {"the answer of a slow member waits", {{305ms, 400ms}}, 400ms, 300ms, true},
      {"a saturated loop and a fast member", saturated(60ms), 300ms, 10ms, false},
      {"a saturated loop and a slow member", saturated(60ms), 1500ms, 960ms, true},
  };
  for (const auto& row : table) {
    const auto timed = time_request(row.busy, row.end, std::nullopt);
    EXPECT_EQ(timed.outcome.rtt(), row.latency) << row.name;
    EXPECT_EQ(timed.is_measured, row.is_measured) << row.name;
    EXPECT_FALSE(timed.is_void) << row.name;
  }
}

TEST(Stopwatch, ATimeoutCountsOnlyIfTheMemberHadItsTime) {
  const struct {
    const char* name;
    std::vector<Busy> busy;
    Duration slack;
    Duration end;
    bool is_void;
  } table[] = {
      {"on time", {}, 0s, 900ms, false},
      {"a little late", {{850ms, 1000ms}}, 0s, 1000ms, false},
      {"suspended", {{1ms, 5s}}, 0s, 5s, true},
      {"suspended after the member had its time", {{890ms, 5s}}, 0s, 5s, false},
      {"saturated", saturated(100ms), 0s, 900ms, true},
      {"saturated, with slack", saturated(100ms), 800ms, 1700ms, false},
  };
  for (const auto& row : table)
    EXPECT_EQ(time_request(row.busy, row.end, Cause::kTimeout, row.slack).is_void, row.is_void)
        << row.name;
}

TEST(Stopwatch, ALostConnectionKeepsItsTime) {
  const auto timed = time_request({{1ms, 500ms}}, 500ms, Cause::kReset);
  EXPECT_EQ(timed.outcome.rtt(), 500ms);
  EXPECT_FALSE(timed.is_void);
}

}  // namespace
}  // namespace etcdmon::collect

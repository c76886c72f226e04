#include "store/history/history_recorder.hpp"

#include <gtest/gtest.h>

#include "async/testing/run.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;

class DiscardingBackend final : public HistoryBackend {
 public:
  Result<void> write(std::span<const MetricsRow> /*rows*/) override { return {}; }
  Result<MetricsResult> query(const MetricsQuery& /*range*/) override { return MetricsResult{}; }
  Result<void> write_events(std::span<const EventLogEntry> /*events*/) override { return {}; }
  Result<std::vector<EventLogEntry>> events(const EventQuery& /*query*/) override {
    return std::vector<EventLogEntry>();
  }
  Result<bool> maintain(WallTime /*now*/, const HistoryRetention& /*retention*/) override {
    return false;
  }
  HistoryStatus status() const override { return {}; }
};

Task<bool> close(HistoryRecorder& recorder) {
  co_await recorder.stop(std::chrono::steady_clock::now() + 10s);
  co_return true;
}

TEST(HistoryRecorder, RecordsMetricsInTheIntervalOfTheSettings) {
  Loop loop;
  HistoryRecorder recorder(std::make_shared<DiscardingBackend>(), {}, 1min, loop.get_executor(),
                           Logger{});
  const auto start = SystemClock{}.now();
  // Passes a view every ten seconds. Returns the number of rows so far.
  const auto record = [&](std::chrono::seconds from, std::chrono::seconds to) {
    model::ClusterView view;
    view.cluster = "prod";
    for (auto at = from; at < to; at += 10s) {
      view.observation.at = {.steady = start.steady + at, .wall = start.wall + at};
      recorder.record(view);
    }
    return recorder.log().health().waiting;
  };
  const auto before = record(0s, 2min);
  EXPECT_LE(before, 3U);
  recorder.reload({}, 10s);
  EXPECT_EQ(record(2min, 3min) - before, 6U);
  async::test::run(loop, close(recorder));
}

TEST(HistoryRecorder, KeepsMetricsWithoutADirectoryUnlessHistoryIsDisabled) {
  for (const bool enabled : {true, false}) {
    Loop loop;
    StorageSettings settings;
    settings.history.enabled = enabled;
    const auto recorder = *HistoryRecorder::open(settings, "", 10s, loop.get_executor(), Logger{});
    EXPECT_EQ(recorder->keeps_metrics(), enabled);
    EXPECT_FALSE(recorder->is_persistent());
    async::test::run(loop, close(*recorder));
  }
}

}  // namespace
}  // namespace etcdmon::store

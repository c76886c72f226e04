#include "store/history/history_store.hpp"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <mutex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/task_scope.hpp"
#include "net/testing/loop.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

// Fails `failures` times, then stores the rows.
class FakeBackend final : public HistoryBackend {
 public:
  explicit FakeBackend(int failures) : failures_(failures) {}

  Result<void> write(std::span<const MetricsRow> rows) override {
    if (hangs_until_stopped) stopped_waiting_.wait(false);
    const std::lock_guard lock(mutex_);
    if (failures_ > 0) {
      --failures_;
      return Error{ErrorCode::kUnavailable, failures_ > 1 ? first_reason : "unavailable"};
    }
    for (const auto& row : rows) names_.push_back(row.member_name);
    return {};
  }
  Result<MetricsResult> query(const MetricsQuery& range) override {
    return MetricsResult{.step = range.step};
  }
  Result<bool> maintain(WallTime /*now*/, const HistoryRetention& retention) override {
    raw_hours_ = retention.raw.count();
    ++maintained_;
    return false;
  }
  Result<void> write_events(std::span<const EventLogEntry> events) override {
    const std::lock_guard lock(mutex_);
    if (stores_events) std::ranges::copy(events, std::back_inserter(events_));
    return {};
  }
  Result<std::vector<EventLogEntry>> events(const EventQuery& query) override {
    const std::lock_guard lock(mutex_);
    if (failures_ > 0) return Error{ErrorCode::kUnavailable, "unavailable"};
    std::vector<EventLogEntry> found;
    for (const auto& event : events_) {
      if (matches(query, event)) found.push_back(event);
    }
    return found;
  }
  HistoryStatus status() const override { return {}; }
  void stop_waiting() override {
    stopped_waiting_ = true;
    stopped_waiting_.notify_all();
  }

  bool hangs_until_stopped = false;
  std::atomic<bool> stores_events = true;    ///< false: another monitor has stored them
  std::string first_reason = "unavailable";  ///< of all failures but the last two

  std::vector<std::string> names() const {
    const std::lock_guard lock(mutex_);
    return names_;
  }
  int maintained() const { return maintained_; }
  /// Retention of raw values in the last maintain().
  std::int64_t raw_hours() const { return raw_hours_; }
  /// While the lock is held, all calls hang.
  std::unique_lock<std::mutex> hang() const { return std::unique_lock(mutex_); }

 private:
  mutable std::mutex mutex_;
  int failures_;
  std::vector<std::string> names_;
  std::vector<EventLogEntry> events_;
  std::atomic<int> maintained_ = 0;
  std::atomic<std::int64_t> raw_hours_ = 0;
  std::atomic<bool> stopped_waiting_ = false;
};

class HistoryLogTest : public testing::Test {
 protected:
  static MetricsRow row(std::string name) {
    return {.cluster = "c", .member = MemberId{1}, .member_name = std::move(name), .at = {}};
  }
  static HistoryStore::Options quick() {
    return {.flush_every = 1ms,
            .retry_after = 1ms,
            .maintain_every = 1ms,
            .max_waiting_rows = 3,
            .max_waiting_events = 3};
  }
  template <class T>
  T run(Task<T> task) {
    return net::test::run(loop_, std::move(task));
  }
  static Deadline soon() { return std::chrono::steady_clock::now() + 10s; }

  Loop loop_{1};
  Logger logger_{};
};

TEST_F(HistoryLogTest, CloseWritesWaitingRows) {
  const auto backend = std::make_shared<FakeBackend>(0);
  HistoryStore log(backend, quick(), logger_);
  log.record(row("a"));
  log.record(row("b"));
  EXPECT_EQ(log.health().waiting, 2U);
  EXPECT_TRUE(run(log.close(soon())));
  EXPECT_THAT(backend->names(), ElementsAre("a", "b"));
  EXPECT_EQ(log.health().written, 2U);
}

TEST_F(HistoryLogTest, DropsTheOldestRowsWhenTooManyWait) {
  const auto backend = std::make_shared<FakeBackend>(0);
  HistoryStore log(backend, quick(), logger_);
  for (const auto* name : {"a", "b", "c", "d", "e"}) log.record(row(name));
  EXPECT_EQ(log.health().dropped, 2U);
  EXPECT_TRUE(run(log.close(soon())));
  EXPECT_THAT(backend->names(), ElementsAre("c", "d", "e"));
}

Task<bool> wait_until_maintained(HistoryStore& log, const FakeBackend& backend,
                                 async::TaskScope& scope) {
  scope.spawn("history", log.run());
  const auto settled = [&] {
    const auto health = log.health();
    return health.written > 0 && backend.maintained() > 0 && !health.failing_since;
  };
  while (!settled()) co_await async::yield();
  co_await scope.close();
  co_return true;
}

TEST_F(HistoryLogTest, RetriesInTheSameOrder) {
  const auto backend = std::make_shared<FakeBackend>(3);
  HistoryStore log(backend, quick(), logger_);
  log.record(row("a"));
  log.record(row("b"));
  async::TaskScope scope(loop_.get_executor(), logger_);
  EXPECT_TRUE(run(wait_until_maintained(log, *backend, scope)));
  EXPECT_THAT(backend->names(), ElementsAre("a", "b"));
  EXPECT_EQ(log.health().last_error, "");
  EXPECT_TRUE(run(log.close(soon())));
}

// Collects the reasons of errors.
class Reasons final : public log::Sink {
 public:
  void write(log::Level level, std::string_view /*message*/, const std::vector<log::Field>&,
             std::initializer_list<log::Field> fields) override {
    if (level != log::Level::kError) return;
    for (const auto& field : fields) all.push_back(std::get<std::string>(field.value));
  }
  bool enabled(log::Level /*level*/) const override { return true; }
  void set_level(log::Level /*level*/) override {}
  void flush() override {}

  std::vector<std::string> all;
};

TEST_F(HistoryLogTest, EachReasonOfAnOutageIsLoggedOnce) {
  const auto backend = std::make_shared<FakeBackend>(6);
  backend->first_reason = "the connection was closed";
  const auto reasons = std::make_shared<Reasons>();
  HistoryStore log(backend, quick(), Logger(reasons));
  log.record(row("a"));
  async::TaskScope scope(loop_.get_executor(), logger_);
  EXPECT_TRUE(run(wait_until_maintained(log, *backend, scope)));
  EXPECT_THAT(reasons->all, ElementsAre("the connection was closed", "unavailable"));
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, DataIsKeptLongerAfterAJumpOfTheClock) {
  const auto backend = std::make_shared<FakeBackend>(0);
  HistoryStore log(backend, quick(), logger_);
  log.extend_retention([] { return 100h + 59min; });
  log.record(row("a"));
  async::TaskScope scope(loop_.get_executor(), logger_);
  EXPECT_TRUE(run(wait_until_maintained(log, *backend, scope)));
  EXPECT_EQ(backend->raw_hours(), 148);
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, CloseEndsWhenNothingCanBeWritten) {
  const auto backend = std::make_shared<FakeBackend>(1'000);
  HistoryStore log(backend, quick(), logger_);
  log.record(row("a"));
  EXPECT_TRUE(run(log.close(soon()))) << "the thread has ended";
  EXPECT_EQ(log.health().waiting, 1U);
}

TEST_F(HistoryLogTest, CloseDoesNotWaitForABackendThatHangs) {
  const auto backend = std::make_shared<FakeBackend>(0);
  HistoryStore log(backend, quick(), logger_);
  log.record(row("a"));
  const auto hung = backend->hang();
  // Long enough for the thread to start.
  EXPECT_FALSE(run(log.close(std::chrono::steady_clock::now() + 200ms)));
  EXPECT_EQ(log.health().waiting, 1U);
}

Task<bool> wait_for_end_of_hang(HistoryStore& log, FakeBackend& backend, async::TaskScope& scope) {
  scope.spawn("history", log.run());
  while (!log.health().failing_since) {
    log.report_hang();
    co_await async::yield();
  }
  EXPECT_EQ(log.health().last_error, "no response");
  backend.stop_waiting();
  while (log.health().failing_since) co_await async::yield();
  co_await scope.close();
  co_return true;
}

TEST_F(HistoryLogTest, ABackendThatHangsIsReportedAsFailing) {
  const auto backend = std::make_shared<FakeBackend>(0);
  backend->hangs_until_stopped = true;
  auto options = quick();
  options.hangs_after = 1ms;
  HistoryStore log(backend, options, logger_);
  log.record(row("a"));
  async::TaskScope scope(loop_.get_executor(), logger_);
  EXPECT_TRUE(run(wait_for_end_of_hang(log, *backend, scope)));
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, CloseLosesNothingWhenADatabaseHangs) {
  const auto backend = std::make_shared<FakeBackend>(0);
  backend->hangs_until_stopped = true;
  HistoryStore log(backend, quick(), logger_);
  log.record(row("a"));
  EXPECT_TRUE(run(log.close(std::chrono::steady_clock::now() + 1s)));
  EXPECT_THAT(backend->names(), testing::Contains("a"));
  EXPECT_EQ(log.health().waiting, 0U);
}

TEST_F(HistoryLogTest, QueriesAreAnswered) {
  HistoryStore log(std::make_shared<FakeBackend>(0), quick(), logger_);
  const auto answer = run(log.query({.cluster = "c", .from = {}, .to = {}, .step = 7s}));
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->step, 7s);
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, QueriesFailWithoutABackend) {
  HistoryStore log(nullptr, quick(), logger_);
  const auto answer = run(log.query({.cluster = "c", .from = {}, .to = {}, .step = 7s}));
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::kFailedPrecondition);
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, EventsAreFoundAtOnceAndOnlyOnce) {
  const auto backend = std::make_shared<FakeBackend>(0);
  HistoryStore log(backend, quick(), logger_);
  const WallTime noon(1'760'000'000s);
  for (const auto* type : {"a", "b", "c"}) log.record(EventLogEntry{.at = noon, .type = type});
  const auto types = [&](const EventQuery& query) {
    std::vector<std::string> all;
    for (const auto& event : run(log.events(query)).events) all.push_back(event.type);
    std::ranges::sort(all);
    return all;
  };
  EXPECT_THAT(types({}), ElementsAre("a", "b", "c")) << "not written yet";
  ASSERT_TRUE(backend->write_events(std::vector{run(log.events({})).events.front()}));
  EXPECT_THAT(types({}), ElementsAre("a", "b", "c")) << "partly written";
  EXPECT_THAT(types({.types = {"b"}}), ElementsAre("b"));
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, AnEventOfSeveralMonitorsIsFoundOnce) {
  const auto backend = std::make_shared<FakeBackend>(0);
  const EventLogEntry other{.id = 1, .type = "of another monitor"};
  ASSERT_TRUE(backend->write_events(std::vector{other}));
  backend->stores_events = false;
  HistoryStore log(backend, quick(), logger_);
  log.record(EventLogEntry{.at = WallTime(1h), .type = "own"});
  EXPECT_EQ(run(log.events({})).events.size(), 2U) << "not written yet";
  async::TaskScope scope(loop_.get_executor(), logger_);
  EXPECT_TRUE(run(wait_until_maintained(log, *backend, scope)));
  EXPECT_THAT(run(log.events({})).events, ElementsAre(other));
  EXPECT_TRUE(run(log.close(soon())));
}

TEST_F(HistoryLogTest, LastEventsAreFoundWhileTheBackendIsUnavailable) {
  HistoryStore log(std::make_shared<FakeBackend>(1), quick(), logger_);
  log.record(EventLogEntry{.at = WallTime(1h), .type = "a"});
  const auto page = run(log.events({}));
  EXPECT_EQ(page.events.size(), 1U);
  EXPECT_FALSE(page.missing.empty());
  EXPECT_TRUE(run(log.close(soon())));
}

}  // namespace
}  // namespace etcdmon::store

#include "store/history/event_journal.hpp"

#include <algorithm>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

// Keeps what it gets until the end of the test.
struct StoredEvents final : HistoryBackend {
  std::vector<EventLogEntry> stored;

  Result<void> write(std::span<const MetricsRow>) override { return {}; }
  Result<MetricsResult> query(const MetricsQuery&) override {
    return Error{ErrorCode::kUnavailable, "connection to server at \"10.0.0.7\" failed"};
  }
  Result<bool> maintain(WallTime, const HistoryRetention&) override { return false; }
  Result<void> write_events(std::span<const EventLogEntry> events) override {
    stored.insert(stored.end(), events.begin(), events.end());
    return {};
  }
  Result<std::vector<EventLogEntry>> events(const EventQuery&) override {
    return Error{ErrorCode::kUnavailable, "connection to server at \"10.0.0.7\" failed"};
  }
  HistoryStatus status() const override { return {}; }
};

struct EventJournalTest : testing::Test {
  template <class T>
  T run(Task<T> task) {
    return async::test::run(loop, std::move(task));
  }
  std::size_t kept() { return state->load(Kind::kEvent)->size(); }

  Loop loop{1};
  std::unique_ptr<StateStore> state = StateStore::open({.path = ":memory:"}).value();
  EventJournal::Save save = [this](const Change& change) { ASSERT_TRUE(state->save(change)); };
  EventLogEntry alert{.at = WallTime(1'760'000'000s),
                      .type = "alert_firing",
                      .severity = model::Severity::kCritical,
                      .cluster = "prod",
                      .member = MemberId{7},
                      .subject = "NoLeader",
                      .text = "prod has no leader \"now\"",
                      .detail = R"({"alert_id":"0a"})"};
};

TEST_F(EventJournalTest, AnEventSavedBeforeACrashIsInTheLogAfterIt) {
  {
    HistoryStore log(std::make_shared<StoredEvents>(), {}, {});
    EventJournal journal(log, true, save);
    Change change;
    journal.record(alert, change);
    save(std::move(change));
  }
  EXPECT_EQ(kept(), 1U);
  const auto backend = std::make_shared<StoredEvents>();
  HistoryStore log(backend, {}, {});
  EventJournal journal(log, true, save);
  ASSERT_TRUE(journal.restore(*state));
  EXPECT_TRUE(run(log.close(std::chrono::steady_clock::now() + 5s)));
  ASSERT_EQ(backend->stored.size(), 1U);
  alert.id = backend->stored.front().id;
  EXPECT_EQ(backend->stored.front(), alert);
  EXPECT_EQ(kept(), 0U) << "it is stored";
}

TEST_F(EventJournalTest, WithoutABackendNothingIsKept) {
  HistoryStore log(nullptr, {}, {});
  EventJournal journal(log, false, save);
  Change change;
  journal.record(alert, change);
  EXPECT_TRUE(change.empty());
  EXPECT_EQ(run(log.events({})).events.size(), 1U);
}

TEST_F(EventJournalTest, ErrorsDoNotNameTheServerOfTheDatabase) {
  HistoryStore log(std::make_shared<StoredEvents>(), {}, {});
  const auto values = run(log.query({}));
  EXPECT_EQ(values.error().code, ErrorCode::kUnavailable);
  for (const auto& text : {values.error().message, run(log.events({})).missing}) {
    EXPECT_THAT(text, testing::HasSubstr("cannot be read now"));
    EXPECT_THAT(text, testing::Not(testing::HasSubstr("10.0.0.7")));
  }
  EXPECT_TRUE(run(log.close(std::chrono::steady_clock::now() + 5s)));
}

}  // namespace
}  // namespace etcdmon::store

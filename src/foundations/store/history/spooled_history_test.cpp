#include "store/history/spooled_history.hpp"

#include "store/detail/sqlite_tables.hpp"
#include "store/history/block_history.hpp"
#include "store/history/sqlite_history.hpp"
#include "store/testing/event_contract.hpp"

namespace etcdmon::store::contract {
namespace {

// A server that can be unavailable, and refuses rows of the member "bad".
class FakeServer final : public HistoryBackend {
 public:
  Result<void> write(std::span<const MetricsRow> rows) override {
    if (unavailable) return no_connection();
    if (std::ranges::any_of(rows, [](const auto& row) { return row.member_name == "bad"; }))
      return Error{ErrorCode::kInvalidArgument, "no such text"};
    return stored_->write(rows);
  }
  Result<MetricsResult> query(const MetricsQuery& range) override {
    return unavailable ? Result<MetricsResult>(no_connection()) : stored_->query(range);
  }
  Result<void> write_events(std::span<const EventLogEntry> events) override {
    return unavailable ? Result<void>(no_connection()) : stored_->write_events(events);
  }
  Result<std::vector<EventLogEntry>> events(const EventQuery& query) override {
    return unavailable ? Result<std::vector<EventLogEntry>>(no_connection())
                       : stored_->events(query);
  }
  Result<bool> maintain(WallTime now, const HistoryRetention& retention) override {
    return unavailable ? Result<bool>(no_connection()) : stored_->maintain(now, retention);
  }
  HistoryStatus status() const override { return stored_->status(); }

  bool unavailable = false;

 private:
  static Error no_connection() { return {ErrorCode::kUnavailable, "no connection"}; }

  std::unique_ptr<HistoryBackend> stored_ = *open_sqlite_history(":memory:");
};

std::unique_ptr<HistoryBackend> spooled(std::unique_ptr<HistoryBackend> remote,
                                        std::uint64_t max_bytes = 1U << 30U) {
  return *SpooledHistory::open(std::move(remote),
                               {.path = ":memory:", .max_bytes = max_bytes, .retry_after = 0ms});
}

INSTANTIATE_TEST_SUITE_P(
    Backends, HistoryContract,
    testing::Values(NamedHistory{"Sqlite", [] { return *open_sqlite_history(":memory:"); }},
                    NamedHistory{"Spooled",
                                 [] { return spooled(std::make_unique<FakeServer>()); }}),
    [](const auto& tested) { return tested.param.name; });

TEST(BlockHistoryTest, DamagedBlocksDoNotAffectOthers) {
  auto opened = *detail::SqliteTables::open(":memory:");
  auto& tables = *opened;
  BlockHistory history(std::move(opened));
  const auto write = [&](std::chrono::hours at) {
    std::vector<MetricsRow> rows(1);
    rows[0] = {.cluster = "prod", .member = kFirst, .member_name = "m1", .at = kDayBegin + at};
    rows[0].values.set(Metric::kDbSize, 7);
    ASSERT_TRUE(history.write(rows));
  };
  const auto day = to_ms(kDayBegin);
  const detail::StoredBlock damaged{.times = {0xff}, .chunks = {}};
  write(0h);
  write(24h);
  ASSERT_FALSE(*history.maintain(kDayBegin + 26h, {}));
  ASSERT_TRUE(tables.put_block({1, HistoryResolution::kMinute, day}, damaged));
  // The minutes are calculated again from the raw values.
  write(5h);
  ASSERT_FALSE(*history.maintain(kDayBegin + 26h, {}));
  const auto answer = history.query(
      {.cluster = "prod", .metric = Metric::kDbSize, .from = kDayBegin, .to = kDayBegin + 24h});
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_THAT(answer->series[0].points, SizeIs(2));
  // The rows of an hour whose block is damaged stay open. This is one error.
  ASSERT_TRUE(tables.put_block({1, HistoryResolution::kRaw, day + 6L * 3'600'000}, damaged));
  write(6h);
  EXPECT_EQ(history.maintain(kDayBegin + 26h, {}).error().code, ErrorCode::kDataLoss);
  ASSERT_FALSE(*history.maintain(kDayBegin + 26h, {}));
  EXPECT_THAT(*tables.open_hours(day + 50L * 3'600'000), SizeIs(1));
}

TEST(BlockHistoryTest, ADamagedHourDoesNotAffectItsDay) {
  auto opened = *detail::SqliteTables::open(":memory:");
  auto& tables = *opened;
  BlockHistory history(std::move(opened));
  std::vector<MetricsRow> rows;
  for (const auto at : {0h, 5h, 9h, 10h}) {
    rows.push_back(
        {.cluster = "prod", .member = kFirst, .member_name = "m1", .at = kDayBegin + at});
    rows.back().values.set(Metric::kDbSize, 7);
  }
  ASSERT_TRUE(history.write(rows));
  ASSERT_FALSE(*history.maintain(kDayBegin + 11h, {}));
  // One in the middle, and the last one.
  for (const auto at : {5h, 10h}) {
    ASSERT_TRUE(tables.put_block({1, HistoryResolution::kRaw, to_ms(kDayBegin + at)},
                                 {.times = {0xff}, .chunks = {}}));
  }
  const auto expect_other_hours = [&](std::chrono::milliseconds step) {
    const auto answer = history.query({.cluster = "prod",
                                       .metric = Metric::kDbSize,
                                       .from = kDayBegin,
                                       .to = kDayBegin + 24h,
                                       .step = step});
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_THAT(answer->series[0].points, SizeIs(2));
  };
  expect_other_hours(90s);
  ASSERT_FALSE(*history.maintain(kDayBegin + 26h, {}));
  for (const auto step : {90s, 600s, 3'600s}) expect_other_hours(step);
}

// In schema version 3, the hours of an unfinished day are marked as rolled up, but its minutes are
// not.
TEST(BlockHistoryTest, AnUnfinishedDayOfAnOlderVersionIsRolledUp) {
  auto database = *detail::Database::open(":memory:");
  ASSERT_TRUE(detail::migrate(database, detail::history_steps().first(3)));
  ASSERT_TRUE(
      database.run("INSERT INTO block VALUES(1, 0, 86400000, x'00', 1), (1, 0, 90000000, x'00', 1),"
                   "(1, 0, 0, x'00', 1), (1, 1, 86400000, x'00', 0), (1, 1, 0, x'00', 1)"));
  ASSERT_TRUE(detail::migrate(database, detail::history_steps()));
  auto left = database.query(
      "SELECT count(*), min(first), min(level), max(level) FROM block WHERE rolled=0");
  ASSERT_TRUE(*left.step());
  EXPECT_EQ(left.number(0), 2);
  EXPECT_EQ(left.number(1), 86'400'000);
  EXPECT_EQ(left.number(3), 0);
}

class SpooledHistoryTest : public testing::Test {
 protected:
  void make(std::uint64_t max_bytes = 1U << 30U) {
    auto remote = std::make_unique<FakeServer>();
    remote_ = remote.get();
    history_ = spooled(std::move(remote), max_bytes);
  }
  // One value every ten seconds.
  void write_hour(int hour, const std::string& name = "m1") {
    std::vector<MetricsRow> rows;
    for (auto at = 0s; at < 1h; at += 10s) {
      rows.push_back({.cluster = "prod",
                      .member = name == "bad" ? kSecond : kFirst,
                      .member_name = name,
                      .at = kDayBegin + std::chrono::hours(hour) + at});
      rows.back().values.set(Metric::kDbSize, hour);
    }
    ASSERT_TRUE(history_->write(rows));
  }
  std::vector<double> stored_hours() {
    std::vector<double> hours;
    const auto answer = history_->query({.cluster = "prod",
                                         .metric = Metric::kDbSize,
                                         .from = kDayBegin,
                                         .to = kDayBegin + 24h,
                                         .step = 1h});
    EXPECT_TRUE(answer);
    if (!answer || answer->series.empty()) return hours;
    for (const auto& point : answer->series[0].points) {
      EXPECT_EQ(point.count, 360U);
      hours.push_back(point.last);
    }
    return hours;
  }

  FakeServer* remote_ = nullptr;
  std::unique_ptr<HistoryBackend> history_;
};

TEST_F(SpooledHistoryTest, RowsAreWrittenLaterAfterTheServerWasUnavailable) {
  make();
  write_hour(0);
  remote_->unavailable = true;
  write_hour(1);
  write_hour(2);
  ASSERT_TRUE(history_->write_events(std::vector{event_at(1h, "a", "prod")}));
  const auto unavailable = history_->status();
  EXPECT_TRUE(unavailable.unavailable_since);
  EXPECT_EQ(unavailable.why, "no connection");
  EXPECT_EQ(unavailable.spooled, 721U);
  EXPECT_FALSE(history_->query({.cluster = "prod", .from = kDayBegin, .to = kDayBegin + 1h}));
  remote_->unavailable = false;
  write_hour(3);
  while (*history_->maintain(kDayBegin + 4h, {})) {
  }
  EXPECT_THAT(stored_hours(), testing::ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(*history_->events({}), SizeIs(1));
  const auto available = history_->status();
  EXPECT_FALSE(available.unavailable_since);
  EXPECT_EQ(available.spooled, 0U);
  EXPECT_EQ(available.spool_dropped, 0U);
}

TEST_F(SpooledHistoryTest, DeletesTheOldestHourWhenTheFileIsFull) {
  make(200'000);
  remote_->unavailable = true;
  for (int hour = 0; hour < 20; ++hour) write_hour(hour);
  const auto full = history_->status();
  EXPECT_GT(full.spool_dropped, 0U);
  EXPECT_EQ(full.spool_dropped + full.spooled, 20U * 360U);
  remote_->unavailable = false;
  while (*history_->maintain(kDayBegin + 24h, {})) {
  }
  const auto hours = stored_hours();
  ASSERT_FALSE(hours.empty());
  EXPECT_EQ(hours.back(), 19);
  EXPECT_EQ(hours.size() * 360, full.spooled);
}

TEST_F(SpooledHistoryTest, RefusedRowsDoNotBlockOthers) {
  make();
  remote_->unavailable = true;
  write_hour(0, "bad");
  write_hour(1, "m1");
  remote_->unavailable = false;
  while (*history_->maintain(kDayBegin + 4h, {})) {
  }
  EXPECT_EQ(history_->status().spooled, 0U);
  EXPECT_EQ(history_->status().spool_dropped, 360U);
  EXPECT_THAT(stored_hours(), testing::ElementsAre(1));
}

}  // namespace
}  // namespace etcdmon::store::contract

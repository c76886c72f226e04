#include "store/history/memory_history.hpp"

#include <cmath>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/history/sqlite_history.hpp"

namespace etcdmon::store {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr WallTime kFirstRow{1'772'409'607s};  // 7 s after midnight

// Writes the rows of a cluster and its members. Member 2 has a slow disk in one minute of seven.
void write_rows(HistoryBackend& history, std::uint64_t members, std::chrono::seconds from,
                std::chrono::seconds to, std::chrono::seconds interval = 10s) {
  for (auto at = from; at < to; at += interval) {
    std::vector<MetricsRow> rows;
    for (std::uint64_t id = 0; id <= members; ++id) {
      MetricsRow row{.cluster = "prod", .member = MemberId{id}, .at = kFirstRow + at};
      const auto time = static_cast<double>(at.count());
      const float up_to = id == 2 && at % 7min < 1min ? 1.024F : 0.002F;
      row.values.set(Metric::kDbSize, time);
      row.values.set(Metric::kWalFsyncP99, up_to);
      if (at % 50s != 0s) row.values.set(Metric::kKeys, 1000 * std::sin(time));
      if (id != 0 && at % 1min == 0s) {
        row.durations = std::make_shared<const model::Durations>(model::Durations{
            {model::Timed::kWalFsync, up_to / 2, 0}, {model::Timed::kWalFsync, up_to, 100}});
      }
      rows.push_back(std::move(row));
    }
    ASSERT_TRUE(history.write(rows));
  }
}

std::vector<MetricsSeries> sizes_in(HistoryBackend& history, std::chrono::seconds from,
                                    std::chrono::seconds to) {
  return history
      .query({.cluster = "prod",
              .metric = Metric::kDbSize,
              .from = kFirstRow + from,
              .to = kFirstRow + to,
              .step = 1s})
      ->series;
}

std::uint64_t count_values(const MetricsSeries& series) {
  std::uint64_t count = 0;
  for (const auto& point : series.points) count += point.count;
  return count;
}

TEST(MemoryHistory, AnswersAsADatabaseDoes) {
  // Blocks end after an hour, or in the middle of a minute because of their size.
  for (const std::size_t max_bytes : {24'000'000U, 600'000U}) {
    const auto memory = make_memory_history({.metrics_bytes = max_bytes});
    const auto database = *open_sqlite_history(":memory:");
    write_rows(*memory, 2, 0s, 70min);
    write_rows(*database, 2, 0s, 70min);
    const MetricsQuery rows[] = {
        {"prod", Metric::kDbSize, kFirstRow, kFirstRow + 2h, 10s},
        {"prod", Metric::kDbSize, kFirstRow + 95s, kFirstRow + 65min, 1s, MemberId{1}},
        {"prod", Metric::kKeys, kFirstRow, kFirstRow + 2h, 90s},
        {"prod", Metric::kUp, kFirstRow, kFirstRow + 2h, 1min},
        {"prod", Metric::kWalFsyncP99, kFirstRow, kFirstRow + 2h, 10s},
        {"prod", Metric::kWalFsyncP99, kFirstRow - 7s, kFirstRow + 2h, 5min},
        {"prod", Metric::kWalFsyncP99, kFirstRow - 7s, kFirstRow + 2h, 1h, MemberId{}},
        {"pro", Metric::kDbSize, kFirstRow, kFirstRow + 2h, 1min},
    };
    for (const auto& row : rows) {
      SCOPED_TRACE(testing::Message() << max_bytes << ", query " << &row - rows);
      const auto found = *memory->query(row);
      const auto expected = *database->query(row);
      EXPECT_EQ(found.step, expected.step);
      ASSERT_EQ(found.series.size(), expected.series.size());
      for (std::size_t i = 0; i < found.series.size(); ++i) {
        EXPECT_EQ(found.series[i].member, expected.series[i].member);
        EXPECT_EQ(found.series[i].points, expected.series[i].points);
      }
    }
  }
}

TEST(MemoryHistory, DeletesTheOldestValuesOfAllMembersAtItsSizeLimit) {
  constexpr std::size_t kLimit = 120'000;
  const auto history = make_memory_history({.metrics_bytes = kLimit});
  EXPECT_EQ(history->status().memory->since, std::nullopt);
  write_rows(*history, 9, 0s, 10s);
  EXPECT_EQ(history->status().memory->since, kFirstRow);
  for (auto at = 10s; at < 30min; at += 10s) {
    write_rows(*history, 8, at, at + 10s);
    ASSERT_LE(history->status().memory->bytes, kLimit);
  }
  const auto since = *history->status().memory->since;
  EXPECT_GT(since, kFirstRow);
  EXPECT_LT(since, kFirstRow + 20min) << "compressed rows take less space";
  const auto all = sizes_in(*history, 0s, 30min);
  ASSERT_THAT(all, SizeIs(9)) << "the removed member is forgotten";
  for (const auto& series : all) {
    EXPECT_LE(series.points.front().at - since, 10s);
    EXPECT_GE(series.points.front().at, since);
    EXPECT_EQ(series.points.back().at, kFirstRow + 30min - 10s);
    EXPECT_EQ(series.points.back().at - series.points.front().at,
              10s * static_cast<int>(series.points.size() - 1));
  }
}

TEST(MemoryHistory, KeepsValuesForTheirRetentionTime) {
  const auto history = make_memory_history({});
  write_rows(*history, 1, 0s, 30h, 10min);
  const auto before = history->status().memory->bytes;
  ASSERT_TRUE(history->maintain(kFirstRow + 30h + 25min, {.raw = 24h}));
  EXPECT_LT(history->status().memory->bytes, before);
  EXPECT_EQ(history->status().memory->since, kFirstRow + 6h + 25min);
  EXPECT_EQ(sizes_in(*history, 0s, 30h)[0].points.front().min, 6.5 * 3'600);
  EXPECT_THAT(sizes_in(*history, 0s, 6h)[0].points, IsEmpty());

  ASSERT_TRUE(history->maintain(kFirstRow + 60h, {.raw = 24h}));
  EXPECT_EQ(history->status().memory->bytes, 0U);
  EXPECT_EQ(history->status().memory->since, std::nullopt);
}

TEST(MemoryHistory, KeepsAllValuesWhenTheClockJumps) {
  const auto history = make_memory_history({});
  const std::chrono::seconds starts[] = {0s, 9'000h, -9'000h, 1h};
  for (const auto start : starts) write_rows(*history, 1, start, start + 2min);
  for (const auto start : starts)
    EXPECT_EQ(count_values(sizes_in(*history, start, start + 2min)[1]), 12U);
}

EventLogEntry event_after(std::chrono::seconds after, const char* type = "a") {
  return {.id = first_event_id(kFirstRow + after),
          .at = kFirstRow + after,
          .type = type,
          .cluster = "prod",
          .detail = R"({"n":[1,2]})"};
}

TEST(MemoryHistory, FindsEventsNewestFirst) {
  const auto history = make_memory_history({});
  const std::vector all = {event_after(0s), event_after(1h, "b"), event_after(2h)};
  ASSERT_TRUE(history->write_events(all));
  const auto bytes = history->status().memory->bytes;
  ASSERT_TRUE(history->write_events(all));
  EXPECT_EQ(history->status().memory->bytes, bytes);
  EXPECT_THAT(*history->events({}), ElementsAre(all[2], all[1], all[0]));
  EXPECT_THAT(*history->events({.types = {"a"}, .limit = 2}), ElementsAre(all[2], all[0]));
  EXPECT_THAT(*history->events({.before = all[2].id, .limit = 1}), ElementsAre(all[1]));
  EXPECT_THAT(*history->events({.from = all[1].at, .to = all[2].at}), ElementsAre(all[1]));
  EXPECT_THAT(*history->events({.clusters = {"test"}}), IsEmpty());
  EXPECT_EQ(history->events({.max_detail = 5})->front().detail, "");
  ASSERT_TRUE(history->maintain(kFirstRow + 3h, {.events = 1h}));
  EXPECT_THAT(*history->events({}), ElementsAre(all[2]));
}

TEST(MemoryHistory, FindsTheEventsOfSomeClusters) {
  const auto history = make_memory_history({});
  std::vector<EventLogEntry> all;
  for (const auto* cluster : {"prod", "test", "", "prod", "test"}) {
    all.push_back(event_after(std::chrono::hours(all.size())));
    all.back().cluster = cluster;
  }
  ASSERT_TRUE(history->write_events(all));
  EXPECT_THAT(*history->events({.clusters = {"prod"}}), ElementsAre(all[3], all[0]));
  EXPECT_THAT(*history->events({.clusters = {"prod", "", "prod"}, .limit = 2}),
              ElementsAre(all[3], all[2]));
  ASSERT_TRUE(history->maintain(kFirstRow + 270min, {.events = 1h}));
  EXPECT_THAT(*history->events({.clusters = {"prod", "test"}}), ElementsAre(all[4]));
}

TEST(MemoryHistory, DeletesTheOldestEventsAtItsSizeLimit) {
  const auto history = make_memory_history({.events_bytes = 10'000});
  std::vector<EventLogEntry> all;
  for (auto after = 0s; after < 100s; ++after) all.push_back(event_after(after));
  all.back().detail.assign(20'000, ' ');
  ASSERT_TRUE(history->write_events(all));
  const auto left = *history->events({});
  EXPECT_LE(history->status().memory->bytes, 10'000U);
  ASSERT_GT(left.size(), 20U) << "one large event does not replace the others";
  EXPECT_LT(left.size(), all.size());
  EXPECT_EQ(left.front().id, all.back().id);
  EXPECT_EQ(history->status().memory->events_since, left.back().at);
}

}  // namespace
}  // namespace etcdmon::store

#include "prefixes/writes/write_log.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing/run.hpp"
#include "prefixes/testing/write_minutes.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;
using test::WriteMinutes;

TEST(WriteTally, KeepsTheLargestByWritesAndByBytes) {
  WriteMinutes minutes(1);
  for (int i = 0; i < 30; ++i) minutes.write(0, 1, 10 + i, fmt::format("/small{}/key", i));
  minutes.write(0, 1, 1, "/large/key", "", 1'000'000);
  const auto& all = minutes.all[0].tally;
  const auto kept = all.largest({});
  EXPECT_EQ(kept.groups.size(), 9U);
  EXPECT_TRUE(kept.groups.at("/large/").keys.contains("key"));
  EXPECT_TRUE(kept.groups.at("/small29/").keys.contains("key"));
  EXPECT_TRUE(kept.groups.at("/small22/").keys.empty());
  EXPECT_EQ(kept.total, all.total);
  EXPECT_EQ(kept.others().writes, 60 * (10 + 31) * 11);
}

TEST(WritePeriods, AreStoredExactlyUnlessTheRecordIsTooLarge) {
  auto storm = WriteMinutes::storm(60);
  storm.all[13].missed_bytes = -500;
  storm.all[13].last_revision = 9'000'000'000;
  storm.all[13].requests = {60, 1'200, -7};
  const auto decoded = decode_periods(encode_periods(storm.all)).value();
  ASSERT_EQ(decoded.size(), 60U);
  EXPECT_EQ(decoded[13].tally.groups, storm.all[13].tally.groups);
  EXPECT_EQ(decoded[13].missed_bytes, -500);
  EXPECT_EQ(decoded[13].last_revision, 9'000'000'000);
  EXPECT_EQ(decoded[13].requests.failed_transactions, -7);

  WriteMinutes hostile(60);
  for (std::size_t i = 0; i < 1'200; ++i) {
    const auto name = fmt::format("{}\n\"{}", i, std::string(500, '\xff'));
    hostile.write(i / 20, i / 20 + 1, 1, fmt::format("/{0}/{0}/{0}", name), name);
  }
  const auto record = encode_periods(hostile.all);
  EXPECT_LE(record.size(), kMaxWriteRecord);
  const auto tally = decode_periods(record).value().at(0).tally;
  EXPECT_EQ(tally.total.writes, 1'200);
  ASSERT_FALSE(tally.groups.empty());
  EXPECT_LE(tally.groups.begin()->first.size(), WriteTally::kMaxNameBytes);
  EXPECT_THAT(tally.groups.begin()->first, testing::Not(testing::HasSubstr("\n")));
  for (const auto* damaged : {"", "[]", R"({"format":1,"periods":[[1]],"names":[]})"})
    EXPECT_FALSE(decode_periods(damaged)) << damaged;
}

TEST(PackedGroups, KeepTheLargestRowsThatFit) {
  WriteMinutes minutes(1);
  for (int i = 0; i < 6; ++i)
    minutes.write(0, 1, 10 + i, fmt::format("/app{}/part/key", i), fmt::format("writer{}", i));
  const auto all = minutes.all[0].tally.largest({});
  const auto names = std::make_shared<std::string>();
  const auto repack = [&](std::size_t max_bytes) {
    WriteTally tally;
    PackedGroups(all, names, max_bytes).add_to(tally);
    return tally.groups;
  };
  const auto few = repack(200);
  EXPECT_LT(few.size(), all.groups.size());
  EXPECT_EQ(few.at("/app5/").writer(), "writer5");
  EXPECT_EQ(repack(10'000), all.groups);
  const auto name_bytes = names->size();
  EXPECT_EQ(repack(10'000), all.groups);
  EXPECT_EQ(names->size(), name_bytes);
  EXPECT_TRUE(repack(0).empty());
}

class WriteLogTest : public testing::Test {
 protected:
  static void add_sample(WriteLog& log, WallMinute minute, bool keeps_keys) {
    const auto estimate = WriteMinutes(1).write(0, 1, 5, "/tokens/secret").all[0].tally;
    log.add({.from = minute, .to = minute + 30s, .minutes = {{minute, 1, 7}}}, {estimate},
            keeps_keys);
  }

  // One run of the monitor, at `minute`.
  Task<> sample_once(WallMinute minute, bool keeps_keys) {
    store::StateWriter writer(loop_.get_executor(), *store_, {}, Logger{});
    writer.start([] {});
    WriteLog log("prod", *store_, writer, memory_, Logger{});
    add_sample(log, minute, keeps_keys);
    log.save(minute);  // too early: it would replace what was saved before
    const auto restored = co_await log.restore(minute);
    EXPECT_TRUE(restored);
    log.save(minute);
    const auto saved = co_await writer.saved(std::chrono::steady_clock::now() + 10s);
    EXPECT_TRUE(saved);
    const auto deleted = co_await delete_expired_writes(*store_, writer, memory_);
    EXPECT_TRUE(deleted);
    co_await writer.flush(std::chrono::steady_clock::now() + 10s);
    auto minutes = co_await log.load(kNow - 40 * 24h, kNow + 1h, 1min);
    minutes_ = *std::move(minutes);
    auto hours = co_await log.load(kNow - 40 * 24h, kNow + 1h, 1h);
    hours_ = *std::move(hours);
    co_await writer.stop(std::chrono::steady_clock::now() + 10s);
  }
  void run_at(WallMinute minute, bool keeps_keys = false) {
    async::test::run(loop_, sample_once(minute, keeps_keys));
  }

  // The retention goes by the clock of the writer.
  static inline const WallMinute kNow =
      std::chrono::floor<std::chrono::hours>(SystemClock{}.now().wall);
  Loop loop_;
  MemoryBudget memory_;
  std::unique_ptr<store::StateStore> store_ = store::StateStore::open({.path = ":memory:"}).value();
  std::vector<WritePeriod> minutes_;
  std::vector<WritePeriod> hours_;
};

TEST_F(WriteLogTest, ContinuesAfterARestartAndKeepsHoursLongerThanMinutes) {
  for (const auto age : {31 * 24h, 72h, 5h, 0h, 0h}) run_at(kNow - age);
  ASSERT_EQ(minutes_.size(), 2U);
  EXPECT_EQ(minutes_[0].start, kNow - 5h);
  EXPECT_EQ(minutes_[1].seconds, 60);
  EXPECT_EQ(minutes_[1].slices.at(0).seconds, 10) << "of both runs";
  EXPECT_EQ(minutes_[1].tally.groups.at("/tokens/").load.writes, 600);
  ASSERT_EQ(hours_.size(), 3U);
  EXPECT_EQ(hours_[0].start, kNow - 72h);
  EXPECT_EQ(hours_[0].rate(&WriteLoad::writes), 10);
}

TEST_F(WriteLogTest, KeepsFewerHoursOfManyClustersWithoutAStateDirectory) {
  struct Case {
    std::size_t clusters;
    std::size_t hours;
  };
  for (const auto& [clusters, hours] : {Case{1, 4}, Case{20, 3}, Case{200, 1}}) {
    store_ = store::StateStore::open({.path = ":memory:"}).value();
    memory_ = MemoryBudget(false);
    memory_.set_clusters(clusters);
    for (const auto age : {30h, 20h, 8h, 3h, 0h}) run_at(kNow - age);
    EXPECT_EQ(minutes_.size(), hours) << clusters;
    EXPECT_EQ(hours_.size(), hours) << clusters;
  }
}

TEST_F(WriteLogTest, ShowsThePackedGroupsOfCompleteMinutes) {
  store::StateWriter writer(loop_.get_executor(), *store_, {}, Logger{});
  WriteLog log("prod", *store_, writer, memory_, Logger{});
  for (const auto minute : {0min, 1min, 2min, 3min, 0min}) add_sample(log, kNow + minute, true);
  EXPECT_TRUE(log.recent()[1].tally.groups.empty());
  EXPECT_EQ(sum_of(log.recent()).tally.groups.at("/tokens/").load.writes, 1'500);
  const auto minutes = async::test::run(loop_, log.load(kNow, kNow + 1h, 1min)).value();
  EXPECT_EQ(minutes.at(0).tally.groups.at("/tokens/").load.writes, 600) << "with a late sample";
  EXPECT_EQ(minutes.at(1).tally.groups, minutes.at(3).tally.groups);
}

TEST_F(WriteLogTest, StoresWholeKeysOnlyIfTheyMayBeRead) {
  for (const bool keeps_keys : {false, true}) {
    run_at(kNow, keeps_keys);
    const auto records = store_->load(store::Kind::kWrites).value();
    ASSERT_EQ(records.size(), 2U);
    for (const auto& record : records)
      EXPECT_EQ(record.body.find("secret") != std::string::npos, keeps_keys) << record.body;
  }
}

}  // namespace
}  // namespace etcdmon::prefixes

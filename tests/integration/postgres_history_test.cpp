// History in a real PostgreSQL: the common contract, and outages.
#include "store/history/postgres_history.hpp"

#include <cstdlib>
#include <thread>
#include <unistd.h>

#include "kit/fault_proxy.hpp"
#include "kit/postgres_server.hpp"
#include "store/history/spooled_history.hpp"
#include "store/testing/event_contract.hpp"

namespace etcdmon::store::contract {
namespace {

using testing::HasSubstr;

kit::PostgresServer& server() {
  static kit::PostgresServer started;
  static const bool kOnce = (started.start(), true);
  static_cast<void>(kOnce);
  return started;
}

std::string next_schema() {
  static int made = 0;
  return "test_" + std::to_string(::getpid()) + "_" + std::to_string(++made);
}

std::unique_ptr<HistoryBackend> make_history(std::string schema = next_schema()) {
  return *make_postgres_history({.url = server().url(), .schema = std::move(schema)});
}

// scripts/test/with-timescaledb.sh runs the same contract with TimescaleDB, which Debian 12 lacks.
std::vector<NamedHistory> databases() {
  std::vector<NamedHistory> all = {{"Partitions", [] { return make_history(); }}};
  if (const char* timescale = std::getenv("ETCDMON_TIMESCALE")) {
    all.push_back({"Hypertables", [timescale] {
                     return *make_postgres_history({.url = timescale, .schema = next_schema()});
                   }});
  }
  return all;
}

INSTANTIATE_TEST_SUITE_P(Postgres, HistoryContract, testing::ValuesIn(databases()),
                         [](const auto& tested) { return tested.param.name; });

std::vector<MetricsRow> hundred_rows(std::chrono::seconds from) {
  std::vector<MetricsRow> rows;
  for (int i = 0; i < 100; ++i) {
    rows.push_back({.cluster = "prod",
                    .member = kFirst,
                    .member_name = "m1",
                    .at = kDayBegin + from + i * 1s});
    for (std::size_t m = 0; m < model::kMetricCount; ++m)
      rows.back().values.set(static_cast<Metric>(m), i);
  }
  return rows;
}

std::uint64_t count_in(HistoryBackend& history) {
  const auto answer = history.query({.cluster = "prod",
                                     .metric = Metric::kDbSize,
                                     .from = kDayBegin,
                                     .to = kDayBegin + 1h,
                                     .step = 1h});
  EXPECT_TRUE(answer) << answer.error().message;
  return answer && !answer->series.empty() ? answer->series[0].points[0].count : 0;
}

TEST(PostgresHistory, ReportsVersionAndLayout) {
  const auto history = make_history();
  EXPECT_EQ(history->status().database.version, "") << "unknown before the first use";
  EXPECT_EQ(history->status().database.where, server().url());
  ASSERT_TRUE(history->write(hundred_rows(0s)));
  const auto database = history->status().database;
  EXPECT_EQ(database.type, "postgres");
  EXPECT_EQ(database.layout, "partitions");
  EXPECT_EQ(database.where, "postgres@" + server().address() + "/postgres");
  EXPECT_GE(std::stoi(database.version), 15);
}

TEST(PostgresHistory, OldPartitionsAreDropped) {
  const auto schema = next_schema();
  const auto history = make_history(schema);
  const auto partitions = [&] {
    return server().sql("SELECT count(*) FROM pg_inherits WHERE inhparent='" + schema +
                        ".raw_chunk'::regclass");
  };
  ASSERT_TRUE(history->write(hundred_rows(0s)));
  ASSERT_TRUE(history->maintain(kDayBegin + 2h, {}));
  EXPECT_EQ(partitions(), "1\n");
  ASSERT_TRUE(history->maintain(kDayBegin + 72h, {}));
  EXPECT_EQ(partitions(), "0\n");
}

TEST(PostgresHistory, TwoMonitorsCreateTheTablesOnce) {
  const auto schema = next_schema();
  const auto first = make_history(schema);
  const auto second = make_history(schema);
  std::thread other([&] { EXPECT_TRUE(second->write(hundred_rows(200s))); });
  EXPECT_TRUE(first->write(hundred_rows(0s)));
  other.join();
  EXPECT_EQ(count_in(*first), 200U);
}

TEST(PostgresHistory, TwoMonitorsOfOneClusterStoreItsHistoryOnce) {
  const auto schema = next_schema();
  const auto first = make_history(schema);
  const auto second = make_history(schema);
  const auto write = [](HistoryBackend& history, std::chrono::seconds from) {
    auto rows = hundred_rows(from);
    const auto begin = rows.front().at;
    std::erase_if(rows, [&](const MetricsRow& row) { return (row.at - begin) % 10s != 0s; });
    for (auto& row : rows) row.interval = 10s;
    EXPECT_TRUE(history.write(rows));
    auto event = event_at(from, "leader_changed", "prod");
    event.id += from.count();
    EXPECT_TRUE(history.write_events(std::vector{event}));
  };
  // The second monitor is 3 s late, and continues alone.
  for (const auto from : {0s, 100s, 200s}) {
    write(*first, from);
    write(*second, from + 3s);
  }
  write(*second, 303s);
  EXPECT_EQ(count_in(*first), 40U);
  EXPECT_EQ(first->events({})->size(), 4U);
}

TEST(PostgresHistory, OnlyTheOwnerOfAFleetStoresEvents) {
  const auto schema = next_schema();
  ASSERT_TRUE(make_history(schema)->write({}));
  server().sql("CREATE TABLE " + schema + ".fleet_owner(holder text)");
  server().sql("INSERT INTO " + schema + ".fleet_owner VALUES('a-1')");
  const auto owned = [&](const char* holder) {
    return *make_postgres_history(
        {.url = server().url(), .schema = schema, .fleet_holder = holder});
  };
  const auto a = owned("a-1");
  const auto b = owned("b-1");
  const auto first = event_at(0s, "first", "prod");
  const auto second = event_at(1s, "second", "prod");
  const auto third = event_at(2s, "third", "prod");
  EXPECT_TRUE(a->write_events(std::vector{first}));
  const auto refused = b->write_events(std::vector{second});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kUnavailable) << "it may become the owner again";
  server().sql("UPDATE " + schema + ".fleet_owner SET holder='b-1.1'");
  EXPECT_FALSE(a->write_events(std::vector{second}));
  EXPECT_TRUE(b->write_events(std::vector{third}));
  EXPECT_THAT(*a->events({}), testing::ElementsAre(third, first));
}

TEST(PostgresHistory, RowsWrittenWhileAnotherMonitorEncodesAreKept) {
  const auto schema = next_schema();
  const auto writer = make_history(schema);
  const auto encoder = make_history(schema);
  std::jthread other([&](const std::stop_token& written) {
    while (!written.stop_requested()) EXPECT_TRUE(encoder->maintain(kDayBegin + 2h, {}));
  });
  for (auto from = 0s; from < 30min; from += 100s) EXPECT_TRUE(writer->write(hundred_rows(from)));
  other.request_stop();
  other.join();
  // Rows before the last encoded one are visible after they are encoded too.
  while (*writer->maintain(kDayBegin + 2h, {})) {
  }
  EXPECT_EQ(count_in(*writer), 1'800U);
}

TEST(PostgresHistory, ANewerFormIsRefused) {
  const auto schema = next_schema();
  ASSERT_TRUE(make_history(schema)->write(hundred_rows(0s)));
  server().sql("UPDATE " + schema + ".form SET version=99");
  const auto refused = make_history(schema)->write(hundred_rows(0s));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kFailedPrecondition);
  EXPECT_THAT(refused.error().message, HasSubstr("newer etcd-monitor"));
}

// The first form rolled up days by their minutes, which it had made hour by hour.
TEST(PostgresHistory, ADayThatAnOlderVersionBeganIsRolledUpToo) {
  const auto schema = next_schema();
  const auto history = make_history(schema);
  ASSERT_TRUE(history->write(hundred_rows(0s)));
  ASSERT_TRUE(history->maintain(kDayBegin + 2h, {}));
  const auto waiting = "SELECT level, source, first FROM " + schema + ".to_roll";
  const auto hour = server().sql(waiting);
  EXPECT_THAT(hour, testing::StartsWith("0|"));
  server().sql("UPDATE " + schema + ".to_roll SET level=1");
  server().sql("UPDATE " + schema + ".form SET version=1");
  ASSERT_TRUE(make_history(schema)->write(hundred_rows(2h)));
  EXPECT_EQ(server().sql(waiting), hour);
}

TEST(PostgresHistory, AcceptsAnyText) {
  const auto history = make_history();
  auto event = event_at(0s, "a", "prod");
  event.text = std::string("nul \0 and \xff", 11);
  ASSERT_TRUE(history->write_events(std::vector{event}));
  EXPECT_EQ((*history->events({}))[0].text, "nul ? and ?");
}

// During any outage, rows are accepted at once, and reach the database later.
class Outage : public testing::Test {
 protected:
  void open(std::string url, Secret password = {}, std::chrono::milliseconds timeout = 500ms) {
    auto remote = make_postgres_history({.url = std::move(url),
                                         .password = std::move(password),
                                         .schema = next_schema(),
                                         .timeout = timeout});
    ASSERT_TRUE(remote);
    history_ = *SpooledHistory::open(*std::move(remote), {.path = ":memory:", .retry_after = 0ms});
    ASSERT_TRUE(history_->write(hundred_rows(0s)));
    ASSERT_EQ(history_->status().why, "");
  }
  void write_while_unavailable(const std::string& why) {
    ASSERT_TRUE(history_->write(hundred_rows(200s)));
    EXPECT_EQ(history_->status().spooled, 100U);
    EXPECT_THAT(history_->status().why, HasSubstr(why));
  }
  void expect_all_written() {
    ASSERT_TRUE(history_->write(hundred_rows(400s)));
    while (*history_->maintain(kDayBegin + 10min, {})) {
    }
    EXPECT_EQ(history_->status().spooled, 0U) << history_->status().why;
    EXPECT_EQ(count_in(*history_), 300U);
  }

  std::unique_ptr<HistoryBackend> history_;
};

TEST_F(Outage, Stopped) {
  open(server().url());
  server().stop(SIGQUIT);
  write_while_unavailable("onnection");
  server().start();
  expect_all_written();
}

TEST_F(Outage, Restarted) {
  open(server().url());
  server().stop();
  server().start();
  // The backend notices the restart when it writes.
  ASSERT_TRUE(history_->write(hundred_rows(200s)));
  expect_all_written();
}

TEST_F(Outage, ReadOnly) {
  const auto set = [](const std::string& value) {
    server().sql("ALTER SYSTEM SET default_transaction_read_only=" + value);
    server().sql("SELECT pg_reload_conf()");
    while (server().sql("SHOW default_transaction_read_only") != value + "\n") {
    }
  };
  open(server().url());
  set("on");
  write_while_unavailable("read-only");
  set("off");
  expect_all_written();
}

TEST_F(Outage, Full) {
  // Data of other tests must not affect the free space.
  kit::PostgresServer small;
  if (!small.has_own_disk()) GTEST_SKIP() << "only root can give it a disk to fill";
  small.start();
  open(small.url());
  small.fill();
  write_while_unavailable("No space left");
  small.make_room();
  expect_all_written();
}

TEST_F(Outage, HungAndSlow) {
  kit::FaultProxy proxy(server().address());
  open("postgresql://postgres@" + proxy.address() + "/postgres");
  proxy.cut(kit::FaultProxy::Direction::kBoth);
  write_while_unavailable("no response within");
  proxy.heal();
  proxy.delay(kit::FaultProxy::Direction::kBoth, 5ms);
  expect_all_written();
}

TEST_F(Outage, HungWhenTheMonitorEnds) {
  kit::FaultProxy proxy(server().address());
  open("postgresql://postgres@" + proxy.address() + "/postgres", {}, 1h);
  proxy.cut(kit::FaultProxy::Direction::kBoth);
  const std::jthread ending([&] { history_->stop_waiting(); });
  write_while_unavailable("no response within");
}

TEST_F(Outage, ANewPassword) {
  server().sql("CREATE USER monitor PASSWORD 'old' SUPERUSER");
  open(server().url("monitor"), Secret("old"));
  server().sql("ALTER USER monitor PASSWORD 'new'");
  server().sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename='monitor'");
  write_while_unavailable("onnection");
  EXPECT_FALSE(history_->events({}));
  EXPECT_THAT(history_->status().why, HasSubstr("password authentication failed"));
  history_->use_password(Secret("new"));
  expect_all_written();
}

}  // namespace
}  // namespace etcdmon::store::contract

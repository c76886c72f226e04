#include "store/fleet/changed_rows.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/detail/sqlite.hpp"

namespace etcdmon::store {
namespace {

using detail::Database;
using testing::ElementsAre;
using testing::IsEmpty;

Database new_state() {
  auto database = Database::open(":memory:");
  EXPECT_TRUE(database && detail::migrate(*database, detail::state_steps()));
  return *std::move(database);
}

std::string dump(Database& database) {
  std::string all;
  for (const char* sql :
       {"SELECT 'record ' || kind || ' ' || key || ' ' || body FROM record ORDER BY 1",
        "SELECT 'outbox ' || seq || ' ' || channel || ' ' || body FROM outbox ORDER BY 1",
        "SELECT 'audit ' || seq || ' ' || who || ' ' || status FROM audit ORDER BY 1"}) {
    auto query = database.query(sql);
    while (query.step().value_or(false)) all += query.text(0) + "\n";
  }
  return all;
}

constexpr const char* kRows =
    R"(INSERT INTO record VALUES('silence', 'a', '{"by":"O''Brien"}'), ('user', 'ann', 'hash');
       INSERT INTO outbox(channel, dedup_key, status, body, created_at)
         VALUES('mail', 'k', 'firing', 'é " \ 	', 9223372036854775807);
       INSERT INTO audit(at, who, how, remote, what, target, status, why)
         VALUES(1, 'ann', 'password', '', 'login', '', 200, '');)";

struct RowCase {
  const char* name;
  const char* changes;
};
constexpr RowCase kCases[] = {
    {"Insert", "INSERT INTO record VALUES('silence', 'b', 'new')"},
    {"Replace", "INSERT OR REPLACE INTO record VALUES('silence', 'a', 'other')"},
    {"Update", "UPDATE outbox SET body='other'"},
    {"NewKey", "UPDATE record SET key='c' WHERE key='a'"},
    {"Delete", "DELETE FROM record WHERE key='a'; DELETE FROM outbox"},
    {"Ignored", "INSERT OR IGNORE INTO record VALUES('silence', 'a', 'x'), ('silence', 'd', 'y')"},
};

class Copies : public testing::TestWithParam<RowCase> {};

TEST_P(Copies, FollowTheChanges) {
  auto state = new_state();
  ASSERT_TRUE(state.run(kRows));
  auto changed = ChangedRows::record(state);
  ASSERT_TRUE(changed && changed->add_all({}));
  auto copy = new_state();
  auto writer = RowWriter::make(copy);
  ASSERT_TRUE(writer);
  const auto all = changed->collect(0);
  ASSERT_TRUE(all && writer->put(all->rows));
  ASSERT_EQ(dump(copy), dump(state));

  ASSERT_TRUE(state.run(GetParam().changes));
  const auto newer = changed->collect(all->number);
  ASSERT_TRUE(newer && writer->put(newer->rows));
  EXPECT_LE(newer->rows.size(), 2U);
  EXPECT_EQ(dump(copy), dump(state));
  const auto none = changed->collect(newer->number);
  ASSERT_TRUE(none);
  EXPECT_THAT(none->rows, IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(ChangedRows, Copies, testing::ValuesIn(kCases),
                         [](const auto& info) { return info.param.name; });

std::vector<std::string> keys(const ChangedState& changed) {
  std::vector<std::string> all;
  for (const auto& row : changed.rows) all.push_back(row.table + row.key);
  return all;
}

TEST(ChangedRows, AreReturnedUntilTheyAreStored) {
  auto state = new_state();
  auto changed = ChangedRows::record(state);
  ASSERT_TRUE(changed && state.run("INSERT INTO record VALUES('alert', 'a', '1')"));
  const auto lost = changed->collect(0);
  ASSERT_TRUE(lost && state.run("INSERT INTO record VALUES('alert', 'b', '1')"));
  const auto both = changed->collect(0);
  ASSERT_TRUE(both);
  EXPECT_THAT(keys(*both), ElementsAre(R"(record["alert","a"])", R"(record["alert","b"])"));
  // It changes while PostgreSQL stores the earlier value.
  ASSERT_TRUE(state.run("UPDATE record SET body='2' WHERE key='a'"));
  const auto newer = changed->collect(both->number);
  ASSERT_TRUE(newer);
  EXPECT_THAT(keys(*newer), ElementsAre(R"(record["alert","a"])"));
}

TEST(ChangedRows, CopyTheQueueFirstAndLogsLast) {
  auto state = new_state();
  auto changed = ChangedRows::record(state);
  ASSERT_TRUE(changed);
  const std::string large = "printf('%.*c', 700000, 'x')";
  ASSERT_TRUE(state.run("INSERT INTO history(at, cluster, alert_id, body) VALUES(1, '', '', " +
                        large + "), (2, '', '', " + large + "), (3, '', '', " + large + ")"));
  ASSERT_TRUE(state.run("INSERT INTO record VALUES('alert', 'a', '')"));
  ASSERT_TRUE(
      state.run("INSERT INTO outbox(channel, dedup_key, status, body, created_at) "
                "VALUES('mail', '', '', '', 1)"));
  const auto first = changed->collect(0);
  ASSERT_TRUE(first);
  EXPECT_THAT(keys(*first),
              ElementsAre("outbox0000000000000000001", R"(record["alert","a"])",
                          "history0000000000000000001", "history0000000000000000002"));
  EXPECT_FALSE(first->is_complete);
  EXPECT_TRUE(first->lacks_only_logs);
  const auto rest = changed->collect(first->number);
  ASSERT_TRUE(rest);
  EXPECT_THAT(keys(*rest), ElementsAre("history0000000000000000003"));
  EXPECT_TRUE(rest->is_complete);
}

TEST(ChangedRows, CopyAccountsWithTheirVersionsInTheFirstWrite) {
  auto state = new_state();
  auto changed = ChangedRows::record(state);
  ASSERT_TRUE(changed);
  ASSERT_TRUE(state.run(
      "INSERT INTO record VALUES('alert', 'a', ''), ('version', 'user/ann', ''), ('user', 'ann', "
      "''), ('version', 'api_token/ci', ''), ('api_token', 'ci', printf('%.*c', 2000000, 'x'))"));
  const auto first = changed->collect(0);
  ASSERT_TRUE(first);
  EXPECT_THAT(keys(*first), ElementsAre(R"(record["api_token","ci"])", R"(record["user","ann"])",
                                        R"(record["version","api_token/ci"])",
                                        R"(record["version","user/ann"])"));
  EXPECT_FALSE(first->lacks_only_logs);
}

TEST(ChangedRows, LeaveOutLogsThatAreStored) {
  auto state = new_state();
  ASSERT_TRUE(
      state.run("INSERT INTO history(at, cluster, alert_id, body) VALUES(1, '', '', ''), "
                "(2, '', '', ''), (3, '', '', '')"));
  ASSERT_TRUE(state.run("INSERT INTO record VALUES('alert', 'a', '')"));
  auto changed = ChangedRows::record(state);
  const std::vector<StateRow> stored{{"history", "0000000000000000002", ""}};
  ASSERT_TRUE(changed && changed->add_all(stored));
  const auto all = changed->collect(0);
  ASSERT_TRUE(all);
  EXPECT_THAT(keys(*all), ElementsAre(R"(record["alert","a"])", "history0000000000000000003"));
}

}  // namespace
}  // namespace etcdmon::store

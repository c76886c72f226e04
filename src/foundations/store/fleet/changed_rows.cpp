#include "store/fleet/changed_rows.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "store/detail/sqlite.hpp"

namespace etcdmon::store {

namespace {

using detail::Database;

// A larger write could take so long that a standby takes over.
constexpr std::size_t kMaxBytes = 1U << 20U;

// If a take-over follows between two writes, a message may be repeated, but none is lost: the queue
// is copied before the alerts that refer to it.
constexpr std::array<std::string_view, 2> kFirst{"outbox", "record"};
constexpr std::array<std::string_view, 4> kLogs{"attempt", "attempt_alert", "history", "audit"};

// Users and tokens are copied with their versions in one write, before everything else. A version
// without its record would look like a removal by an earlier release.
constexpr std::string_view kIsAccountRow =
    R"(1 IN (instr(c.key, '["user",'), instr(c.key, '["version","user/'),
             instr(c.key, '["api_token",'), instr(c.key, '["version","api_token/')))";

int rank(std::string_view table) {
  if (const auto* const at = std::ranges::find(kFirst, table); at != kFirst.end())
    return static_cast<int>(at - kFirst.begin());
  return is_log(table) ? 3 : 2;
}

Result<std::vector<std::string>> names(Database& database, const std::string& sql) {
  // Not kept as a prepared statement: its text is temporary.
  auto made = database.run("CREATE TEMP TABLE IF NOT EXISTS fleet_names(name TEXT)");
  if (made) made = database.run("DELETE FROM fleet_names; INSERT INTO fleet_names " + sql);
  if (!made) return std::move(made).error();
  auto query = database.query("SELECT name FROM fleet_names ORDER BY rowid");
  return query.texts();
}

/// The texts of the statements for one table.
struct TableSql {
  std::string name;
  std::vector<std::string> columns;
  std::vector<std::string> defaults;  ///< of the columns, as SQL
  std::vector<std::string> primary_key;
  bool has_number = false;  ///< as its primary key

  std::string key_of(std::string_view row) const {
    if (has_number) return fmt::format("printf('%019d', {}.{})", row, primary_key.front());
    std::vector<std::string> parts;
    for (const auto& column : primary_key) parts.push_back(fmt::format("{}.{}", row, column));
    return fmt::format("json_array({})", fmt::join(parts, ", "));
  }
  std::string matches(std::string_view row, std::string_view key) const {
    if (has_number)
      return fmt::format("{}.{} = CAST({} AS INTEGER)", row, primary_key.front(), key);
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < primary_key.size(); ++i)
      parts.push_back(
          fmt::format("{}.{} = json_extract({}, '$[{}]')", row, primary_key[i], key, i));
    return fmt::format("{}", fmt::join(parts, " AND "));
  }
};

Result<std::vector<TableSql>> tables_of(Database& database) {
  std::vector<TableSql> tables;
  ETCDMON_TRY(auto all, names(database,
                              "SELECT name FROM main.sqlite_schema WHERE type='table' AND name NOT "
                              "LIKE 'sqlite_%'"));
  for (auto& name : all) {
    TableSql table{.name = std::move(name)};
    const auto columns = fmt::format("SELECT name FROM pragma_table_info('{}')", table.name);
    ETCDMON_TRY(table.columns, names(database, columns));
    ETCDMON_TRY(table.defaults,
                names(database, fmt::format("SELECT ifnull(dflt_value, 'NULL') FROM "
                                            "pragma_table_info('{}')",
                                            table.name)));
    ETCDMON_TRY(table.primary_key, names(database, columns + " WHERE pk>0 ORDER BY pk"));
    ETCDMON_TRY(const auto numbers, names(database, columns + " WHERE pk>0 AND type='INTEGER'"));
    table.has_number = table.primary_key.size() == 1 && numbers.size() == 1;
    tables.push_back(std::move(table));
  }
  std::ranges::stable_sort(tables, {}, [](const TableSql& table) { return rank(table.name); });
  return tables;
}

std::string trigger(const TableSql& table, std::string_view event,
                    const std::vector<std::string_view>& rows) {
  std::string body;
  // INSERT OR REPLACE would follow the conflict clause of the statement that fires the trigger.
  for (const auto row : rows)
    body += fmt::format(
        "DELETE FROM fleet_changed WHERE tab='{0}' AND key={1}; "
        "INSERT INTO fleet_changed VALUES('{0}', {1}, 0); ",
        table.name, table.key_of(row));
  return fmt::format("CREATE TEMP TRIGGER fleet_{0}_{1} AFTER {1} ON main.{0} BEGIN {2} END",
                     table.name, event, body);
}

}  // namespace

bool is_log(std::string_view table) {
  return std::ranges::find(kLogs, table) != kLogs.end();
}

// Database::query() needs texts that stay at one address.
struct ChangedRows::Table {
  std::string name;
  bool has_number = false;
  std::string changed;
  std::string add_all;  ///< empty: another Table has these rows
  bool is_one_write = false;
};

ChangedRows::ChangedRows(Database& database, std::vector<std::unique_ptr<Table>> tables)
    : database_(&database), tables_(std::move(tables)) {}
ChangedRows::~ChangedRows() = default;
ChangedRows::ChangedRows(ChangedRows&& other) noexcept = default;
ChangedRows& ChangedRows::operator=(ChangedRows&& other) noexcept = default;

Result<ChangedRows> ChangedRows::record(Database& database) {
  ETCDMON_TRY(const auto all, tables_of(database));
  auto made = database.run(
      "CREATE TEMP TABLE fleet_changed(tab TEXT, key TEXT, sent INTEGER, PRIMARY KEY(tab, key)) "
      "WITHOUT ROWID; CREATE INDEX temp.fleet_sent ON fleet_changed(sent) WHERE sent>0; "
      "CREATE TEMP VIEW fleet_account AS SELECT kind, key, body FROM record WHERE kind IN ('user', "
      "'api_token') UNION ALL SELECT kind, key, body FROM record WHERE kind='version' AND (key "
      "GLOB 'user/*' OR key GLOB 'api_token/*'); "
      "CREATE TEMP TABLE fleet_before AS SELECT * FROM fleet_account; "
      "CREATE TEMP TABLE fleet_now(kind, key, body); "
      "CREATE TEMP TABLE fleet_audit AS SELECT ifnull(max(seq), 0) AS last FROM audit");
  std::vector<std::unique_ptr<Table>> tables;
  for (const auto& sql : all) {
    if (made) made = database.run(trigger(sql, "INSERT", {"NEW"}));
    if (made) made = database.run(trigger(sql, "UPDATE", {"OLD", "NEW"}));
    if (made) made = database.run(trigger(sql, "DELETE", {"OLD"}));
    Table table{.name = sql.name, .has_number = sql.has_number};
    const auto changed = [&sql](std::string_view condition) {
      return fmt::format(
          "SELECT c.key, CASE WHEN t.{0} IS NULL THEN '' ELSE json_array(t.{1}) END FROM "
          "fleet_changed c LEFT JOIN main.{2} t ON {3} WHERE c.tab='{2}' AND {4} ORDER BY c.key",
          sql.primary_key.front(), fmt::join(sql.columns, ", t."), sql.name,
          sql.matches("t", "c.key"), condition);
    };
    const bool has_accounts = sql.name == "record";
    table.changed = changed(has_accounts ? fmt::format("NOT {}", kIsAccountRow) : "1");
    if (has_accounts)
      tables.insert(tables.begin(), std::make_unique<Table>(Table{.name = sql.name,
                                                                  .changed = changed(kIsAccountRow),
                                                                  .is_one_write = true}));
    table.add_all = fmt::format(
        "INSERT OR IGNORE INTO fleet_changed SELECT '{0}', {1}, 0 FROM main.{0} t{2}", sql.name,
        sql.key_of("t"),
        sql.has_number ? fmt::format(" WHERE t.{} > CAST(?1 AS INTEGER)", sql.primary_key.front())
                       : "");
    tables.push_back(std::make_unique<Table>(std::move(table)));
  }
  if (!made) return std::move(made).error();
  return ChangedRows(database, std::move(tables));
}

// Without a transaction, which a full disk could refuse: only temporary tables are changed here.
Result<ChangedState> ChangedRows::collect(std::int64_t stored) {
  auto marked =
      database_->query("DELETE FROM fleet_changed WHERE sent=?1 AND sent>0").bind(stored).run();
  if (marked) marked = add_changes_of_commands();
  if (!marked) return std::move(marked).error();
  ChangedState changed{.number = ++collections_};
  std::size_t bytes = 0;
  for (const auto& table : tables_) {
    ETCDMON_TRY(const bool has_all, collect(*table, bytes, changed.rows));
    if (has_all) continue;
    changed.is_complete = false;
    changed.lacks_only_logs = is_log(table->name);
    break;
  }
  for (const auto& row : changed.rows) {
    auto mark = database_->query("UPDATE fleet_changed SET sent=?1 WHERE tab=?2 AND key=?3");
    if (marked) marked = mark.bind_all(changed.number, row.table, row.key).run();
  }
  if (!marked) return std::move(marked).error();
  return changed;
}

// False: not all fit.
Result<bool> ChangedRows::collect(const Table& table, std::size_t& bytes,
                                  std::vector<StateRow>& rows) {
  auto query = database_->query(table.changed.c_str());
  while (true) {
    ETCDMON_TRY(const bool row, query.step());
    if (!row) return true;
    if (bytes >= kMaxBytes && !table.is_one_write) return false;
    rows.push_back({table.name, query.text(0), query.text(1)});
    bytes += rows.back().body.size() + rows.back().key.size();
  }
}

Result<void> ChangedRows::add_all(std::span<const StateRow> stored) {
  for (const auto& table : tables_) {
    if (table->add_all.empty()) continue;
    auto add = database_->query(table->add_all.c_str());
    const auto last = std::ranges::find(stored, table->name, &StateRow::table);
    const bool is_known = last != stored.end() && is_log(table->name);
    if (table->has_number) add.bind(is_known ? std::string_view(last->key) : "-1");
    if (auto added = add.run(); !added) return added;
  }
  return {};
}

// Triggers do not see what `etcd-monitor user` and `token` write: accounts with their versions,
// and audit entries.
Result<void> ChangedRows::add_changes_of_commands() {
  {
    auto version = database_->query("PRAGMA data_version");
    ETCDMON_TRY(const bool row, version.step());
    const auto current = row ? version.number(0) : 0;
    if (std::exchange(data_version_, current) == current) return {};
  }
  for (const char* sql :
       {// The accounts are read once, since another command may change them meanwhile.
        "DELETE FROM fleet_now", "INSERT INTO fleet_now SELECT * FROM fleet_account",
        "INSERT OR IGNORE INTO fleet_changed SELECT 'record', json_array(kind, key), 0 FROM "
        "(SELECT * FROM (SELECT * FROM fleet_now EXCEPT SELECT * FROM fleet_before) UNION "
        "SELECT * FROM (SELECT * FROM fleet_before EXCEPT SELECT * FROM fleet_now))",
        "DELETE FROM fleet_before", "INSERT INTO fleet_before SELECT * FROM fleet_now",
        "INSERT OR IGNORE INTO fleet_changed SELECT 'audit', printf('%019d', seq), 0 FROM audit "
        "WHERE seq > (SELECT last FROM fleet_audit)",
        "UPDATE fleet_audit SET last=(SELECT ifnull(max(seq), 0) FROM audit)"}) {
    if (auto done = database_->query(sql).run(); !done) return done;
  }
  return {};
}

Result<RowWriter> RowWriter::make(Database& database) {
  ETCDMON_TRY(const auto tables, tables_of(database));
  RowWriter writer(database);
  for (const auto& table : tables) {
    std::vector<std::string> values;
    // During an upgrade, some rows are from a version that did not have the last columns yet.
    for (std::size_t i = 0; i < table.columns.size(); ++i)
      values.push_back(fmt::format("ifnull(json_extract(?1, '$[{}]'), {})", i, table.defaults[i]));
    writer.statements_[table.name] = {
        fmt::format("INSERT OR REPLACE INTO {}({}) VALUES({})", table.name,
                    fmt::join(table.columns, ", "), fmt::join(values, ", ")),
        fmt::format("DELETE FROM {} WHERE {}", table.name, table.matches(table.name, "?1"))};
  }
  return writer;
}

Result<void> RowWriter::put(std::span<const StateRow> rows) {
  return database_->transaction([&]() -> Result<void> {
    for (const auto& row : rows) {
      const auto sql = statements_.find(row.table);
      if (sql == statements_.end())
        return Error{ErrorCode::kDataLoss, fmt::format("state.db has no table {}", row.table)};
      auto write =
          database_->query((row.body.empty() ? sql->second.remove : sql->second.put).c_str());
      if (auto done = write.bind(row.body.empty() ? row.key : row.body).run(); !done) return done;
    }
    return {};
  });
}

}  // namespace etcdmon::store

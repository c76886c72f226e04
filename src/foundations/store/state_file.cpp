#include "store/state_file.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "os/permissions.hpp"
#include "store/detail/file_lock.hpp"
#include "store/detail/record_queries.hpp"
#include "store/detail/set_aside.hpp"
#include "store/detail/sqlite.hpp"
#include "store/detail/sqlite_copy.hpp"
#include "store/fleet/ledger_subjects.hpp"
#include "store/session_records.hpp"

namespace etcdmon::store {

namespace {

using detail::Database;

// Database::query() needs SQL text that stays at its address: it is stored here.
struct OpenState {
  std::deque<std::string> texts;
  Database database;

  const char* keep(std::string sql) { return texts.emplace_back(std::move(sql)).c_str(); }
  detail::Query query(std::string sql) { return database.query(keep(std::move(sql))); }
};

Result<OpenState> open_state(const std::string& path) {
  std::error_code failure;
  if (!std::filesystem::exists(path, failure))
    return Error{ErrorCode::kNotFound, fmt::format("there is no {}", path), Cause::kLocal};
  if (detail::is_empty_file(path))
    return Error{ErrorCode::kDataLoss, fmt::format("{} is empty", path), Cause::kLocal};
  if (std::filesystem::exists(path + "-wal", failure)) {
    detail::FileLock lock;
    const auto unused = lock.take(path + ".lock");
    if (unused && *unused) detail::set_aside_foreign_log(path, SystemClock{}.now().wall);
  }
  auto database = Database::open(path, detail::Sharing::kShared);
  if (!database) return with_context(std::move(database).error(), fmt::format("opening {}", path));
  OpenState opened;
  opened.database = *std::move(database);
  return opened;
}

struct Columns {
  std::string names;      // "kind, key, body"
  std::string marks;      // "?, ?, ?"
  std::string backwards;  // "kind DESC, key DESC"
};

Result<std::vector<std::string>> tables_of(OpenState& state) {
  auto query = state.query(
      "SELECT name FROM sqlite_schema WHERE type='table' AND name NOT LIKE 'sqlite_%' ORDER BY 1");
  return query.texts();
}

Result<Columns> columns_of(OpenState& state, const std::string& table) {
  auto query = state.query(
      fmt::format("SELECT group_concat(name, ', '), group_concat('?', ', '), (SELECT "
                  "group_concat(name || ' DESC', ', ') FROM pragma_table_info('{0}') WHERE pk>0) "
                  "FROM pragma_table_info('{0}')",
                  table));
  ETCDMON_TRY(const bool row, query.step());
  if (!row || query.null(0))
    return Error{ErrorCode::kDataLoss, fmt::format("the table {} is unreadable", table)};
  return Columns{query.text(0), query.text(1), query.text(2)};
}

// Copies rows until one is unreadable. False: there was one.
Result<bool> copy_rows(OpenState& from, OpenState& to, const std::string& read, const char* write) {
  auto rows = from.query(read);
  while (true) {
    const auto row = rows.step();
    if (!row) return false;
    if (!*row) return true;
    if (auto put = to.database.query(write).bind_row(rows).run(); !put)
      return std::move(put).error();
  }
}

Result<std::uint64_t> count_rows(OpenState& state, const std::string& table) {
  auto query = state.query(fmt::format("SELECT count(*) FROM {}", table));
  ETCDMON_TRY(const bool row, query.step());
  return row ? static_cast<std::uint64_t>(query.number(0)) : 0;
}

Result<StateTable> copy_table(OpenState& from, OpenState& to, const std::string& name) {
  StateTable table{.name = name};
  const auto columns = columns_of(from, name);
  if (columns) {
    const auto read = fmt::format("SELECT {} FROM {}", columns->names, name);
    const char* write = to.keep(fmt::format("INSERT OR IGNORE INTO {}({}) VALUES({})", name,
                                            columns->names, columns->marks));
    ETCDMON_TRY(table.complete, copy_rows(from, to, read, write));
    // Rows after the damage can be read in reverse order.
    if (!table.complete) {
      const auto back =
          copy_rows(from, to, fmt::format("{} ORDER BY {}", read, columns->backwards), write);
      if (!back) return back.error();
    }
  }
  table.complete = table.complete && columns;
  ETCDMON_TRY(table.rows, count_rows(to, name));
  return table;
}

// A migration would turn any other SQLite file into an empty state.db.
Result<void> require_state_schema(OpenState& state, const std::vector<std::string>& tables) {
  constexpr std::array kSinceFirstVersion{"record", "history", "outbox", "dead_letter", "attempt"};
  ETCDMON_TRY(const auto version, detail::version_of(state.database));
  const auto exists = [&tables](const char* name) { return std::ranges::count(tables, name) > 0; };
  if (version > 0 && std::ranges::all_of(kSinceFirstVersion, exists)) return {};
  return Error{ErrorCode::kFailedPrecondition,
               "this is an SQLite database, but not a state.db of etcd-monitor", Cause::kLocal};
}

Result<std::vector<StateTable>> check_tables(OpenState& state) {
  auto integrity = state.query("PRAGMA integrity_check(1)");
  ETCDMON_TRY(const bool row, integrity.step());
  if (!row || integrity.text(0) != "ok")
    return Error{ErrorCode::kDataLoss, row ? integrity.text(0) : "the file is unreadable"};
  std::vector<StateTable> tables;
  ETCDMON_TRY(const auto names, tables_of(state));
  if (auto own = require_state_schema(state, names); !own) return std::move(own).error();
  for (const auto& name : names) {
    ETCDMON_TRY(const auto rows, count_rows(state, name));
    tables.push_back({.name = name, .rows = rows});
  }
  return tables;
}

void remove_with_logs(const std::string& path) {
  std::error_code failure;
  for (const auto* suffix : {"", "-wal", "-shm", "-journal"})
    std::filesystem::remove(path + suffix, failure);
}

// Also if it does not exist now: SQLite would take a new state.db-wal for its log.
bool is_working_file(const std::string& file, const std::string& state) {
  std::error_code unknown;
  const auto real = [&unknown](const std::string& path) {
    return std::filesystem::weakly_canonical(std::filesystem::absolute(path, unknown), unknown);
  };
  const auto target = real(file);
  const auto folder = target.parent_path();
  const bool is_storage = folder == real(state).parent_path() ||
                          std::filesystem::exists(folder / "state.db.lock", unknown);
  const auto name = target.filename().string();
  return is_storage && !name.starts_with("state.db.backup") &&
         std::ranges::any_of(std::array{"state.db", "history.db", "history-spool.db"},
                             [&name](const char* own) { return name.starts_with(own); });
}

Result<detail::FileLock> lock_state(const std::string& path) {
  detail::FileLock lock;
  ETCDMON_TRY(const bool locked, lock.take(path + ".lock"));
  if (locked) return lock;
  return Error{ErrorCode::kUnavailable, fmt::format("a monitor is using {}: stop it first", path),
               Cause::kLocal};
}

// With the log of a file that a monitor did not close. The source is only read.
Result<void> copy_file_and_log(const std::string& from, const std::string& to) {
  remove_with_logs(to);
  std::error_code failure;
  if (!std::filesystem::exists(from, failure))
    return Error{ErrorCode::kNotFound, fmt::format("there is no {}", from), Cause::kLocal};
  using std::filesystem::copy_options;
  for (const auto* suffix : {"", "-wal"}) {
    if (!std::filesystem::exists(from + suffix, failure)) continue;
    // The copy belongs to the monitor's user, also if root runs the command.
    detail::create_private(to + suffix);
    std::filesystem::copy_file(from + suffix, to + suffix, copy_options::overwrite_existing,
                               failure);
    if (!failure) failure = os::make_private(to + suffix);
    if (!failure) continue;
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("copying {} to {}: {}", from + suffix, to + suffix, failure.message()),
                 Cause::kLocal};
  }
  return {};
}

Result<std::vector<Record>> select_accounts(Database& database) {
  ETCDMON_TRY(auto accounts, detail::select_records(database, Kind::kUser));
  ETCDMON_TRY(const auto tokens, detail::select_records(database, Kind::kApiToken));
  accounts.insert(accounts.end(), tokens.begin(), tokens.end());
  return accounts;
}

Result<std::vector<Record>> read_accounts(const std::string& path) {
  ETCDMON_TRY(auto database, Database::open_to_read(path));
  return select_accounts(database);
}

std::vector<Record> read_silences(const std::string& path) {
  auto database = Database::open_to_read(path);
  if (!database) return {};
  return detail::select_records(*database, Kind::kSilence).value_or(std::vector<Record>());
}

std::vector<std::string> returned_silences(const std::string& restored, const std::string& replaced,
                                           WallTime now) {
  const auto before = read_silences(replaced);
  std::vector<std::string> ids;
  for (const auto& silence : read_silences(restored)) {
    const auto same = std::ranges::lower_bound(before, silence.key, {}, &Record::key);
    if ((same == before.end() || *same != silence) &&
        !is_ending(subject_of(name_of(silence.kind), silence.key), silence.body, now))
      ids.push_back(silence.key);
  }
  return ids;
}

// A copy may have sessions whose users have logged out since.
Result<void> remove_sessions(Database& database) {
  auto query = database.query("DELETE FROM record WHERE kind = ?1 AND key GLOB ?2");
  return query.bind_all(name_of(Kind::kMonitor), std::string(kSessionPrefix) + "*").run();
}

// Migrates it if it is older, and merges its log, so that it can be renamed alone.
Result<RestoredState> prepare(const std::string& path) {
  ETCDMON_TRY(auto state, open_state(path));
  ETCDMON_TRY(auto tables, check_tables(state));
  if (auto migrated = detail::migrate(state.database, detail::state_steps()); !migrated)
    return std::move(migrated).error();
  if (auto removed = remove_sessions(state.database); !removed) return std::move(removed).error();
  ETCDMON_TRY(auto accounts, select_accounts(state.database));
  if (auto merged = state.database.run("PRAGMA journal_mode=DELETE"); !merged)
    return std::move(merged).error();
  return RestoredState{.tables = std::move(tables), .accounts = std::move(accounts)};
}

// Copies every readable row into a new file.
Result<std::vector<StateTable>> copy_tables(const std::string& path, const std::string& to) {
  remove_with_logs(to);  // of an interrupted repair
  OpenState fresh;
  ETCDMON_TRY(fresh.database, Database::open(to, detail::Sharing::kShared));
  if (auto made = detail::migrate(fresh.database, detail::state_steps()); !made)
    return std::move(made).error();
  auto damaged = open_state(path);
  ETCDMON_TRY(const auto names, tables_of(fresh));
  std::vector<StateTable> tables;
  auto saved = fresh.database.transaction([&]() -> Result<void> {
    for (const auto& name : names) {
      StateTable table{.name = name, .rows = 0, .complete = false};
      if (damaged) {
        ETCDMON_TRY(table, copy_table(*damaged, fresh, name));
      }
      tables.push_back(std::move(table));
    }
    return {};
  });
  // This merges the log into the file, which can then be renamed alone.
  if (saved) saved = fresh.database.run("PRAGMA journal_mode=DELETE");
  if (!saved) return std::move(saved).error();
  return tables;
}

}  // namespace

Result<std::vector<StateTable>> check_state(const std::string& path) {
  ETCDMON_TRY(auto state, open_state(path));
  return check_tables(state);
}

Result<void> copy_state(const std::string& path, const std::string& to, IfExists if_exists) {
  if (is_working_file(to, path)) {
    return Error{ErrorCode::kFailedPrecondition,
                 fmt::format("{} is a working file of a monitor, and was not changed: name the "
                             "file that the copy is to be written to",
                             to)};
  }
  // copy_to() writes the second one first.
  for (const auto& file : {to, to + ".new"}) {
    std::error_code unknown;
    if (if_exists == IfExists::kRefuse && exists(std::filesystem::symlink_status(file, unknown)))
      return Error{ErrorCode::kAlreadyExists, fmt::format("{} exists, and was not changed", file)};
  }
  ETCDMON_TRY(auto state, open_state(path));
  if (auto checked = check_tables(state); !checked) return std::move(checked).error();
  return detail::copy_to(state.database, to);
}

Result<RepairResult> repair_state(const std::string& path, WallTime now) {
  RepairResult result;
  ETCDMON_TRY(const auto lock, lock_state(path));
  detail::set_aside_foreign_log(path, now);
  {
    // In its own block, so that the file is closed before it is renamed.
    auto state = open_state(path);
    auto checked = state ? check_tables(*state) : Result<std::vector<StateTable>>(state.error());
    if (checked) {
      result.tables = *std::move(checked);
      return result;
    }
    if (checked.error().code != ErrorCode::kDataLoss) return std::move(checked).error();
  }
  const auto repaired = path + ".repaired";
  ETCDMON_TRY(result.tables, copy_tables(path, repaired));
  ETCDMON_TRY(result.aside, detail::replace_file(path, repaired, "damaged", now));
  return result;
}

Result<RestoredState> restore_state(const std::string& path, const std::string& from,
                                    WallTime now) {
  ETCDMON_TRY(const auto lock, lock_state(path));
  const auto copy = path + ".restored";
  if (auto copied = copy_file_and_log(from, copy); !copied) return std::move(copied).error();
  auto restored = prepare(copy);
  std::error_code failure;
  std::filesystem::remove(copy + ".lock", failure);
  if (!restored) {
    remove_with_logs(copy);
    return with_context(std::move(restored).error(), from);
  }
  // Reading would merge the log of another file into this one.
  detail::set_aside_foreign_log(path, now);
  if (auto accounts = read_accounts(path)) restored->replaced_accounts = *std::move(accounts);
  restored->returned_silences = returned_silences(copy, path, now);
  ETCDMON_TRY(restored->aside, detail::replace_file(path, copy, "replaced", now));
  return restored;
}

}  // namespace etcdmon::store

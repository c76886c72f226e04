// store/fleet/changed_rows.hpp: records which rows of state.db change, and writes them into a copy.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace etcdmon::store {

namespace detail {
class Database;
}

/// A row of a table in state.db. Tables and columns come from the file, so new ones need no code
/// here.
struct StateRow {
  std::string table;
  std::string key;   ///< its primary key: digits, or a JSON array of the columns
  std::string body;  ///< a JSON array of all columns; empty: the row was deleted
};

struct ChangedState {
  std::int64_t number = 0;  ///< for the next collect()
  std::vector<StateRow> rows;
  bool is_complete = true;      ///< `rows` has all changes; else as many as fit into one write
  bool lacks_only_logs = true;  ///< at most
};

/// The logs: a monitor works without their old entries. All other tables are copied first.
bool is_log(std::string_view table);

/// Records changes with temporary triggers, which belong to this connection only.
///
/// Threads:  one at a time, that of the database.
/// Lifetime: the database outlives it.
class ChangedRows {
 public:
  static Result<ChangedRows> record(detail::Database& database);
  ~ChangedRows();
  ChangedRows(ChangedRows&& other) noexcept;
  ChangedRows& operator=(ChangedRows&& other) noexcept;

  /// The rows that have changed, as they are now, without those of the collection `stored`. A row
  /// that is not stored is returned again.
  Result<ChangedState> collect(std::int64_t stored);
  /// Counts all rows as changed, except entries of logs up to the keys in `stored`.
  Result<void> add_all(std::span<const StateRow> stored);

 private:
  struct Table;
  ChangedRows(detail::Database& database, std::vector<std::unique_ptr<Table>> tables);

  Result<void> add_changes_of_commands();
  Result<bool> collect(const Table& table, std::size_t& bytes, std::vector<StateRow>& rows);

  detail::Database* database_;
  std::vector<std::unique_ptr<Table>> tables_;  ///< in the order in which they are copied
  std::int64_t collections_ = 0;
  std::int64_t data_version_ = 0;  ///< SQLite changes it when another process commits
};

/// Writes rows into a state.db of the same format.
///
/// Lifetime: the database outlives it.
class RowWriter {
 public:
  static Result<RowWriter> make(detail::Database& database);
  /// All of them or none.
  Result<void> put(std::span<const StateRow> rows);

 private:
  struct Statements {
    std::string put;
    std::string remove;
  };
  explicit RowWriter(detail::Database& database) : database_(&database) {}

  detail::Database* database_;
  std::map<std::string, Statements, std::less<>> statements_;  ///< by table
};

}  // namespace etcdmon::store

// store/detail/sqlite.hpp: a C++ interface of SQLite.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <sqlite3.h>

#include "base/result.hpp"

namespace etcdmon::store::detail {

/// A prepared statement with its parameters. The destructor resets it for the next use.
///
/// Errors: that of preparing the statement is returned by step().
class Query {
 public:
  explicit Query(sqlite3_stmt* statement) : statement_(statement) {}
  explicit Query(Error error) : error_(std::move(error)), failed_(true) {}
  ~Query();
  Query(Query&& other) noexcept;
  Query& operator=(Query&&) = delete;

  Query& bind(std::int64_t number);
  Query& bind(std::string_view text);
  Query& bind(std::span<const std::uint8_t> bytes);
  template <class... Values>
  Query& bind_all(const Values&... values) {
    (bind(values), ...);
    return *this;
  }

  /// Binds all columns of the current row of another query.
  Query& bind_row(const Query& row);

  /// True: there is a row.
  Result<bool> step();
  /// For statements that return no rows.
  Result<void> run();
  /// Calls `visit` while each row is the current one.
  template <class Visit>
  Result<void> for_each_row(const Visit& visit) {
    while (true) {
      ETCDMON_TRY(const bool has_row, step());
      if (!has_row) return {};
      visit();
    }
  }
  /// All rows. `read` returns the current one as a Row, or an error.
  template <class Row, class Read>
  Result<std::vector<Row>> rows(const Read& read) {
    std::vector<Row> all;
    while (true) {
      ETCDMON_TRY(const bool has_row, step());
      if (!has_row) return all;
      ETCDMON_TRY(auto row, Result<Row>(read()));
      all.push_back(std::move(row));
    }
  }
  /// The first column of all rows.
  Result<std::vector<std::string>> texts() {
    return rows<std::string>([this] { return text(0); });
  }

  std::int64_t number(int column) const { return sqlite3_column_int64(statement_, column); }
  std::string text(int column) const;
  /// Lifetime: until the next step().
  std::span<const std::uint8_t> bytes(int column) const;
  bool null(int column) const { return sqlite3_column_type(statement_, column) == SQLITE_NULL; }

 private:
  sqlite3_stmt* statement_ = nullptr;
  Error error_;
  bool failed_ = false;
  int bound_ = 0;
};

/// Whether other processes may use the file at the same time.
enum class Sharing : std::uint8_t { kExclusive, kShared };

/// A connection to a database file. Threads: one at a time.
class Database {
 public:
  /// Creates the file if it is missing, readable only for its owner. WAL, synchronous=FULL.
  /// Errors: kUnavailable: another process uses the file, and one of them needs exclusive access.
  static Result<Database> open(const std::string& path, Sharing sharing = Sharing::kExclusive);
  /// An existing file, also while another process shares it. Does not wait for locks.
  static Result<Database> open_to_read(const std::string& path);
  /// An existing file that no process changes. Ignores its log, and creates no file.
  static Result<Database> open_immutable(const std::string& path);

  /// `sql` must stay valid at the same address, as a literal does: it is the key of the prepared
  /// statement.
  Query query(const char* sql);
  Result<void> run(const std::string& sql);
  /// Number of rows that the last statement changed.
  int changes() const { return sqlite3_changes(handle_.get()); }
  std::int64_t last_row() const { return sqlite3_last_insert_rowid(handle_.get()); }

  /// BEGIN, `body`, COMMIT; ROLLBACK if one of them fails.
  template <class Body>
  Result<void> transaction(const Body& body) {
    if (auto begun = run("BEGIN IMMEDIATE"); !begun) return begun;
    Result<void> done = body();
    if (done) done = run("COMMIT");
    // After some errors SQLite has rolled back already.
    if (!done && sqlite3_get_autocommit(handle_.get()) == 0)
      static_cast<void>(run("ROLLBACK").has_value());
    return done;
  }

 private:
  struct Close {
    void operator()(sqlite3* handle) const { sqlite3_close_v2(handle); }
  };
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
  };

  std::unique_ptr<sqlite3, Close> handle_;
  std::map<const char*, std::unique_ptr<sqlite3_stmt, Finalize>> statements_;
};

/// kResourceExhausted: the disk is full; kDataLoss: the file is damaged; kUnavailable: it is locked
/// or read-only, or an I/O error; others.
Error sqlite_error(sqlite3* handle, int code);

/// Reads all pages. Errors: kDataLoss.
Result<void> check_integrity(Database& database);

/// Each step migrates a file from one schema version to the next. Released steps are never changed.
using MigrationSteps = std::span<const char* const>;
MigrationSteps state_steps();
MigrationSteps history_steps();

/// The schema version: the number of steps that were applied.
Result<std::int64_t> version_of(Database& database);
/// Errors: kFailedPrecondition: a file of this version is newer than this program.
Result<void> check_version(std::int64_t version, MigrationSteps steps);
/// Applies the missing steps. Errors: those of check_version().
Result<void> migrate(Database& database, MigrationSteps steps);

}  // namespace etcdmon::store::detail

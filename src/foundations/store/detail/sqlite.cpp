#include "store/detail/sqlite.hpp"

#include <utility>

#include <fmt/format.h>

#include "net/percent_encoding.hpp"
#include "os/platform.hpp"
#include "store/detail/file_lock.hpp"

namespace etcdmon::store::detail {

namespace {

// Time to wait for another process that uses the file, for example a backup.
constexpr int kBusyTimeoutMs = 2'000;

}  // namespace

Error sqlite_error(sqlite3* handle, int code) {
  const char* message = handle != nullptr ? sqlite3_errmsg(handle) : sqlite3_errstr(code);
  switch (code & 0xFF) {
    case SQLITE_FULL:
      return {ErrorCode::kResourceExhausted, "the disk is full", Cause::kLocal};
    case SQLITE_READONLY:
      return {ErrorCode::kUnavailable, "the file or its directory is read-only", Cause::kLocal};
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return {ErrorCode::kUnavailable, "another process has locked the file", Cause::kLocal,
              ErrorReason::kFileLocked};
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      return {ErrorCode::kDataLoss, message, Cause::kLocal};
    case SQLITE_PERM:
    case SQLITE_AUTH:
      return {ErrorCode::kPermissionDenied, message, Cause::kLocal};
    case SQLITE_CANTOPEN:
      return {ErrorCode::kNotFound, message, Cause::kLocal};
    case SQLITE_IOERR:
      return {ErrorCode::kUnavailable, message, Cause::kLocal};
    default:
      return {ErrorCode::kInternal, fmt::format("SQLite: {}", message), Cause::kLocal};
  }
}

Query::~Query() {
  if (statement_ == nullptr) return;
  sqlite3_reset(statement_);
  sqlite3_clear_bindings(statement_);
}

Query::Query(Query&& other) noexcept
    : statement_(std::exchange(other.statement_, nullptr)),
      error_(std::move(other.error_)),
      failed_(other.failed_),
      bound_(other.bound_) {}

Query& Query::bind(std::int64_t number) {
  if (!failed_) sqlite3_bind_int64(statement_, ++bound_, number);
  return *this;
}

Query& Query::bind(std::string_view text) {
  if (!failed_) {
    // A null pointer would become NULL.
    sqlite3_bind_text64(statement_, ++bound_, text.empty() ? "" : text.data(), text.size(),
                        SQLITE_TRANSIENT, SQLITE_UTF8);
  }
  return *this;
}

Query& Query::bind(std::span<const std::uint8_t> bytes) {
  if (!failed_) {
    sqlite3_bind_blob64(statement_, ++bound_, bytes.data(), bytes.size(), SQLITE_TRANSIENT);
  }
  return *this;
}

Query& Query::bind_row(const Query& row) {
  if (failed_ || row.failed_) return *this;
  for (int i = 0; i < sqlite3_column_count(row.statement_); ++i)
    sqlite3_bind_value(statement_, ++bound_, sqlite3_column_value(row.statement_, i));
  return *this;
}

Result<bool> Query::step() {
  if (failed_) return error_;
  const int code = sqlite3_step(statement_);
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  return sqlite_error(sqlite3_db_handle(statement_), code);
}

Result<void> Query::run() {
  const auto stepped = step();
  if (!stepped) return stepped.error();
  return {};
}

std::string Query::text(int column) const {
  const auto* const bytes = reinterpret_cast<const char*>(sqlite3_column_text(statement_, column));
  return bytes == nullptr
             ? std::string()
             : std::string(bytes,
                           static_cast<std::size_t>(sqlite3_column_bytes(statement_, column)));
}

std::span<const std::uint8_t> Query::bytes(int column) const {
  const auto* const data =
      static_cast<const std::uint8_t*>(sqlite3_column_blob(statement_, column));
  return {data, static_cast<std::size_t>(sqlite3_column_bytes(statement_, column))};
}

Result<Database> Database::open(const std::string& path, Sharing sharing) {
  Database database;
  if constexpr (os::kPlatform == os::Platform::kWindows) make_sqlite_files_private();
  if (path != ":memory:") create_private(path);
  sqlite3* handle = nullptr;
  const int code =
      sqlite3_open_v2(path.c_str(), &handle,
                      SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr);
  database.handle_.reset(handle);
  if (code != SQLITE_OK) return sqlite_error(handle, code);
  sqlite3_extended_result_codes(handle, 1);
  sqlite3_busy_timeout(handle, kBusyTimeoutMs);
  const char* const locking = sharing == Sharing::kExclusive ? "PRAGMA locking_mode=EXCLUSIVE"
                                                             : "PRAGMA locking_mode=NORMAL";
  for (const char* pragma : {locking, "PRAGMA journal_mode=WAL", "PRAGMA synchronous=FULL",
                             "PRAGMA journal_size_limit=67108864", "PRAGMA temp_store=MEMORY",
                             "PRAGMA foreign_keys=ON"}) {
    if (auto set = database.run(pragma); !set) return std::move(set).error();
  }
  return database;
}

Result<Database> Database::open_to_read(const std::string& path) {
  Database database;
  sqlite3* handle = nullptr;
  // A read-only connection would leave a log beside a file that no monitor uses.
  const int code =
      sqlite3_open_v2(path.c_str(), &handle, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
  database.handle_.reset(handle);
  if (code != SQLITE_OK) return sqlite_error(handle, code);
  if (auto set = database.run("PRAGMA query_only=ON"); !set) return std::move(set).error();
  return database;
}

Result<Database> Database::open_immutable(const std::string& path) {
  Database database;
  sqlite3* handle = nullptr;
  const auto uri = fmt::format("file:{}?immutable=1", net::percent_encoded(path, "/:"));
  const int code = sqlite3_open_v2(
      uri.c_str(), &handle, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX, nullptr);
  database.handle_.reset(handle);
  if (code != SQLITE_OK) return sqlite_error(handle, code);
  return database;
}

Result<void> check_integrity(Database& database) {
  auto query = database.query("PRAGMA quick_check(1)");
  const auto row = query.step();
  if (!row) return row.error();
  if (query.text(0) != "ok") return Error{ErrorCode::kDataLoss, query.text(0)};
  return {};
}

Query Database::query(const char* sql) {
  auto& cached = statements_[sql];
  if (cached == nullptr) {
    sqlite3_stmt* statement = nullptr;
    const int code =
        sqlite3_prepare_v3(handle_.get(), sql, -1, SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
    if (code != SQLITE_OK) return Query(sqlite_error(handle_.get(), code));
    cached.reset(statement);
  }
  return Query(cached.get());
}

Result<void> Database::run(const std::string& sql) {
  const int code = sqlite3_exec(handle_.get(), sql.c_str(), nullptr, nullptr, nullptr);
  if (code != SQLITE_OK) return sqlite_error(handle_.get(), code);
  return {};
}

}  // namespace etcdmon::store::detail

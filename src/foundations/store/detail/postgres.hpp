// store/detail/postgres.hpp: a C++ interface of libpq with a timeout for each statement.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "os/socket.hpp"
#include "store/detail/pq.hpp"
#include "store/history/postgres_history.hpp"

namespace etcdmon::store::detail {

/// Appends a value in PostgreSQL's binary format with its length, for arrays and COPY. Characters
/// that PostgreSQL refuses (NUL, invalid UTF-8) become "?".
void append_field(std::string& out, std::int64_t number);
void append_field(std::string& out, std::string_view text);
void append_field(std::string& out, std::span<const std::uint8_t> bytes);

/// For a value of the type bytea.
inline std::span<const std::uint8_t> as_bytea(const std::string& text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

/// Starts a row of COPY.
void append_row(std::string& out, std::int16_t fields);

/// The parameters $1, $2, … of a statement.
class PgValues {
 public:
  template <class... Values>
  static PgValues of(const Values&... values) {
    PgValues all;
    (all.add(values), ...);
    return all;
  }

  PgValues& add(std::int64_t number);
  PgValues& add(std::string_view text);
  PgValues& add(std::span<const std::uint8_t> bytes);
  /// An array with project(element) for each element of `range`.
  template <class Range, class Project>
  PgValues& add_each(const Range& range, Project project) {
    std::string fields;
    std::int32_t count = 0;
    for (const auto& each : range) {
      append_field(fields, project(each));
      ++count;
    }
    return add_array(type_of(decltype(project(*range.begin())){}), count, fields);
  }

 private:
  friend class Postgres;

  static Oid type_of(std::int64_t);
  static Oid type_of(std::string_view);
  static Oid type_of(std::span<const std::uint8_t>);
  PgValues& add_array(Oid element, std::int32_t count, std::string_view fields);

  std::vector<Oid> types_;
  std::vector<std::string> texts_;
};

/// The rows that a statement returned.
class PgResult {
 public:
  struct Free {
    void operator()(PGresult* result) const { pq().clear(result); }
  };
  using Handle = std::unique_ptr<PGresult, Free>;
  explicit PgResult(Handle handle) : handle_(std::move(handle)) {}

  int rows() const { return pq().rows(handle_.get()); }
  std::int64_t number(int row, int column) const;  ///< any integer type, or a bool
  std::string text(int row, int column) const;
  /// Lifetime: that of the result.
  std::span<const std::uint8_t> bytes(int row, int column) const;

 private:
  Handle handle_;
};

/// One connection to a server.
///
/// Threads: one at a time; functions block at most for the timeout in the options.
/// Errors:  kUnavailable: no connection, no answer in time, or a read-only server;
///          kResourceExhausted: for example a full disk; kPermissionDenied; kDataLoss: a damaged
///          file of the server; kInvalidArgument: a value that the server never accepts;
///          kAlreadyExists: the row exists; kUnimplemented: the server does not support the
///          statement.
class Postgres {
 public:
  explicit Postgres(PostgresOptions options) : options_(std::move(options)), where_(options_.url) {}

  /// Connects if there is no connection. True: it is new.
  Result<bool> connect();
  void use_password(Secret password);
  bool connected() const { return handle_ != nullptr; }
  /// Ends waiting for an answer, because the monitor stops. Connecting is not interrupted, and may
  /// take some seconds. Threads: any.
  void stop_waiting() { stopped_waiting_ = true; }
  /// "user@host:5432/database"; before the first connection, its URL.
  const std::string& where() const { return where_; }
  const PostgresOptions& options() const { return options_; }

  Result<PgResult> query(const std::string& sql, const PgValues& values = {});
  Result<void> run(const std::string& sql, const PgValues& values = {});
  /// Several statements without values.
  Result<void> script(const std::string& sql);
  /// `sql` is a COPY … FROM STDIN BINARY; `rows` come from append_row() and append_field().
  Result<void> copy(const std::string& sql, std::string_view rows);

  /// Waits for a notification of a channel that LISTEN has named, at most for `limit`. False:
  /// `wake` was signalled before.
  Result<bool> wait_for_notification(const os::Waker& wake, std::chrono::milliseconds limit);

  /// BEGIN, `body`, COMMIT; ROLLBACK if one of them fails.
  template <class Body>
  Result<void> transaction(const Body& body) {
    if (auto begun = script("BEGIN"); !begun) return begun;
    Result<void> done = body();
    if (done) done = script("COMMIT");
    if (!done && connected()) static_cast<void>(script("ROLLBACK").has_value());
    return done;
  }

 private:
  struct Finish {
    void operator()(PGconn* connection) const { pq().finish(connection); }
  };
  using Handle = std::unique_ptr<PGconn, Finish>;
  using Until = std::chrono::steady_clock::time_point;

  Until time_limit() const { return std::chrono::steady_clock::now() + options_.timeout; }
  /// False: timeout, or stop_waiting() was called.
  bool wait(os::SocketWait socket, Until until) const;
  /// Sends the rest of the statement, and waits for a complete result.
  Result<void> flush_and_wait(Until until);
  /// The last result of a statement. `sent` is what libpq returned for sending it.
  Result<PgResult> receive_result(bool sent, Until until);
  Error close_after_error(const std::string& why);

  PostgresOptions options_;
  Handle handle_;
  std::string where_;
  std::atomic<bool> stopped_waiting_ = false;
};

}  // namespace etcdmon::store::detail

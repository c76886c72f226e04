#include "store/fleet/exchange_tables.hpp"

#include <utility>

#include "async/blocking_pool.hpp"
#include "os/socket.hpp"
#include "store/detail/fleet_database.hpp"

namespace etcdmon::store {

namespace {

using detail::FleetDatabase;
using detail::PgValues;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::chrono::seconds kExchangeTimeout{5};
constexpr std::chrono::seconds kReplyKept{30};
constexpr std::chrono::seconds kRemoveExpiredEvery{10};

constexpr const char* kExchangeTables =
    R"(CREATE UNLOGGED TABLE IF NOT EXISTS fleet_request(
         id text PRIMARY KEY, sender text NOT NULL, expires timestamptz NOT NULL,
         message bytea NOT NULL);
       CREATE UNLOGGED TABLE IF NOT EXISTS fleet_reply(
         receiver text NOT NULL, id text NOT NULL, part bigint NOT NULL, is_last boolean NOT NULL,
         expires timestamptz NOT NULL, message bytea NOT NULL);
       CREATE INDEX IF NOT EXISTS fleet_reply_by_receiver ON fleet_reply(receiver);)";

std::int64_t milliseconds_of(steady_clock::time_point time) {
  return std::chrono::floor<milliseconds>(time.time_since_epoch()).count();
}

}  // namespace

/// Threads: that of the pool, except wake().
struct ExchangeTables::Connection {
  explicit Connection(PostgresOptions options) : database(std::move(options)) {}

  /// `channel`: for notifications about messages to this monitor.
  Result<void> connect(const char* channel, const Secret& password);
  Result<void> read_clock();
  Result<void> send(const std::vector<FleetRequest>& requests);
  Result<void> send(const std::vector<FleetReply>& replies);
  Result<std::vector<std::string>> withdraw(const std::vector<std::string>& ids);
  Result<std::vector<FleetReply>> take_replies(const std::string& receiver);
  Result<std::vector<FleetRequest>> take_requests(const std::string& holder);
  Result<void> remove_expired();
  void wake() const { waker.wake(); }

  FleetDatabase database;
  os::Waker waker;
  bool is_ready = false;
  std::int64_t clock_ahead_ms = 0;  ///< of PostgreSQL, before the steady clock
  steady_clock::time_point removed_at{};
};

struct ExchangeTables::State {
  explicit State(PostgresOptions options)
      : password(options.password), connection(std::make_shared<Connection>(std::move(options))) {}

  Secret password;
  std::shared_ptr<Connection> connection;  ///< shared with jobs that may outlive the tables
  async::BlockingPool pool{{.name = "fleet requests", .threads = 1}};
};

Result<void> ExchangeTables::Connection::connect(const char* channel, const Secret& password) {
  database.use_password(password);
  ETCDMON_TRY(const bool fresh, database.connect());
  if (is_ready && !fresh) return {};
  is_ready = false;
  if (auto used = detail::use_schema(database); !used) return used;
  if (auto created = database.create_tables(kExchangeTables, "fleet_reply_by_receiver"); !created)
    return created;
  if (auto listens = database.script(std::string("LISTEN ") + channel); !listens) return listens;
  if (auto read = read_clock(); !read) return read;
  is_ready = true;
  return {};
}

// A request expires by the clock of PostgreSQL, which all monitors share. The latency of the answer
// makes it expire earlier, never later.
Result<void> ExchangeTables::Connection::read_clock() {
  ETCDMON_TRY(const auto now,
              database.query("SELECT (extract(epoch FROM clock_timestamp())*1000)::bigint"));
  clock_ahead_ms = now.number(0, 0) - milliseconds_of(steady_clock::now());
  return {};
}

Result<void> ExchangeTables::Connection::send(const std::vector<FleetRequest>& requests) {
  if (requests.empty()) return {};
  const auto expires = milliseconds_of(steady_clock::now() + kTakenWithin) + clock_ahead_ms;
  auto values = PgValues::of(std::string_view(requests.front().sender), expires);
  values.add_each(requests, [](const FleetRequest& each) { return std::string_view(each.id); });
  values.add_each(requests,
                  [](const FleetRequest& each) { return detail::as_bytea(each.message); });
  // Without effect if the statement arrives late.
  ETCDMON_TRY(const auto stored,
              database.query("WITH put AS (INSERT INTO fleet_request SELECT r.id, $1, "
                             "to_timestamp($2/1000.0), r.message FROM unnest($3, $4) AS "
                             "r(id, message) WHERE clock_timestamp() < to_timestamp($2/1000.0) "
                             "RETURNING 1) SELECT count(*), pg_notify('etcd_monitor_request', '') "
                             "FROM put",
                             values));
  if (stored.number(0, 0) > 0) return {};
  if (auto read = read_clock(); !read) return read;
  return Error{ErrorCode::kUnavailable, "PostgreSQL is slow, or its clock was changed: try again"};
}

Result<std::vector<std::string>> ExchangeTables::Connection::withdraw(
    const std::vector<std::string>& ids) {
  std::vector<std::string> done;
  if (ids.empty()) return done;
  PgValues values;
  values.add_each(ids, [](const std::string& id) { return std::string_view(id); });
  ETCDMON_TRY(const auto removed,
              database.query("DELETE FROM fleet_request WHERE id=ANY($1) RETURNING id", values));
  for (int i = 0; i < removed.rows(); ++i) done.push_back(removed.text(i, 0));
  return done;
}

Result<std::vector<FleetReply>> ExchangeTables::Connection::take_replies(
    const std::string& receiver) {
  ETCDMON_TRY(const auto rows,
              database.query("WITH taken AS (DELETE FROM fleet_reply WHERE receiver=$1 RETURNING "
                             "id, part, is_last, message) SELECT * FROM taken ORDER BY id, part",
                             PgValues::of(std::string_view(receiver))));
  std::vector<FleetReply> replies;
  for (int i = 0; i < rows.rows(); ++i)
    replies.push_back({.id = rows.text(i, 0),
                       .receiver = receiver,
                       .part = rows.number(i, 1),
                       .is_last = rows.number(i, 2) != 0,
                       .message = rows.text(i, 3)});
  return replies;
}

Result<void> ExchangeTables::Connection::send(const std::vector<FleetReply>& replies) {
  if (replies.empty()) return {};
  auto values = PgValues::of(std::int64_t{kReplyKept.count()});
  values.add_each(replies, [](const FleetReply& each) { return std::string_view(each.receiver); });
  values.add_each(replies, [](const FleetReply& each) { return std::string_view(each.id); });
  values.add_each(replies, [](const FleetReply& each) { return each.part; });
  values.add_each(replies, [](const FleetReply& each) { return std::int64_t{each.is_last}; });
  values.add_each(replies, [](const FleetReply& each) { return detail::as_bytea(each.message); });
  return database.run(
      "WITH put AS (INSERT INTO fleet_reply SELECT r.receiver, r.id, r.part, r.last<>0, "
      "clock_timestamp()+$1*interval '1 second', r.message FROM unnest($2, $3, $4, $5, $6) AS "
      "r(receiver, id, part, last, message) RETURNING 1) SELECT count(*), "
      "pg_notify('etcd_monitor_reply', '') FROM put",
      values);
}

Result<std::vector<FleetRequest>> ExchangeTables::Connection::take_requests(
    const std::string& holder) {
  // A former owner takes none.
  ETCDMON_TRY(const auto rows,
              database.query("DELETE FROM fleet_request WHERE EXISTS(SELECT 1 FROM fleet_owner "
                             "WHERE shard=1 AND holder=$1 AND NOT released) RETURNING id, sender, "
                             "message, expires > clock_timestamp()",
                             PgValues::of(std::string_view(holder))));
  std::vector<FleetRequest> requests;
  for (int i = 0; i < rows.rows(); ++i) {
    if (rows.number(i, 3) == 0) continue;
    requests.push_back(
        {.id = rows.text(i, 0), .sender = rows.text(i, 1), .message = rows.text(i, 2)});
  }
  return requests;
}

// Of standbys that have stopped.
Result<void> ExchangeTables::Connection::remove_expired() {
  const auto now = steady_clock::now();
  if (now - removed_at < kRemoveExpiredEvery) return {};
  removed_at = now;
  return database.run("DELETE FROM fleet_reply WHERE expires < clock_timestamp()");
}

ExchangeTables::ExchangeTables(PostgresOptions options) {
  options.timeout = kExchangeTimeout;
  options.connect_timeout = std::chrono::seconds(2);
  state_ = std::make_unique<State>(std::move(options));
}
ExchangeTables::~ExchangeTables() = default;

Task<Result<ExchangeTables::ToStandby>> ExchangeTables::exchange(std::string receiver,
                                                                 FromStandby sent,
                                                                 milliseconds wait) {
  return state_->pool.run([connection = state_->connection, password = state_->password,
                           receiver = std::move(receiver), sent = std::move(sent),
                           wait]() -> Result<ToStandby> {
    ToStandby received;
    if (auto ready = connection->connect("etcd_monitor_reply", password); !ready)
      return std::move(ready).error();
    if (auto done = connection->send(sent.requests); !done) return std::move(done).error();
    ETCDMON_TRY(received.withdrawn, connection->withdraw(sent.withdrawn));
    if (received.withdrawn.empty()) {
      const auto waited = connection->database.wait_for_notification(connection->waker, wait);
      if (!waited) return waited.error();
    }
    ETCDMON_TRY(received.replies, connection->take_replies(receiver));
    return received;
  });
}

Task<Result<std::vector<FleetRequest>>> ExchangeTables::exchange(std::string holder,
                                                                 std::vector<FleetReply> sent,
                                                                 milliseconds wait) {
  return state_->pool.run([connection = state_->connection, password = state_->password,
                           holder = std::move(holder), sent = std::move(sent),
                           wait]() -> Result<std::vector<FleetRequest>> {
    if (auto ready = connection->connect("etcd_monitor_request", password); !ready)
      return std::move(ready).error();
    if (auto done = connection->send(sent); !done) return std::move(done).error();
    const auto waited = connection->database.wait_for_notification(connection->waker, wait);
    if (!waited) return waited.error();
    if (auto removed = connection->remove_expired(); !removed) return std::move(removed).error();
    return connection->take_requests(holder);
  });
}

void ExchangeTables::use_password(Secret password) {
  state_->password = std::move(password);
}

void ExchangeTables::wake() {
  state_->connection->wake();
}

Task<bool> ExchangeTables::close(Deadline deadline) {
  state_->connection->database.stop_waiting();
  state_->connection->wake();
  return state_->pool.close(deadline);
}

}  // namespace etcdmon::store

#include "store/fleet/owner_table.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "async/blocking_pool.hpp"
#include "base/result.hpp"
#include "os/signals.hpp"
#include "store/alert_json.hpp"
#include "store/detail/fleet_database.hpp"
#include "store/fleet/ledger.hpp"

namespace etcdmon::store {

namespace {

using detail::FleetDatabase;
using detail::PgValues;

constexpr std::int64_t kShard = 1;
constexpr std::int64_t kRowsPerRead = 1'000;
constexpr std::chrono::milliseconds kRenewalCheck{500};

// The request for a hand-over is a field of `about`, which earlier releases ignore.
// `body` is NULL for a deleted row. Keys are compared by byte, so that those of logs are in order.
constexpr const char* kTables =
    R"(CREATE TABLE IF NOT EXISTS fleet_owner(
         shard integer PRIMARY KEY, holder text NOT NULL, beat bigint NOT NULL,
         released boolean NOT NULL, about text NOT NULL);
       CREATE TABLE IF NOT EXISTS fleet_state(
         shard integer NOT NULL, tab text COLLATE "C" NOT NULL, key text COLLATE "C" NOT NULL,
         beat bigint NOT NULL, body bytea, PRIMARY KEY(shard, tab, key));
       CREATE INDEX IF NOT EXISTS fleet_state_by_beat ON fleet_state(shard, beat, tab, key);
       CREATE INDEX IF NOT EXISTS fleet_state_deleted ON fleet_state(shard, beat)
         WHERE body IS NULL;
       CREATE TABLE IF NOT EXISTS fleet_monitor(
         holder text PRIMARY KEY, about text NOT NULL, ready boolean NOT NULL, detail text NOT NULL,
         reported timestamptz NOT NULL, clock_ahead_ms bigint NOT NULL);)";

// Created when it is first needed, so that an upgrade alone needs no right to create tables.
constexpr const char* kOrphanTable =
    R"(CREATE TABLE IF NOT EXISTS fleet_orphan(
         id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, body bytea NOT NULL);)";

Result<Owner> read_owner(FleetDatabase& database) {
  ETCDMON_TRY(const auto rows,
              database.query("SELECT holder, beat, released, about FROM fleet_owner WHERE shard=$1",
                             PgValues::of(kShard)));
  if (rows.rows() == 0) return Owner();
  return Owner{{rows.text(0, 0), rows.number(0, 1), rows.number(0, 2) != 0}, rows.text(0, 3)};
}

Result<std::vector<FleetMember>> read_members(FleetDatabase& database) {
  ETCDMON_TRY(
      const auto rows,
      database.query(
          "SELECT m.holder, m.about, m.ready, m.detail, o.holder IS NOT NULL, "
          "(extract(epoch FROM clock_timestamp()-m.reported)*1000)::bigint, m.clock_ahead_ms FROM "
          "fleet_monitor m LEFT JOIN fleet_owner o ON o.holder=m.holder AND NOT o.released WHERE "
          "m.reported > clock_timestamp() - interval '1 hour' ORDER BY o.holder IS NULL, "
          "m.reported DESC"));
  std::vector<FleetMember> members;
  for (int i = 0; i < rows.rows(); ++i) {
    members.push_back({.report = {.holder = rows.text(i, 0),
                                  .facts = parse_monitor_facts(rows.text(i, 1)),
                                  .is_ready = rows.number(i, 2) != 0,
                                  .detail = rows.text(i, 3)},
                       .is_owner = rows.number(i, 4) != 0,
                       .reported_ago = std::chrono::milliseconds(rows.number(i, 5)),
                       .clock_ahead = std::chrono::milliseconds(rows.number(i, 6))});
    // A replaced owner that is still alive reports again as a new process.
    auto& member = members.back();
    if (member.is_owner || !member.report.facts.owner_since) continue;
    member.report.is_ready = false;
    member.report.detail = "it has lost the lease";
  }
  return newest_processes(std::move(members));
}

// `changed`: the new beat and the request for a hand-over, if the lease was changed to `row`.
Result<LeaseReply> reply(FleetDatabase& database, const detail::PgResult& changed, OwnerRow row) {
  if (changed.rows() > 0) {
    row.beat = changed.number(0, 0);
    return LeaseReply{true, std::move(row), changed.number(0, 1) != 0};
  }
  ETCDMON_TRY(auto owner, read_owner(database));
  return LeaseReply{false, std::move(owner.row)};
}

// The ledger is shard 0 of `fleet_state`, which earlier releases do not read. So an upgrade does
// not need the right to create tables, and every dump of the state has the ledger too. `tab` is the
// bucket, `key` the subject, `beat` the checksum, and `body` the text of the entry.

std::int64_t bucket_number(std::size_t bucket) {
  return static_cast<std::int64_t>(bucket);
}

// The arrays of buckets, subjects, checksums and bodies.
PgValues ledger_columns(const LedgerEntries& entries) {
  std::vector<std::string> bodies;
  for (const auto& [subject, entry] : entries) bodies.push_back(to_text(entry));
  PgValues values;
  values.add_each(entries,
                  [](const auto& each) { return bucket_number(Ledger::bucket_of(each.first)); });
  values.add_each(entries, [](const auto& each) { return std::string_view(each.first); });
  values.add_each(entries,
                  [](const auto& each) { return Ledger::checksum(each.first, each.second); });
  values.add_each(bodies, &detail::as_bytea);
  return values;
}

Result<Ledger::Checksums> read_ledger_checksums(FleetDatabase& database) {
  ETCDMON_TRY(const auto rows, database.query("SELECT tab::bigint, sum(beat)::bigint FROM "
                                              "fleet_state WHERE shard=0 GROUP BY tab"));
  Ledger::Checksums checksums{};
  for (int i = 0; i < rows.rows(); ++i)
    if (const auto bucket = static_cast<std::size_t>(rows.number(i, 0)); bucket < checksums.size())
      checksums[bucket] = rows.number(i, 1);
  return checksums;
}

Result<LedgerEntries> read_ledger_entries(FleetDatabase& database,
                                          std::span<const std::size_t> buckets) {
  PgValues values;
  values.add_each(buckets, &bucket_number);
  ETCDMON_TRY(
      const auto rows,
      database.query("SELECT key, body FROM fleet_state WHERE shard=0 AND tab=ANY($1::text[])",
                     values));
  LedgerEntries entries;
  for (int i = 0; i < rows.rows(); ++i)
    if (auto entry = parse_ledger_entry(rows.text(i, 1)))
      entries.emplace(rows.text(i, 0), *std::move(entry));
  return entries;
}

// An entry replaces only a smaller one.
// All monitors lock the rows in the order of their subjects, so they cannot deadlock.
Result<void> store_ledger_entries(FleetDatabase& database, const LedgerEntries& entries) {
  if (entries.empty()) return {};
  return database.run(
      "INSERT INTO fleet_state AS s SELECT 0, r.bucket::text, r.key, r.checksum, r.body FROM "
      "unnest($1, $2, $3, $4) AS r(bucket, key, checksum, body) ON CONFLICT(shard, tab, key) DO "
      "UPDATE SET beat=excluded.beat, body=excluded.body WHERE excluded.body>s.body",
      ledger_columns(entries));
}

// Leaves the stored entries that are greater.
Result<void> delete_ledger_entries(FleetDatabase& database, const LedgerEntries& entries) {
  if (entries.empty()) return {};
  return database.run(
      "DELETE FROM fleet_state s USING unnest($1, $2, $3, $4) AS r(bucket, key, checksum, body) "
      "WHERE s.shard=0 AND s.tab=r.bucket::text AND s.key=r.key AND s.body<=r.body",
      ledger_columns(entries));
}

}  // namespace

/// Threads: any; each statement has the mutex.
struct OwnerTable::Connection {
  explicit Connection(PostgresOptions options) : database(std::move(options)) {}

  Result<void> connect();
  Result<LeaseReply> write(OwnerRow known, const OwnerWrite& write);
  void renew_if_late();

  std::mutex mutex;
  FleetDatabase database;
  bool has_tables = false;
  OwnerRow held;         ///< the last accepted write; an empty holder: none
  SteadyTime asked{};    ///< the last write of the loop
  SteadyTime renewed{};  ///< the last one without it
};

struct OwnerTable::State {
  explicit State(PostgresOptions options)
      : password(options.password), connection(std::make_shared<Connection>(std::move(options))) {}

  // The connection is shared with jobs that may outlive the table.
  template <class Work>
  auto run(Work work) -> Task<std::invoke_result_t<Work, Connection&>> {
    return pool.run([connection = connection, password = password,
                     work = std::move(work)]() -> std::invoke_result_t<Work, Connection&> {
      const std::scoped_lock lock(connection->mutex);
      connection->database.use_password(password);
      if (auto connected = connection->connect(); !connected) return std::move(connected).error();
      return work(*connection);
    });
  }

  Secret password;
  std::shared_ptr<Connection> connection;
  async::BlockingPool pool{{.name = "fleet", .threads = 1}};
  std::jthread renewal{};
};

Result<void> OwnerTable::Connection::connect() {
  ETCDMON_TRY(const bool fresh, database.connect());
  if (has_tables && !fresh) return {};
  auto ready = detail::use_schema(database);
  if (ready) ready = database.create_tables(kTables, "fleet_monitor");
  has_tables = ready.has_value();
  return ready;
}

void OwnerTable::Connection::renew_if_late() {
  const std::scoped_lock lock(mutex);
  const auto now = std::chrono::steady_clock::now();
  const bool is_late = now - std::max(asked, renewed) >= LeaseTimes::kRenewEvery + kRenewalCheck;
  if (held.holder.empty() || !is_late || now - asked > kMaxBusy) return;
  renewed = now;
  if (!connect()) return;
  // The loop compares the row if this is refused.
  static_cast<void>(write(held, {}).has_value());
}

OwnerTable::OwnerTable(PostgresOptions options) {
  options.timeout = LeaseTimes::kAnswerWithin;
  options.connect_timeout = LeaseTimes::kAnswerWithin;
  state_ = std::make_unique<State>(std::move(options));
}
OwnerTable::~OwnerTable() = default;

void OwnerTable::use_password(Secret password) {
  state_->password = std::move(password);
}

Task<Result<Owner>> OwnerTable::read() {
  return state_->run([](Connection& connection) { return read_owner(connection.database); });
}

Task<Result<LeaseReply>> OwnerTable::write(OwnerRow known, OwnerWrite write) {
  return state_->run([known = std::move(known), write = std::move(write)](Connection& connection) {
    connection.asked = std::chrono::steady_clock::now();
    return connection.write(known, write);
  });
}

Result<LeaseReply> OwnerTable::Connection::write(OwnerRow known, const OwnerWrite& write) {
  if (auto stored = store_ledger_entries(database, write.ledger); !stored)
    return std::move(stored).error();
  if (held.holder == known.holder) known.beat = std::max(known.beat, held.beat);
  const auto& rows = write.rows;
  auto values = PgValues::of(kShard, std::string_view(known.holder), known.beat,
                             std::int64_t{write.release}, write.remove_before);
  values.add_each(rows, [](const StateRow& row) { return std::string_view(row.table); });
  values.add_each(rows, [](const StateRow& row) { return std::string_view(row.key); });
  values.add_each(rows, [](const StateRow& row) { return detail::as_bytea(row.body); });
  values.add(std::string_view(write.about));
  // The statement sees `fleet_state` as it was before, so its two changes concern other rows.
  ETCDMON_TRY(
      const auto beat,
      database.query(
          "WITH own AS (UPDATE fleet_owner SET beat=beat+1, released=($4<>0), about=CASE WHEN "
          "$9<>'{}' THEN "
          "(about::jsonb || $9::jsonb)::text ELSE about END WHERE shard=$1 AND holder=$2 AND "
          "beat=$3 AND NOT released RETURNING beat, about::jsonb ? 'hand_over'), "
          "put AS (INSERT INTO fleet_state SELECT $1, r.tab, r.key, own.beat, nullif(r.body, "
          "''::bytea) FROM own, unnest($6, $7, $8) AS r(tab, key, body) ON CONFLICT(shard, tab, "
          "key) DO UPDATE SET beat=excluded.beat, body=excluded.body), "
          "gone AS (UPDATE fleet_state s SET beat=own.beat, body=NULL FROM own WHERE $5>0 AND "
          "s.shard=$1 AND s.beat<$5 AND s.body IS NOT NULL AND s.tab NOT IN ('attempt', "
          "'attempt_alert', 'history', 'audit') AND NOT EXISTS(SELECT 1 FROM unnest($6, $7) AS "
          "r(tab, key) WHERE r.tab=s.tab AND r.key=s.key)) "
          "SELECT * FROM own",
          values));
  auto done = reply(database, beat, {.holder = known.holder, .released = write.release});
  held = done && done->accepted && !write.release ? done->row : OwnerRow();
  return done;
}

Task<Result<LeaseReply>> OwnerTable::take(OwnerRow seen, std::string holder, std::string about,
                                          std::int64_t last_beat) {
  return state_->run([seen = std::move(seen), holder = std::move(holder), about = std::move(about),
                      last_beat](Connection& connection) -> Result<LeaseReply> {
    auto& database = connection.database;
    auto values = PgValues::of(kShard, std::string_view(holder), std::string_view(about),
                               std::max(seen.beat, last_beat) + 1);
    if (seen.beat > 0) values.add(std::string_view(seen.holder)).add(seen.beat);
    ETCDMON_TRY(const auto beat,
                database.query(seen.beat == 0
                                   ? "INSERT INTO fleet_owner VALUES($1, $2, $4, false, $3) ON "
                                     "CONFLICT DO NOTHING RETURNING beat, false"
                                   : "UPDATE fleet_owner SET holder=$2, beat=$4, released=false, "
                                     "about=$3 WHERE shard=$1 AND holder=$5 AND beat=$6 RETURNING "
                                     "beat, false",
                               values));
    auto done = reply(database, beat, {.holder = holder});
    connection.held = done && done->accepted ? done->row : OwnerRow();
    connection.asked = std::chrono::steady_clock::now();
    return done;
  });
}

Task<Result<Ledger::Checksums>> OwnerTable::ledger_checksums() {
  return state_->run(
      [](Connection& connection) { return read_ledger_checksums(connection.database); });
}

Task<Result<LedgerEntries>> OwnerTable::ledger_entries(std::vector<std::size_t> buckets) {
  return state_->run([buckets = std::move(buckets)](Connection& connection) {
    return read_ledger_entries(connection.database, buckets);
  });
}

Task<Result<void>> OwnerTable::update_ledger(LedgerEntries added, LedgerEntries forgotten) {
  return state_->run(
      [added = std::move(added), gone = std::move(forgotten)](Connection& connection) {
        const auto stored = store_ledger_entries(connection.database, added);
        return stored ? delete_ledger_entries(connection.database, gone) : stored;
      });
}

Task<Result<bool>> OwnerTable::request_hand_over(std::string holder) {
  return state_->run([holder = std::move(holder)](Connection& connection) -> Result<bool> {
    ETCDMON_TRY(const auto marked,
                connection.database.query(
                    "UPDATE fleet_owner SET about=(about::jsonb || '{\"hand_over\": true}')::text "
                    "WHERE shard=$1 AND holder=$2 AND NOT released RETURNING 1",
                    PgValues::of(kShard, std::string_view(holder))));
    return marked.rows() > 0;
  });
}

Task<Result<bool>> OwnerTable::has_audit_entry(WallTime at) {
  return state_->run([at](Connection& connection) -> Result<bool> {
    // The time is the second column of the row.
    const auto column = "," + std::to_string(at.time_since_epoch().count()) + ",";
    ETCDMON_TRY(const auto found,
                connection.database.query(
                    "SELECT 1 FROM (SELECT body FROM fleet_state WHERE shard=$1 AND tab='audit' "
                    "ORDER BY key DESC LIMIT $2) AS newest WHERE position($3 IN body)>0",
                    PgValues::of(kShard, kRowsPerRead, detail::as_bytea(column))));
    return found.rows() > 0;
  });
}

Task<Result<CopiedRows>> OwnerTable::rows_after(CopyPosition position) {
  return state_->run([from = std::move(position)](Connection& connection) -> Result<CopiedRows> {
    ETCDMON_TRY(const auto rows,
                connection.database.query(
                    "SELECT tab, key, coalesce(body, ''::bytea), beat FROM fleet_state "
                    "WHERE shard=$1 AND (beat, tab, key)>($2, $3, $4) ORDER BY beat, "
                    "tab, key LIMIT $5",
                    PgValues::of(kShard, from.beat, std::string_view(from.table),
                                 std::string_view(from.key), kRowsPerRead)));
    CopiedRows found{.rows = {}, .position = from};
    for (int i = 0; i < rows.rows(); ++i)
      found.rows.push_back({rows.text(i, 0), rows.text(i, 1), rows.text(i, 2)});
    if (!found.rows.empty()) {
      const auto& last = found.rows.back();
      found.position = {rows.number(rows.rows() - 1, 3), last.table, last.key};
    }
    return found;
  });
}

Task<Result<std::vector<StateRow>>> OwnerTable::newest_logs() {
  return state_->run([](Connection& connection) -> Result<std::vector<StateRow>> {
    ETCDMON_TRY(
        const auto rows,
        connection.database.query("SELECT l.tab, s.key FROM unnest(ARRAY['attempt', 'history', "
                                  "'audit']) AS l(tab), LATERAL (SELECT key FROM fleet_state WHERE "
                                  "shard=$1 AND tab=l.tab ORDER BY key DESC LIMIT 1) AS s",
                                  PgValues::of(kShard)));
    std::vector<StateRow> found;
    for (int i = 0; i < rows.rows(); ++i) found.push_back({rows.text(i, 0), rows.text(i, 1), {}});
    return found;
  });
}

Task<Result<void>> OwnerTable::forget_deleted(std::int64_t beat) {
  return state_->run([beat](Connection& connection) {
    return connection.database.run(
        "DELETE FROM fleet_state WHERE shard=$1 AND beat<$2 AND body IS NULL",
        PgValues::of(kShard, beat));
  });
}

Task<Result<std::vector<FleetMember>>> OwnerTable::report(MemberReport own) {
  return state_->run(
      [own = std::move(own)](Connection& connection) -> Result<std::vector<FleetMember>> {
        const auto now = SystemClock{}.now().wall.time_since_epoch();
        auto reported = connection.database.run(
            "INSERT INTO fleet_monitor VALUES($1, $2, $3<>0, $4, clock_timestamp(), $5 - "
            "(extract(epoch "
            "FROM clock_timestamp())*1000)::bigint) ON CONFLICT(holder) DO UPDATE SET "
            "about=excluded.about, ready=excluded.ready, detail=excluded.detail, "
            "reported=excluded.reported, clock_ahead_ms=excluded.clock_ahead_ms",
            PgValues::of(std::string_view(own.holder), std::string_view(to_json(own.facts)),
                         std::int64_t{own.is_ready}, std::string_view(own.detail),
                         std::int64_t{std::chrono::floor<std::chrono::milliseconds>(now).count()}));
        if (!reported) return std::move(reported).error();
        return read_members(connection.database);
      });
}

Task<Result<std::vector<FleetMember>>> OwnerTable::members() {
  return state_->run([](Connection& connection) { return read_members(connection.database); });
}

Task<Result<void>> OwnerTable::leave(std::string holder) {
  return state_->run([holder = std::move(holder)](Connection& connection) {
    return connection.database.run(
        // With its earlier processes, which would otherwise be listed in its place.
        "DELETE FROM fleet_monitor WHERE reported < now() - interval '1 day' OR "
        "(about::jsonb->>'host', about::jsonb->>'directory') IN (SELECT about::jsonb->>'host', "
        "about::jsonb->>'directory' FROM fleet_monitor WHERE holder=$1)",
        PgValues::of(std::string_view(holder)));
  });
}

Task<Result<void>> OwnerTable::add_orphans(const std::vector<model::Notification>& notifications) {
  std::vector<std::string> bodies;
  bodies.reserve(notifications.size());
  for (const auto& each : notifications) bodies.push_back(to_json(each));
  return state_->run([bodies = std::move(bodies)](Connection& connection) -> Result<void> {
    auto& database = connection.database;
    if (auto made = database.create_tables(kOrphanTable, "fleet_orphan"); !made) return made;
    PgValues values;
    values.add_each(bodies, &detail::as_bytea);
    return database.run("INSERT INTO fleet_orphan(body) SELECT unnest($1)", values);
  });
}

Task<Result<std::vector<Orphan>>> OwnerTable::orphans() {
  return state_->run([](Connection& connection) -> Result<std::vector<Orphan>> {
    std::vector<Orphan> found;
    ETCDMON_TRY(const bool exists, connection.database.has_relation("fleet_orphan"));
    if (!exists) return found;
    ETCDMON_TRY(
        const auto rows,
        connection.database.query("SELECT id, body FROM fleet_orphan ORDER BY random() LIMIT 100"));
    for (int i = 0; i < rows.rows(); ++i)
      if (auto notification = parse_notification(rows.text(i, 1)))
        found.push_back({rows.number(i, 0), *std::move(notification)});
    return found;
  });
}

Task<Result<void>> OwnerTable::remove_orphans(std::vector<std::int64_t> ids) {
  return state_->run([ids = std::move(ids)](Connection& connection) {
    PgValues values;
    values.add_each(ids, [](std::int64_t id) { return id; });
    return connection.database.run("DELETE FROM fleet_orphan WHERE id=ANY($1)", values);
  });
}

void OwnerTable::renew_while_busy() {
  const os::SignalsBlocked blocked;
  state_->renewal = std::jthread([connection = state_->connection](const std::stop_token& stop) {
    std::mutex unused;
    std::condition_variable_any stopped;
    std::unique_lock lock(unused);
    while (!stopped.wait_for(lock, stop, kRenewalCheck, [&] { return stop.stop_requested(); }))
      connection->renew_if_late();
  });
}

Task<bool> OwnerTable::close(Deadline deadline) {
  state_->renewal.request_stop();
  state_->connection->database.stop_waiting();
  return state_->pool.close(deadline);
}

}  // namespace etcdmon::store

#include <array>

#include <fmt/format.h>

#include "store/detail/sqlite.hpp"

namespace etcdmon::store::detail {

namespace {

// Released steps must not be changed: add a new one.
constexpr std::array kStateSteps = {
    // 1: records, alert history, queue of notifications
    R"(CREATE TABLE record(
         kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL,
         PRIMARY KEY(kind, key)) WITHOUT ROWID;
       CREATE TABLE history(
         seq INTEGER PRIMARY KEY, at INTEGER NOT NULL, cluster TEXT NOT NULL,
         alert_id TEXT NOT NULL, body TEXT NOT NULL);
       CREATE INDEX history_by_time ON history(at);
       CREATE INDEX history_by_alert ON history(alert_id, seq);
       CREATE TABLE outbox(
         seq INTEGER PRIMARY KEY AUTOINCREMENT, channel TEXT NOT NULL, dedup_key TEXT NOT NULL,
         status TEXT NOT NULL, body TEXT NOT NULL, created_at INTEGER NOT NULL,
         attempts INTEGER NOT NULL DEFAULT 0);
       CREATE INDEX outbox_by_key ON outbox(channel, dedup_key, seq);
       CREATE INDEX outbox_by_channel ON outbox(channel, seq);
       CREATE TABLE dead_letter(
         seq INTEGER PRIMARY KEY AUTOINCREMENT, channel TEXT NOT NULL, body TEXT NOT NULL,
         attempts INTEGER NOT NULL, died_at INTEGER NOT NULL, why TEXT NOT NULL);
       CREATE TABLE attempt(
         seq INTEGER PRIMARY KEY, at INTEGER NOT NULL, channel TEXT NOT NULL,
         message_id TEXT NOT NULL, dedup_key TEXT NOT NULL, number INTEGER NOT NULL,
         took_ms INTEGER NOT NULL, outcome TEXT NOT NULL, status INTEGER NOT NULL,
         why TEXT NOT NULL);
       CREATE INDEX attempt_by_time ON attempt(at);
       CREATE INDEX attempt_by_key ON attempt(dedup_key, seq);)",
    // 2: audit log
    R"(CREATE TABLE audit(
         seq INTEGER PRIMARY KEY AUTOINCREMENT, at INTEGER NOT NULL, who TEXT NOT NULL,
         how TEXT NOT NULL, remote TEXT NOT NULL, what TEXT NOT NULL, target TEXT NOT NULL,
         status INTEGER NOT NULL, why TEXT NOT NULL);
       CREATE INDEX audit_by_time ON audit(at);)",
    // 3: the alerts of an attempt
    R"(CREATE TABLE attempt_alert(
         alert_id TEXT NOT NULL, attempt INTEGER NOT NULL,
         PRIMARY KEY(alert_id, attempt)) WITHOUT ROWID;
       CREATE INDEX attempt_alert_by_attempt ON attempt_alert(attempt);)",
};

constexpr std::array kHistorySteps = {
    // 1: open rows and blocks (history_tables.hpp). `level` is a HistoryResolution; times are in
    // milliseconds since 1970.
    R"(CREATE TABLE source(
         id INTEGER PRIMARY KEY, cluster TEXT NOT NULL, member INTEGER NOT NULL,
         name TEXT NOT NULL, UNIQUE(cluster, member));
       CREATE TABLE metric(id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE);
       CREATE TABLE open_row(
         source INTEGER NOT NULL, at INTEGER NOT NULL, body BLOB NOT NULL,
         PRIMARY KEY(source, at)) WITHOUT ROWID;
       CREATE TABLE block(
         source INTEGER NOT NULL, level INTEGER NOT NULL, first INTEGER NOT NULL,
         times BLOB NOT NULL, rolled INTEGER NOT NULL DEFAULT 0,
         PRIMARY KEY(source, level, first)) WITHOUT ROWID;
       CREATE TABLE chunk(
         source INTEGER NOT NULL, level INTEGER NOT NULL, metric INTEGER NOT NULL,
         first INTEGER NOT NULL, body BLOB NOT NULL,
         PRIMARY KEY(source, level, metric, first)) WITHOUT ROWID;)",
    // 2: event log; ids contain the time (history/events.cpp)
    R"(CREATE TABLE event(
         id INTEGER PRIMARY KEY, type TEXT NOT NULL, severity TEXT NOT NULL, cluster TEXT NOT NULL,
         member INTEGER NOT NULL, subject TEXT NOT NULL, text TEXT NOT NULL, detail TEXT NOT NULL);
       CREATE INDEX event_by_cluster ON event(cluster, id);
       CREATE INDEX event_by_type ON event(type, id);)",
    // 3: with row ids: a WITHOUT ROWID table stores long bodies in separate pages, in three times
    // the space
    R"(ALTER TABLE chunk RENAME TO chunk_before;
       CREATE TABLE chunk(
         source INTEGER NOT NULL, level INTEGER NOT NULL, metric INTEGER NOT NULL,
         first INTEGER NOT NULL, body BLOB NOT NULL,
         PRIMARY KEY(source, level, metric, first));
       INSERT INTO chunk SELECT * FROM chunk_before;
       DROP TABLE chunk_before;)",
    // 4: minutes and hours are calculated for whole days, so unfinished days are rolled up again
    R"(UPDATE block SET rolled=0 WHERE level=0 AND EXISTS(
         SELECT 1 FROM block day WHERE day.source=block.source AND day.level=1 AND day.rolled=0
         AND block.first>=day.first AND block.first<day.first+86400000);
       UPDATE block SET rolled=1 WHERE level>0;)",
};

}  // namespace

Result<std::int64_t> version_of(Database& database) {
  auto query = database.query("PRAGMA user_version");
  const auto row = query.step();
  if (!row) return row.error();
  return query.number(0);
}

MigrationSteps state_steps() {
  return kStateSteps;
}

MigrationSteps history_steps() {
  return kHistorySteps;
}

Result<void> check_version(std::int64_t version, MigrationSteps steps) {
  if (version <= static_cast<std::int64_t>(steps.size())) return {};
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("written by a newer etcd-monitor (schema version {}, this one supports "
                           "{}): run that version, or use another directory",
                           version, steps.size())};
}

Result<void> migrate(Database& database, MigrationSteps steps) {
  const auto version = version_of(database);
  if (!version) return version.error();
  if (auto known = check_version(*version, steps); !known) return known;
  const auto newest = static_cast<std::int64_t>(steps.size());
  for (auto next = *version; next < newest; ++next) {
    const auto done = database.transaction([&]() -> Result<void> {
      if (auto made = database.run(steps[static_cast<std::size_t>(next)]); !made) return made;
      return database.run(fmt::format("PRAGMA user_version={}", next + 1));
    });
    if (!done)
      return with_context(done.error(), fmt::format("migrating it to schema version {}", next + 1));
  }
  return {};
}

}  // namespace etcdmon::store::detail

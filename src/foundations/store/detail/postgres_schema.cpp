#include "store/detail/postgres_schema.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace etcdmon::store::detail {

namespace {

constexpr EpochMs kBlocksPerPartition = 8;
constexpr std::array kResolutions = {HistoryResolution::kRaw, HistoryResolution::kMinute,
                                     HistoryResolution::kHour};

// Released steps must not be changed: add a new one.
constexpr std::array kPostgresSteps = {
    // 1: as in SQLite (migrations.cpp), except that blocks have a table for each resolution
    R"(CREATE TABLE source(
         id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, cluster text NOT NULL,
         member bigint NOT NULL, name text NOT NULL, UNIQUE(cluster, member));
       CREATE TABLE metric(id integer PRIMARY KEY, name text NOT NULL UNIQUE);
       CREATE TABLE open_row(
         source bigint NOT NULL, at bigint NOT NULL, body bytea NOT NULL, PRIMARY KEY(source, at));
       CREATE TABLE to_roll(
         first bigint NOT NULL, source integer NOT NULL, level smallint NOT NULL,
         PRIMARY KEY(level, source, first));
       CREATE TABLE event(
         id bigint PRIMARY KEY, member bigint NOT NULL, type text NOT NULL, severity text NOT NULL,
         cluster text NOT NULL, subject text NOT NULL, text text NOT NULL, detail text NOT NULL);
       CREATE INDEX event_by_cluster ON event(cluster, id);
       CREATE INDEX event_by_type ON event(type, id);
       CREATE VIEW events AS
         SELECT to_timestamp(id / 1000000 / 1000.0) AS at, type, severity, cluster,
                CASE WHEN member <> 0 THEN to_hex(member) END AS member_id, subject, text, detail
         FROM event;)",
    // 2: as step 4 in SQLite
    R"(INSERT INTO to_roll SELECT h.first, h.source, 0 FROM raw_chunk h JOIN to_roll d
         ON d.level=1 AND d.source=h.source AND h.first>=d.first AND h.first<d.first+86400000
         WHERE h.metric=0 ON CONFLICT DO NOTHING;
       DELETE FROM to_roll WHERE level>0;)",
};

// STORAGE EXTERNAL: the bodies are compressed already.
Result<void> make_chunk_tables(Postgres& database, PgLayout layout) {
  for (const auto resolution : kResolutions) {
    const auto name = chunk_table(resolution);
    const bool parts = layout == PgLayout::kPartitions;
    auto made = database.script(fmt::format(
        "CREATE TABLE {0}(first bigint NOT NULL, source integer NOT NULL, metric integer NOT NULL, "
        "body bytea NOT NULL, PRIMARY KEY(source, metric, first)){1}; "
        "ALTER TABLE {0} ALTER body SET STORAGE EXTERNAL",
        name, parts ? " PARTITION BY RANGE(first)" : ""));
    if (made && !parts) {
      made =
          database.run(fmt::format("SELECT create_hypertable('{}', 'first', "
                                   "chunk_time_interval => {}::bigint, create_default_indexes "
                                   "=> false)",
                                   name, partition_span(resolution)));
    }
    if (!made) return made;
  }
  return {};
}

// Empty: TimescaleDB is not installed.
Result<std::string> timescale_version(Postgres& database) {
  ETCDMON_TRY(const auto found,
              database.query("SELECT extversion FROM pg_extension WHERE extname='timescaledb'"));
  return found.rows() == 0 ? std::string() : found.text(0, 0);
}

Result<void> migrate_tables(Postgres& database, bool timescale) {
  if (auto locked = lock_schema(database); !locked) return locked;
  auto made = database.script(
      "CREATE TABLE IF NOT EXISTS form(version integer NOT NULL, layout text NOT NULL)");
  if (!made) return made;
  ETCDMON_TRY(const auto stored, database.query("SELECT version FROM form"));
  const auto newest = static_cast<std::int64_t>(kPostgresSteps.size());
  const auto version = stored.rows() == 0 ? 0 : stored.number(0, 0);
  if (version > newest) {
    return Error{
        ErrorCode::kFailedPrecondition,
        fmt::format("written by a newer etcd-monitor (schema version {}, this one supports {}): "
                    "run that version, or use another schema",
                    version, newest)};
  }
  if (version == 0) {
    made = make_chunk_tables(database, timescale ? PgLayout::kHypertables : PgLayout::kPartitions);
    if (made) {
      made = database.run(fmt::format("INSERT INTO form VALUES(0, '{}')",
                                      timescale ? "hypertables" : "partitions"));
    }
  }
  for (auto next = version; made && next < newest; ++next) {
    made = database.script(kPostgresSteps[static_cast<std::size_t>(next)]);
    if (made) made = database.run(fmt::format("UPDATE form SET version={}", next + 1));
  }
  return made;
}

}  // namespace

std::string_view chunk_table(HistoryResolution resolution) {
  switch (resolution) {
    case HistoryResolution::kRaw:
      return "raw_chunk";
    case HistoryResolution::kMinute:
      return "minute_chunk";
    case HistoryResolution::kHour:
      return "hour_chunk";
  }
  return "raw_chunk";
}

EpochMs partition_span(HistoryResolution resolution) {
  return block_duration(resolution) * kBlocksPerPartition;
}

std::string for_fleet(const Postgres& database, std::string_view sql) {
  constexpr std::string_view kTable = "fleet_";
  std::string named(sql);
  auto prefix = database.options().fleet_name;
  if (prefix.empty()) return named;
  std::ranges::replace(prefix, '-', '_');
  prefix += '_';
  for (auto at = named.find(kTable); at != std::string::npos;
       at = named.find(kTable, at + prefix.size() + kTable.size()))
    named.insert(at, prefix);
  return named;
}

Result<void> lock_schema(Postgres& database) {
  return database.run(
      "SELECT pg_advisory_xact_lock(hashtext('etcd-monitor'), hashtext(current_schema()))");
}

Result<void> use_schema(Postgres& database) {
  const std::string_view name = database.options().schema;
  // CREATE SCHEMA needs a permission that the user may not have, even if the schema exists.
  ETCDMON_TRY(const auto there,
              database.query("SELECT 1 FROM pg_namespace WHERE nspname=$1", PgValues::of(name)));
  if (there.rows() == 0) {
    auto made = database.script(fmt::format("CREATE SCHEMA IF NOT EXISTS \"{}\"", name));
    // IF NOT EXISTS fails if another monitor creates the schema at the same time.
    if (!made && made.error().code != ErrorCode::kAlreadyExists)
      return with_context(std::move(made).error(), "creating its schema");
  }
  // A monitor that is suspended in a transaction would block the others. Some compatible servers do
  // not have this setting.
  static_cast<void>(database.script("SET idle_in_transaction_session_timeout='10s'").has_value());
  // The functions of TimescaleDB are in the schema of the extension, usually public.
  return database.script(fmt::format("SET search_path TO \"{}\", public", name));
}

Result<PgSchema> open_schema(Postgres& database) {
  auto done = use_schema(database);
  if (!done) return std::move(done).error();
  ETCDMON_TRY(const auto timescale, timescale_version(database));
  done = database.transaction([&] { return migrate_tables(database, !timescale.empty()); });
  if (!done) return std::move(done).error();
  ETCDMON_TRY(const auto stored,
              database.query("SELECT layout, current_setting('server_version') FROM form"));
  PgSchema schema;
  if (stored.text(0, 0) == "hypertables") schema.layout = PgLayout::kHypertables;
  schema.version = stored.text(0, 1).substr(0, stored.text(0, 1).find(' '));
  if (!timescale.empty()) schema.version += ", timescaledb " + timescale;
  return schema;
}

}  // namespace etcdmon::store::detail

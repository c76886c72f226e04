#include "store/history/postgres_history.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <limits>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/integer_text.hpp"
#include "store/detail/history_tables.hpp"
#include "store/detail/postgres.hpp"
#include "store/detail/postgres_schema.hpp"
#include "store/history/block_history.hpp"
#include "store/history/shared_events.hpp"

namespace etcdmon::store::detail {

namespace {

// The times of a block are stored as a chunk with this id, which no metric has.
constexpr MetricKey kTimes = 0;

ByteVector copied(std::span<const std::uint8_t> bytes) {
  return {bytes.begin(), bytes.end()};
}

std::span<const std::uint8_t> body_of(const std::pair<MetricKey, ByteVector>& chunk) {
  return chunk.second;
}

EpochMs floor_divide(EpochMs at, EpochMs width) {
  return floor_to(at, width) / width;
}

// The tables of history in PostgreSQL.
// Removed blocks are ignored at once, and deleted when all blocks of their partition were removed.
class PostgresTables final : public HistoryTables {
 public:
  explicit PostgresTables(PostgresOptions options) : database_(std::move(options)) {}

  Result<bool> connect() override {
    ETCDMON_TRY(const bool fresh, database_.connect());
    if (has_schema_ && !fresh) return false;
    // Another monitor may have changed the schema meanwhile.
    has_schema_ = false;
    partitions_.clear();
    ETCDMON_TRY(schema_, open_schema(database_));
    has_schema_ = true;
    return true;
  }

  void use_password(Secret password) override { database_.use_password(std::move(password)); }

  Result<void> in_transaction(const Body& body) override {
    auto done = database_.transaction(body);
    // The tables may have been removed: look again.
    if (!done) has_schema_ = false;
    return done;
  }

  Result<void> in_exclusive_transaction(const Body& body) override {
    auto done = database_.transaction([&]() -> Result<void> {
      if (auto locked = lock_schema(database_); !locked) return locked;
      return body();
    });
    // The rollback may have removed new partitions.
    if (!done) has_schema_ = false;
    return done;
  }

  Result<std::map<std::string, MetricKey>> metrics(
      std::span<const std::string_view> names) override {
    const auto values = PgValues().add_each(names, [](std::string_view name) { return name; });
    const auto done = in_exclusive_transaction([&] {
      return database_.run(
          "INSERT INTO metric SELECT (SELECT coalesce(max(id), 0) FROM metric) + row_number() OVER "
          "(), name FROM unnest($1) AS name WHERE name NOT IN (SELECT name FROM metric)",
          values);
    });
    if (!done) return done.error();
    ETCDMON_TRY(const auto rows, database_.query("SELECT id, name FROM metric"));
    std::map<std::string, MetricKey> keys;
    for (int i = 0; i < rows.rows(); ++i) keys[rows.text(i, 1)] = rows.number(i, 0);
    return keys;
  }

  Result<std::vector<StoredSource>> sources() override {
    ETCDMON_TRY(const auto rows, database_.query("SELECT id, cluster, member, name FROM source"));
    std::vector<StoredSource> found;
    for (int i = 0; i < rows.rows(); ++i) {
      found.push_back({rows.number(i, 0), rows.text(i, 1),
                       MemberId{std::bit_cast<std::uint64_t>(rows.number(i, 2))}, rows.text(i, 3)});
    }
    return found;
  }

  Result<SourceKey> put_source(const StoredSource& source) override {
    ETCDMON_TRY(
        const auto row,
        database_.query("INSERT INTO source(cluster, member, name) VALUES($1, $2, $3) ON "
                        "CONFLICT(cluster, member) DO UPDATE SET name=excluded.name RETURNING "
                        "id",
                        PgValues::of(std::string_view(source.cluster),
                                     std::bit_cast<std::int64_t>(source.member.value),
                                     std::string_view(source.name))));
    return row.number(0, 0);
  }

  Result<void> put_open_rows(std::span<const OpenRow> all) override {
    ETCDMON_TRY(const auto rows, find_new(all));
    if (rows.empty()) return {};
    if (supports_copy_) {
      ETCDMON_TRY(const bool done, copy_open(rows));
      if (done) return {};
    }
    PgValues values;
    values.add_each(rows, [](const OpenRow& row) { return row.source; });
    values.add_each(rows, [](const OpenRow& row) { return row.at; });
    values.add_each(rows,
                    [](const OpenRow& row) { return std::span<const std::uint8_t>(row.body); });
    return database_.run(
        "INSERT INTO open_row SELECT * FROM unnest($1, $2, $3) ON CONFLICT(source, at) DO UPDATE "
        "SET "
        "body=excluded.body",
        values);
  }

  Result<void> open_rows(SourceKey source, EpochMs from, EpochMs to,
                         const RowVisitor& visit) override {
    ETCDMON_TRY(
        const auto rows,
        database_.query(
            "SELECT at, body FROM open_row WHERE source=$1 AND at>=$2 AND at<$3 ORDER BY at",
            PgValues::of(source, from, to)));
    for (int i = 0; i < rows.rows(); ++i) visit(rows.number(i, 0), rows.bytes(i, 1));
    return {};
  }

  Result<void> remove_open_rows(SourceKey source, EpochMs from, EpochMs to) override {
    return database_.run("DELETE FROM open_row WHERE source=$1 AND at>=$2 AND at<$3",
                         PgValues::of(source, from, to));
  }

  // One statement instead of a lock on the table, which would block all monitors if this one hangs.
  Result<void> take_open_rows(SourceKey source, EpochMs from, EpochMs to,
                              const RowVisitor& visit) override {
    ETCDMON_TRY(
        const auto rows,
        database_.query("WITH taken AS (DELETE FROM open_row WHERE source=$1 AND at>=$2 AND "
                        "at<$3 RETURNING at, body) SELECT at, body FROM taken ORDER BY at",
                        PgValues::of(source, from, to)));
    for (int i = 0; i < rows.rows(); ++i) visit(rows.number(i, 0), rows.bytes(i, 1));
    return {};
  }

  Result<std::vector<std::pair<SourceKey, EpochMs>>> open_hours(EpochMs before) override {
    const EpochMs width = block_duration(HistoryResolution::kRaw);
    std::vector<std::pair<SourceKey, EpochMs>> hours;
    ETCDMON_TRY(const auto sources, database_.query("SELECT id FROM source"));
    std::vector<std::pair<SourceKey, EpochMs>> next;
    for (int i = 0; i < sources.rows(); ++i) next.emplace_back(sources.number(i, 0), kNever);
    // Finds the first row of each hour in the index, instead of reading all rows.
    while (!next.empty()) {
      PgValues values;
      values.add_each(next, [](const auto& each) { return each.first; });
      values.add_each(next, [](const auto& each) { return each.second; });
      values.add(before);
      ETCDMON_TRY(const auto rows,
                  database_.query("SELECT s.id, r.at FROM unnest($1, $2) AS s(id, since), LATERAL "
                                  "(SELECT at FROM open_row WHERE source=s.id AND at>=s.since AND "
                                  "at<$3 ORDER BY at LIMIT 1) AS r",
                                  values));
      next.clear();
      for (int i = 0; i < rows.rows(); ++i) {
        const EpochMs hour = floor_to(rows.number(i, 1), width);
        hours.emplace_back(rows.number(i, 0), hour);
        next.emplace_back(rows.number(i, 0), hour + width);
      }
    }
    return hours;
  }

  Result<StoredBlock> block(const BlockId& id) override {
    ETCDMON_TRY(
        const auto rows,
        database_.query(fmt::format("SELECT metric, body FROM {} WHERE source=$1 AND first=$2",
                                    chunk_table(id.resolution)),
                        PgValues::of(id.source, id.first)));
    StoredBlock found;
    for (int i = 0; i < rows.rows(); ++i) {
      if (const auto metric = rows.number(i, 0); metric == kTimes) {
        found.times = copied(rows.bytes(i, 1));
      } else {
        found.chunks.emplace_back(metric, copied(rows.bytes(i, 1)));
      }
    }
    return found;
  }

  Result<void> put_block(const BlockId& id, const StoredBlock& block) override {
    if (auto made = make_partition(id.resolution, id.first); !made) return made;
    auto chunks = block.chunks;
    chunks.emplace_back(kTimes, block.times);
    auto values = PgValues::of(id.first, id.source);
    values.add_each(chunks, [](const auto& chunk) { return chunk.first; });
    values.add_each(chunks, &body_of);
    auto put = database_.run(
        fmt::format(
            "INSERT INTO {}(first, source, metric, body) SELECT $1, $2, * FROM unnest($3, $4) "
            "ON CONFLICT(source, metric, first) DO UPDATE SET body=excluded.body",
            chunk_table(id.resolution)),
        values);
    if (!put || id.resolution != HistoryResolution::kRaw) return put;
    return database_.run("INSERT INTO to_roll VALUES($1, $2, 0) ON CONFLICT DO NOTHING",
                         PgValues::of(id.first, id.source));
  }

  Result<std::vector<std::pair<SourceKey, EpochMs>>> hours_to_roll_up(EpochMs before) override {
    ETCDMON_TRY(const auto rows,
                database_.query("SELECT source, first FROM to_roll WHERE level=0 AND first<$1",
                                PgValues::of(before)));
    std::vector<std::pair<SourceKey, EpochMs>> hours;
    for (int i = 0; i < rows.rows(); ++i) hours.emplace_back(rows.number(i, 0), rows.number(i, 1));
    return hours;
  }

  Result<void> mark_rolled_up(SourceKey source, EpochMs from, EpochMs to) override {
    return database_.run(
        "DELETE FROM to_roll WHERE level=0 AND source=$1 AND first>=$2 AND first<$3",
        PgValues::of(source, from, to));
  }

  Result<EpochMs> deletion_time(EpochMs own) override {
    ETCDMON_TRY(const auto rows,
                database_.query("SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint"));
    return std::min<EpochMs>(own, rows.number(0, 0));
  }

  Result<void> remove_blocks(HistoryResolution resolution, EpochMs last) override {
    auto& before = removed_until(resolution);
    const EpochMs span = partition_span(resolution);
    // Most calls reach no new partition.
    const bool any =
        before == kNever || floor_divide(before + 1, span) != floor_divide(last + 1, span);
    before = std::max(before, last);
    if (!any) return {};
    auto done = database_.run("DELETE FROM to_roll WHERE level=$1 AND first<=$2",
                              PgValues::of(static_cast<std::int64_t>(resolution), last));
    if (done) done = drop_partitions(resolution, last);
    // Try again with the next call.
    if (!done) before = kNever;
    return done;
  }

  Result<std::map<SourceKey, BlockRanges>> ranges(std::span<const SourceKey> sources) override {
    std::map<SourceKey, BlockRanges> found;
    for (const auto resolution :
         {HistoryResolution::kRaw, HistoryResolution::kMinute, HistoryResolution::kHour}) {
      auto values = PgValues().add_each(sources, [](SourceKey source) { return source; });
      values.add(removed_until(resolution));
      constexpr std::string_view kSql =
          "SELECT s.id, a.first, z.first, z.body FROM unnest($1) AS s(id), LATERAL (SELECT first "
          "FROM "
          "{0} WHERE source=s.id AND metric=0 AND first>$2 ORDER BY first LIMIT 1) AS a, LATERAL "
          "(SELECT first, body FROM {0} WHERE source=s.id AND metric=0 AND first>$2 ORDER BY first "
          "DESC LIMIT 1) AS z";
      ETCDMON_TRY(
          const auto rows,
          database_.query(fmt::format(fmt::runtime(kSql), chunk_table(resolution)), values));
      for (int i = 0; i < rows.rows(); ++i) {
        found[rows.number(i, 0)][static_cast<std::size_t>(resolution)] =
            BlockRange{rows.number(i, 1), rows.number(i, 2), copied(rows.bytes(i, 3))};
      }
    }
    return found;
  }

  Result<void> chunks(SourceKey source, HistoryResolution resolution, MetricKey metric,
                      EpochMs after, EpochMs before, const ChunkVisitor& visit) override {
    ETCDMON_TRY(
        const auto rows,
        database_.query(fmt::format("SELECT first, metric, body FROM {} WHERE source=$1 AND "
                                    "metric IN (0, $2) AND first>$3 AND first<$4 ORDER BY "
                                    "first, metric",
                                    chunk_table(resolution)),
                        PgValues::of(source, metric, after, before)));
    // Each chunk follows the times of its block.
    for (int i = 1; i < rows.rows(); ++i) {
      if (rows.number(i, 1) == kTimes || rows.number(i - 1, 0) != rows.number(i, 0)) continue;
      auto done = visit(rows.number(i, 0), rows.bytes(i - 1, 2), rows.bytes(i, 2));
      if (!done) return done;
    }
    return {};
  }

  Result<void> put_events(std::span<const EventLogEntry> all) override {
    if (all.empty()) return {};
    ETCDMON_TRY(const auto events, find_new(all));
    const auto text = [](const std::string& each) { return std::string_view(each); };
    PgValues values;
    values.add_each(events, [](const EventLogEntry& e) { return e.id; });
    values.add_each(
        events, [](const EventLogEntry& e) { return std::bit_cast<std::int64_t>(e.member.value); });
    values.add_each(events, [&](const EventLogEntry& e) { return text(e.type); });
    values.add_each(events, [](const EventLogEntry& e) { return name_of(e.severity); });
    values.add_each(events, [&](const EventLogEntry& e) { return text(e.cluster); });
    values.add_each(events, [&](const EventLogEntry& e) { return text(e.subject); });
    values.add_each(events, [&](const EventLogEntry& e) { return text(e.text); });
    values.add_each(events, [&](const EventLogEntry& e) { return text(e.detail); });
    std::string owner = "SELECT 1";
    if (const auto& holder = database_.options().fleet_holder; !holder.empty()) {
      owner = for_fleet(
          database_, "SELECT 1 FROM fleet_owner WHERE holder=$9 OR starts_with(holder, $9 || '.')");
      values.add(std::string_view(holder));
    }
    ETCDMON_TRY(
        const auto accepted,
        database_.query(fmt::format("WITH own AS ({}), put AS (INSERT INTO event SELECT e.* "
                                    "FROM own, unnest($1, $2, $3, $4, $5, $6, $7, $8) AS e "
                                    "ON CONFLICT(id) DO NOTHING) SELECT 1 FROM own",
                                    owner),
                        values));
    if (accepted.rows() > 0) return {};
    return Error{
        ErrorCode::kUnavailable,
        "PostgreSQL: another monitor of the fleet is the active one, and stores the events"};
  }

  Result<void> events(const EventFilter& filter, std::vector<EventLogEntry>& out) override {
    auto values = PgValues::of(static_cast<std::int64_t>(filter.max_detail), filter.first,
                               filter.end, filter.subject, static_cast<std::int64_t>(filter.limit));
    int number = 5;
    std::string more;
    const auto only = [&](std::string_view column, std::optional<std::string_view> text) {
      if (!text) return;
      more += fmt::format(" AND {}=${}", column, ++number);
      values.add(*text);
    };
    only("cluster", filter.cluster);
    only("type", filter.type);
    ETCDMON_TRY(
        const auto rows,
        database_.query(fmt::format("SELECT id, type, severity, cluster, member, subject, text, "
                                    "CASE WHEN octet_length(detail)<=$1 THEN detail ELSE '' END "
                                    "FROM event WHERE id>=$2 AND id<$3 AND ($4='' OR "
                                    "subject=$4){} ORDER BY id DESC LIMIT $5",
                                    more),
                        values));
    for (int i = 0; i < rows.rows(); ++i) {
      out.push_back({.id = rows.number(i, 0),
                     .at = time_of_event(rows.number(i, 0)),
                     .type = rows.text(i, 1),
                     .severity = parse_severity(rows.text(i, 2)),
                     .cluster = rows.text(i, 3),
                     .member = MemberId{std::bit_cast<std::uint64_t>(rows.number(i, 4))},
                     .subject = rows.text(i, 5),
                     .text = rows.text(i, 6),
                     .detail = rows.text(i, 7)});
    }
    return {};
  }

  Result<void> remove_events(std::int64_t first, std::int64_t end) override {
    return database_.run("DELETE FROM event WHERE id>=$1 AND id<$2", PgValues::of(first, end));
  }

  void stop_waiting() override { database_.stop_waiting(); }

  HistoryDatabase description() const override {
    const bool hyper = schema_.layout == PgLayout::kHypertables;
    return {.type = hyper ? "timescaledb" : "postgres",
            .layout = hyper ? "hypertables" : "partitions",
            .where = database_.where(),
            .version = schema_.version};
  }

 private:
  static constexpr EpochMs kNever = std::numeric_limits<EpochMs>::min();

  // Those that no other monitor has stored.
  Result<std::vector<OpenRow>> find_new(std::span<const OpenRow> rows) {
    std::vector<OpenRow> found(rows.begin(), rows.end());
    const auto is_shared = [](const OpenRow& row) { return row.apart > 0; };
    if (std::ranges::none_of(rows, is_shared)) return found;
    // Two monitors that write at once would not see the rows of each other. The schema's own lock
    // is held for longer.
    auto locked = database_.run(
        "SELECT pg_advisory_xact_lock(hashtext('etcd-monitor rows'), hashtext(current_schema()))");
    if (!locked) return std::move(locked).error();
    PgValues values;
    values.add_each(rows, [](const OpenRow& row) { return row.source; });
    values.add_each(rows, [](const OpenRow& row) { return row.at; });
    values.add_each(rows, [](const OpenRow& row) { return row.apart; });
    ETCDMON_TRY(const auto stored,
                database_.query("SELECT r.source, r.at FROM unnest($1, $2, $3) AS r(source, at, "
                                "apart) WHERE EXISTS(SELECT 1 FROM open_row o WHERE "
                                "o.source=r.source AND o.at>r.at-r.apart AND o.at<r.at+r.apart AND "
                                "o.at<>r.at)",
                                values));
    std::set<std::pair<SourceKey, EpochMs>> known;
    for (int i = 0; i < stored.rows(); ++i) known.emplace(stored.number(i, 0), stored.number(i, 1));
    std::erase_if(found, [&](const OpenRow& row) { return known.contains({row.source, row.at}); });
    return found;
  }

  Result<std::vector<EventLogEntry>> find_new(std::span<const EventLogEntry> events) {
    // Only the owner of a fleet stores events.
    if (!database_.options().fleet_holder.empty()) return std::vector(events.begin(), events.end());
    constexpr std::size_t kMostStored = 10'000;
    constexpr std::size_t kMaxDetail = 16U << 10U;
    // As for rows.
    if (auto locked = lock_schema(database_); !locked) return std::move(locked).error();
    const auto [first, last] = std::ranges::minmax(events, {}, &EventLogEntry::at);
    std::vector<EventLogEntry> stored;
    auto read = this->events({.first = first_event_id(first.at - SharedEvents::kApart),
                              .end = first_event_id(last.at + SharedEvents::kApart),
                              .limit = kMostStored,
                              .max_detail = kMaxDetail},
                             stored);
    if (!read) return std::move(read).error();
    return shared_events_.find_new(events, stored);
  }

  // False: the server does not support COPY, or a row exists already.
  Result<bool> copy_open(std::span<const OpenRow> rows) {
    std::string all;
    for (const auto& row : rows) {
      append_row(all, 3);
      append_field(all, row.source);
      append_field(all, row.at);
      append_field(all, std::span<const std::uint8_t>(row.body));
    }
    if (auto saved = database_.script("SAVEPOINT before_copy"); !saved)
      return std::move(saved).error();
    const auto copied = database_.copy("COPY open_row FROM STDIN BINARY", all);
    if (copied) return true;
    // Some compatible servers do not support COPY, and close the connection.
    const auto code = copied.error().code;
    if (code == ErrorCode::kUnimplemented || !database_.connected()) supports_copy_ = false;
    if (code != ErrorCode::kUnimplemented && code != ErrorCode::kAlreadyExists)
      return copied.error();
    if (auto undone = database_.script("ROLLBACK TO before_copy"); !undone)
      return std::move(undone).error();
    return false;
  }

  Result<void> make_partition(HistoryResolution resolution, EpochMs first) {
    const EpochMs span = partition_span(resolution);
    const EpochMs number = floor_divide(first, span);
    if (schema_.layout == PgLayout::kHypertables || partitions_.contains({resolution, number}))
      return {};
    auto made = database_.script(fmt::format(
        "CREATE TABLE IF NOT EXISTS {0}_{1} PARTITION OF {0} FOR VALUES FROM ({2}) TO ({3})",
        chunk_table(resolution), number, number * span, (number + 1) * span));
    if (made) partitions_.insert({resolution, number});
    return made;
  }

  Result<void> drop_partitions(HistoryResolution resolution, EpochMs last) {
    const auto table = chunk_table(resolution);
    if (schema_.layout == PgLayout::kHypertables) {
      return database_.run(
          fmt::format("SELECT drop_chunks('{}', older_than => {}::bigint)", table, last + 1));
    }
    ETCDMON_TRY(const auto parts, database_.query(fmt::format(
                                      "SELECT inhrelid::regclass::text FROM pg_inherits WHERE "
                                      "inhparent='{}'::regclass",
                                      table)));
    for (int i = 0; i < parts.rows(); ++i) {
      const auto name = parts.text(i, 0);
      const auto number = leading_integer<EpochMs>(name.substr(name.rfind('_') + 1)).value_or(0);
      if ((number + 1) * partition_span(resolution) > last + 1) continue;
      if (auto dropped = database_.script(fmt::format("DROP TABLE {}", name)); !dropped)
        return dropped;
      partitions_.erase({resolution, number});
    }
    return {};
  }

  EpochMs& removed_until(HistoryResolution resolution) {
    return removed_until_[static_cast<std::size_t>(resolution)];
  }

  Postgres database_;
  PgSchema schema_;
  bool has_schema_ = false;
  bool supports_copy_ = true;
  SharedEvents shared_events_;
  std::set<std::pair<HistoryResolution, EpochMs>> partitions_;  // that are known to exist
  std::array<EpochMs, kHistoryResolutions> removed_until_{kNever, kNever, kNever};
};

}  // namespace

}  // namespace etcdmon::store::detail

namespace etcdmon::store {

namespace {

Error invalid_url(const char* message) {
  return {ErrorCode::kInvalidArgument, message, Cause::kLocal};
}

}  // namespace

Result<void> check_postgres_url(std::string_view url) {
  const auto scheme = url.find("://");
  if (!url.starts_with("postgresql://") && !url.starts_with("postgres://"))
    return invalid_url("use postgresql://user@host:5432/database");
  const auto login = url.substr(scheme + 3, url.substr(scheme + 3).find_first_of("@/?"));
  const bool has_login = url.substr(scheme + 3 + login.size()).starts_with('@');
  if ((has_login && login.find(':') != std::string_view::npos) ||
      url.find("password=") != std::string_view::npos)
    return invalid_url("the URL must not contain a password: set `password` instead");
  return {};
}

Result<std::unique_ptr<HistoryBackend>> make_postgres_history(PostgresOptions options) {
  char* message = nullptr;
  auto* const parameters = detail::pq().parse_conninfo(options.url.c_str(), &message);
  detail::pq().free_conninfo(parameters);
  detail::pq().free_memory(message);
  if (parameters == nullptr)
    return invalid_url(
        "storage.postgres.url is not a PostgreSQL URL: use postgresql://user@host:5432/database, "
        "with any libpq parameters after a question mark: "
        "?sslmode=verify-full&sslrootcert=/etc/ssl/ca.pem");
  return std::make_unique<BlockHistory>(
      std::make_unique<detail::PostgresTables>(std::move(options)));
}

}  // namespace etcdmon::store

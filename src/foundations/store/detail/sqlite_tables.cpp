#include "store/detail/sqlite_tables.hpp"

#include <array>
#include <bit>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::store::detail {

namespace {

std::int64_t number_of(HistoryResolution resolution) {
  return static_cast<std::int64_t>(resolution);
}

ByteVector copy_of(std::span<const std::uint8_t> bytes) {
  return {bytes.begin(), bytes.end()};
}

}  // namespace

Result<std::unique_ptr<SqliteTables>> SqliteTables::open(const std::string& path) {
  auto database = Database::open(path);
  // A power failure may lose the last seconds, but cannot damage the file.
  Result<void> done;
  if (!database) done = database.error();
  if (done) done = database->run("PRAGMA synchronous=NORMAL");
  if (done) done = migrate(*database, history_steps());
  if (!done) return with_context(std::move(done).error(), fmt::format("opening {}", path));
  return std::unique_ptr<SqliteTables>(new SqliteTables(*std::move(database), path));
}

Result<std::map<std::string, MetricKey>> SqliteTables::metrics(
    std::span<const std::string_view> names) {
  std::map<std::string, MetricKey> keys;
  const auto done = database_.transaction([&]() -> Result<void> {
    for (const auto name : names) {
      auto insert = database_.query("INSERT OR IGNORE INTO metric(name) VALUES(?1)");
      insert.bind(name);
      if (auto put = insert.run(); !put) return put;
    }
    auto query = database_.query("SELECT id, name FROM metric");
    return query.for_each_row([&] { keys[query.text(1)] = query.number(0); });
  });
  if (!done) return done.error();
  all_metrics_.clear();
  for (const auto& [name, key] : keys) all_metrics_.push_back(key);
  return keys;
}

Result<std::vector<StoredSource>> SqliteTables::sources() {
  std::vector<StoredSource> found;
  auto query = database_.query("SELECT id, cluster, member, name FROM source");
  const auto done = query.for_each_row([&] {
    found.push_back({query.number(0), query.text(1),
                     MemberId{std::bit_cast<std::uint64_t>(query.number(2))}, query.text(3)});
  });
  if (!done) return done.error();
  return found;
}

Result<SourceKey> SqliteTables::put_source(const StoredSource& source) {
  auto put = database_.query(
      "INSERT INTO source(cluster, member, name) VALUES(?1, ?2, ?3) ON CONFLICT(cluster, member) "
      "DO UPDATE SET name=excluded.name RETURNING id");
  put.bind_all(std::string_view(source.cluster), std::bit_cast<std::int64_t>(source.member.value),
               std::string_view(source.name));
  const auto stored = put.step();
  if (!stored) return stored.error();
  return put.number(0);
}

Result<void> SqliteTables::put_open_rows(std::span<const OpenRow> rows) {
  for (const auto& row : rows) {
    auto insert =
        database_.query("INSERT OR REPLACE INTO open_row(source, at, body) VALUES(?1, ?2, ?3)");
    insert.bind_all(row.source, row.at, std::span<const std::uint8_t>(row.body));
    if (auto put = insert.run(); !put) return put;
  }
  return {};
}

Result<void> SqliteTables::open_rows(SourceKey source, EpochMs from, EpochMs to,
                                     const RowVisitor& visit) {
  auto query = database_.query(
      "SELECT at, body FROM open_row WHERE source=?1 AND at>=?2 AND at<?3 ORDER BY at");
  query.bind_all(source, from, to);
  return query.for_each_row([&] { visit(query.number(0), query.bytes(1)); });
}

Result<void> SqliteTables::remove_open_rows(SourceKey source, EpochMs from, EpochMs to) {
  auto gone = database_.query("DELETE FROM open_row WHERE source=?1 AND at>=?2 AND at<?3");
  gone.bind_all(source, from, to);
  return gone.run();
}

Result<std::vector<SourceKey>> SqliteTables::source_keys() {
  std::vector<SourceKey> keys;
  auto query = database_.query("SELECT id FROM source");
  const auto done = query.for_each_row([&] { keys.push_back(query.number(0)); });
  if (!done) return done.error();
  return keys;
}

Result<std::vector<std::pair<SourceKey, EpochMs>>> SqliteTables::open_hours(EpochMs before) {
  std::vector<std::pair<SourceKey, EpochMs>> hours;
  ETCDMON_TRY(const auto keys, source_keys());
  const EpochMs width = block_duration(HistoryResolution::kRaw);
  for (const auto source : keys) {
    // Finds the first row of each hour in the index, instead of reading all rows.
    for (EpochMs from = std::numeric_limits<EpochMs>::min();;) {
      auto query = database_.query(
          "SELECT at FROM open_row WHERE source=?1 AND at>=?2 AND at<?3 ORDER BY at LIMIT 1");
      query.bind_all(source, from, before);
      ETCDMON_TRY(const bool row, query.step());
      if (!row) break;
      const EpochMs hour = floor_to(query.number(0), width);
      hours.emplace_back(source, hour);
      from = hour + width;
    }
  }
  return hours;
}

Result<StoredBlock> SqliteTables::block(const BlockId& id) {
  StoredBlock found;
  auto times = database_.query("SELECT times FROM block WHERE source=?1 AND level=?2 AND first=?3");
  times.bind_all(id.source, number_of(id.resolution), id.first);
  ETCDMON_TRY(const bool row, times.step());
  if (!row) return found;
  found.times = copy_of(times.bytes(0));
  auto query =
      database_.query("SELECT metric, body FROM chunk WHERE source=?1 AND level=?2 AND first=?3");
  query.bind_all(id.source, number_of(id.resolution), id.first);
  const auto done = query.for_each_row(
      [&] { found.chunks.emplace_back(query.number(0), copy_of(query.bytes(1))); });
  if (!done) return done.error();
  return found;
}

Result<void> SqliteTables::put_block(const BlockId& id, const StoredBlock& block) {
  auto put = database_.query(
      "INSERT OR REPLACE INTO block(source, level, first, times, rolled) VALUES(?1, ?2, ?3, ?4, "
      "?2<>0)");
  put.bind_all(id.source, number_of(id.resolution), id.first,
               std::span<const std::uint8_t>(block.times));
  if (auto done = put.run(); !done) return done;
  for (const auto& [metric, body] : block.chunks) {
    auto chunk = database_.query(
        "INSERT OR REPLACE INTO chunk(source, level, metric, first, body) VALUES(?1, ?2, ?3, ?4, "
        "?5)");
    chunk.bind_all(id.source, number_of(id.resolution), metric, id.first,
                   std::span<const std::uint8_t>(body));
    if (auto done = chunk.run(); !done) return done;
  }
  return {};
}

Result<std::vector<std::pair<SourceKey, EpochMs>>> SqliteTables::hours_to_roll_up(EpochMs before) {
  std::vector<std::pair<SourceKey, EpochMs>> hours;
  ETCDMON_TRY(const auto keys, source_keys());
  for (const auto source : keys) {
    auto query = database_.query(
        "SELECT first FROM block WHERE source=?1 AND level=0 AND first<?2 AND rolled=0");
    query.bind_all(source, before);
    const auto done = query.for_each_row([&] { hours.emplace_back(source, query.number(0)); });
    if (!done) return done.error();
  }
  return hours;
}

Result<void> SqliteTables::mark_rolled_up(SourceKey source, EpochMs from, EpochMs to) {
  auto query = database_.query(
      "UPDATE block SET rolled=1 WHERE source=?1 AND level=0 AND first>=?2 AND first<?3");
  return query.bind_all(source, from, to).run();
}

Result<void> SqliteTables::remove_blocks(HistoryResolution resolution, EpochMs last) {
  ETCDMON_TRY(const auto keys, source_keys());
  for (const auto source : keys) {
    auto blocks = database_.query("DELETE FROM block WHERE source=?1 AND level=?2 AND first<=?3");
    blocks.bind_all(source, number_of(resolution), last);
    if (auto gone = blocks.run(); !gone) return gone;
    if (database_.changes() == 0) continue;
    for (const auto metric : all_metrics_) {
      auto chunks = database_.query(
          "DELETE FROM chunk WHERE source=?1 AND level=?2 AND metric=?3 AND first<=?4");
      chunks.bind_all(source, number_of(resolution), metric, last);
      if (auto gone = chunks.run(); !gone) return gone;
    }
  }
  return {};
}

Result<std::map<SourceKey, BlockRanges>> SqliteTables::ranges(std::span<const SourceKey> sources) {
  std::map<SourceKey, BlockRanges> found;
  for (const auto source : sources) {
    for (std::size_t i = 0; i < kHistoryResolutions; ++i) {
      const auto resolution = static_cast<std::int64_t>(i);
      auto ends = database_.query(
          "SELECT (SELECT min(first) FROM block WHERE source=?1 AND level=?2), "
          "(SELECT max(first) FROM block WHERE source=?1 AND level=?2)");
      ends.bind_all(source, resolution);
      ETCDMON_TRY(const bool row, ends.step());
      if (!row || ends.null(0)) continue;
      auto times =
          database_.query("SELECT times FROM block WHERE source=?1 AND level=?2 AND first=?3");
      times.bind_all(source, resolution, ends.number(1));
      ETCDMON_TRY(const bool last, times.step());
      if (last)
        found[source][i] = BlockRange{ends.number(0), ends.number(1), copy_of(times.bytes(0))};
    }
  }
  return found;
}

Result<void> SqliteTables::chunks(SourceKey source, HistoryResolution resolution, MetricKey metric,
                                  EpochMs after, EpochMs before, const ChunkVisitor& visit) {
  auto query = database_.query(
      "SELECT c.first, b.times, c.body FROM chunk c JOIN block b ON b.source=c.source AND "
      "b.level=c.level AND b.first=c.first WHERE c.source=?1 AND c.level=?2 AND c.metric=?3 AND "
      "c.first>?4 AND c.first<?5 ORDER BY c.first");
  query.bind_all(source, number_of(resolution), metric, after, before);
  while (true) {
    ETCDMON_TRY(const bool row, query.step());
    if (!row) return {};
    if (auto done = visit(query.number(0), query.bytes(1), query.bytes(2)); !done) return done;
  }
}

Result<void> SqliteTables::put_events(std::span<const EventLogEntry> events) {
  for (const auto& event : events) {
    auto insert = database_.query(
        "INSERT OR REPLACE INTO event(id, type, severity, cluster, member, subject, text, detail) "
        "VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)");
    insert.bind_all(event.id, std::string_view(event.type), name_of(event.severity),
                    std::string_view(event.cluster),
                    std::bit_cast<std::int64_t>(event.member.value),
                    std::string_view(event.subject), std::string_view(event.text),
                    std::string_view(event.detail));
    if (auto put = insert.run(); !put) return put;
  }
  return {};
}

Result<void> SqliteTables::events(const EventFilter& filter, std::vector<EventLogEntry>& out) {
  // One statement for each combination of cluster and type, so that each can use its index.
  static const auto kTexts = [] {
    std::array<std::string, 4> texts;
    for (std::size_t i = 0; i < texts.size(); ++i) {
      texts[i] = fmt::format(
          "SELECT id, type, severity, cluster, member, subject, text, CASE WHEN length(detail)<=?1 "
          "THEN detail ELSE '' END FROM event WHERE id>=?2 AND id<?3 AND (?4='' OR subject=?4){}{} "
          "ORDER BY id DESC LIMIT ?5",
          (i & 1U) != 0 ? " AND cluster=?6" : "", (i & 2U) != 0 ? " AND type=?7" : "");
    }
    return texts;
  }();
  const auto& text = kTexts[(filter.cluster ? 1U : 0U) + (filter.type ? 2U : 0U)];
  auto query = database_.query(text.c_str());
  query.bind_all(static_cast<std::int64_t>(filter.max_detail), filter.first, filter.end,
                 filter.subject, static_cast<std::int64_t>(filter.limit),
                 filter.cluster.value_or(""), filter.type.value_or(""));
  return query.for_each_row([&] {
    out.push_back({.id = query.number(0),
                   .at = time_of_event(query.number(0)),
                   .type = query.text(1),
                   .severity = parse_severity(query.text(2)),
                   .cluster = query.text(3),
                   .member = MemberId{std::bit_cast<std::uint64_t>(query.number(4))},
                   .subject = query.text(5),
                   .text = query.text(6),
                   .detail = query.text(7)});
  });
}

Result<void> SqliteTables::remove_events(std::int64_t first, std::int64_t end) {
  auto gone = database_.query("DELETE FROM event WHERE id>=?1 AND id<?2");
  return gone.bind_all(first, end).run();
}

Result<std::uint64_t> SqliteTables::count_open_rows() {
  auto query = database_.query("SELECT count(*) FROM open_row");
  ETCDMON_TRY(const bool row, query.step());
  return row ? static_cast<std::uint64_t>(query.number(0)) : 0;
}

Result<std::uint64_t> SqliteTables::bytes_used() {
  auto query = database_.query(
      "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, "
      "pragma_freelist_count, pragma_page_size");
  ETCDMON_TRY(const bool row, query.step());
  return row ? static_cast<std::uint64_t>(query.number(0)) : 0;
}

HistoryDatabase SqliteTables::description() const {
  return {.type = "sqlite", .layout = "one file", .where = path_, .version = sqlite3_libversion()};
}

}  // namespace etcdmon::store::detail

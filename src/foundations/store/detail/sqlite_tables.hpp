// store/detail/sqlite_tables.hpp: the tables of history in an SQLite file.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "store/detail/history_tables.hpp"
#include "store/detail/sqlite.hpp"

namespace etcdmon::store::detail {

class SqliteTables final : public HistoryTables {
 public:
  /// Errors: those of Database::open() and migrate().
  static Result<std::unique_ptr<SqliteTables>> open(const std::string& path);

  Result<bool> connect() override { return std::exchange(fresh_, false); }
  Result<void> in_transaction(const Body& body) override { return database_.transaction(body); }
  Result<void> in_exclusive_transaction(const Body& body) override {
    return database_.transaction(body);
  }
  Result<std::map<std::string, MetricKey>> metrics(
      std::span<const std::string_view> names) override;
  Result<std::vector<StoredSource>> sources() override;
  Result<SourceKey> put_source(const StoredSource& source) override;
  Result<void> put_open_rows(std::span<const OpenRow> rows) override;
  Result<void> open_rows(SourceKey source, EpochMs from, EpochMs to,
                         const RowVisitor& visit) override;
  Result<void> remove_open_rows(SourceKey source, EpochMs from, EpochMs to) override;
  Result<std::vector<std::pair<SourceKey, EpochMs>>> open_hours(EpochMs before) override;
  Result<StoredBlock> block(const BlockId& id) override;
  Result<void> put_block(const BlockId& id, const StoredBlock& block) override;
  Result<std::vector<std::pair<SourceKey, EpochMs>>> hours_to_roll_up(EpochMs before) override;
  Result<void> mark_rolled_up(SourceKey source, EpochMs from, EpochMs to) override;
  Result<void> remove_blocks(HistoryResolution resolution, EpochMs last) override;
  Result<std::map<SourceKey, BlockRanges>> ranges(std::span<const SourceKey> sources) override;
  Result<void> chunks(SourceKey source, HistoryResolution resolution, MetricKey metric,
                      EpochMs after, EpochMs before, const ChunkVisitor& visit) override;
  Result<void> put_events(std::span<const EventLogEntry> events) override;
  Result<void> events(const EventFilter& filter, std::vector<EventLogEntry>& out) override;
  Result<void> remove_events(std::int64_t first, std::int64_t end) override;
  HistoryDatabase description() const override;

  Result<std::uint64_t> count_open_rows();
  /// Size of the file without its free pages.
  Result<std::uint64_t> bytes_used();

 private:
  SqliteTables(Database database, std::string path)
      : database_(std::move(database)), path_(std::move(path)) {}

  Result<std::vector<SourceKey>> source_keys();

  Database database_;
  std::string path_;
  std::vector<MetricKey> all_metrics_;
  bool fresh_ = true;
};

}  // namespace etcdmon::store::detail

// store/detail/postgres_tables.hpp: the tables of history in PostgreSQL.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "store/detail/history_tables.hpp"
#include "store/detail/postgres.hpp"
#include "store/detail/postgres_schema.hpp"
#include "store/history/shared_events.hpp"

namespace etcdmon::store::detail {

/// Removed blocks are ignored at once, and deleted when all blocks of their partition were removed.
class PostgresTables final : public HistoryTables {
 public:
  explicit PostgresTables(PostgresOptions options) : database_(std::move(options)) {}

  Result<bool> connect() override;
  void use_password(Secret password) override { database_.use_password(std::move(password)); }
  Result<void> in_transaction(const Body& body) override;
  Result<void> in_exclusive_transaction(const Body& body) override;
  Result<std::map<std::string, MetricKey>> metrics(
      std::span<const std::string_view> names) override;
  Result<std::vector<StoredSource>> sources() override;
  Result<SourceKey> put_source(const StoredSource& source) override;
  Result<void> put_open_rows(std::span<const OpenRow> rows) override;
  Result<void> open_rows(SourceKey source, EpochMs from, EpochMs to,
                         const RowVisitor& visit) override;
  Result<void> remove_open_rows(SourceKey source, EpochMs from, EpochMs to) override;
  Result<void> take_open_rows(SourceKey source, EpochMs from, EpochMs to,
                              const RowVisitor& visit) override;
  Result<std::vector<std::pair<SourceKey, EpochMs>>> open_hours(EpochMs before) override;
  Result<StoredBlock> block(const BlockId& id) override;
  Result<void> put_block(const BlockId& id, const StoredBlock& block) override;
  Result<std::vector<std::pair<SourceKey, EpochMs>>> hours_to_roll_up(EpochMs before) override;
  Result<void> mark_rolled_up(SourceKey source, EpochMs from, EpochMs to) override;
  Result<EpochMs> deletion_time(EpochMs own) override;
  Result<void> remove_blocks(HistoryResolution resolution, EpochMs last) override;
  Result<std::map<SourceKey, BlockRanges>> ranges(std::span<const SourceKey> sources) override;
  Result<void> chunks(SourceKey source, HistoryResolution resolution, MetricKey metric,
                      EpochMs after, EpochMs before, const ChunkVisitor& visit) override;
  Result<void> put_events(std::span<const EventLogEntry> events) override;
  Result<void> events(const EventFilter& filter, std::vector<EventLogEntry>& out) override;
  Result<void> remove_events(std::int64_t first, std::int64_t end) override;
  void stop_waiting() override { database_.stop_waiting(); }
  HistoryDatabase description() const override;

 private:
  static constexpr EpochMs kNever = std::numeric_limits<EpochMs>::min();

  /// Those that no other monitor has stored.
  Result<std::vector<OpenRow>> find_new(std::span<const OpenRow> rows);
  Result<std::vector<EventLogEntry>> find_new(std::span<const EventLogEntry> events);
  /// False: the server does not support COPY, or a row exists already.
  Result<bool> copy_open(std::span<const OpenRow> rows);
  Result<void> make_partition(HistoryResolution resolution, EpochMs first);
  Result<void> drop_partitions(HistoryResolution resolution, EpochMs last);
  EpochMs& removed_until(HistoryResolution resolution) {
    return removed_until_[static_cast<std::size_t>(resolution)];
  }

  Postgres database_;
  PgSchema schema_;
  bool has_schema_ = false;
  bool supports_copy_ = true;
  SharedEvents shared_events_;
  std::set<std::pair<HistoryResolution, EpochMs>> partitions_;  ///< that are known to exist
  std::array<EpochMs, kHistoryResolutions> removed_until_{kNever, kNever, kNever};
};

}  // namespace etcdmon::store::detail

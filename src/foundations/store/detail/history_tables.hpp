// store/detail/history_tables.hpp: the interface of the database tables of metrics history and
// event log.
//
// A row holds all values of a source at one time. It is "open" until its hour is over; then all
// rows of the hour are encoded as one block, with one chunk for each metric. Blocks of coarser
// resolutions hold minutes and hours.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "store/history/buckets.hpp"
#include "store/history/events.hpp"

namespace etcdmon::store::detail {

/// The id of a metric in the database.
using MetricKey = std::int64_t;
/// The id of a source: a member of a cluster, or the cluster itself.
using SourceKey = std::int64_t;
using ByteVector = std::vector<std::uint8_t>;

/// The time that a block covers: an hour, a day, 32 days.
EpochMs block_duration(HistoryResolution resolution);
/// The time that a row of a block covers: 0, a minute, an hour.
EpochMs row_width(HistoryResolution resolution);

/// All values of a source at one time.
struct OpenRow {
  SourceKey source = 0;
  EpochMs at = 0;
  ByteVector body;
  EpochMs apart = 0;  ///< a stored row that is closer has the same values; 0: none has
};

struct StoredSource {
  SourceKey key = 0;
  std::string cluster;
  MemberId member;
  std::string name;
};

/// The times of a block's rows, and a chunk for each metric.
struct StoredBlock {
  ByteVector times;
  std::vector<std::pair<MetricKey, ByteVector>> chunks;
};

struct BlockId {
  SourceKey source = 0;
  HistoryResolution resolution = HistoryResolution::kRaw;
  EpochMs first = 0;
};

/// The blocks of a source at one resolution: the first one, and the last one with its times.
struct BlockRange {
  EpochMs first = 0;
  EpochMs last = 0;
  ByteVector last_times;
};
using BlockRanges = std::array<std::optional<BlockRange>, kHistoryResolutions>;

/// A query that one index can answer.
struct EventFilter {
  std::optional<std::string_view> cluster{};
  std::optional<std::string_view> type{};
  std::string_view subject{};  ///< empty: any
  std::int64_t first = 0;
  std::int64_t end = 0;
  std::size_t limit = 0;
  std::size_t max_detail = 0;
};

/// The bodies of rows and chunks are opaque here: RowCodec and HistoryBlocks encode them.
///
/// Threads: one at a time; they block.
/// Errors:  those of HistoryBackend.
class HistoryTables {
 public:
  virtual ~HistoryTables() = default;

  /// To be called before other functions. True: the connection is new, so data that was read before
  /// may be outdated.
  virtual Result<bool> connect() = 0;
  /// For the next connection. Ignored by files.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): overrides keep it
  virtual void use_password(Secret /*password*/) {}

  using Body = std::function<Result<void>()>;
  /// Runs `body` in a transaction.
  virtual Result<void> in_transaction(const Body& body) = 0;
  /// The same, while no other monitor can change blocks.
  virtual Result<void> in_exclusive_transaction(const Body& body) = 0;

  /// The ids of all metrics in the database, by name. Adds those of `names` that are missing.
  virtual Result<std::map<std::string, MetricKey>> metrics(
      std::span<const std::string_view> names) = 0;
  virtual Result<std::vector<StoredSource>> sources() = 0;
  /// Adds or renames a source. `key` is ignored.
  virtual Result<SourceKey> put_source(const StoredSource& source) = 0;

  /// Replaces existing rows, and leaves out those that another monitor has stored. `rows` must not
  /// contain a row twice.
  virtual Result<void> put_open_rows(std::span<const OpenRow> rows) = 0;
  using RowVisitor = std::function<void(EpochMs at, std::span<const std::uint8_t> body)>;
  virtual Result<void> open_rows(SourceKey source, EpochMs from, EpochMs to,
                                 const RowVisitor& visit) = 0;
  virtual Result<void> remove_open_rows(SourceKey source, EpochMs from, EpochMs to) = 0;
  /// Reads and removes rows in one step, so that rows which another monitor adds meanwhile are
  /// kept. Within in_exclusive_transaction().
  virtual Result<void> take_open_rows(SourceKey source, EpochMs from, EpochMs to,
                                      const RowVisitor& visit) {
    auto read = open_rows(source, from, to, visit);
    return read ? remove_open_rows(source, from, to) : read;
  }
  /// Hours with open rows before `before`.
  virtual Result<std::vector<std::pair<SourceKey, EpochMs>>> open_hours(EpochMs before) = 0;

  /// Without times: there is no such block.
  virtual Result<StoredBlock> block(const BlockId& id) = 0;
  /// Replaces the block and its chunks. A raw block must then be rolled up again.
  virtual Result<void> put_block(const BlockId& id, const StoredBlock& block) = 0;
  /// Raw blocks before `before` that are not in the coarser resolutions yet.
  virtual Result<std::vector<std::pair<SourceKey, EpochMs>>> hours_to_roll_up(EpochMs before) = 0;
  /// For the blocks that begin in [from, to).
  virtual Result<void> mark_rolled_up(SourceKey source, EpochMs from, EpochMs to) = 0;
  /// The time by which old data may be deleted: `own`, or that of the server if it is earlier,
  /// because a monitor whose clock is ahead must not delete what others store.
  virtual Result<EpochMs> deletion_time(EpochMs own) { return own; }
  /// Removes the blocks that begin at or before `last`.
  virtual Result<void> remove_blocks(HistoryResolution resolution, EpochMs last) = 0;

  virtual Result<std::map<SourceKey, BlockRanges>> ranges(std::span<const SourceKey> sources) = 0;
  using ChunkVisitor = std::function<Result<void>(
      EpochMs first, std::span<const std::uint8_t> times, std::span<const std::uint8_t> body)>;
  /// The chunks of a metric in blocks that begin in (after, before), in the order of time.
  virtual Result<void> chunks(SourceKey source, HistoryResolution resolution, MetricKey metric,
                              EpochMs after, EpochMs before, const ChunkVisitor& visit) = 0;

  /// Replaces existing events with the same ids.
  virtual Result<void> put_events(std::span<const EventLogEntry> events) = 0;
  /// Appends the newest events that match the filter.
  virtual Result<void> events(const EventFilter& filter, std::vector<EventLogEntry>& out) = 0;
  /// Removes events with ids in [first, end).
  virtual Result<void> remove_events(std::int64_t first, std::int64_t end) = 0;

  /// Ends all waiting for a server, because the monitor stops. Threads: any.
  virtual void stop_waiting() {}

  /// For users and the API.
  virtual HistoryDatabase description() const = 0;
};

}  // namespace etcdmon::store::detail

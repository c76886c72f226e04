// store/detail/history_blocks.hpp: reads and writes the blocks of metrics history.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "store/detail/history_tables.hpp"
#include "store/detail/row_codec.hpp"
#include "store/history/buckets.hpp"
#include "store/history/duration_sums.hpp"

namespace etcdmon::store::detail {

/// An hour of raw values. Each metric has one value for each of `times`, NaN where it is missing.
/// Counts of durations are stored as sums for each minute.
struct RawBlock {
  std::vector<EpochMs> times;
  std::map<MetricKey, std::vector<double>> values;
  std::map<MetricKey, DurationSums> durations;

  /// Values of `newer` replace those with the same time.
  void merge(const RawBlock& newer);
};

/// A block of minutes or hours.
struct Summary {
  std::map<MetricKey, std::vector<MetricsPoint>> points;
  std::map<MetricKey, DurationSums> durations;
};

/// The format of a chunk: series/chunk.hpp for raw values, encode_points() for minutes and hours,
/// DurationSums for counts of durations.
///
/// Errors:   those of the tables; kDataLoss: a block is damaged.
/// Threads:  that of the tables.
/// Lifetime: the tables and the codec outlive it.
class HistoryBlocks {
 public:
  HistoryBlocks(HistoryTables& tables, const RowCodec& codec) : tables_(tables), codec_(codec) {}

  /// Empty: there is no such block.
  Result<RawBlock> raw(SourceKey source, EpochMs first);
  Result<void> put_raw(SourceKey source, EpochMs first, const RawBlock& block);

  /// Empty sums with the range and the step of this block.
  static DurationSums sums_for(const BlockId& id);
  /// Adds points to a block of minutes or hours. In each hour with new points, the old ones are
  /// removed.
  Result<void> put_summary(const BlockId& id, Summary newer);

  struct Covered {
    EpochMs from = 0;
    EpochMs to = 0;  ///< end of the last row
  };
  using Coverage = std::array<std::optional<Covered>, kHistoryResolutions>;
  Result<std::map<SourceKey, Coverage>> coverage(std::span<const SourceKey> sources);

  /// The values of a metric in [from, to).
  struct Part {
    SourceKey source = 0;
    HistoryResolution resolution = HistoryResolution::kRaw;
    MetricKey metric = 0;
    EpochMs from = 0;
    EpochMs to = 0;
  };
  /// Adds the values in blocks to `out`.
  Result<void> read(const Part& part, Buckets& out);
  /// The same for a metric that counts durations.
  Result<void> read(const Part& part, DurationSums& out);

 private:
  Result<Summary> summary(const BlockId& id);

  HistoryTables& tables_;
  const RowCodec& codec_;
};

}  // namespace etcdmon::store::detail

// store/detail/memory_block.hpp: the rows of a member in memory, before and after compression.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <span>
#include <vector>

#include "store/history/buckets.hpp"
#include "store/history/duration_sums.hpp"

namespace etcdmon::store::detail {

/// A row that is not compressed yet.
struct MemoryRow {
  explicit MemoryRow(const MetricsRow& row);

  /// The memory that it takes in a list.
  std::size_t bytes() const;
  void read(model::Metric metric, Buckets& out) const;
  void read(model::Timed timed, DurationSums& out) const;

  EpochMs at;
  model::MetricValues values;  ///< rounded
  std::shared_ptr<const model::Durations> durations;
};

/// The chunks that a database has for an hour, in one allocation: the times, each metric, and the
/// durations of each operation. Each follows its length as a varint, which is 0 if it is missing.
class MemoryBlock {
 public:
  /// At least one row, and at most series::kMaxChunkRows within an hour.
  explicit MemoryBlock(const std::list<MemoryRow>& rows);

  std::size_t bytes() const;
  bool overlaps(EpochMs from, EpochMs to) const { return first_minute_ < to && last_ >= from; }
  /// Errors: kDataLoss.
  Result<void> read(model::Metric metric, Buckets& out) const;
  Result<void> read(model::Timed timed, DurationSums& out) const;

 private:
  std::span<const std::uint8_t> chunk(std::size_t index) const;

  EpochMs first_minute_ = 0;
  EpochMs last_ = 0;
  std::vector<std::uint8_t> chunks_;
};

}  // namespace etcdmon::store::detail

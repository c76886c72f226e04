// prefixes/writes/period.hpp: the writes of a minute or an hour, and how they are stored. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "prefixes/writes/packed_groups.hpp"
#include "prefixes/writes/sample_schedule.hpp"
#include "prefixes/writes/tally.hpp"

namespace etcdmon::prefixes {

/// Requests that leave no revision, as etcd's metrics count them.
struct OtherRequests {
  double seconds = 0;  ///< that the counts cover
  double reads = 0;
  double failed_transactions = 0;  ///< and read-only ones
};

/// A few seconds of a minute.
struct WriteSlice {
  static constexpr std::chrono::seconds kLength{5};
  static constexpr std::size_t kPerMinute = std::chrono::minutes(1) / kLength;

  double seconds = 0;  ///< that samples cover
  WriteLoad load{};    ///< of all keys; deletions are not told apart
};

struct WritePeriod {
  WallMinute start{};
  std::chrono::minutes length{1};
  double seconds = 0;  ///< that samples cover; 0: a gap
  WriteTally tally{};
  double read_writes = 0;   ///< the writes that `tally` is estimated from
  double missed_bytes = 0;  ///< see ByteCheck
  std::int64_t last_revision = 0;
  OtherRequests requests{};
  /// They show when the rate changed within a minute. Empty for hours and sums, and for a complete
  /// minute with an even rate.
  std::vector<WriteSlice> slices{};
  /// Groups that are included in the total of `tally`, but not in its rows. Only the minutes of a
  /// WriteLog have them; the functions in this file read them.
  PackedGroups packed{};

  WallMinute end() const { return start + length; }
  double rate(WriteMeasure measure) const {
    return seconds > 0 ? tally.total.*measure / seconds : 0;
  }
  /// False if the estimated bytes and those that etcd has counted differ twofold.
  bool is_plausible() const;
  /// Keeps `start`, `length` and `slices`.
  void add(const WritePeriod& other);
};

/// One period from the start of the first to the end of the last.
WritePeriod sum_of(std::span<const WritePeriod> periods);

/// Copies whose tallies have all groups.
std::vector<WritePeriod> unpack(std::span<const WritePeriod> periods);

inline constexpr std::size_t kMaxWriteRecord = 32U << 10U;

/// The periods of one hour in at most kMaxWriteRecord bytes; smaller rows are left out to fit.
std::string encode_periods(std::span<const WritePeriod> periods);
/// Errors: kDataLoss.
Result<std::vector<WritePeriod>> decode_periods(std::string_view record);

}  // namespace etcdmon::prefixes

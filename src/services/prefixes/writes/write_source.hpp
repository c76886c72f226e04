// prefixes/writes/write_source.hpp: the interface through which the API reads the history of
// writes.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes {

inline constexpr std::chrono::hours kWriteMinutesKept{48};
inline constexpr std::chrono::hours kWriteHoursKept{30 * 24};

/// Threads: the loop only.
class WriteSource {
 public:
  virtual ~WriteSource() = default;

  /// The periods of `length`, a minute or an hour, that begin from `from` and before `to`.
  /// Errors: those of StateStore::records().
  virtual Task<Result<std::vector<WritePeriod>>> periods(std::string cluster, WallMinute from,
                                                         WallMinute to,
                                                         std::chrono::minutes length) const = 0;
  /// Why no writes are being sampled; empty: they are.
  virtual std::string problem(std::string_view cluster) const = 0;
  /// Whole keys may be stored and shown.
  virtual bool keeps_keys() const = 0;
};

}  // namespace etcdmon::prefixes

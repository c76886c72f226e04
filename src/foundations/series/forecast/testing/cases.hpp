// series/forecast/testing/cases.hpp: limits whose time is known.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "series/forecast/forecast.hpp"
#include "series/forecast/testing/loads.hpp"

namespace etcdmon::series::forecast::test {

/// The values of a database have the part in use too.
struct ForecastCase {
  std::vector<Point> past{};
  std::vector<Point> in_use{};
  double limit = 0;
  Drops drops = Drops::kAlwaysReset;
  Duration truth{};  ///< from the last point until the limit is reached
};

/// What happens to a value besides its growth.
enum class Cleanup : std::uint8_t {
  kDefragmentations,  ///< of a database that only gets new keys
  kCompactions,       ///< of a database whose keys change, and defragmentations
  kNightlyDeletions,  ///< of logs on a disk, and some larger ones
  kRestarts,          ///< of a process with open files, which also vary with the hour
};

struct Extent {
  const char* name;
  int steps_an_hour;
  int past;    ///< hours
  int future;  ///< hours
};

/// The limit does not depend on the future. nullopt: it is not reached in `extent.future`.
std::optional<ForecastCase> simulate(Cleanup cleanup, const Extent& extent, const Load& load,
                                     Random& random);

/// Cases from a file of tests/data/forecast, with so many days of past. Ignores limits that are
/// not reached before the next defragmentation.
std::vector<ForecastCase> recorded_cases(const std::string& name, std::size_t days);

}  // namespace etcdmon::series::forecast::test

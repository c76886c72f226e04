// model/outages.hpp: the times in which a cluster accepted no writes.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::model {

struct Outage {
  WallTime since;
  WallTime until;

  bool operator==(const Outage&) const = default;
};

/// Several rules may report the same outage, so a time that is added twice counts once.
struct Outages {
  /// Beyond this number, the oldest ones are joined into one that is as long as they were.
  static constexpr std::size_t kMostKept = 100;

  std::vector<Outage> ended{};              ///< oldest first; they do not overlap
  std::optional<WallTime> ongoing_since{};  ///< writes still fail

  void add(Outage outage);
  Duration total(WallTime now) const;

  bool operator==(const Outages&) const = default;
};

}  // namespace etcdmon::model

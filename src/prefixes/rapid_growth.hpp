// prefixes/rapid_growth.hpp: databases that grow within minutes.
#pragma once

#include <deque>

#include "base/clock.hpp"

namespace etcdmon::prefixes {

/// The size of a database during the last twenty minutes.
class DatabaseSizes {
 public:
  void add(SteadyTime at, double bytes);

  struct Growth {
    double bytes = 0;
    Duration within{0};
    double bytes_per_second = 0;  ///< the highest rate of any period that lasts until now
  };
  /// The growth within the last ten minutes, beyond the largest size of the ten minutes before: old
  /// revisions make a database grow until the next compaction, which is normal. None if the
  /// database has hardly grown for three minutes.
  Growth growth() const;

 private:
  struct Size {
    SteadyTime at{};
    double bytes = 0;
  };
  std::deque<Size> sizes_{};
  Size last_{};
};

}  // namespace etcdmon::prefixes

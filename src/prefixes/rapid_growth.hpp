// prefixes/rapid_growth.hpp: databases that grow within minutes, and the keys that clients
// write meanwhile.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "alert/rules/prefix_growth.hpp"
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

/// What clients write during some seconds, by resource, namespace and writer.
class WriteSample {
 public:
  /// `bytes`: of key and value. `writer`: empty: unknown.
  void add(std::string_view key, std::int64_t bytes, std::string_view writer);
  std::int64_t bytes() const { return bytes_; }

  /// The resource or prefix with the most bytes, with the namespace and the writer of most of them.
  /// nullopt: nothing was written.
  std::optional<alert::RapidGrowth> largest() const;

 private:
  using BytesByName = std::map<std::string, std::int64_t, std::less<>>;
  struct Group {
    std::int64_t bytes = 0;
    BytesByName parts{};  ///< namespaces, or prefixes with one more path segment
    BytesByName writers{};
  };
  std::map<std::string, Group, std::less<>> groups_{};
  std::int64_t bytes_ = 0;
};

}  // namespace etcdmon::prefixes

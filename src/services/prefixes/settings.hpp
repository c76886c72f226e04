// prefixes/settings.hpp: the configuration section `key_usage`.
#pragma once

#include <chrono>

#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::prefixes {

/// How often the keys of each cluster are counted and how fast, and whether its writes are
/// sampled.
struct KeyUsageSettings {
  std::chrono::milliseconds interval{std::chrono::hours(24)};  ///< 0: never
  Bytes bytes_per_second{std::uint64_t{4} << 20U};
  bool writes = true;

  bool samples_writes() const { return writes && interval.count() != 0; }

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

}  // namespace etcdmon::prefixes

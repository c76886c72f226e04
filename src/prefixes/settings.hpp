// prefixes/settings.hpp: the configuration section `key_usage`.
#pragma once

#include <chrono>

#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::prefixes {

/// How often the keys of each cluster are counted, and how fast.
struct KeyUsageSettings {
  std::chrono::milliseconds interval{std::chrono::hours(24)};  ///< 0: never
  Bytes bytes_per_second{std::uint64_t{4} << 20U};

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

}  // namespace etcdmon::prefixes

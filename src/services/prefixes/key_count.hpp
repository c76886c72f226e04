// prefixes/key_count.hpp: a count of all keys that is not complete yet.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "prefixes/usage.hpp"

namespace etcdmon::prefixes {

/// Contains all that is needed to continue the count after a pause or a restart.
struct KeyCount {
  WallTime begun{};
  std::int64_t expected = 0;  ///< keys of the cluster at the beginning; 0: not known yet
  std::string next{};         ///< the first key that was not read; empty: none was
  UsageCounter counter{{}};
  DatabaseSize database{};  ///< at the beginning

  std::string to_json() const;
  /// Errors: kDataLoss.
  static Result<KeyCount> parse(std::string_view json);
};

}  // namespace etcdmon::prefixes

// insight/value_unit.hpp: what a value is counted in.
#pragma once

#include <cstdint>

namespace etcdmon::insight {

enum class ValueUnit : std::uint8_t {
  kNumber,
  kSeconds,
  kBytes,
  kBytesPerSecond,
  kPerSecond,
  kShare
};

}  // namespace etcdmon::insight

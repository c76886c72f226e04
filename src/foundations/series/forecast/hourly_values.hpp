// series/forecast/hourly_values.hpp: the values of four weeks, compressed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace etcdmon::series::forecast {

struct PastValue {
  std::uint32_t seconds = 0;  ///< since 1970
  float value = 0;
};

/// About one value an hour, oldest first. The last day or two are kept as they are, and the others
/// in chunks (series/chunk.hpp) of some 3 bytes a value.
class HourlyValues {
 public:
  bool empty() const { return newest_.empty(); }
  /// Not if it is empty.
  const PastValue& last() const { return newest_.back(); }

  /// Follows the last value.
  void add(const PastValue& value);
  /// Raises the last value if this one is higher.
  void raise_last(float value);
  /// Adds values from before the first one.
  void add_older(std::span<const PastValue> values);

  /// Those of the four weeks before `now`, a time in seconds since 1970.
  std::vector<PastValue> since_four_weeks(std::uint32_t now) const;
  std::size_t memory_bytes() const {
    return packed_.capacity() + newest_.capacity() * sizeof(PastValue);
  }

 private:
  std::vector<PastValue> all() const;
  void pack(std::span<const PastValue> values);

  std::vector<std::uint8_t> packed_;  ///< a chunk of times, and one of values
  std::size_t times_length_ = 0;      ///< of the first chunk
  std::vector<PastValue> newest_;
};

}  // namespace etcdmon::series::forecast

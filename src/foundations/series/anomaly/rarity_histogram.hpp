// series/anomaly/rarity_histogram.hpp: how rare a value this large was among past values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace etcdmon::series::anomaly {

/// Counts positive values in bins that are a quarter of an octave wide. The weight of new samples
/// grows over time, so old ones fade.
class RarityHistogram {
 public:
  using Bin = std::uint16_t;
  /// The bin of all values that are not positive.
  static constexpr Bin kNone = 0;
  static Bin bin_of(double value);

  void add(Bin bin, double weight);
  /// The negative logarithm of the share of samples that were at least this large. 0: it is not
  /// rare, or nothing was added yet. `weight` is that of a new sample.
  double surprise(Bin bin, double weight) const;
  /// At most this share of the samples was larger. 0: nothing was added yet.
  double exceeded_by(double share) const;
  void divide_by(double weight);

 private:
  std::array<float, 48> counts_{};  ///< from the largest bin down; the last has all others
  float total_ = 0;
  std::uint32_t largest_ = kNone;
};

}  // namespace etcdmon::series::anomaly

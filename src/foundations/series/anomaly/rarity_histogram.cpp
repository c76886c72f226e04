#include "series/anomaly/rarity_histogram.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

namespace etcdmon::series::anomaly {

namespace {

// Keeps the exponent of a float and the two highest bits of its fraction.
constexpr unsigned kDroppedBits = 21;

}  // namespace

RarityHistogram::Bin RarityHistogram::bin_of(double value) {
  constexpr double kSmallest = 1e-30;
  if (!(value > kSmallest)) return kNone;
  return static_cast<Bin>(std::bit_cast<std::uint32_t>(static_cast<float>(value)) >> kDroppedBits);
}

void RarityHistogram::add(Bin bin, double weight) {
  const auto last = counts_.size() - 1;
  if (bin > largest_) {
    const auto shift = std::min<std::size_t>(bin - largest_, last);
    float dropped = 0;
    for (auto i = counts_.size() - shift; i <= last; ++i) dropped += counts_[i];
    std::ranges::copy_backward(counts_.begin(), counts_.end() - static_cast<std::ptrdiff_t>(shift),
                               counts_.end());
    std::ranges::fill_n(counts_.begin(), static_cast<std::ptrdiff_t>(shift), 0.0F);
    counts_[last] += dropped;
    largest_ = bin;
  }
  const auto index = bin == kNone ? last : std::min<std::size_t>(largest_ - bin, last);
  counts_[index] += static_cast<float>(weight);
  total_ += static_cast<float>(weight);
}

double RarityHistogram::surprise(Bin bin, double weight) const {
  if (total_ <= 0 || bin == kNone) return 0;
  const double total = total_;
  if (bin > largest_) {
    constexpr double kPerBin = 0.1733;  // ln(2) / 4
    constexpr std::uint32_t kMostBins = 40;
    const double beyond =
        largest_ == kNone ? 0 : kPerBin * std::min<std::uint32_t>(bin - largest_, kMostBins);
    return beyond - std::log(0.5 * weight / (total + weight));
  }
  constexpr double kCommon = 0.05;
  double count = 0;
  const auto end = std::min<std::size_t>(largest_ - bin, counts_.size() - 1);
  for (std::size_t i = 0; i <= end; ++i) {
    count += counts_[i];
    if (count > kCommon * total) return 0;
  }
  return -std::log((count + 0.5 * weight) / (total + weight));
}

double RarityHistogram::exceeded_by(double share) const {
  if (largest_ == kNone) return 0;
  double count = 0;
  std::uint32_t bin = largest_;
  for (const double counted : counts_) {
    count += counted;
    if (count > share * total_ || bin == kNone) break;
    --bin;
  }
  // The lower end of the next larger bin.
  return std::bit_cast<float>((bin + 1) << kDroppedBits);
}

void RarityHistogram::divide_by(double weight) {
  const auto factor = static_cast<float>(1 / weight);
  for (auto& count : counts_) count *= factor;
  total_ *= factor;
}

}  // namespace etcdmon::series::anomaly

#include "insight/explain/deviation.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <vector>

namespace etcdmon::insight {

namespace {

constexpr std::size_t kLeastUsual = 5;
// A value is unusual at this many times the usual variation.
constexpr double kUnusual = 6;
// … and further away than nearly all earlier values: some series have regular peaks.
constexpr double kBeyondPeaks = 1.5;
constexpr double kPeaks = 0.98;
// The variation is at least this part of the usual value.
constexpr double kLeastVariation = 0.05;
// Standard deviation of a normal distribution, by its median distance.
constexpr double kToDeviation = 1.4826;

double quantile(std::vector<double>& values, double share) {
  const auto at = values.begin() + std::lround(share * static_cast<double>(values.size() - 1));
  std::ranges::nth_element(values, at);
  return *at;
}

struct UsualRange {
  double median = 0;
  double variation = 0;
  double peaks = 0;  ///< distance of the highest usual values

  double distance(double value, const Signal& signal) const {
    const double distance = value - median;
    return signal.change == Signal::Change::kAny ? std::abs(distance) : distance;
  }
  bool is_left(double value, const Signal& signal) const {
    const double far = distance(value, signal);
    return far >= kUnusual * variation && far >= kBeyondPeaks * peaks;
  }
};

std::optional<UsualRange> usual_range(std::span<const double> before, const Signal& signal) {
  std::vector<double> values;
  std::ranges::copy_if(before, std::back_inserter(values), [](double v) { return !std::isnan(v); });
  if (values.size() < kLeastUsual) return std::nullopt;
  UsualRange usual{.median = quantile(values, 0.5)};
  for (auto& value : values) value = std::abs(value - usual.median);
  usual.variation = std::max({kToDeviation * quantile(values, 0.5),
                              kLeastVariation * std::abs(usual.median), signal.least / kUnusual});
  usual.peaks = quantile(values, kPeaks);
  return usual;
}

std::optional<Departure> departure_from(const UsualRange& usual, std::span<const double> values,
                                        std::size_t searched, const Signal& signal) {
  auto first = searched;
  while (first < values.size() && !usual.is_left(values[first], signal)) ++first;
  if (first == values.size()) return std::nullopt;
  Departure found{.began = first, .usual = usual.median, .value = values[first]};
  for (auto i = first; i < values.size(); ++i) {
    if (usual.distance(values[i], signal) > usual.distance(found.value, signal))
      found.value = values[i];
  }
  found.surprise = usual.distance(found.value, signal) / usual.variation;
  // Averages over minutes leave the usual range gradually.
  const double near = std::max(usual.peaks, 2 * usual.variation);
  while (found.began > searched && usual.distance(values[found.began - 1], signal) > near)
    --found.began;
  return found;
}

}  // namespace

std::optional<Departure> find_departure(std::span<const double> values, std::size_t searched,
                                        const Signal& signal) {
  searched = std::min(searched, values.size());
  const auto usual = usual_range(values.first(searched), signal);
  return usual ? departure_from(*usual, values, searched, signal) : std::nullopt;
}

std::optional<Departure> find_climb(std::span<const double> values, std::size_t searched,
                                    const Signal& signal) {
  constexpr std::size_t kParts = 6;
  // Of the whole climb: a smaller step up or down is noise.
  constexpr double kNoise = 0.1;
  std::vector<double> known;
  std::ranges::copy_if(values, std::back_inserter(known), [](double v) { return !std::isnan(v); });
  if (known.size() < 2 * kParts) return std::nullopt;
  std::vector<double> medians;
  for (std::size_t i = 0; i < kParts; ++i) {
    const auto part = std::span(known).subspan(i * known.size() / kParts, known.size() / kParts);
    std::vector<double> sorted(part.begin(), part.end());
    medians.push_back(quantile(sorted, 0.5));
  }
  const double first = medians.front();
  const double climb = medians.back() - first;
  const auto falls = [climb](double before, double after) {
    return after < before - kNoise * climb;
  };
  if (climb < std::max(first, signal.least) ||
      std::ranges::adjacent_find(medians, falls) != medians.end())
    return std::nullopt;
  const double last = std::max(known.back(), medians.back());
  const auto rest = values.subspan(std::min(searched, values.size()));
  const auto start = std::ranges::find_if(rest, [](double v) { return !std::isnan(v); });
  if (start == rest.end() || last - *start < kNoise * climb) return std::nullopt;
  const auto began =
      std::ranges::find_if(rest, [&](double v) { return v > first + kNoise * climb; });
  return Departure{
      .began = values.size() - static_cast<std::size_t>(rest.end() - began),
      .usual = first,
      .value = last,
      .surprise = (last - first) / std::max(kLeastVariation * first, signal.least / kUnusual)};
}

}  // namespace etcdmon::insight

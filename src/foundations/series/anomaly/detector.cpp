#include "series/anomaly/detector.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstring>
#include <type_traits>

#include <fmt/format.h>

#include "base/stable_hash.hpp"

namespace etcdmon::series::anomaly {

namespace {

// These were chosen on half of the Numenta Anomaly Benchmark. `make perf NAB=DIR` measures a
// change; differences below 2 points mean nothing there.
constexpr double kLevelValues = 1000;
constexpr double kRecentValues = 4;
constexpr double kVolatilityValues = 80;
constexpr double kPersistentHalfHours = 24;
constexpr double kMemoryValues = 8000;  ///< how long samples count in the histograms

constexpr std::uint64_t kMinValues = 20;  ///< nothing is unusual before
constexpr double kLongestMissing = 10;    ///< intervals without a value that are not a gap
constexpr double kLargest = 1e37;         ///< a float can hold differences of such values

// The weights of the statistics. Deviations downwards count a little less.
constexpr double kDown = 0.9;
constexpr std::array kWeights{1.1, 1.1 * kDown, 1.0, 1.0 * kDown, 0.9,
                              1.0, 1.0 * kDown, 1.0, 1.0 * kDown};
constexpr std::size_t kVolatility = 4;
// A deviation counts if it reaches the floor after this factor.
constexpr std::array kFloorFactors{1.0, 1.0, 1.0, 1.0, 3.0, 1.0, 1.0, 1.0, 1.0};

double stepped(double from, double to, double values) {
  return from + (to - from) / values;
}

std::uint64_t checksum_of(std::span<const std::byte> bytes) {
  return fnv1a({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

}  // namespace

bool AlarmThreshold::is_alarm(double score, double threshold) {
  constexpr std::uint64_t kRest = 10;
  constexpr double kDecayValues = 200;
  constexpr double kRaise = 1.5;
  const auto since = static_cast<double>(++values_since_alarm_);
  if (score < threshold || values_since_alarm_ < kRest) return false;
  if (score < threshold + raised_by_ * std::exp(-since / kDecayValues)) return false;
  raised_by_ = score - threshold + kRaise;
  values_since_alarm_ = 0;
  return true;
}

Reading Detector::add(WallTime at, double value) {
  if (!std::isfinite(value)) return {};
  value = std::clamp(value, -kLargest, kLargest);
  const double given = value;
  auto& s = state_;
  if (s.values == 0) {
    s.level = s.recent = s.previous = value;
    s.range = {value, value};
    s.last_at = at;
  }
  value = limited(value);
  note_time(at, value);
  const auto statistics = statistics_of(value);
  std::optional<Statistics<kOfHalfHours>> half_hour;
  const auto finished = s.season.add(at, value, floor(), last_hour_);
  if (finished) {
    const double off = finished->mean - finished->usual;
    s.half_hours_off = stepped(s.half_hours_off, finished->new_differences, kPersistentHalfHours);
    half_hour = {off, -off, s.half_hours_off, -s.half_hours_off};
  }
  const auto [score, strongest] =
      s.values > kMinValues ? surprise_of(statistics, half_hour) : Surprise{};
  Reading reading{.score = score};
  if (score > 0 && score >= options_.threshold)
    reading.deviation = deviation_of(strongest, given, finished);
  if (s.values != 0) {
    learn(statistics, s.pending_values, 0);
    if (half_hour) learn(*half_hour, s.pending_half_hours, kOfValues);
  }
  learn_levels(value);
  reading.alarm = s.alarms.is_alarm(score, options_.threshold);
  reading.alert = s.alerts.is_alarm(score, options_.alert_threshold);
  return reading;
}

// One absurd value must not widen the range so far that nothing is unusual afterwards.
double Detector::limited(double value) const {
  constexpr double kRanges = 10;
  const auto& [low, high] = state_.range;
  if (state_.values <= kMinValues || high <= low) return value;
  // Ten ranges of a steady series may be below the floor, which would hide its first large value.
  const double beyond = kRanges * std::max(high - low, options_.absolute_floor);
  return std::clamp(value, low - beyond, high + beyond);
}

void Detector::note_time(WallTime at, double value) {
  auto& s = state_;
  const double passed = std::chrono::duration<double>(at - s.last_at).count();
  s.last_at = at;
  if (s.interval > 0 && passed > kLongestMissing * s.interval) {
    s.previous = s.recent = value;
  } else if (passed > 0) {
    constexpr std::uint64_t kIntervals = 100;
    s.interval = stepped(s.interval, passed, static_cast<double>(std::min(s.values, kIntervals)));
  }
}

Detector::Statistics<Detector::kOfValues> Detector::statistics_of(double value) {
  auto& s = state_;
  s.recent = stepped(s.recent, value, kRecentValues);
  s.volatility = stepped(s.volatility, std::abs(value - s.previous),
                         std::min(static_cast<double>(s.values + 1), kVolatilityValues));
  return {value - s.level, s.level - value, s.recent - s.level, s.level - s.recent, s.volatility};
}

double Detector::floor() const {
  constexpr double kOfRange = 0.05;
  constexpr double kOfLevel = 0.05;
  const auto& s = state_;
  return std::max({kOfRange * (s.range.high - s.range.low), kOfLevel * std::abs(s.level),
                   options_.absolute_floor});
}

Detector::Surprise Detector::surprise_of(
    const Statistics<kOfValues>& now,
    const std::optional<Statistics<kOfHalfHours>>& half_hour) const {
  const auto& s = state_;
  const double least = floor();
  double sum = 0;
  double largest = 0;
  std::size_t strongest = 0;
  const auto consider = [&](std::size_t i, double statistic) {
    if (kFloorFactors[i] * statistic < least) return;
    const double surprise =
        kWeights[i] * s.histograms[i].surprise(RarityHistogram::bin_of(statistic), s.weight);
    if (surprise > largest) {
      largest = surprise;
      strongest = i;
    }
    const double squared = surprise * surprise;
    sum += squared * squared * squared * squared;
  };
  for (std::size_t i = 0; i < kOfValues; ++i) consider(i, now[i]);
  for (std::size_t i = 0; half_hour && i < kOfHalfHours; ++i)
    consider(kOfValues + i, (*half_hour)[i]);
  if (sum <= 0) return {};
  // The most unusual of many values is more unusual than that of few.
  constexpr double kPerLength = 0.2;
  constexpr double kUsualValues = 600;
  const double length = std::min(static_cast<double>(s.values), kMemoryValues);
  return {std::max(0.0, std::pow(sum, 1.0 / 8) - kPerLength * std::log(length / kUsualValues)),
          strongest};
}

Deviation Detector::deviation_of(std::size_t statistic, double value,
                                 const std::optional<Season::HalfHour>& half_hour) const {
  using enum Deviation::Kind;
  // A score above 6 needs a statistic that is rarer than this.
  constexpr double kUnusualShare = 0.025;
  const auto& s = state_;
  const auto usual = [&](std::size_t i) {
    return std::max(s.histograms[i].exceeded_by(kUnusualShare), floor() / kFloorFactors[i]);
  };
  const bool value_is_usual = value > s.level - usual(1) && value < s.level + usual(0);
  if (statistic == kVolatility)
    return {kChange, s.volatility, 0, usual(kVolatility), value_is_usual};
  // The statistics of both directions are next to each other.
  const bool is_of_half_hour = statistic >= kOfValues;
  const auto up = is_of_half_hour ? statistic - (statistic - kOfValues) % 2 : statistic / 2 * 2;
  const double middle = is_of_half_hour ? half_hour->usual : s.level;
  Deviation deviation{.expected_low = middle - usual(up + 1),
                      .expected_high = middle + usual(up),
                      .value_is_usual = value_is_usual};
  if (!is_of_half_hour) {
    deviation.kind = up == 0 ? kValue : kRecentMean;
    deviation.observed = up == 0 ? value : s.recent;
  } else {
    deviation.kind = up == kOfValues ? kHalfHour : kHalfDay;
    deviation.observed = up == kOfValues ? half_hour->mean : middle + s.half_hours_off;
  }
  // No series of counts, sizes or times is expected below 0.
  if (s.range.low >= 0) deviation.expected_low = std::max(0.0, deviation.expected_low);
  return deviation;
}

template <std::size_t StatisticCount, std::size_t RowCount>
void Detector::learn(const Statistics<StatisticCount>& statistics,
                     Pending<StatisticCount, RowCount>& pending, std::size_t first_histogram) {
  std::ranges::transform(statistics, pending.rows[pending.count].begin(), RarityHistogram::bin_of);
  if (++pending.count < RowCount) return;
  pending.count = 0;
  for (const auto& row : pending.rows) {
    for (std::size_t i = 0; i < StatisticCount; ++i)
      state_.histograms[first_histogram + i].add(row[i], state_.weight);
  }
}

void Detector::learn_levels(double value) {
  auto& s = state_;
  constexpr double kLargestWeight = 1e6;
  if (s.values != 0) s.weight *= 1 + 1 / kMemoryValues;
  if (s.weight > kLargestWeight) {
    for (auto& histogram : s.histograms) histogram.divide_by(s.weight);
    s.weight = 1;
  }
  s.level = stepped(s.level, value, std::min(static_cast<double>(s.values + 1), kLevelValues));
  s.previous = value;
  // The range forgets its ends slowly.
  constexpr double kForgetValues = 4 * kMemoryValues;
  auto& [low, high] = s.range;
  low = value < low ? value : stepped(low, value, kForgetValues);
  high = value > high ? value : stepped(high, value, kForgetValues);
  ++s.values;
}

std::vector<std::byte> Detector::save() const {
  static_assert(std::is_trivially_copyable_v<State>);
  static_assert(sizeof(State) == 4568, "increase kStateVersion if this changes");
  const auto state = std::as_bytes(std::span(&state_, 1));
  std::vector<std::byte> saved(state.begin(), state.end());
  const auto checksum = checksum_of(state);
  const auto end = std::as_bytes(std::span(&checksum, 1));
  saved.insert(saved.end(), end.begin(), end.end());
  return saved;
}

Result<Detector> Detector::restore(std::span<const std::byte> saved, Options options) {
  std::uint64_t checksum = 0;
  if (saved.size() != sizeof(State) + sizeof checksum)
    return Error{ErrorCode::kDataLoss,
                 fmt::format("the state of an anomaly detector has {} bytes instead of {}",
                             saved.size(), sizeof(State) + sizeof checksum)};
  std::memcpy(&checksum, saved.data() + sizeof(State), sizeof checksum);
  if (checksum != checksum_of(saved.first(sizeof(State))))
    return Error{ErrorCode::kDataLoss, "the state of an anomaly detector is damaged"};
  Detector detector(options);
  std::memcpy(&detector.state_, saved.data(), sizeof(State));
  if (detector.state_.version != kStateVersion)
    return Error{ErrorCode::kDataLoss,
                 "the state of an anomaly detector is from a different version"};
  return detector;
}

}  // namespace etcdmon::series::anomaly

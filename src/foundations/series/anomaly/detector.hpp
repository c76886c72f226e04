// series/anomaly/detector.hpp: scores how unusual each value of a series is in its own past.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "series/anomaly/rarity_histogram.hpp"
#include "series/anomaly/season.hpp"

namespace etcdmon::series::anomaly {

struct Options {
  /// The score of an alarm. 6.2 suits marks in charts; notifications need 8 or more.
  double threshold = 6.2;
  /// The score of an alert, which is an alarm that people are notified of.
  double alert_threshold = 9;
  /// Smaller deviations, in the unit of the values, have no score. Needed for series that are
  /// usually 0.
  double absolute_floor = 0;
};

/// What is unusual, in the unit of the values.
struct Deviation {
  enum class Kind : std::uint8_t {
    kValue,
    kRecentMean,  ///< of about 4 values
    kChange,      ///< the mean difference between successive values
    kHalfHour,    ///< its mean, compared with the same time on other days
    kHalfDay,     ///< the last half day, compared with the same times on other days
  };

  Kind kind = Kind::kValue;
  double observed = 0;
  /// Where nearly all of the past was. `observed` is outside.
  double expected_low = 0;
  double expected_high = 0;
  /// This value alone would be usual: what is unusual is over, or shows only in a mean.
  bool value_is_usual = false;

  bool operator==(const Deviation&) const = default;
};

struct Reading {
  double score = 0;
  /// The score reached the threshold, which is higher for a while after each alarm.
  bool alarm = false;
  /// The same for the alert threshold.
  bool alert = false;
  /// Set if the score reached Options::threshold.
  std::optional<Deviation> deviation = {};
};

/// Suppresses alarms that repeat the last one.
class AlarmThreshold {
 public:
  /// Takes the score of each value. True: it is an alarm.
  bool is_alarm(double score, double threshold);

 private:
  double raised_by_ = 0;
  std::uint64_t values_since_alarm_ = 1'000'000;
};

/// Compares each value, its recent mean and volatility, and its daily and weekly cycle with the
/// past of the series. The most unusual of them determines the score.
///
/// The parameters suit one value every five minutes: the mean of a rate, the maximum of a latency.
/// The first 600 values only teach; do not notify about them, nor for a day after a long gap.
///
/// Missing values: add nothing, or NaN. Counters: add rates, without the first after a reset.
/// A series with another meaning needs a new detector.
class Detector {
 public:
  explicit Detector(Options options = {}) : options_(options) {}

  Reading add(WallTime at, double value);
  std::uint64_t values() const { return state_.values; }

  /// All that was learned, in the byte order of this machine.
  std::vector<std::byte> save() const;
  /// Errors: kDataLoss if the bytes are damaged or of another version.
  static Result<Detector> restore(std::span<const std::byte> saved, Options options = {});

 private:
  using Bin = RarityHistogram::Bin;
  /// The statistics of every value, then those of every half hour. Each has its own histogram.
  static constexpr std::size_t kOfValues = 5;
  static constexpr std::size_t kOfHalfHours = 4;
  template <std::size_t StatisticCount>
  using Statistics = std::array<double, StatisticCount>;

  /// Bins that are not in the histograms yet: a slowly growing anomaly would hide itself there.
  template <std::size_t StatisticCount, std::size_t RowCount>
  struct Pending {
    std::array<std::array<Bin, StatisticCount>, RowCount> rows{};
    std::uint32_t count = 0;
  };
  struct Range {
    double low = 0;
    double high = 0;
  };
  static constexpr std::uint32_t kStateVersion = 1;
  /// Has no padding, so that it can be saved as it is.
  struct State {
    std::uint64_t values = 0;
    WallTime last_at{};
    double interval = 0;  ///< seconds between values
    double level = 0;     ///< mean of about 1000 values
    double recent = 0;    ///< mean of about 4 values
    double previous = 0;
    double volatility = 0;      ///< mean change from value to value
    double half_hours_off = 0;  ///< mean difference of the last half hours from the usual
    double weight = 1;          ///< of a new sample
    Range range;
    AlarmThreshold alarms;
    AlarmThreshold alerts;
    Season season;
    std::array<RarityHistogram, kOfValues + kOfHalfHours> histograms{};
    Pending<kOfValues, 50> pending_values{};
    Pending<kOfHalfHours, 24> pending_half_hours{};
    std::uint32_t version = kStateVersion;
  };

  /// How unusual a value is, and the index of the statistic that contributes most.
  struct Surprise {
    double score = 0;
    std::size_t strongest = 0;
  };

  double limited(double value) const;
  /// Deviations below this have no score.
  double floor() const;
  void note_time(WallTime at, double value);
  Statistics<kOfValues> statistics_of(double value);
  Surprise surprise_of(const Statistics<kOfValues>& now,
                       const std::optional<Statistics<kOfHalfHours>>& half_hour) const;
  Deviation deviation_of(std::size_t statistic, double value,
                         const std::optional<Season::HalfHour>& half_hour) const;
  template <std::size_t StatisticCount, std::size_t RowCount>
  void learn(const Statistics<StatisticCount>& statistics,
             Pending<StatisticCount, RowCount>& pending, std::size_t first_histogram);
  void learn_levels(double value);

  Options options_;
  State state_;
  Season::LastHour last_hour_{};
};

}  // namespace etcdmon::series::anomaly

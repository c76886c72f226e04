#include "series/forecast/forecast.hpp"

#include <algorithm>
#include <cmath>

#include "series/forecast/growth.hpp"

namespace etcdmon::series::forecast {

namespace {

// Chosen so that 8 of 10 cases of the tests `ForecastConstants` are within the interval.
constexpr double kDeviations = 1.1;  // the width, in standard deviations of the growth
constexpr double kUnseen = 0.5;  // beyond the past, growth changes by up to this power of the time
// Growth does not change more after an even shorter past.
constexpr std::chrono::duration<double> kSeen = std::chrono::hours(3);

// How much of a deviation from the usual growth lasts for another period, and how wrong that was.
struct Persistence {
  double share = 0;
  double share_error = 0;  ///< standard deviation of `share`
  double error = 0;        ///< standard deviation of the growth in a period
};

// Least squares over pairs of consecutive periods. With few pairs, a guess has more weight.
Persistence learn_persistence(const Growth& growth, std::size_t period) {
  constexpr double kGuess = 0.2;
  constexpr double kGuessError = 0.3;
  const auto end = growth.steps();
  const auto stride = std::max<std::size_t>(1, period / 8);
  double xx = 0;
  double xy = 0;
  double yy = 0;
  double pairs = 0;
  for (std::size_t at = period; at + period <= end; at += stride) {
    const double x = growth.before(at, period) - growth.usual(at - period, at);
    const double y = growth.before(at + period, period) - growth.usual(at, at + period);
    xx += x * x;
    xy += x * y;
    yy += y * y;
    pairs += 1;
  }
  // Overlapping periods say little more than the separate ones.
  const double separate = static_cast<double>(end) / static_cast<double>(period) - 1;
  const double weight = std::min(1.0, separate / pairs);
  const double noise = std::max(1e-9, (xx + yy) / 2 / pairs);
  const double prior = noise / (kGuessError * kGuessError);
  const double share = std::clamp((xy * weight + kGuess * prior) / (xx * weight + prior), 0.0, 1.0);
  const double squares = std::max(0.0, yy - 2 * share * xy + share * share * xx);
  return {.share = share,
          .share_error = std::sqrt(noise / (xx * weight + prior)),
          .error = std::sqrt(squares / pairs * (separate + 2) / separate)};
}

// What the past says about the growth in times of a similar length.
struct Outlook {
  double deviation = 0;  ///< from the usual growth, a step
  double error = 0;      ///< a step
  double factor = 1;     ///< by which growth may change beyond the past
};

Outlook outlook_for(const Growth& growth, std::size_t ahead) {
  const auto end = growth.steps();
  const auto period = std::min(ahead, end / 5);
  const auto steps = static_cast<double>(period);
  const auto time = static_cast<double>(ahead);
  const auto lasting = learn_persistence(growth, period);
  const double latest = (growth.before(end, period) - growth.usual(end - period, end)) / steps;
  const double error_of_lasting = lasting.error / steps;
  const double error_of_share = lasting.share_error * latest;
  // std::hypot() would need glibc 2.35.
  const double error =
      std::sqrt(error_of_lasting * error_of_lasting + error_of_share * error_of_share);
  // Deviations of separate periods cancel out in part. The error of the usual growth does not.
  const double remains = std::sqrt(steps / time + steps / static_cast<double>(end));
  const auto past = std::max(static_cast<double>(end), kSeen / growth.step());
  // A deviation lasts no longer than it was seen.
  return {.deviation = lasting.share * latest * steps / time,
          .error = kDeviations * error * remains,
          .factor = std::pow(1 + time / past, kUnseen)};
}

// The time at which a growing value passes a distance.
class Crossing {
 public:
  void add(double steps, double grown, double distance) {
    if (!at_ && grown >= distance) {
      const double share = grown > grown_ ? (distance - grown_) / (grown - grown_) : 1;
      at_ = steps_ + (steps - steps_) * std::clamp(share, 0.0, 1.0);
    }
    steps_ = steps;
    grown_ = grown;
  }
  bool found() const { return at_.has_value(); }
  std::optional<Duration> after(Duration step) const {
    if (!at_) return std::nullopt;
    return Duration(std::llround(*at_ * static_cast<double>(step.count())));
  }

 private:
  double steps_ = 0;
  double grown_ = 0;
  std::optional<double> at_;
};

struct Crossings {
  Crossing earliest;
  Crossing expected;
  Crossing latest;

  void add(const Growth& growth, const Outlook& outlook, std::size_t ahead, double distance) {
    const auto end = growth.steps();
    const auto steps = static_cast<double>(ahead);
    const double grown = growth.usual(end, end + ahead) + outlook.deviation * steps;
    const double low = grown - outlook.error * steps;
    const double high = grown + outlook.error * steps;
    earliest.add(steps, high > 0 ? high * outlook.factor : high, distance);
    expected.add(steps, grown, distance);
    latest.add(steps, low > 0 ? low / outlook.factor : low, distance);
  }
};

}  // namespace

std::optional<TimeToLimit> time_to_limit(std::span<const Point> points, double limit, Drops drops) {
  if (points.size() < 4 || points.back().at - points.front().at < kShortestPast)
    return std::nullopt;
  const Growth growth(points, drops);
  const auto step = growth.step();
  const auto past =
      std::chrono::round<std::chrono::seconds>(step * static_cast<std::int64_t>(growth.steps()));
  TimeToLimit out{.horizon = std::min<Duration>(kHorizon, kFurthest * past), .based_on = past};
  const double distance = limit - points.back().value;
  if (distance <= 0) {
    out.earliest = out.expected = out.latest = Duration(0);
    return out;
  }
  Crossings crossings;
  const auto last = static_cast<std::size_t>(out.horizon / step);
  std::size_t ahead = 0;
  while (ahead < last && !crossings.latest.found()) {
    const auto next = std::min(last, ahead + 1 + ahead / 12);
    const auto outlook = outlook_for(growth, next);
    // With a daily cycle, the peak of each day counts.
    for (ahead = growth.has_cycle() ? ahead + 1 : next; ahead < next; ++ahead)
      crossings.add(growth, outlook, ahead, distance);
    crossings.add(growth, outlook, next, distance);
  }
  out.earliest = crossings.earliest.after(step);
  out.expected = crossings.expected.after(step);
  out.latest = crossings.latest.after(step);
  return out;
}

TimeToLimit combine(const TimeToLimit& a, const TimeToLimit& b) {
  const auto horizon = std::min(a.horizon, b.horizon);
  const auto within = [horizon](double time) {
    const Duration rounded(std::llround(time));
    return rounded < horizon ? std::optional(rounded) : std::nullopt;
  };
  const auto value = [horizon](std::optional<Duration> time) {
    return static_cast<double>(time.value_or(horizon).count());
  };
  const auto mean = [&](std::optional<Duration> x, std::optional<Duration> y) {
    return within(std::sqrt(value(x) * value(y)));
  };
  return {.earliest = within(std::min(value(a.earliest), value(b.earliest))),
          .expected = mean(a.expected, b.expected),
          .latest = mean(a.latest, b.latest),
          .horizon = horizon,
          .based_on = std::max(a.based_on, b.based_on)};
}

}  // namespace etcdmon::series::forecast

#include "prefixes/writes/rise.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <vector>

namespace etcdmon::prefixes {

namespace {

// A rise multiplies the usual rate by at least this.
constexpr double kRiseFactor = 2;
constexpr std::size_t kUsualPeriods = 15;
// The rate of a shorter time is too random to be stated.
constexpr double kLeastRateSeconds = 5;
// Slices describe a rise if they have this much of it in one piece. Otherwise it comes in bursts.
constexpr double kMostOfRise = 0.7;
// In seconds, allowing for rounding.
constexpr double kWholeMinute = 59.9;

/// A period, or a slice of it.
struct RatePoint {
  const WritePeriod* period = nullptr;
  double amount = 0;
  double seconds = 0;
  WallTime end{};
  bool is_slice = false;

  WallTime start() const { return is_slice ? end - WriteSlice::kLength : WallTime(period->start); }
  double rate() const { return seconds > 0 ? amount / seconds : 0; }
};
using RatePoints = std::span<const RatePoint>;

RatePoint sum_of_points(RatePoints points) {
  RatePoint sum;
  for (const auto& point : points) {
    sum.amount += point.amount;
    sum.seconds += point.seconds;
  }
  return sum;
}

double excess_of(RatePoints points, double usual_rate) {
  const auto sum = sum_of_points(points);
  return sum.amount - usual_rate * sum.seconds;
}

std::vector<RatePoint> slices_of(RatePoints periods, WriteMeasure measure) {
  std::vector<RatePoint> points;
  for (const auto& whole : periods) {
    const auto& slices = whole.period->slices;
    double seconds = 0;
    for (const auto& slice : slices) seconds += slice.seconds;
    // A late sample may have been added after the slices were dropped. Stored numbers are rounded.
    if (slices.empty() || std::abs(seconds - whole.seconds) > 1) {
      points.push_back(whole);
      continue;
    }
    WallTime end = whole.period->start;
    for (const auto& slice : slices) {
      end += WriteSlice::kLength;
      if (slice.seconds > 0)
        points.push_back(
            {whole.period, slice.load.*measure, slice.seconds, end, /*is_slice=*/true});
    }
  }
  return points;
}

// The points around `peak` whose rates are at least `least`. A short gap does not end them.
RatePoints run_around(RatePoints points, std::size_t peak, double least) {
  const auto is_near = [&points](std::size_t i) {
    const auto& earlier = *points[i - 1].period;
    return points[i].period->start - earlier.end() <= 2 * earlier.length;
  };
  auto begin = peak;
  auto end = peak + 1;
  while (begin > 0 && points[begin - 1].rate() >= least && is_near(begin)) --begin;
  while (end < points.size() && points[end].rate() >= least && is_near(end)) ++end;
  return points.subspan(begin, end - begin);
}

RatePoints points_before(RatePoints points, RatePoints run) {
  return {points.data(), run.data()};
}

RatePoints points_after(RatePoints points, RatePoints run) {
  return points.subspan(points_before(points, run).size() + run.size());
}

// Those of the periods before `run`, or else after it.
RatePoints points_beside(RatePoints points, RatePoints run) {
  const auto before = points_before(points, run);
  const auto side = before.empty() ? points_after(points, run) : before;
  const auto nearest = [&](std::size_t i) {
    return side[before.empty() ? i : side.size() - 1 - i].period;
  };
  std::size_t count = 0;
  for (std::size_t periods = 0; count < side.size(); ++count) {
    if (count == 0 || nearest(count) != nearest(count - 1)) ++periods;
    if (periods > kUsualPeriods) break;
  }
  return before.empty() ? side.first(count) : side.last(count);
}

std::optional<std::size_t> find_peak(RatePoints points, WallMinute from, WallMinute to) {
  // A burst in the few seconds that a period covers must not outrank a storm.
  const auto height = [&points](std::size_t i) {
    return points[i].amount / std::max(points[i].seconds, 30.0);
  };
  std::optional<std::size_t> peak;
  for (std::size_t i = 0; i < points.size(); ++i) {
    const auto& period = *points[i].period;
    if (period.end() > from && period.start < to && (!peak || height(i) > height(*peak))) peak = i;
  }
  return peak;
}

struct RisenPoints {
  RatePoints during{};
  RatePoints usual{};
  bool has_start = true;
  bool has_ended = false;

  double usual_rate() const { return sum_of_points(usual).rate(); }
  bool has_whole_point() const { return during.size() > 2; }
  double rate() const {
    if (has_whole_point()) return sum_of_points(during.subspan(1, during.size() - 2)).rate();
    double rate = 0;
    for (const auto& point : during)
      rate = std::max(rate, point.amount / std::max(point.seconds, kLeastRateSeconds));
    return rate;
  }
  void narrow_usual(RatePoints fewer) {
    if (sum_of_points(fewer).seconds >= kLeastRateSeconds) usual = fewer;
  }
};

std::optional<RisenPoints> rise_around(RatePoints points, std::size_t peak,
                                       const LeastRise& least) {
  const double half = points[peak].rate() / 2;
  std::vector<double> rates;
  for (const auto& point : points_beside(points, run_around(points, peak, half)))
    rates.push_back(point.rate());
  if (rates.empty()) return std::nullopt;
  // The median, because the points in which the rise began and ended may be among them.
  std::ranges::sort(rates);
  const double unusual = kRiseFactor * rates[(rates.size() - 1) / 2] + least.per_second;
  if (points[peak].rate() < unusual) return std::nullopt;
  const auto during = run_around(points, peak, std::min(half, unusual));
  RisenPoints rise{.during = during,
                   .usual = points_beside(points, during),
                   .has_start = !points_before(points, during).empty(),
                   .has_ended = !points_after(points, during).empty()};
  if (sum_of_points(rise.usual).seconds < kLeastRateSeconds ||
      rise.rate() < kRiseFactor * rise.usual_rate() + least.per_second ||
      excess_of(during, rise.usual_rate()) < least.sum)
    return std::nullopt;
  // The nearest point may have a moment of the rise.
  const auto others = rise.usual.size() - 1;
  rise.narrow_usual(rise.has_start ? rise.usual.first(others) : rise.usual.last(others));
  return rise;
}

// An earlier storm is not what this one rose from.
void skip_earlier_storm(RisenPoints& rise, const LeastRise& least) {
  if (!rise.has_start) return;
  const double unusual = kRiseFactor * rise.usual.back().rate() + least.per_second;
  auto first = rise.usual.size() - 1;
  while (first > 0 && rise.usual[first - 1].rate() < unusual) --first;
  rise.narrow_usual(rise.usual.subspan(first));
}

RateRise to_rate_rise(const RisenPoints& rise, WriteMeasure measure) {
  const auto* first = rise.during.front().period;
  const auto* const last = rise.during.back().period;
  // A pulse is spread over the slices since the previous one, which may be of an earlier minute.
  // That minute has none of its writes.
  if (measure != nullptr && first != last && rise.during[1].period != first &&
      excess_of(rise.during.first(1), rise.usual_rate()) >
          2 * (first->tally.total.*measure - rise.usual_rate() * first->seconds))
    first = rise.during[1].period;
  const auto* const usual_begin =
      rise.has_start ? rise.usual.front().period : std::max(rise.usual.front().period, last + 1);
  const auto* const usual_end =
      rise.has_start ? std::min(rise.usual.back().period + 1, first) : rise.usual.back().period + 1;
  return {.since = first->start,
          .until = rise.has_ended ? std::optional(rise.during.back().end) : std::nullopt,
          .rate = rise.rate(),
          .usual_rate = rise.usual_rate(),
          .is_lower_bound = !rise.has_whole_point(),
          .has_start = rise.has_start,
          .began = std::max<WallTime>(first->start, rise.during.front().start()),
          .during = {first, last + 1},
          .usual = {usual_begin, usual_end}};
}

// `measure` is null if slices do not count the amount of `points`.
std::optional<RateRise> find_rise_in(RatePoints points, WriteMeasure measure, WallMinute from,
                                     const LeastRise& least) {
  const auto peak = find_peak(points, from, WallMinute::max());
  if (!peak) return std::nullopt;
  auto rise = rise_around(points, *peak, least);
  if (rise) skip_earlier_storm(*rise, least);
  const auto run = rise ? rise->during : run_around(points, *peak, points[*peak].rate() / 2);
  // If a storm begins with the history, no earlier minute shows what is usual.
  const bool is_early =
      points_before(points, run).size() <= 2 && points.front().seconds < kWholeMinute;
  if (measure != nullptr && (rise || is_early)) {
    const auto skipped = rise && rise->has_start ? points_before(points, rise->usual).size() : 0;
    const auto slices = slices_of(points.subspan(skipped), measure);
    const auto top =
        find_peak(slices, std::max(from, run.front().period->start), run.back().period->end());
    const auto exact = top ? rise_around(slices, *top, least) : std::nullopt;
    if (exact && (rise || exact->has_start) &&
        excess_of(exact->during, exact->usual_rate()) >=
            kMostOfRise * excess_of(run, exact->usual_rate()))
      return to_rate_rise(*exact, measure);
  }
  return rise ? std::optional(to_rate_rise(*rise, measure)) : std::nullopt;
}

}  // namespace

std::optional<RateRise> find_rise(std::span<const WritePeriod> periods, WriteMeasure measure,
                                  WallMinute from, const LeastRise& least) {
  std::vector<RatePoint> points;
  for (const auto& period : periods) {
    if (period.seconds > 0)
      points.push_back({&period, period.tally.total.*measure, period.seconds, period.end()});
  }
  return find_rise_in(points, measure, from, least);
}

std::optional<RateRise> find_rise(std::span<const WritePeriod> periods,
                                  double OtherRequests::* count, WallMinute from,
                                  const LeastRise& least) {
  std::vector<RatePoint> points;
  for (const auto& period : periods) {
    const auto& requests = period.requests;
    if (requests.seconds > 0)
      points.push_back({&period, std::max(0.0, requests.*count), requests.seconds, period.end()});
  }
  return find_rise_in(points, nullptr, from, least);
}

}  // namespace etcdmon::prefixes

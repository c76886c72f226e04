#include "prefixes/writes/leading.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/key_prefix.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

/// The smallest rise that is worth a sentence.
struct LeastRise {
  double per_second = 0;
  double sum = 0;
};

/// The minutes or slices in which a rise began and ended have only a part of it. They count neither
/// for `rate` nor for `usual_rate`.
struct RateRise {
  WallMinute since{};
  std::optional<WallTime> until{};  ///< nullopt: it lasts
  double rate = 0;
  double usual_rate = 0;
  bool is_lower_bound = false;  ///< of `rate`: the rise is too short to be measured
  bool has_start = true;        ///< false: nothing was sampled before it, so `usual` follows it
  WallTime began{};             ///< in the minute `since`: to a few seconds if slices show it
  std::span<const WritePeriod> during{};  ///< the periods that have any part of it
  std::span<const WritePeriod> usual{};   ///< empty if one of `during` shows the usual rate

  double factor(const LeastRise& least) const { return rate / (usual_rate + least.per_second); }
};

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

/// The time around the highest rate since `from`, if that rate is unusual. `periods` are sorted by
/// time, and of one length; the result refers to them.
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

using Periods = std::span<const WritePeriod>;

// A namespace or a longer prefix is named if it has this much of its group.
constexpr double kMostOfGroup = 0.8;
// Sampled writes explain a size if they have this much of it.
constexpr double kExplainingShare = 0.25;
// What a revision takes in the database besides its key and value.
constexpr double kRevisionOverhead = 100;

constexpr LeastRise kLeastWrites{10, 300};
constexpr LeastRise kLeastBytes{100e3, 5e6};
constexpr LeastRise kLeastRequests{50, 1'500};

/// A group, or the part of it that has nearly all of its load.
struct NamedKeys {
  std::string prefix{};
  std::string name_space{};
  std::string writer{};
  WriteLoad load{};
};

double amount_in(const WriteRows& rows, std::string_view name, WriteMeasure measure) {
  const auto found = rows.find(name);
  return found == rows.end() ? 0 : found->second.load.*measure;
}

// `group` and `usual` are of equally long times. `least`: what a part needs to be named.
NamedKeys name_keys(const std::string& prefix, const WriteGroup& group, const WriteGroup& usual,
                    WriteMeasure measure, double least) {
  const double excess = group.load.*measure - usual.load.*measure;
  // A part follows those above it, so the last one that qualifies is the most specific.
  for (auto each = group.parts.rbegin(); each != group.parts.rend(); ++each) {
    const auto& [name, part] = *each;
    const double own = part.load.*measure - amount_in(usual.parts, name, measure);
    if (own < kMostOfGroup * excess || own <= least) continue;
    NamedKeys keys{
        .prefix = prefix, .writer = std::string(part.writer(measure)), .load = part.load};
    if (kubernetes_resource(prefix).empty()) {
      keys.prefix += name;
    } else {
      keys.name_space = name.substr(0, name.find('/'));
    }
    return keys;
  }
  return {.prefix = prefix, .writer = std::string(group.writer(measure)), .load = group.load};
}

// The keys with over half of what `written` has more than `usual`, which may be empty.
// `unattributed`: a usual amount whose keys are unknown, so that it may belong to any group.
std::optional<NamedKeys> find_majority(const WritePeriod& written, const WritePeriod& usual,
                                       WriteMeasure measure, double unattributed = 0) {
  if (!written.is_plausible()) return std::nullopt;
  WriteTally expected;
  if (usual.seconds > 0) expected.add(usual.tally, written.seconds / usual.seconds);
  const double half = (written.tally.total.*measure - expected.total.*measure + unattributed) / 2;
  for (const auto& [prefix, group] : written.tally.groups) {
    const auto& before = expected.groups[prefix];
    if (half > 0 && group.load.*measure - before.load.*measure > half)
      return name_keys(prefix, group, before, measure, half);
  }
  return std::nullopt;
}

std::string minute_text(WallTime time, WallTime now) {
  return brief_time(time, now, TimeZone::utc());
}

// An estimate has no more than two significant digits.
double two_digits(double value) {
  if (value < 0.05) return 0;
  const double unit = std::pow(10, std::max(-1.0, std::floor(std::log10(value)) - 1));
  return std::round(value / unit) * unit;
}

// "Writes rose from 40 to 610 a second at 03:12 UTC."
std::string rise_text(std::string_view subject, const RateRise& rise, bool is_bytes, WallTime now) {
  const auto amount = [is_bytes](double rate) {
    return is_bytes ? human_bytes(static_cast<std::uint64_t>(two_digits(rate)))
                    : human_number(two_digits(rate));
  };
  const auto rate = (rise.is_lower_bound ? "at least " : "") + amount(rise.rate);
  const auto start = minute_text(rise.since, now);
  const auto end = rise.until ? minute_text(std::min(*rise.until, now), now) : start;
  if (!rise.has_start)
    return fmt::format("{} reached {} a second {}, and then fell to {}.", subject, rate,
                       end == start ? "at " + start : fmt::format("from {} to {}", start, end),
                       amount(rise.usual_rate));
  const auto ending = end == start ? ", for less than a minute" : ", until " + end;
  return fmt::format("{} rose from {} to {} a second at {}{}.", subject, amount(rise.usual_rate),
                     rate, start, rise.until ? ending : "");
}

// "About 90 %"
std::string share_text(const NamedKeys& keys, const WritePeriod& written, WriteMeasure measure) {
  const auto percent = std::lround(100 * (keys.load.*measure) / (written.tally.total.*measure));
  if (percent >= 99) return "Nearly all";
  return fmt::format("About {} %", percent > 95 ? percent : (percent + 2) / 5 * 5);
}

// "widgets.example.com in the namespace shop, probably from widget-operator"
std::string keys_text(const NamedKeys& keys) {
  auto text = keys.prefix == "/" ? "keys directly under /" : alert::group_title(keys.prefix);
  if (!keys.name_space.empty()) text += " in the namespace " + keys.name_space;
  if (!keys.writer.empty()) text += ", probably from " + keys.writer;
  return text;
}

alert::LeadingWrites describe_rise(const RateRise& rise, WriteMeasure measure, WallTime now) {
  const auto written = sum_of(rise.during);
  const auto usual = sum_of(rise.usual);
  const auto keys = find_majority(written, usual, measure,
                                  usual.seconds > 0 ? 0 : rise.usual_rate * written.seconds);
  if (!keys) return {};
  const bool is_bytes = measure == &WriteLoad::bytes;
  return {
      .group = alert::group_title(keys->prefix),
      .sentence = fmt::format("{} {} of {} went to {}.",
                              rise_text(is_bytes ? "Written data" : "Writes", rise, is_bytes, now),
                              share_text(*keys, written, measure), is_bytes ? "it" : "them",
                              keys_text(*keys)),
      .per_second = two_digits(is_bytes ? written.rate(&WriteLoad::writes) : rise.rate),
      .before_per_second = two_digits(is_bytes ? usual.rate(&WriteLoad::writes) : rise.usual_rate),
      .has_risen = true,
      .since = rise.since,
      .until = rise.until ? std::optional(std::min(*rise.until, now)) : std::nullopt,
      .began = rise.began};
}

alert::LeadingWrites describe_majority(const NamedKeys& keys, const WritePeriod& written,
                                       WriteMeasure measure, std::string_view of) {
  const double rate = two_digits(written.rate(&WriteLoad::writes));
  return {.group = alert::group_title(keys.prefix),
          .sentence = fmt::format("{} of the {} went to {}.", share_text(keys, written, measure),
                                  of, keys_text(keys)),
          .per_second = rate,
          .before_per_second = rate,
          .since = written.start};
}

double size_in_database(const WriteLoad& load) {
  return load.bytes + kRevisionOverhead * load.writes;
}

}  // namespace

alert::LeadingWrites find_leading_writes(Periods periods, WallMinute from, WallTime now) {
  const auto writes = find_rise(periods, &WriteLoad::writes, from, kLeastWrites);
  const auto bytes = find_rise(periods, &WriteLoad::bytes, from, kLeastBytes);
  // People think in writes, unless the values have become much larger.
  if (bytes && (!writes || bytes->factor(kLeastBytes) > 2 * writes->factor(kLeastWrites)))
    return describe_rise(*bytes, &WriteLoad::bytes, now);
  if (writes) return describe_rise(*writes, &WriteLoad::writes, now);
  const auto first = std::ranges::upper_bound(periods, from, {}, &WritePeriod::end);
  const auto written = sum_of({first, periods.end()});
  const bool is_much_data = written.rate(&WriteLoad::bytes) >= kLeastBytes.per_second;
  if (is_much_data) {
    if (const auto keys = find_majority(written, {}, &WriteLoad::bytes))
      return describe_majority(*keys, written, &WriteLoad::bytes, "written data");
  }
  const auto keys = find_majority(written, {}, &WriteLoad::writes);
  return keys ? describe_majority(*keys, written, &WriteLoad::writes, "writes")
              : alert::LeadingWrites();
}

alert::LeadingWrites find_retained_writes(const WritePeriod& retained, double db_size,
                                          WallTime now) {
  const auto keys = find_majority(retained, {}, &WriteLoad::bytes);
  if (!keys || size_in_database(keys->load) < kExplainingShare * db_size) return {};
  return describe_majority(
      *keys, retained, &WriteLoad::bytes,
      retained.seconds > 0 ? fmt::format("data written since {}", minute_text(retained.start, now))
                           : "recently written data");
}

std::optional<alert::RapidGrowth> find_growing_group(const WritePeriod& written, double growth) {
  const auto& tally = written.tally;
  const auto largest = std::ranges::max_element(
      tally.groups, {}, [](const auto& each) { return each.second.load.bytes; });
  if (largest == tally.groups.end() || !written.is_plausible() ||
      largest->second.load.bytes <= tally.others().bytes ||
      size_in_database(tally.total) < kExplainingShare * growth)
    return std::nullopt;
  auto keys = name_keys(largest->first, largest->second, {}, &WriteLoad::bytes, 0);
  return alert::RapidGrowth{
      .prefix = std::move(keys.prefix),
      .name_space = std::move(keys.name_space),
      .writer = std::move(keys.writer),
      .share = keys.load.bytes / tally.total.bytes,
      .bytes_per_write = size_in_database(keys.load) / std::max(1.0, keys.load.writes)};
}

std::optional<OtherRise> find_other_rise(Periods periods, WallMinute from, WallTime now) {
  const auto writes = find_rise(periods, &WriteLoad::writes, from, kLeastWrites);
  double largest = writes ? writes->rate - writes->usual_rate : 0;
  std::optional<OtherRise> found;
  for (const auto kind : {OtherRise::Kind::kReads, OtherRise::Kind::kFailedTransactions}) {
    const bool is_reads = kind == OtherRise::Kind::kReads;
    const auto count = is_reads ? &OtherRequests::reads : &OtherRequests::failed_transactions;
    const auto rise = find_rise(periods, count, from, kLeastRequests);
    // A client that reads each key before it writes it is named by its writes.
    if (!rise || rise->rate - rise->usual_rate <= (found ? 1 : 2) * largest) continue;
    largest = rise->rate - rise->usual_rate;
    const auto* const subject = is_reads ? "Reads" : "Failed or read-only transactions";
    found = {kind, rise_text(subject, *rise, false, now) +
                       " etcd does not record their keys or their client."};
  }
  return found;
}

}  // namespace etcdmon::prefixes

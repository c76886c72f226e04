// Finds unusual values.
#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>

#include <fmt/format.h>

#include "insight/explain/deviation.hpp"
#include "insight/explain/occurrences.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

// A member differs from the others if its value is at least this many times theirs.
constexpr double kDiffers = 4;

struct Departed {
  std::string member;
  WallTime at;
  Departure departure;
};

std::size_t index_of(const RecordedPast& past, const RecordedSeries& series, WallTime at) {
  const auto steps = std::max<std::int64_t>(0, (at - past.from) / series.step);
  return std::min(series.values.size(), static_cast<std::size_t>(steps));
}

constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();

std::vector<double> steps_of(const std::vector<double>& values) {
  std::vector<double> steps(values.size(), kUnknown);
  double last = kUnknown;
  for (std::size_t i = 0; i < values.size(); ++i) {
    steps[i] = values[i] - last;
    if (!std::isnan(values[i])) last = values[i];
  }
  return steps;
}

// Over half a minute, since single intervals vary much.
std::vector<double> rates_of(const std::vector<double>& values, std::chrono::seconds step) {
  constexpr std::size_t kIntervals = 3;
  std::vector<double> rates(values.size(), kUnknown);
  const auto elapsed = static_cast<double>(step.count()) * kIntervals;
  for (std::size_t i = kIntervals; i < values.size(); ++i)
    rates[i] = (values[i] - values[i - kIntervals]) / elapsed;
  return rates;
}

std::vector<double> compared_values(const RecordedSeries& series, const Signal& signal) {
  switch (signal.change) {
    case Signal::Change::kStep:
      return steps_of(series.values);
    case Signal::Change::kFaster:
      return rates_of(series.values, series.step);
    default:
      return series.values;
  }
}

// The members whose values are unusual, the most unusual first. If one differs from the others, it
// is the only one.
std::vector<Departed> find_departed(const RecordedPast& past, WallTime searched_from,
                                    const Signal& signal) {
  std::vector<Departed> found;
  for (const auto& series : past.series) {
    if (series.metric != signal.metric || series.step != signal.step ||
        series.member.empty() == signal.of_members)
      continue;
    const auto searched = index_of(past, series, searched_from);
    auto departure = find_departure(compared_values(series, signal), searched, signal);
    if (!departure && signal.may_climb)
      departure = find_climb(series.values, index_of(past, series, past.at - kSearched), signal);
    if (!departure) continue;
    const auto steps = static_cast<std::int64_t>(departure->began);
    found.push_back({series.member, past.from + steps * series.step, *departure});
  }
  std::ranges::sort(found, std::ranges::greater(),
                    [](const Departed& each) { return each.departure.surprise; });
  if (found.size() > 1 && found[0].departure.surprise >= kDiffers * found[1].departure.surprise)
    found.resize(1);
  return found;
}

std::string describe(const Signal& signal, const std::vector<Departed>& departed) {
  std::vector<std::string> names;
  for (const auto& each : departed) names.push_back(each.member);
  std::ranges::sort(names);
  const auto& strongest = departed.front().departure;
  return fmt::format("{}{}{} {} from {} to {}", signal.name, signal.of_members ? " of " : "",
                     signal.of_members ? model::join_names(names) : "",
                     strongest.value >= strongest.usual ? "rose" : "fell",
                     strongest.usual == 0 ? "0" : text_of_value(signal.unit, strongest.usual),
                     text_of_value(signal.unit, strongest.value));
}

}  // namespace

std::vector<Occurrence> find_deviations(const RecordedPast& past, WallTime searched_from) {
  std::vector<Occurrence> found;
  for (const auto& signal : signals()) {
    const auto departed = find_departed(past, searched_from, signal);
    if (departed.empty()) continue;
    const auto& [began, usual, value, surprise] = departed.front().departure;
    found.push_back({.at = std::ranges::min(departed, {}, &Departed::at).at,
                     .cause = signal.cause,
                     .member = departed.size() == 1 ? departed.front().member : std::string(),
                     .text = describe(signal, departed),
                     .deviation = Deviation{signal.metric, usual, value, surprise}});
  }
  std::ranges::stable_sort(found, std::greater(),
                           [](const Occurrence& each) { return each.deviation->surprise; });
  return found;
}

}  // namespace etcdmon::insight

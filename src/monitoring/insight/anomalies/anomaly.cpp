#include "insight/anomalies/anomaly.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/rfc3339.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

// The same metric of several members, which is one thing for a reader.
struct MetricGroup {
  const UnusualSeries* strongest = nullptr;
  std::vector<std::string> members{};
  WallTime began;
};

std::vector<MetricGroup> groups_of(const Anomaly& anomaly) {
  std::vector<MetricGroup> groups;
  for (const auto& one : anomaly.series) {
    auto group = std::ranges::find_if(
        groups, [&](const MetricGroup& known) { return known.strongest->metric == one.metric; });
    if (group == groups.end())
      group = groups.insert(groups.end(), {.strongest = &one, .began = one.began});
    if (one.score > group->strongest->score) group->strongest = &one;
    if (!one.member_id.none()) group->members.push_back(one.member);
  }
  return groups;
}

std::string name_of_group(const MetricGroup& group, std::size_t members) {
  const auto text = group.strongest->metric->text;
  auto names = group.members;
  if (names.empty()) return std::string(text);
  if (names.size() > 1 && names.size() == members) return fmt::format("{} of all members", text);
  std::ranges::sort(names);
  return fmt::format("{} of {}", text, model::join_names(names));
}

// The first group, and the strongest of the others.
struct Headline {
  MetricGroup first;
  std::string rest;  ///< ", then read latency of all members"
};

Headline make_headline(const Anomaly& anomaly) {
  const auto groups = groups_of(anomaly);
  Headline headline{.first = groups.front(), .rest = {}};
  if (groups.size() == 1) return headline;
  const auto strongest =
      std::ranges::max_element(groups.begin() + 1, groups.end(), {},
                               [](const MetricGroup& group) { return group.strongest->score; });
  const bool is_later = strongest->began > headline.first.began;
  headline.rest = fmt::format("{}{}", is_later ? ", then " : " and ",
                              name_of_group(*strongest, anomaly.members));
  if (groups.size() > 2) headline.rest += fmt::format(" and {} more", groups.size() - 2);
  return headline;
}

}  // namespace

double Anomaly::score() const {
  return std::ranges::max(series, {}, &UnusualSeries::score).score;
}

std::string name_of(const UnusualSeries& series) {
  if (series.member_id.none()) return std::string(series.metric->text);
  return fmt::format("{} of {}", series.metric->text, series.member);
}

std::string describe(const UnusualSeries& series) {
  using enum series::anomaly::Deviation::Kind;
  const auto& [kind, observed, low, high, value_is_usual] = series.deviation;
  const auto text = [&](double value) { return to_text(*series.metric, value); };
  const auto usual = low <= 0 ? fmt::format("up to {}", text(high))
                              : fmt::format("{} to {}", text(low), text(high));
  switch (kind) {
    case kValue:
      return fmt::format("{}, usually {}", text(observed), usual);
    case kRecentMean:
      return fmt::format("{} averaged over 20 minutes, usually {}", text(observed), usual);
    case kChange:
      return fmt::format("changes by {} within 5 minutes, usually {}", text(observed), usual);
    case kHalfHour:
      return fmt::format("{} averaged over half an hour, usually {} at this time", text(observed),
                         usual);
    case kHalfDay:
      return fmt::format("{} for half a day, usually {} at these times",
                         observed > high ? "higher" : "lower", usual);
  }
  return {};
}

std::string headline(const Anomaly& anomaly) {
  const auto [first, rest] = make_headline(anomaly);
  return name_of_group(first, anomaly.members) + rest;
}

std::string summary(const Anomaly& anomaly) {
  const auto [first, rest] = make_headline(anomaly);
  return fmt::format("Unusual values in {}: {} ({}){}.", anomaly.cluster,
                     name_of_group(first, anomaly.members), describe(*first.strongest), rest);
}

alert::Finding finding_of(const Anomaly& anomaly) {
  std::vector<std::string> lines;
  for (const auto& one : anomaly.series)
    lines.push_back(fmt::format("{} {}: {}", to_rfc3339(one.began), name_of(one), describe(one)));
  const auto& first = anomaly.series.front();
  return {.subject = name_of(first),
          .member = first.member_id,
          .severity = model::Severity::kInfo,
          .summary = summary(anomaly),
          .detail = fmt::format("{}", fmt::join(lines, "\n")),
          .value = anomaly.score()};
}

}  // namespace etcdmon::insight

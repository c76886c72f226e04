#include "insight/anomalies/anomaly.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

using nlohmann::ordered_json;
using Kind = series::anomaly::Deviation::Kind;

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

// In the order of the enumerators.
constexpr std::array<std::string_view, 5> kKindNames{"value", "recent_mean", "change", "half_hour",
                                                     "half_day"};

ordered_json document_of(const UnusualSeries& series) {
  ordered_json document{{"metric", series.metric->name()},
                        {"text", name_of(series)},
                        {"member", nullptr},
                        {"member_id_hex", nullptr},
                        {"began_at", to_rfc3339(series.began)},
                        {"last_at", to_rfc3339(series.last)},
                        {"value", series.value},
                        {"score", std::round(series.score * 100) / 100},
                        {"kind", kKindNames.at(static_cast<std::size_t>(series.deviation.kind))},
                        {"observed", series.deviation.observed},
                        {"expected_min", series.deviation.expected_low},
                        {"expected_max", series.deviation.expected_high},
                        {"why", describe(series)}};
  if (series.member_id.none()) return document;
  document["member"] = series.member;
  document["member_id_hex"] = to_hex(series.member_id);
  return document;
}

WallTime time_in(const ordered_json& document, const char* name) {
  return parse_rfc3339(document.at(name).get<std::string>()).value();
}

UnusualSeries parse_series(const ordered_json& document) {
  const auto name = document.at("metric").get<std::string>();
  const auto kind = std::ranges::find(kKindNames, document.at("kind").get<std::string>());
  UnusualSeries series{.metric = find_watched_metric(name),
                       .began = time_in(document, "began_at"),
                       .last = time_in(document, "last_at"),
                       .value = document.at("value"),
                       .score = document.at("score"),
                       .deviation = {.kind = static_cast<Kind>(kind - kKindNames.begin()),
                                     .observed = document.at("observed"),
                                     .expected_low = document.at("expected_min"),
                                     .expected_high = document.at("expected_max")}};
  if (series.metric == nullptr) throw std::runtime_error(name + " is no longer watched");
  if (kind == kKindNames.end()) throw std::runtime_error("unknown kind");
  if (document.at("member_id_hex").is_null()) return series;
  series.member = document.at("member");
  series.member_id = MemberId{parse_hex(document["member_id_hex"].get<std::string>()).value()};
  return series;
}

// Three values: what begins later has probably another cause.
constexpr std::chrono::minutes kTogether{15};
constexpr std::chrono::minutes kUsualAgain{15};
constexpr std::chrono::days kKept{30};
constexpr std::size_t kMostKept = 200;

WallTime last_of(const Anomaly& anomaly) {
  return std::ranges::max(anomaly.series, {}, &UnusualSeries::last).last;
}

// Means stay unusual for hours after a single peak. Half hours are only compared at their end.
bool is_over(const UnusualValue& value) {
  using enum series::anomaly::Deviation::Kind;
  const auto& [score, alarm, alert, deviation] = value.reading;
  const bool is_mean = deviation->kind == kRecentMean || deviation->kind == kChange;
  return is_mean && deviation->value_is_usual && !alarm && !alert;
}

void update(UnusualSeries& series, WallTime at, const UnusualValue& value) {
  series.last = at;
  if (value.reading.score <= series.score) return;
  series.value = value.value;
  series.score = value.reading.score;
  series.deviation = *value.reading.deviation;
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

std::string to_json(const Anomaly& anomaly) {
  auto series = ordered_json::array();
  for (const auto& one : anomaly.series) series.push_back(document_of(one));
  ordered_json document{{"id", anomaly.id},
                        {"cluster", anomaly.cluster},
                        {"began_at", to_rfc3339(anomaly.began())},
                        {"ended_at", nullptr},
                        {"score", std::round(anomaly.score() * 100) / 100},
                        {"is_alert", anomaly.is_alert},
                        {"headline", headline(anomaly)},
                        {"summary", summary(anomaly)},
                        {"member_count", anomaly.members},
                        {"series", std::move(series)}};
  if (anomaly.ended) document["ended_at"] = to_rfc3339(*anomaly.ended);
  return document.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

Result<Anomaly> parse_anomaly(std::string_view json) {
  try {
    const auto document = ordered_json::parse(json);
    Anomaly anomaly{.id = document.at("id"),
                    .cluster = document.at("cluster"),
                    .members = document.at("member_count"),
                    .is_alert = document.at("is_alert")};
    if (!document.at("ended_at").is_null()) anomaly.ended = time_in(document, "ended_at");
    for (const auto& one : document.at("series")) anomaly.series.push_back(parse_series(one));
    if (anomaly.series.empty()) return Error{ErrorCode::kDataLoss, "a saved anomaly has no series"};
    return anomaly;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, fmt::format("a saved anomaly: {}", error.what())};
  }
}

Anomaly* AnomalyList::find_open(const UnusualValue& value) {
  for (auto& anomaly : all_) {
    if (anomaly.ended) continue;
    const auto is_same = [&](const UnusualSeries& one) {
      return one.is_same(value.metric, value.member_id);
    };
    if (std::ranges::any_of(anomaly.series, is_same)) return &anomaly;
  }
  return nullptr;
}

Anomaly& AnomalyList::place_for(WallTime at, std::size_t members) {
  if (!all_.empty() && !all_.back().ended) {
    auto& newest = all_.back();
    if (newest.series.empty() || at - newest.series.back().began <= kTogether) return newest;
  }
  const auto seconds = std::chrono::floor<std::chrono::seconds>(at).time_since_epoch().count();
  return all_.emplace_back(
      Anomaly{.id = fmt::format("{:08x}", seconds), .cluster = cluster_, .members = members});
}

void AnomalyList::correct_times(WallTime now) {
  for (auto& anomaly : all_) {
    if (anomaly.ended) continue;
    for (auto& series : anomaly.series) {
      series.began = std::min(series.began, now);
      series.last = std::min(series.last, now);
    }
  }
}

AnomalyChanges AnomalyList::add(WallTime at, std::vector<UnusualValue> values,
                                std::size_t members) {
  correct_times(at);
  // Of those that begin at the same time, the strongest is named first.
  std::ranges::stable_sort(values, std::greater(),
                           [](const UnusualValue& value) { return value.reading.score; });
  std::set<std::string> changed;
  std::set<std::string> alerts;
  for (const auto& value : values) {
    if (is_over(value)) continue;
    auto* anomaly = find_open(value);
    if (anomaly == nullptr && !value.reading.alarm && !value.reading.alert) continue;
    if (anomaly == nullptr) {
      anomaly = &place_for(at, members);
      anomaly->series.push_back({.metric = value.metric,
                                 .member_id = value.member_id,
                                 .member = value.member,
                                 .began = at});
    }
    const auto series = std::ranges::find_if(anomaly->series, [&](const UnusualSeries& one) {
      return one.is_same(value.metric, value.member_id);
    });
    update(*series, at, value);
    changed.insert(anomaly->id);
    if (!value.reading.alert || anomaly->is_alert) continue;
    anomaly->is_alert = true;
    alerts.insert(anomaly->id);
  }
  for (auto& anomaly : all_) {
    if (anomaly.ended || at - last_of(anomaly) < kUsualAgain) continue;
    anomaly.ended = last_of(anomaly);
    changed.insert(anomaly.id);
  }
  AnomalyChanges changes{.removed = remove_old(at)};
  for (const auto& anomaly : all_) {
    if (changed.contains(anomaly.id)) changes.changed.push_back(anomaly);
    if (alerts.contains(anomaly.id)) changes.alerts.push_back(anomaly);
  }
  return changes;
}

std::vector<std::string> AnomalyList::remove_old(WallTime now) {
  std::vector<std::string> removed;
  while (!all_.empty() && (all_.size() > kMostKept || now - last_of(all_.front()) > kKept)) {
    removed.push_back(all_.front().id);
    all_.pop_front();
  }
  return removed;
}

void AnomalyList::restore(Anomaly anomaly) {
  const auto place = std::ranges::upper_bound(all_, anomaly.began(), {}, &Anomaly::began);
  all_.insert(place, std::move(anomaly));
}

}  // namespace etcdmon::insight

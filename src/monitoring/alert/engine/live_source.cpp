#include "alert/engine/live_source.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::alert {

using promql::Millis;
using promql::Point;
using std::chrono::duration_cast;
using std::chrono::milliseconds;

void LiveSource::set_members(Members members, Now now) {
  now_ = now;
  now_millis_ = duration_cast<milliseconds>(now.wall.time_since_epoch()).count();
  windows_.clear();
  if (members != members_) {
    members_ = std::move(members);
    places_.clear();
  }
  version_ = members_.size();
  layout_ = 1 + members_.size();
  for (const auto& member : members_) {
    version_ += member->version() + member->layout();
    layout_ += member->layout();
  }
}

SteadyTime LiveSource::steady(Millis at) const {
  return now_.steady - milliseconds(now() - at);
}

Millis LiveSource::millis(SteadyTime at) const {
  return now() - duration_cast<milliseconds>(now_.steady - at).count();
}

bool LiveSource::reaches_back(Millis time) const {
  // The oldest values are dropped in blocks.
  const auto until = now_.steady - milliseconds(time - time / 20);
  return std::ranges::any_of(members_, [until](const auto& member) {
    const auto first = member->rows().first_at();
    return first && *first <= until;
  });
}

const std::vector<LiveSource::Place>& LiveSource::places_of(
    const promql::Selector& selector) const {
  auto& places = places_[&selector];
  if (std::exchange(places.layout, layout_) == layout_) return places.all;
  places.all.clear();
  for (std::size_t i = 0; i < members_.size(); ++i) {
    const auto& member = *members_[i];
    for (const auto column : member.columns_of(selector.metric)) {
      if (promql::all_match(selector.matchers, *member.labels(column)))
        places.all.push_back({i, column});
    }
  }
  return places.all;
}

const LiveSource::Known& LiveSource::window_of(std::size_t member, SteadyTime from,
                                               SteadyTime to) const {
  // A subquery asks for many moments that are never needed again.
  constexpr std::size_t kMostKept = 64;
  const auto known = std::ranges::find_if(windows_, [&](const Known& one) {
    return one.member == member && one.from == from && one.to == to;
  });
  if (known != windows_.end()) return *known;
  if (windows_.size() == kMostKept) windows_.clear();
  auto& made = windows_.emplace_back(
      Known{member, from, to, series::SeriesWindow(members_[member]->rows(), from, to), {}});
  made.at.reserve(made.window.rows());
  for (std::size_t row = 0; row < made.window.rows(); ++row)
    made.at.push_back(millis(made.window.at(row)));
  return made;
}

// NaN if it has no value.
Point LiveSource::newest_in(const Place& place, SteadyTime after, SteadyTime until) const {
  Point newest{0, std::numeric_limits<double>::quiet_NaN()};
  const auto& rows = members_[place.member]->rows();
  const auto last = rows.last_at();
  if (!last || *last <= after) return newest;
  if (*last <= until) return {millis(*last), rows.last(place.column)};
  const auto& known = window_of(place.member, after, until);
  known.window.for_each_row(place.column, [&](std::size_t row, double value) {
    if (row + 1 == known.at.size()) newest = {known.at[row], value};
  });
  return newest;
}

void LiveSource::newest(const promql::Selector& selector, Millis at, const TakeNewest& take) const {
  const auto until = steady(at);
  const auto after = until - milliseconds(kLookback);
  for (const auto& place : places_of(selector)) {
    const auto newest = newest_in(place, after, until);
    if (!std::isnan(newest.value)) take(members_[place.member]->labels(place.column), newest);
  }
}

void LiveSource::between(const promql::Selector& selector, Millis from, Millis to,
                         const TakeRange& take) const {
  auto points = std::exchange(points_, {});
  for (const auto& place : places_of(selector)) {
    const auto& known = window_of(place.member, steady(from), steady(to));
    points.clear();
    points.reserve(known.at.size());
    known.window.for_each_row(place.column, [&](std::size_t row, double value) {
      points.push_back({known.at[row], value});
    });
    if (!points.empty()) take(members_[place.member]->labels(place.column), points);
  }
  points_ = std::move(points);
}

std::string LiveSource::missing(const promql::Selector& selector) const {
  static constexpr std::array<std::string_view, 5> kOwn{"cluster", "job", "instance", "member",
                                                        "member_id"};
  const auto can_meet = [](const promql::Labels& labels, const promql::LabelMatcher& matcher) {
    const bool fixed = std::ranges::find(kOwn, matcher.name()) != kOwn.end();
    return matcher.matches(labels) || (!fixed && labels.contains(matcher.name()));
  };
  std::vector<const promql::LabelMatcher*> unmet;
  for (const auto& matcher : selector.matchers) unmet.push_back(&matcher);
  bool has_metric = false;
  for (const auto& member : members_) {
    for (const auto column : member->columns_of(selector.metric)) {
      has_metric = true;
      const auto& labels = *member->labels(column);
      const auto meets = [&](const promql::LabelMatcher& matcher) {
        return can_meet(labels, matcher);
      };
      if (std::ranges::all_of(selector.matchers, meets)) return {};
      // Names the conditions that no series meets, unless only their combination is the reason.
      auto fewer = unmet;
      std::erase_if(fewer, [&](const promql::LabelMatcher* matcher) { return meets(*matcher); });
      if (!fewer.empty()) unmet = std::move(fewer);
    }
  }
  if (!has_metric) return selector.metric;
  std::string conditions;
  for (const auto* matcher : unmet)
    conditions += (conditions.empty() ? "" : ", ") + matcher->text();
  return fmt::format("{}{{{}}}", selector.metric, conditions);
}

}  // namespace etcdmon::alert

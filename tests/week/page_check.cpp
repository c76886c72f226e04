#include "week/page_check.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include <fmt/format.h>

#include "base/rfc3339.hpp"

namespace etcdmon::week {

namespace {

// The waits of the rules, and `group_interval`.
constexpr auto kRingsWithin = 75s;
// An outage that keeps returning rings once in each `dedup_window`.
constexpr auto kRepeatedOutageRingsWithin = 5min + kRingsWithin;
constexpr auto kShortestRepair = 15s;
// The monitor cannot see the end of an outage while it restarts.
constexpr auto kAroundRestart = 2min;

struct OutageKind {
  std::string_view name;
  std::array<std::string_view, 2> rules;
  bool (*holds)(const ClusterState&);
};

constexpr auto kOutageKinds = std::to_array<OutageKind>({
    {"the quorum is lost",
     {"QuorumLost", "NoLeader"},
     [](const ClusterState& state) { return !state.has_quorum; }},
    {"the database is full",
     {"AlarmNospace"},
     [](const ClusterState& state) { return state.is_full; }},
    {"the alarm CORRUPT is active",
     {"AlarmCorrupt"},
     [](const ClusterState& state) { return state.has_corrupt_alarm; }},
});

struct OutageSpan {
  WallTime from;
  WallTime until;
  /// The last time that it returned, also after a repair that the monitor need not notice.
  std::optional<WallTime> returned_at{};
};

std::vector<OutageSpan> spans_of(const OutageKind& kind, const std::vector<Truth::Moment>& history,
                                 const Simulation& week) {
  std::vector<OutageSpan> spans;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (!kind.holds(history[i].state)) continue;
    const auto from = history[i].since;
    const auto until = i + 1 < history.size() ? history[i + 1].since : week.now();
    const bool continues =
        !spans.empty() && (from - spans.back().until < kShortestRepair ||
                           (from - spans.back().until < kAroundRestart &&
                            std::ranges::any_of(
                                week.restarts(),
                                [&](WallTime at) {
                                  return at > spans.back().until - kAroundRestart && at <= from;
                                })));
    const bool returns = !spans.empty() && from > spans.back().until;
    if (!continues) spans.push_back({from, until});
    spans.back().until = until;
    if (returns) spans.back().returned_at = from;
  }
  return spans;
}

class OutageReview {
 public:
  OutageReview(const Simulation& week, const std::string& cluster, const OutageKind& kind)
      : week_(week), cluster_(cluster), kind_(kind), history_(week.truth().history(cluster)) {}

  void add_mistakes(std::vector<Mistake>& mistakes) const {
    const auto spans = spans_of(kind_, history_, week_);
    for (std::size_t i = 0; i < spans.size(); ++i) {
      const auto from = spans[i].from;
      const auto until = spans[i].until;
      const auto last_return = i > 0 ? spans[i - 1].returned_at : std::nullopt;
      const bool is_repeated = last_return && from - *last_return < kRepeatedOutageRingsWithin;
      // A new destination, or a monitor without its state, must ring again.
      std::vector<WallTime> starts{from};
      for (const auto at : week_.new_beginnings()) {
        if (at > from && at < until) starts.push_back(at);
      }
      starts.push_back(until);
      for (std::size_t k = 0; k + 1 < starts.size(); ++k) {
        const auto due = due_time({starts[k], starts[k + 1]},
                                  is_repeated ? kRepeatedOutageRingsWithin : kRingsWithin);
        if (!due || has_rung({starts[k], *due})) continue;
        mistakes.push_back(
            {fmt::format("no page rings: {}", kind_.name),
             fmt::format("{} pagerduty: no page rings: {} in {} since {}", to_rfc3339(*due),
                         kind_.name, cluster_, to_rfc3339(starts[k]))});
      }
    }
  }

 private:
  // Alarms can be read only from a quorum.
  bool can_be_sent(WallTime at) const {
    const auto& state =
        std::prev(std::ranges::upper_bound(history_, at, {}, &Truth::Moment::since))->state;
    return kind_.holds(state) && (state.has_quorum || &kind_ == kOutageKinds.data()) &&
           !week_.check().is_muted("pagerduty", cluster_, at);
  }

  // When a page has been possible for `wait` without a break. nullopt: not in this span.
  std::optional<WallTime> due_time(OutageSpan span, Duration wait) const {
    WallTime since = span.from;
    for (WallTime at = span.from; at < span.until; at += 1s) {
      if (!can_be_sent(at)) since = at;
      if (at - since >= wait) return at;
    }
    return std::nullopt;
  }

  bool has_rung(OutageSpan within) const {
    return std::ranges::any_of(week_.inbox().services().incidents(), [&](const auto& page) {
      return page.service == "pagerduty" && !page.was_sent_acknowledged &&
             page.opened_at >= within.from && page.opened_at <= within.until &&
             std::ranges::any_of(kind_.rules, [&](std::string_view rule) {
               return page.problems.contains({cluster_, std::string(rule)});
             });
    });
  }

  const Simulation& week_;
  const std::string& cluster_;
  const OutageKind& kind_;
  const std::vector<Truth::Moment>& history_;
};

}  // namespace

std::vector<Mistake> page_mistakes(const Simulation& week) {
  std::vector<Mistake> mistakes;
  for (const auto& cluster : week.truth().clusters()) {
    for (const auto& kind : kOutageKinds) OutageReview(week, cluster, kind).add_mistakes(mistakes);
  }
  const auto& services = week.inbox().services();
  for (const auto& title : services.unrung())
    mistakes.push_back({"critical news on an acknowledged page", "pagerduty: " + title});
  for (const auto& open : services.still_open())
    mistakes.push_back({"an incident that stays open", open});
  return mistakes;
}

}  // namespace etcdmon::week

// Findings that were over before the latest problem began, and so cannot explain it.
#include <algorithm>
#include <cmath>
#include <optional>

#include "insight/explain/evidence.hpp"
#include "insight/explain/signals.hpp"

namespace etcdmon::insight {

namespace {

// Diagnoses and alerts read the values of a minute, so they begin and end this much later.
constexpr std::chrono::seconds kValuesLag{75};
// A value is back to normal below this part of its peak.
constexpr double kRecoveredPart = 0.25;

// nullopt: the series was not high at `from`. WallTime::max(): it has not recovered.
std::optional<WallTime> recovery_of(const RecordedPast& past, const RecordedSeries& series,
                                    const Signal& signal, WallTime from) {
  double peak = 0;
  auto recovered = WallTime::max();
  auto at = past.from - series.step;
  for (const double value : series.values) {
    at += series.step;
    if (std::isnan(value) || at < from - kValuesLag) continue;
    if (at <= from + kValuesLag) peak = std::max(peak, value);
    recovered = value >= kRecoveredPart * peak ? WallTime::max() : std::min(recovered, at);
  }
  return peak >= signal.least ? std::optional(recovered) : std::nullopt;
}

// When the last value that measures it recovered.
WallTime end_of(const RecordedPast& past, const Occurrence& occurrence) {
  std::optional<WallTime> end;
  for (const auto& signal : signals()) {
    if (signal.cause != occurrence.cause || signal.change != Signal::Change::kRise ||
        (occurrence.deviation && occurrence.deviation->metric != signal.metric))
      continue;
    for (const auto& series : past.series) {
      const bool is_same =
          series.member.empty() || occurrence.member.empty() || series.member == occurrence.member;
      if (series.metric == signal.metric && is_same)
        end = std::max(end, recovery_of(past, series, signal, occurrence.at));
    }
  }
  return end.value_or(WallTime::max());
}

}  // namespace

void mark_outdated(const RecordedPast& past, std::vector<Evidence>& evidence) {
  auto latest = past.from;
  const auto note = [&](WallTime at) {
    if (at <= past.at) latest = std::max(latest, at);
  };
  for (const auto& event : past.events) {
    if (event.type == "leader_changed" || event.type == "leader_lost" ||
        event.type == "member_down" || event.type == kCauseFound)
      note(event.at);
  }
  for (const auto& each : evidence) {
    if (!each.rule.empty()) note(each.occurrence.at);
  }
  for (auto& each : evidence) {
    auto& found = each.occurrence;
    // No value shows the end of elections, or of a cut link.
    const bool is_measured =
        found.deviation || found.event_type == kCauseFound ||
        (found.cause != model::CauseKind::kLeader && found.cause != model::CauseKind::kNetwork);
    found.is_outdated =
        is_measured && std::max(found.at, end_of(past, found)) < latest - kValuesLag;
  }
}

}  // namespace etcdmon::insight

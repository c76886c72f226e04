#include "insight/incident/times.hpp"

#include <algorithm>

#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::insight {

namespace {

std::optional<Duration> time_without_writes(const model::Incident& incident, WallTime now) {
  // A monitor that reaches no member knows nothing.
  if (!incident.outages ||
      alert::ref_of(incident.effect.rule, {}).kind == alert::ProblemKind::kMonitorIsolated)
    return std::nullopt;
  return incident.outages->total(incident.ended_at.value_or(now));
}

}  // namespace

IncidentTimes times_of(const model::Incident& incident, WallTime now,
                       std::optional<WallTime> notified_at) {
  const auto& effect = incident.effect;
  const bool has_effect = !effect.rule.empty();
  IncidentTimes times{.began = incident.began_at.value_or(incident.started_at)};
  if (has_effect) times.began = std::min(times.began, effect.since);
  const auto after = [began = times.began](std::optional<WallTime> at) {
    // The wall clock may have been set back.
    return at ? std::optional(std::max<Duration>(*at - began, Duration{0})) : std::nullopt;
  };
  if (incident.began_at || times.began < incident.started_at)
    times.detected = after(incident.started_at);
  times.notified = after(notified_at);
  const auto first = std::ranges::find(incident.notes, true, &model::IncidentNote::acknowledges);
  if (first != incident.notes.end()) times.acknowledged = after(first->at);
  if (alert::impact_of(effect.rule, effect.subject) != model::Impact::kNone)
    times.impact_began = after(effect.since);
  if (has_effect) times.recovered = after(effect.until ? effect.until : incident.ended_at);
  times.resolved = after(incident.ended_at);
  times.without_writes = time_without_writes(incident, now);
  return times;
}

std::optional<WallTime> end_of_cause(const model::Incident& incident) {
  if (incident.analysis && incident.analysis->cause_until) return incident.analysis->cause_until;
  const auto& until = incident.effect.until;
  const bool began_later = incident.analysis && incident.analysis->cause_since > until;
  return until && !began_later ? until : incident.ended_at;
}

}  // namespace etcdmon::insight

// Incidents of a period, with the times until they were detected, acknowledged and resolved.
#include <algorithm>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "alert/words/headline/incident_summary.hpp"
#include "insight/incident/times.hpp"
#include "insight/report/parts.hpp"
#include "model/texts.hpp"

namespace etcdmon::insight {

namespace {

// Incidents of info alerts are left out: these also fire on healthy clusters.
bool is_reported(const model::Incident& incident, const ReportFacts& facts) {
  const bool is_wanted = std::ranges::find(facts.clusters, incident.cluster,
                                           &ReportFacts::Cluster::name) != facts.clusters.end();
  const bool is_earlier = incident.ended_at && *incident.ended_at < facts.from;
  return is_wanted && !is_earlier && incident.started_at < facts.to &&
         incident.severity != model::Severity::kInfo;
}

bool is_restore(const model::Incident& incident) {
  return incident.analysis && incident.analysis->is_restore();
}

std::string cause_in_report(const model::Incident& incident) {
  if (!incident.analysis || !incident.analysis->cause.is_known()) return {};
  const auto& cause = incident.analysis->cause;
  const bool outlasts_cause = !incident.ended_at && end_of_cause(incident);
  return fmt::format("{}{}: {}", label_of(cause.certainty), outlasts_cause ? " (ended)" : "",
                     cause.text);
}

std::string headline_in_report(const model::Incident& incident,
                               std::span<const model::Incident* const> failing) {
  // The title of a problem that applications do not notice has its subject and its figures.
  if (!incident.ended_at || incident.effect.level == model::Impact::kNone) return {};
  const auto headline = alert::summary_of(incident, nullptr, nullptr, failing).headline;
  return fmt::format("{} {}", headline.text, headline.impact);
}

}  // namespace

std::vector<IncidentReport> report_incidents(const ReportFacts& facts) {
  std::vector<const model::Incident*> failing;
  for (const auto& incident : facts.incidents) {
    if (incident.effect.level >= model::Impact::kSomeFail) failing.push_back(&incident);
  }
  std::vector<IncidentReport> reports;
  for (const auto& incident : facts.incidents) {
    if (!is_reported(incident, facts)) continue;
    const auto times = times_of(incident, facts.now);
    reports.push_back({.id = incident.id,
                       .cluster = incident.cluster,
                       .title = incident.title,
                       .severity = incident.severity,
                       .started = times.began,
                       .detected = times.detected,
                       .acknowledged = times.acknowledged,
                       .resolved = times.resolved,
                       .alerts = incident.alerts.size(),
                       .cause = cause_in_report(incident),
                       .headline = headline_in_report(incident, failing),
                       .is_restore = is_restore(incident)});
  }
  std::ranges::sort(reports, std::greater(), &IncidentReport::started);
  return reports;
}

}  // namespace etcdmon::insight

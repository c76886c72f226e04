// Incidents of a period, with the times until they were detected, acknowledged and resolved.
#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include <fmt/format.h>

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

std::string cause_in_report(const model::Incident& incident) {
  if (!incident.analysis || !incident.analysis->cause.is_known()) return {};
  const auto& cause = incident.analysis->cause;
  const bool outlasts_cause = !incident.ended_at && end_of_cause(incident);
  return fmt::format("{}{}: {}", label_of(cause.certainty), outlasts_cause ? " (ended)" : "",
                     cause.text);
}

}  // namespace

std::vector<IncidentReport> report_incidents(const ReportFacts& facts) {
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
                       .cause = cause_in_report(incident)});
  }
  std::ranges::sort(reports, std::greater(), &IncidentReport::started);
  return reports;
}

}  // namespace etcdmon::insight

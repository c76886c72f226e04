#include "alert/routing/acknowledgement_set.hpp"

#include <algorithm>
#include <vector>

#include "alert/rules/impact.hpp"

namespace etcdmon::alert {

namespace {

using model::Impact;
using model::Severity;

struct IncidentAlert {
  const ProblemRecord* record = nullptr;
  const Report* report = nullptr;
};

// Those that fire in the incident of `report`, which comes first.
std::vector<IncidentAlert> alerts_beside(const ProblemRecord& record, const Report& report,
                                         const NotifiedProblems& problems) {
  std::vector<IncidentAlert> alerts{{&record, &report}};
  if (!record.is_built_in) return alerts;
  for (const auto& [id, other] : built_in_of(problems, record.cluster)) {
    for (const auto& each : other.record->reports) {
      if (each.fires() && each.incident.id == report.incident.id && &each != &report)
        alerts.push_back({other.record.get(), &each});
    }
  }
  return alerts;
}

Impact impact_of(const model::Alert& alert) {
  return alert.severity == Severity::kInfo ? Impact::kNone
                                           : alert::impact_of(alert.rule, alert.subject);
}

// Whether the alert says more than its user can have seen.
bool exceeds(const model::Alert& alert, const Acknowledgement& acknowledgement) {
  return alert.severity > acknowledgement.severity.value_or(alert.severity) ||
         alert.firing_since.value_or(alert.pending_since) > acknowledgement.at;
}

bool covers(const Acknowledgement& acknowledgement, IncidentAlert named, IncidentAlert other) {
  if (named.report == other.report) return true;
  const auto& alert = *other.report->alert;
  if (impact_of(alert) > acknowledgement.impact.value_or(impact_of(*named.report->alert)))
    return false;
  if (named.record == other.record) return true;
  // Whoever has acknowledged a full database does not know that the quorum was lost afterwards.
  const bool is_later_outage =
      kinds::kOutages.has(other.record->key.family) &&
      (exceeds(alert, acknowledgement) || other.record->returned_at > acknowledgement.at);
  return !is_later_outage && named.report->phase != Phase::kHidden;
}

}  // namespace

std::optional<Acknowledged> AcknowledgementSet::covering(const ProblemRecord& record,
                                                         const Report& report,
                                                         const NotifiedProblems& problems,
                                                         WallTime now) const {
  if (all_.empty() || !report.fires()) return std::nullopt;
  std::optional<Acknowledged> found;
  for (const auto named : alerts_beside(record, report, problems)) {
    const auto own = all_.find(named.report->alert->id);
    if (own == all_.end() || !own->second.active(now) ||
        !covers(own->second, named, {&record, &report}))
      continue;
    const auto& acknowledgement = own->second;
    if (!found)
      found = {.first = &acknowledgement, .is_exceeded = exceeds(*report.alert, acknowledgement)};
    found->at = std::max(found->at, acknowledgement.at);
    if (named.report == &report) found->own_at = acknowledgement.at;
    if (const auto& until = acknowledgement.until)
      found->until = std::min(found->until.value_or(*until), *until);
  }
  return found;
}

void AcknowledgementSet::add(Acknowledgement added, const ProblemRecord& record,
                             const Report& report, const NotifiedProblems& problems) {
  auto& impact = added.impact.emplace(Impact::kNone);
  auto& severity = added.severity.emplace(Severity::kInfo);
  for (const auto other : alerts_beside(record, report, problems)) {
    const auto& alert = *other.report->alert;
    severity = std::max(severity, alert.severity);
    if (other.report->phase == Phase::kPresent) impact = std::max(impact, impact_of(alert));
  }
  put(added);
}

void AcknowledgementSet::pass_on(const ProblemRecord& record, const Report& ended, WallTime now) {
  auto acknowledgement = remove(ended.alert->id);
  if (!acknowledgement || !acknowledgement->active(now)) return;
  const auto impact = acknowledgement->impact.value_or(impact_of(*ended.alert));
  for (const auto& other : record.reports) {
    if (!other.fires() || other.incident.id != ended.incident.id ||
        all_.contains(other.alert->id) || impact_of(*other.alert) > impact)
      continue;
    acknowledgement->alert_id = other.alert->id;
    put(*acknowledgement);
  }
}

void AcknowledgementSet::remove_outdated(const ProblemRecord& record) {
  for (const auto& report : record.reports) {
    const auto own = all_.find(report.alert->id);
    if (own != all_.end() && record.returned_at > own->second.at) remove(report.alert->id);
  }
}

std::optional<Acknowledgement> AcknowledgementSet::remove(const std::string& alert_id) {
  auto removed = all_.extract(alert_id);
  if (!removed) return std::nullopt;
  changes_.insert_or_assign(alert_id, std::nullopt);
  return std::move(removed.mapped());
}

void AcknowledgementSet::put(const Acknowledgement& added) {
  restore(added);
  changes_.insert_or_assign(added.alert_id, added);
}

}  // namespace etcdmon::alert

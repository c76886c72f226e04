#include "alert/words/conclusion/conclusion.hpp"

#include <algorithm>
#include <utility>

#include "alert/words/conclusion/entries.hpp"
#include "alert/words/conclusion/incidents.hpp"
#include "alert/words/conclusion/lead.hpp"
#include "alert/words/conclusion/members.hpp"
#include "alert/words/conclusion/urgency.hpp"

namespace etcdmon::alert {

namespace {

using model::Severity;

void add_finding(Severity severity, WallTime since, const std::string& summary,
                 std::optional<model::Worst>& worst) {
  if (!worst || severity > worst->severity)
    worst = model::Worst{severity, since, summary};
  else if (severity == worst->severity)
    worst->since = std::min(worst->since, since);
}

void find_worst(const model::ClusterView& view, model::Conclusion& conclusion) {
  const auto& judged = view.assessment;
  for (const auto& alert : *view.alerts) {
    if (alert->state != model::AlertState::kFiring) continue;
    add_finding(alert->severity, alert->pending_since, alert->summary, conclusion.worst);
    if (alert->severity > Severity::kInfo && alert->evidence == model::Evidence::kFound)
      add_finding(alert->severity, alert->pending_since, alert->summary, conclusion.worst_present);
  }
  // Alerts decide, except that few of them fire while health is unknown.
  const bool alerts_decide = judged.healthy == true || (judged.healthy && conclusion.worst_present);
  for (const auto& verdict : judged.verdicts) {
    const auto since = judged.at.wall - (judged.at.steady - verdict.since);
    add_finding(verdict.severity, since, verdict.summary, conclusion.worst);
    if (!alerts_decide && verdict.severity > Severity::kInfo)
      add_finding(verdict.severity, since, verdict.summary, conclusion.worst_present);
  }
}

// Thousands of users' alerts may fire, and they rarely change.
void order_alerts(const model::ClusterView& view, const model::ClusterView* previous,
                  const RankedView& ranked, model::Conclusion& conclusion) {
  if (view.alerts->empty()) return;
  const bool is_unchanged = previous != nullptr && &*previous->alerts == &*view.alerts &&
                            !view.maintenance && !previous->maintenance &&
                            previous->conclusion.alerts == conclusion.alerts;
  if (is_unchanged)
    conclusion.alert_ranks = previous->conclusion.alert_ranks;
  else
    conclusion.alert_ranks = rank_alerts(view, *conclusion.alerts);
  conclusion.first_incident = ranked.named && !ranked.named->incident.empty()
                                  ? ranked.named->incident
                                  : incident_of_first_alert(view, *conclusion.alert_ranks);
}

}  // namespace

model::Conclusion conclude(const model::ClusterView& view, RankedView ranked,
                           std::optional<model::Lead> lead, std::span<const MetricLimit> limits,
                           const model::ClusterView* previous, const IncidentBook* incidents) {
  if (lead) explain_lead(view, ranked, *lead);
  auto of_alerts = problems_of_alerts(view);
  model::Conclusion conclusion{.entries = status_entries(view, ranked),
                               .ended = ended_problem(view, ranked.problems),
                               .alerts = alert_entries(of_alerts, previous),
                               .incident_leads = leads_of_incidents(view, ranked, of_alerts, lead)};
  find_worst(view, conclusion);
  order_alerts(view, previous, ranked, conclusion);
  conclusion.members = member_displays(view, of_alerts, limits);
  conclusion.exceeded = exceeded_by_cluster(view, conclusion.members, limits);
  if (incidents != nullptr)
    conclusion.incidents = summaries_of(*incidents, std::move(of_alerts), view.assessment.at.wall);
  const auto& worst = conclusion.worst_present;
  conclusion.is_critical = ranked.headline.tone == model::Tone::kCritical ||
                           (worst && worst->severity == Severity::kCritical);
  conclusion.urgency = urgency_of(ranked.headline, view.assessment.quorum);
  conclusion.headline = std::move(ranked.headline);
  conclusion.lead = std::move(lead);
  conclusion.diagnosis = std::move(ranked.diagnosis);
  return conclusion;
}

}  // namespace etcdmon::alert

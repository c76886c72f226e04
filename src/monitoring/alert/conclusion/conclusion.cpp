#include "alert/conclusion/conclusion.hpp"

#include <algorithm>
#include <utility>

#include "alert/conclusion/entries.hpp"
#include "alert/conclusion/lead.hpp"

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

}  // namespace

model::Conclusion conclude(const model::ClusterView& view, RankedView ranked,
                           std::optional<model::Lead> lead) {
  if (lead) explain_lead(view, ranked, *lead);
  const auto of_alerts = problems_of_alerts(view);
  model::Conclusion conclusion{.entries = status_entries(view, ranked),
                               .ended = ended_problem(view, ranked.problems),
                               .alerts = alert_entries(of_alerts),
                               .incidents = leads_of_incidents(view, ranked, of_alerts, lead)};
  find_worst(view, conclusion);
  conclusion.headline = std::move(ranked.headline);
  conclusion.lead = std::move(lead);
  conclusion.diagnosis = std::move(ranked.diagnosis);
  return conclusion;
}

}  // namespace etcdmon::alert

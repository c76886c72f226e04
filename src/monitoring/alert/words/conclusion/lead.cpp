#include "alert/words/conclusion/lead.hpp"

#include <algorithm>
#include <utility>

#include "alert/cause/cause_of.hpp"
#include "alert/cause/diagnosis.hpp"
#include "alert/cause/observations.hpp"
#include "alert/problem/cause_problem.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/reported.hpp"
#include "alert/words/advice/advice.hpp"

namespace etcdmon::alert {

namespace {

using model::ClusterView;
using model::Lead;

model::Diagnosis measured_cause_of(const Lead& lead, const ClusterView& view,
                                   const model::Diagnosis& found) {
  const auto* const rule = find_rule(lead.rule);
  const bool is_filling = rule != nullptr && kinds::kFilling.has(rule->problem);
  // The headline and the step already state the causes of other problems.
  if (!is_filling && (!found.is_known() || is_mere_slowness(found))) return {};
  if (lead.rule == rule_for_cause(found) && lead.subject == found.member) return found;
  return diagnose(symptoms_of(view), lead.rule, lead.subject);
}

// The words for the content of a database change while it fills up. `explain` and the incident
// show the recorded ones, so the status does too.
model::Diagnosis as_recorded(model::Diagnosis cause, const ClusterView& view,
                             const std::optional<Problem>& problem) {
  if (cause.kind != CauseKind::kDatabase || !view.causes || !problem) return cause;
  const auto* const record = cause_of(ref_of(*problem), *view.causes, view.assessment.at.wall);
  const bool holds = record != nullptr && !record->until && record->diagnosis.kind == cause.kind;
  return holds ? record->diagnosis : cause;
}

SideObservations observations_beside(const Lead& lead, const ClusterView& view) {
  const auto symptoms = symptoms_of(view);
  if (!has_causes(lead.rule) || diagnose(symptoms, lead.rule, lead.subject).is_known()) return {};
  auto since = start_of_diagnosed_problem(view.assessment);
  for (const auto& alert : *view.alerts) {
    if (alert->firing_since && alert->rule == lead.rule && alert->subject == lead.subject)
      since = alert->pending_since;
  }
  return observations_for(observe(symptoms), lead.subject, since);
}

// After a restart, the proof of a problem takes some seconds, in which the headline still names it.
const model::Alert* alert_with_step(const Problem& problem, const Engine& engine) {
  const auto record = engine.state().find(problem.alert_id);
  const bool is_awaited = record != engine.state().end() && record->second.remembered;
  return is_awaited && !problem.until ? &record->second.alert
                                      : engine.found_alert(problem.alert_id);
}

// If its problem is not found at present, its step may have been done.
bool can_lead_incident(const model::Alert& alert) {
  return alert.state == model::AlertState::kFiring && !alert.incident.empty() &&
         alert.evidence != model::Evidence::kHidden && !alert.next->text.empty();
}

// For a known cause whose problem no alert reports, and which was first found at `since`.
Lead lead_of_cause(const model::Diagnosis& cause, WallTime since, const LeadSources& from) {
  const auto& input = from.input;
  const auto* const member = input.assessment.find_member(cause.member);
  const auto rule = rule_for_cause(cause);
  auto facts = from.causes.facts_of(input);
  if (cause.culprit == model::culprits::kMonitorLink) facts.cause = cause;
  return {std::string(rule), cause.member, model::Severity::kWarning,
          advise({.facts = facts,
                  .access = from.access,
                  .rule = rule,
                  .subject = cause.member,
                  .member = member == nullptr ? MemberId{} : member->id,
                  .revision = common_revision(input.seen),
                  .since = std::min(since, start_of_diagnosed_problem(input.assessment))})};
}

Lead lead_of_verdict(const model::Verdict& verdict, const LeadSources& from) {
  const auto& seen = from.input.seen;
  return {std::string(rule_of(verdict)), verdict.subject, verdict.severity,
          advise({.facts = from.causes.facts_of(from.input),
                  .access = from.access,
                  .rule = rule_of(verdict),
                  .subject = verdict.subject,
                  .member = verdict.member,
                  .revision = common_revision(seen),
                  .since = seen.at.wall - (seen.at.steady - verdict.since)})};
}

}  // namespace

std::optional<Lead> choose_lead(const ClusterView& view, const RankedView& ranked,
                                const LeadSources& from) {
  const auto& problem = ranked.named;
  if (problem && problem->cause) return lead_of_cause(ranked.diagnosis, *problem->since, from);
  // A proposed repair is not a problem, but it is the next step if nothing else is wrong.
  for (const auto& alert : *view.alerts) {
    if (!problem && is_proposal(alert->rule)) return lead_of(*alert);
  }
  // Verdicts are sorted by severity, and know the present without waiting. Without a problem, the
  // first one is a notice, or says why the state of the cluster is unknown. A restart is over.
  const auto& verdicts = view.assessment.verdicts;
  const auto verdict = std::ranges::find_if(verdicts, [&problem](const model::Verdict& each) {
    if (!problem) return each.check != model::Check::kMemberRestarted;
    return each.severity >= problem->severity &&
           is_same_problem(ref_of(rule_of(each), each.subject), ref_of(*problem));
  });
  if (verdict != verdicts.end()) return lead_of_verdict(*verdict, from);
  // An ended problem keeps its step only while its rule finds something, such as deleted keys.
  const auto* const alert = problem ? alert_with_step(*problem, from.engine) : nullptr;
  if (alert == nullptr || alert->evidence == model::Evidence::kHidden ||
      (problem->until && alert->evidence == model::Evidence::kEnding) || alert->next->text.empty())
    return std::nullopt;
  return lead_of(*alert);
}

void explain_lead(const ClusterView& view, const RankedView& ranked, Lead& lead) {
  if (lead.runbook.empty()) lead.runbook = runbook_of(lead.rule);
  // The loss is that of the cluster before the restore, so its step would be a second restore.
  if (lead.rule == kDataLost && view.observation.membership.restored_as)
    lead.advice = {.text =
                       "Wait a few seconds: the monitor has not checked the restored data yet."};
  // Planned work needs no explanation.
  if (view.maintenance && !ranked.named) return;
  lead.cause = as_recorded(measured_cause_of(lead, view, ranked.diagnosis), view, ranked.named);
  if (!lead.cause.is_known()) lead.observations = observations_beside(lead, view);
}

std::map<std::string, Lead, std::less<>> leads_of_incidents(const ClusterView& view,
                                                            const RankedView& ranked,
                                                            std::span<const Problem> of_alerts,
                                                            const std::optional<Lead>& of_cluster) {
  std::map<std::string, Lead, std::less<>> leads;
  if (of_cluster && ranked.named && !ranked.named->incident.empty())
    leads.emplace(ranked.named->incident, *of_cluster);
  std::map<std::string_view, const model::Alert*> candidates;
  for (const auto& alert : *view.alerts) {
    if (can_lead_incident(*alert)) candidates.emplace(alert->id, alert.get());
  }
  const auto add = [&leads](const model::Alert& alert) {
    if (!leads.contains(alert.incident)) leads.emplace(alert.incident, lead_of(alert));
  };
  for (const auto& problem : of_alerts) {
    if (const auto found = candidates.find(problem.alert_id); found != candidates.end())
      add(*found->second);
  }
  // The problems of users' rules are not ranked.
  for (const auto& [id, alert] : candidates) add(*alert);
  return leads;
}

}  // namespace etcdmon::alert

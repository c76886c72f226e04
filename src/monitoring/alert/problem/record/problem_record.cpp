#include "alert/problem/record/problem_record.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "alert/rules/ended.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/headline/headline.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

using model::Impact;
using model::Severity;

namespace {

auto facts_of(const ProblemRecord& record) {
  return std::tie(record.since, record.spans.ended, record.paused_at, record.returned_at);
}

auto facts_of(const Report& report) {
  const auto& alert = *report.alert;
  return std::tie(report.phase, report.stage.impact, report.stage.severity, report.severity_since,
                  report.present_since, report.fades_until, report.is_cause_ending, report.answer,
                  report.end, report.failures_tolerated, report.incident.id, report.relations,
                  alert.id, alert.labels, alert.incident, alert.pending_since, alert.resolved_at,
                  alert.evidence, alert.cleared_at, alert.paused, alert.returned_at);
}

}  // namespace

bool may_be_news(const ProblemRecord& before, const ProblemRecord& after) {
  const auto is_alike = [](const Report& was, const Report& is) {
    const auto slowness = is.stage.slowness;
    return facts_of(was) == facts_of(is) &&
           (slowness <= was.stage.slowness || slowness < kSlowdownAsNews);
  };
  return facts_of(before) != facts_of(after) ||
         !std::ranges::equal(before.reports, after.reports, is_alike);
}

Stage stage_of(const model::Alert& alert) {
  Stage stage{.severity = alert.severity};
  const auto* const rule = find_rule(alert.rule);
  // Info alerts also fire on healthy clusters.
  if (rule == nullptr || alert.severity == Severity::kInfo) return stage;
  stage.impact = impact_of(alert.rule, alert.subject);
  stage.is_absent = rule->absence && kinds::kLostMember.has(rule->problem);
  constexpr auto kMeansSlowness = kinds::kSymptoms | kinds::kSlowDisk | kinds::kMonitorSlow;
  if (!kMeansSlowness.has(rule->problem)) return stage;
  stage.impact = std::max(stage.impact, Impact::kSlow);
  if (rule->unit == Unit::kSeconds && alert.value && alert.threshold > 0.0)
    stage.slowness = *alert.value / *alert.threshold;
  return stage;
}

Impact Report::impact_on_requests() const {
  if (stage.impact == Impact::kWrongData)
    return stops_writes(alert->rule) ? Impact::kWritesFail : Impact::kNone;
  const bool is_early_sign =
      stage.impact == Impact::kSlow && ref_of(alert->rule, {}).kind == ProblemKind::kEarlySign;
  return is_early_sign ? Impact::kNone : stage.impact;
}

const Relation* Report::relation_to(const Report& other) const {
  const auto found = std::ranges::find(relations, other.alert->id, &Relation::alert_id);
  return found == relations.end() ? nullptr : &*found;
}

bool Report::is(bool Relation::* flag, const Report& other) const {
  const auto* const relation = relation_to(other);
  return relation != nullptr && relation->*flag;
}

const Report* ProblemRecord::find(std::string_view alert_id) const {
  const auto found = std::ranges::find_if(
      reports, [&alert_id](const Report& report) { return report.alert->id == alert_id; });
  return found == reports.end() ? nullptr : &*found;
}

bool ProblemRecord::is_over() const {
  return std::ranges::all_of(reports, [](const Report& one) { return one.phase == Phase::kOver; });
}

model::NotifiedAlert to_notified(const model::Alert& alert) {
  model::NotifiedAlert out;
  out.id = alert.id;
  out.cluster = alert.cluster;
  out.rule = alert.rule;
  out.subject = alert.subject;
  out.severity = alert.severity;
  if (alert.severity > Severity::kInfo) out.impact = impact_of(alert.rule, alert.subject);
  out.resolved = alert.state == model::AlertState::kResolved;
  out.summary = alert.summary;
  out.detail = alert.detail;
  // The steps for other causes begin with them.
  if (const auto& cause = alert.cause;
      cause && cause->kind == CauseKind::kDatabase && !out.resolved)
    out.detail += fmt::format(" {}: {}", label_of(cause->certainty), cause->text);
  out.value = alert.value;
  out.threshold = alert.threshold;
  out.labels = *alert.labels;
  out.annotations = *alert.annotations;
  out.next = *alert.next;
  out.runbook = alert.runbook;
  out.starts_at = alert.pending_since;
  out.ends_at = alert.resolved_at;
  return out;
}

model::NotifiedAlert to_notified(const Report& report, bool follows_outage) {
  auto out = to_notified(*report.alert);
  out.incident = report.incident.key;
  out.incident_id = report.incident.id;
  out.page = report.incident.page;
  const auto* const rule = find_rule(out.rule);
  // A text that counts repeated failures or elections holds between two of them.
  const bool counts =
      rule != nullptr && (rule->recurs() || (counts_past(rule->problem) &&
                                             report.alert->evidence == model::Evidence::kFound));
  const bool has_stopped = report.phase == Phase::kEnding && rule != nullptr && !counts;
  if (!report.fires() || has_stopped) {
    out.summary = has_stopped ? ending_text(out.rule, out.subject) : report.end;
    if (const auto& tolerated = report.failures_tolerated)
      out.summary += ' ' + tolerance_text(*tolerated);
    out.detail.clear();
    out.next = {};
  } else if (follows_outage && !report.alert->summary_after_outage.empty()) {
    out.summary = report.alert->summary_after_outage;
  }
  return out;
}

}  // namespace etcdmon::alert

#include "alert/problem/record/problem_record.hpp"

#include <algorithm>
#include <tuple>

#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"
#include "alert/rules/rule.hpp"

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

}  // namespace etcdmon::alert

#include "alert/words/notified_alert.hpp"

#include <string>

#include <fmt/format.h>

#include "alert/rules/impact.hpp"
#include "alert/words/alert_texts.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

namespace {

std::string tolerance_text(int failures_tolerated) {
  if (failures_tolerated == 0) return "The cluster now has no redundancy.";
  return fmt::format("The cluster now tolerates the loss of {} member{}.", failures_tolerated,
                     failures_tolerated == 1 ? "" : "s");
}

}  // namespace

model::NotifiedAlert to_notified(const model::Alert& alert) {
  model::NotifiedAlert out;
  out.id = alert.id;
  out.cluster = alert.cluster;
  out.rule = alert.rule;
  out.subject = alert.subject;
  out.severity = alert.severity;
  if (alert.severity > model::Severity::kInfo) out.impact = impact_of(alert.rule, alert.subject);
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

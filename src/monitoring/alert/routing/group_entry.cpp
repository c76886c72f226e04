// The alerts of a group as its channels know them.
#include <algorithm>

#include <fmt/format.h>

#include "alert/engine_state.hpp"
#include "alert/headline/headline.hpp"
#include "alert/routing/group.hpp"

namespace etcdmon::alert {

using model::Severity;

model::NotifiedAlert to_notified(const model::Alert& alert) {
  model::NotifiedAlert out;
  out.id = alert.id;
  out.cluster = alert.cluster;
  out.rule = alert.rule;
  out.subject = alert.subject;
  out.severity = alert.severity;
  // Info alerts also fire on healthy clusters.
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

bool GroupEntry::is_firing_somewhere() const {
  return std::ranges::any_of(sent, [](const auto& item) { return item.second.is_firing(); });
}

const SentAlert* GroupEntry::sent_to(const std::string& channel) const {
  const auto found = sent.find(channel);
  return found == sent.end() ? nullptr : &found->second;
}

bool GroupEntry::is_known_to(const std::string& channel) const {
  return sent_to(channel) != nullptr && sent_to(channel)->is_known();
}

void GroupEntry::address(model::NotifiedAlert& copy, const std::string& channel,
                         const ChannelFilter& filter) const {
  const auto* const known = sent_to(channel);
  if (known != nullptr && !known->page.key.empty()) copy.page = known->page.key;
  // Alertmanager identifies an alert by its labels, and would notify again.
  if (filter.keeps_groups && filter.takes_updates && !first_labels.empty())
    copy.labels = first_labels;
}

NotifiedProblem known_problem(const GroupEntry& entry, const SentAlert& sent) {
  auto problem = notified_problem_of(entry.alert);
  // Earlier releases saved the impact of the alert, and not that of its problem.
  problem.impact = sent.severity == entry.alert.severity ? problem.impact : sent.impact;
  problem.severity = sent.severity;
  problem.slowness = sent.slowness;
  problem.sent_at = sent.at.wall;
  problem.sent_bases = sent.bases;
  return problem;
}

std::string dedup_key_of(const NotificationGroup& group) {
  if (group.single_alert && !group.entries.empty()) return group.entries.begin()->first;
  return fingerprint("group", group.key, "");
}

}  // namespace etcdmon::alert

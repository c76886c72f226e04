// The labels of alerts, by which they are routed.
#include <algorithm>
#include <utility>

#include "alert/engine.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::Severity;

promql::Labels Engine::labels_of(const Alert& alert, const Finding& finding) const {
  auto labels = finding.labels;
  labels["alertname"] = alert.rule;
  labels["cluster"] = cluster_;
  labels.emplace("severity", model::name_of(alert.severity));
  if (!finding.member.none()) labels.emplace("member_id", to_hex(finding.member));
  if (!finding.subject.empty()) labels.emplace("subject", finding.subject);
  return labels;
}

// A changed rule may change the labels of firing alerts, and so their route. A higher severity
// still needs its own wait.
bool Engine::relabel(AlertRecord& record, const Finding& finding, Severity severity) {
  auto& alert = record.alert;
  const bool milder = severity < alert.severity;
  if (milder) alert.severity = severity;
  auto labels = labels_of(alert, finding);
  if (severity > alert.severity) labels["severity"] = alert.labels->at("severity");
  if (!milder && labels == *alert.labels) return false;
  alert.labels = std::move(labels);
  touch(record);
  reorder();
  return true;
}

// Routes may use the text of a user rule, such as "page".
std::string Engine::severity_label(const Slot& slot, const AlertRecord& record, Severity severity) {
  if (const auto held = std::ranges::find(slot.held, &record); held != slot.held.end()) {
    const auto& element =
        slot.asked->result.found[static_cast<std::size_t>(held - slot.held.begin())];
    auto text = slot.active.user->severity_label(element);
    if (!text.empty() && slot.active.user->severity(element) == severity) return text;
  }
  return std::string(model::name_of(severity));
}

}  // namespace etcdmon::alert

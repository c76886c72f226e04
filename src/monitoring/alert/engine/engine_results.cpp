// What the engine shows: its alerts with their labels, and the status of its rules.
#include <algorithm>
#include <tuple>
#include <utility>

#include "alert/engine/engine.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertState;
using model::Severity;

const Alert* Engine::found_alert(const std::string& id) const {
  const auto record = state_.find(id);
  const bool is_found = record != state_.end() && record->second.last_found == last_step_;
  return is_found ? &record->second.alert : nullptr;
}

void Engine::set_incidents(const IncidentIds& incidents) {
  for (const auto& [id, incident] : incidents) {
    const auto record = state_.find(id);
    if (record == state_.end()) continue;
    record->second.alert.incident = incident;
    touch(record->second);
  }
}

const model::AlertList& Engine::active() {
  if (!std::exchange(published_.outdated, false)) return published_.alerts;
  if (published_.order.empty()) {
    for (auto& [id, record] : state_) published_.order.push_back(&record);
    std::ranges::sort(published_.order, {}, [](const AlertRecord* record) {
      const auto& alert = record->alert;
      return std::tuple(-static_cast<int>(alert.severity), std::string_view(alert.rule),
                        std::string_view(alert.subject));
    });
  }
  std::vector<model::AlertPtr> all;
  all.reserve(published_.order.size());
  for (auto* const record : published_.order) {
    if (!record->shown) record->shown = std::make_shared<const Alert>(record->alert);
    all.push_back(record->shown);
  }
  published_.alerts = std::move(all);
  return published_.alerts;
}

std::vector<RuleStatus> Engine::status() const {
  std::vector<RuleStatus> out;
  out.reserve(slots_.size());
  for (const auto& slot : slots_) {
    auto& status = out.emplace_back();
    status.rule = &slot.active;
    status.has_data = slot.has_data;
    status.value = slot.worst;
    status.subject = slot.worst_subject;
    status.threshold = slot.limit;
    if (const auto* const asked = slot.asked) {
      if (asked->result.worst_of) status.subject = subject_of(*asked->result.worst_of);
      status.threshold = asked->result.threshold;
      status.missing_series = asked->missing_series;
      status.fault = asked->result.fault;
    }
    for (const auto* record : slot.records) {
      ++(record->alert.state == AlertState::kFiring ? status.firing : status.pending);
    }
  }
  return out;
}

// Alerts are routed by these labels.
promql::Labels Engine::labels_of(const Alert& alert, const Finding& finding) const {
  auto labels = finding.labels;
  labels["alertname"] = alert.rule;
  labels["cluster"] = cluster_;
  labels.emplace("severity", model::name_of(alert.severity));
  if (!finding.member.none()) labels.emplace("member_id", to_hex(finding.member));
  if (!finding.subject.empty()) labels.emplace("subject", finding.subject);
  labels.emplace("instance", instance_label(cluster_, alert.subject));
  labels.insert(labels_.begin(), labels_.end());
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

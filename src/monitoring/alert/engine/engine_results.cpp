// What the engine shows: its alerts with their labels and next steps, and the status of its rules.
#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "alert/cause/diagnosis.hpp"
#include "alert/engine/engine.hpp"
#include "alert/problem/ranking.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertState;
using model::Severity;

namespace {

// The cause of the previous fault is still found while its values fade.
constexpr std::chrono::seconds kIdentifiedAfter{15};

// A shorter gap is no repair: an election, for example, interrupts the evidence for a cut link.
constexpr std::chrono::seconds kShortestPause{5};

// Many faults raise the alerts of these kinds, so the next one may begin before they resolve.
constexpr auto kOfManyFaults = kinds::kSlowRequests | kinds::kEarlySign | kinds::kPartition;

// An alert that fires keeps its cause while the diagnosis finds none, unless it counts elections:
// the next one may have another cause. True: the cause has changed.
bool renew_cause(Alert& alert, model::Diagnosis found) {
  if (!found.is_known()) {
    const bool keeps_cause = alert.state != AlertState::kPending &&
                             ref_of(alert.rule, {}).kind != ProblemKind::kElections;
    return !keeps_cause && std::exchange(alert.cause, nullptr) != nullptr;
  }
  if (alert.cause && alert.cause->key() == found.key() && alert.cause->certainty == found.certainty)
    return false;
  alert.cause = std::make_shared<const model::Diagnosis>(std::move(found));
  return true;
}

// Some problems last for weeks, such as an old backup, and their step does not follow the cluster's
// state. That of a database that is filling up changes with each part of a repair.
bool needs_fresh_step(const Rule& rule, const Alert& alert) {
  if (alert.severity == Severity::kInfo) return false;
  return alert.severity == Severity::kCritical || rule.check ||
         (kinds::kLittleSpace | kinds::kGrowth).has(rule.problem) ||
         !is_standing(problem_of(alert.rule, alert.subject, alert.severity, alert.pending_since));
}

// A problem that returns without its first cause is another fault. True: the alert begins anew.
bool identify_fault(AlertRecord& record, const model::Diagnosis& found, Now now) {
  auto& alert = record.alert;
  auto& first = record.first_cause;
  const auto returned = std::exchange(record.paused_until, std::nullopt);
  const bool is_root = found.is_confident() && !is_symptom(found.kind);
  const bool had_root = first.kind != CauseKind::kUnknown;
  const bool is_young = now.wall - alert.pending_since < kCorrectedWithin;
  if (!returned || (!had_root && (!is_root || is_young)) || is_same_cause(first, found.key())) {
    if (is_root && (!had_root || is_young) && !is_healing(first, found.key())) first = found.key();
    return false;
  }
  first = is_root ? found.key() : model::CauseKey();
  alert.pending_since = returned->wall;
  alert.is_start_unobserved = false;
  alert.cause.reset();
  alert.incident.clear();
  if (alert.firing_since) alert.firing_since = now.wall;
  return true;
}

}  // namespace

// `has_news`: the facts of diagnoses have changed.
void Engine::renew_problem(AlertRecord& record, RuleDiagnoses& diagnoses, bool has_news,
                           const RuleInput& input, Events& events) {
  using enum model::Evidence;
  const auto now = input.seen.at;
  auto& alert = record.alert;
  auto& pause = record.paused_until;
  if (alert.evidence == kEnding && now.steady - record.last_true >= kShortestPause &&
      kOfManyFaults.has(ref_of(alert.rule, {}).kind))
    pause = now;
  // After a restart, a rule may only lack its data.
  if (alert.evidence == kHidden || record.remembered) pause.reset();
  const bool is_due =
      pause ? now.steady - pause->steady >= kIdentifiedAfter : has_news || !events.empty();
  if (alert.evidence != kFound || !is_due) return;
  auto found = diagnoses.of(alert.rule, alert.subject);
  const bool is_next = identify_fault(record, found, now);
  if (renew_cause(alert, std::move(found)) || is_next) touch(record);
  using enum model::AlertEvent::What;
  if (is_next) events.push_back({alert.firing_since ? kFiring : kPending, alert, now.wall});
}

// Reminders and escalations send the next step without a new event.
void Engine::renew_advice(const RuleInput& input, Events& events) {
  if (!state_.empty()) {
    const auto built_in = std::span(slots_).first(built_in_);
    const bool is_urgent = !events.empty() || std::ranges::any_of(built_in, [](const Slot& slot) {
      return std::ranges::any_of(slot.records, [&slot](const AlertRecord* record) {
        return needs_fresh_step(*slot.active.rule, record->alert);
      });
    });
    const bool changed = advice_.update(input, is_urgent);
    RuleDiagnoses diagnoses({input.seen, input.assessment, input.members, input.circumstances});
    for (const auto& slot : built_in) {
      for (auto* const record : slot.records) {
        auto& alert = record->alert;
        renew_problem(*record, diagnoses, changed, input, events);
        const bool is_current =
            !changed && alert.evidence != model::Evidence::kEnding && !alert.next->text.empty();
        if (record->has_own_next || is_current) continue;
        if (auto next = advice_.of(alert, record->step_key); next != *alert.next) {
          alert.next = std::move(next);
          touch(*record);
        }
      }
    }
  }
  for (auto& event : events) {
    const auto record = state_.find(event.alert.id);
    event.alert.next =
        record == state_.end() ? SharedValue<model::Advice>() : record->second.alert.next;
    if (record != state_.end()) event.alert.cause = record->second.alert.cause;
  }
}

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

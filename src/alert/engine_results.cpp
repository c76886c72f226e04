// What the engine shows: its alerts with their next steps, and the status of its rules.
#include <algorithm>
#include <tuple>
#include <utility>

#include "alert/engine.hpp"
#include "alert/headline/cause_problem.hpp"
#include "alert/headline/failed_requests.hpp"
#include "alert/headline/headline.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertState;
using model::Severity;

// Reminders and escalations send the next step without a new event.
void Engine::renew_advice(const RuleInput& input, Events& events) {
  if (!state_.empty()) {
    const bool is_urgent = !events.empty() || std::ranges::any_of(state_, [](const auto& entry) {
      return entry.second.alert.severity > Severity::kInfo;
    });
    const bool changed = advice_.update(input, is_urgent);
    for (const auto& slot : std::span(slots_).first(built_in_)) {
      for (auto* const record : slot.records) {
        auto& alert = record->alert;
        // Advice for a member that works again would blame something else.
        const bool is_back =
            slot.active.rule->absence && alert.evidence == model::Evidence::kEnding;
        if (record->has_own_next || ((!changed || is_back) && !alert.next->text.empty())) continue;
        if (auto next = advice_.of(alert); next != *alert.next) {
          alert.next = std::move(next);
          touch(*record);
        }
        record->basis = advice_.basis_of(alert, input);
      }
    }
  }
  for (auto& event : events) {
    const auto record = state_.find(event.alert.id);
    event.alert.next =
        record == state_.end() ? SharedValue<model::Advice>() : record->second.alert.next;
  }
}

std::optional<model::NextStep> Engine::next_step(const RuleInput& input,
                                                 const model::Diagnosis& cause) {
  const auto& verdicts = input.assessment.verdicts;
  const auto worst = std::ranges::find_if(verdicts, [&cause](const model::Verdict& verdict) {
    return !outranks(cause, name_of(verdict.check), verdict.severity);
  });
  const auto severity = worst == verdicts.end() ? Severity::kInfo : worst->severity;
  const auto& alerts = active();  // also sorts the records
  const Alert* best = nullptr;
  for (const auto* const record : published_.order) {
    const auto& alert = record->alert;
    if (alert.severity <= severity || (best != nullptr && alert.severity < best->severity)) break;
    // An alert fires for some time after its condition has ended.
    const bool holds =
        record->last_found == last_step_ && alert.evidence != model::Evidence::kHidden;
    const bool is_shown =
        alert.state == AlertState::kFiring ||
        (!cause.is_known() && requests_fail_now(alert, input.seen, input.members, alerts));
    if (!holds || !is_shown || alert.next->text.empty() ||
        outranks(cause, alert.rule, alert.severity))
      continue;
    // As in the headline, requests that fail come before problems that harm no request.
    if (best == nullptr || (impact_of(best->rule, best->subject) == model::Impact::kNone &&
                            requests_fail_now(alert, input.seen, input.members, alerts)))
      best = &alert;
  }
  if (best != nullptr)
    return model::NextStep{best->rule, best->subject, best->severity, *best->next};
  if (worst == verdicts.end())
    return cause.is_known() ? std::optional(advice_.of(cause, input)) : std::nullopt;
  return model::NextStep{std::string(model::name_of(worst->check)), worst->subject, worst->severity,
                         advice_.of(*worst, input)};
}

void Engine::set_incidents(const IncidentIds& incidents) {
  for (const auto& [id, incident] : incidents) {
    auto& record = state_.at(id);
    record.alert.incident = incident;
    touch(record);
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

}  // namespace etcdmon::alert

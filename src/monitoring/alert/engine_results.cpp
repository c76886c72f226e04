// What the engine shows: its alerts with their next steps, and the status of its rules.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <tuple>
#include <utility>

#include "alert/cause/diagnosis.hpp"
#include "alert/engine.hpp"
#include "alert/headline/headline.hpp"
#include "alert/headline/problem.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertState;
using model::Severity;

namespace {

// Until then, another diagnosis corrects the first one.
constexpr std::chrono::seconds kCorrectedWithin{90};
// A diagnosis wavers while a problem begins or ends.
constexpr std::chrono::seconds kDoubtLasts{15};

// Many faults raise the alerts of these kinds, so the next one may begin before they resolve.
constexpr auto kOfManyFaults =
    kinds::kFailingRequests | kinds::kSlowRequests | kinds::kEarlySign | kinds::kPartition;

enum class CauseChange : std::uint8_t { kNone, kRevised, kNextFault };

bool is_root(const model::Diagnosis& cause) {
  return cause.is_confident() && !is_symptom(cause.kind);
}

// An alert that fires keeps its cause while the diagnosis finds none.
CauseChange renew_cause(AlertRecord& record, model::Diagnosis found, Now now) {
  auto& alert = record.alert;
  const auto known = alert.cause ? *alert.cause : model::Diagnosis();
  const bool fires = alert.state == AlertState::kFiring;
  const bool differs = kOfManyFaults.has(ref_of(alert.rule, {}).kind) &&
                       (is_root(known) || is_root(found)) &&
                       !is_same_cause(known.key(), found.key());
  const bool is_settled = is_root(known) && now.wall - alert.pending_since >= kCorrectedWithin;
  auto& doubt = record.in_doubt_since;
  if (!differs) doubt.reset();
  if (differs && is_settled && is_root(found) && !doubt) doubt = now;
  if (doubt && now.steady - doubt->steady < kDoubtLasts) return CauseChange::kNone;
  const bool keeps = fires && (!found.is_known() || (differs && is_settled));
  if (!doubt && (keeps || (known.key() == found.key() && known.certainty == found.certainty)))
    return CauseChange::kNone;
  alert.cause =
      found.is_known() ? std::make_shared<const model::Diagnosis>(std::move(found)) : nullptr;
  if (!doubt) return CauseChange::kRevised;
  alert.pending_since = std::exchange(doubt, std::nullopt)->wall;
  alert.incident.clear();
  if (fires) alert.firing_since = now.wall;
  return CauseChange::kNextFault;
}

}  // namespace

// Reminders and escalations send the next step without a new event.
void Engine::renew_advice(const RuleInput& input, Events& events) {
  if (!state_.empty()) {
    const bool is_urgent = !events.empty() || std::ranges::any_of(state_, [](const auto& entry) {
      return entry.second.alert.severity > Severity::kInfo;
    });
    const auto now = input.seen.at;
    const bool changed = advice_.update(input, is_urgent);
    RuleDiagnoses diagnoses({input.seen, input.assessment, input.members, input.circumstances});
    for (const auto& slot : std::span(slots_).first(built_in_)) {
      for (auto* const record : slot.records) {
        auto& alert = record->alert;
        auto change = CauseChange::kNone;
        if (alert.evidence != model::Evidence::kFound) record->in_doubt_since = now;
        if (alert.evidence == model::Evidence::kFound &&
            (changed || !events.empty() || record->in_doubt_since))
          change = renew_cause(*record, diagnoses.of(alert.rule, alert.subject), now);
        if (change != CauseChange::kNone) touch(*record);
        if (change == CauseChange::kNextFault) {
          using enum model::AlertEvent::What;
          events.push_back({alert.firing_since ? kFiring : kPending, alert, now.wall});
        }
        const bool is_current =
            !changed && alert.evidence != model::Evidence::kEnding && !alert.next->text.empty();
        if (record->has_own_next || is_current) continue;
        if (auto next = advice_.of(alert, record->basis); next != *alert.next) {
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

std::optional<model::NextStep> Engine::next_step(const model::ClusterView& view,
                                                 const RuleInput& input,
                                                 const model::Diagnosis& cause) const {
  const auto problem = headline_problem(view, cause);
  if (problem && problem->cause) return advice_.of(cause, input);
  // A proposed repair is not a problem, but it is the next step if nothing else is wrong.
  for (const auto& alert : *view.alerts) {
    if (!problem && is_proposal(alert->rule))
      return model::NextStep{alert->rule, alert->subject, alert->severity, *alert->next};
  }
  // Verdicts are sorted by severity, and know the present without waiting. Without a problem, the
  // first one is a notice, or says why the state of the cluster is unknown. A restart is over.
  const auto& verdicts = view.assessment.verdicts;
  const auto verdict = std::ranges::find_if(verdicts, [&problem](const model::Verdict& each) {
    if (!problem) return each.check != model::Check::kMemberRestarted;
    return each.severity >= problem->severity &&
           is_same_problem(ref_of(name_of(each.check), each.subject), ref_of(*problem));
  });
  if (verdict != verdicts.end()) {
    return model::NextStep{std::string(name_of(verdict->check)), verdict->subject,
                           verdict->severity, advice_.of(*verdict, input)};
  }
  const auto record = problem ? state_.find(problem->alert_id) : state_.end();
  if (record == state_.end()) return std::nullopt;
  const auto& alert = record->second.alert;
  // An aftermath keeps its step only while its rule finds something: deleted keys are still gone.
  const bool is_found = record->second.last_found == last_step_ &&
                        alert.evidence != model::Evidence::kHidden &&
                        !(problem->until && alert.evidence == model::Evidence::kEnding);
  if (!is_found || alert.next->text.empty()) return std::nullopt;
  return model::NextStep{alert.rule, alert.subject, alert.severity, *alert.next};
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

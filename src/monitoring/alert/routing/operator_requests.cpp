// What operators change: silences and acknowledgements.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "alert/engine_state.hpp"
#include "alert/headline/headline.hpp"
#include "alert/routing/notification_router.hpp"

namespace etcdmon::alert {

namespace {

// A person who acknowledges several alerts causes one message.
constexpr std::chrono::seconds kMoreAcknowledgements{5};

// Whether the alert says more than its user can have seen: it is more severe, or fired later.
bool exceeds(const model::Alert* alert, const Acknowledgement& acknowledgement) {
  return alert != nullptr &&
         (alert->severity > acknowledgement.severity.value_or(alert->severity) ||
          alert->firing_since.value_or(alert->pending_since) > acknowledgement.at);
}

// Whoever has acknowledged a full database does not know that the quorum was lost afterwards.
bool is_later_outage(const model::Alert* alert, const model::Alert& acknowledged,
                     const Acknowledgement& acknowledgement) {
  if (!exceeds(alert, acknowledgement)) return false;
  const auto problem = ref_of(alert->rule, alert->subject);
  return kinds::kOutages.has(problem.kind) &&
         !is_same_problem(problem, ref_of(acknowledged.rule, acknowledged.subject));
}

// An acknowledgement covers the alerts of the same incident that do not make it worse. `firing` is
// `other` as the engine has it, or nullptr.
bool is_covered_by(const Acknowledgement& acknowledgement, const model::Alert& acknowledged,
                   const model::Incident& incident, const model::NotifiedAlert& other,
                   const model::Alert* firing) {
  if (other.resolved || is_later_outage(firing, acknowledged, acknowledgement)) return false;
  if (other.id == acknowledged.id) return true;
  const auto impact =
      acknowledgement.impact.value_or(impact_of(acknowledged.rule, acknowledged.subject));
  return other.incident == incident.key && other.impact <= impact &&
         (acknowledged.evidence != model::Evidence::kHidden ||
          is_same_problem(ref_of(acknowledged.rule, acknowledged.subject),
                          notified_problem_of(other)));
}

}  // namespace

void NotificationRouter::schedule_matching(const Silence& silence, Now now) {
  for (const auto& [key, group] : groups_) {
    const bool concerned = std::ranges::any_of(group.entries, [&silence](const auto& item) {
      return promql::all_match(silence.matchers, item.second.alert.labels);
    });
    if (concerned) schedule(key, now.steady);
  }
}

Result<Silence> NotificationRouter::add_silence(Silence silence, Now now) {
  const auto wrong = [](std::string message) {
    return Error{ErrorCode::kInvalidArgument, std::move(message)};
  };
  if (silence.matchers.empty())
    return wrong("a silence needs a matcher, such as alertname=HighLatency or cluster=prod");
  if (silence.ends_at <= silence.starts_at) return wrong("the silence ends before it starts");
  if (silence.ends_at <= now.wall) return wrong("the silence has already expired");
  if (const auto* const replaced = silences_.find(silence.id)) {
    schedule_matching(*replaced, now);
  } else {
    if (auto room = silences_.make_room(now.wall); !room) return std::move(room).error();
    std::string texts;
    for (const auto& matcher : silence.matchers) texts += matcher.text() + ",";
    silence.id = fingerprint(to_rfc3339(now.wall), fmt::format("{}", ++silences_made_), texts);
  }
  silences_.put(silence);
  schedule_matching(silence, now);
  return silence;
}

Result<Silence> NotificationRouter::expire_silence(std::string_view id, Now now) {
  auto expired = silences_.expire(id, now.wall);
  if (expired) schedule_matching(*expired, now);
  return expired;
}

Result<void> NotificationRouter::acknowledge(Acknowledgement acknowledgement, Now now) {
  const auto found = firing_.find(acknowledgement.alert_id);
  if (found == firing_.end()) {
    return Error{ErrorCode::kNotFound,
                 fmt::format("alert \"{}\" is not firing", acknowledgement.alert_id)};
  }
  for (const auto& key : found->second.groups) {
    auto& group = groups_.at(key);
    auto& entry = group.entries[acknowledgement.alert_id];
    entry.newly_acknowledged = true;
    for (auto& [channel, sent] : entry.sent) sent.acknowledgement_shown = false;
    group.acknowledgements_due = now.steady + kMoreAcknowledgements;
    changed_groups_.insert(key);
    schedule(key, now.steady);
  }
  if (const auto* const record = record_of_alert(acknowledgement.alert_id)) {
    // It covers the incident as it is now, and not as it was at its worst.
    auto& impact = acknowledgement.impact.emplace(model::Impact::kNone);
    auto& severity = acknowledgement.severity.emplace(model::Severity::kInfo);
    for (const auto& id : record->incident.alerts) {
      const auto* const alert = find_firing(id);
      if (alert == nullptr || record_of_alert(id) != record) continue;
      severity = std::max(severity, alert->severity);
      if (alert->evidence == model::Evidence::kFound && alert->severity > model::Severity::kInfo)
        impact = std::max(impact, impact_of(alert->rule, alert->subject));
    }
    // A full incident is acknowledged too; only its timeline lacks the entry.
    (void)incidents_.add_note(record->incident.id, {.at = acknowledgement.at,
                                                    .by = acknowledgement.by,
                                                    .text = acknowledgement.comment,
                                                    .acknowledges = true});
  }
  acknowledgements_.put(acknowledgement);
  return {};
}

// Operators acknowledge a problem, whichever of its alerts they name.
void NotificationRouter::pass_on_acknowledgement(const model::Alert& ended, Now now) {
  auto removed = acknowledgements_.remove(ended.id);
  if (!removed) return;
  auto& acknowledgement = *removed;
  const auto* const record = incidents_.find_record(ended.incident);
  if (record == nullptr || !acknowledgement.active(now.wall)) return;
  const auto impact = acknowledgement.impact.value_or(impact_of(ended.rule, ended.subject));
  for (const auto& id : record->incident.alerts) {
    const auto* const other = find_firing(id);
    if (other == nullptr || acknowledgements().contains(id) ||
        impact_of(other->rule, other->subject) > impact ||
        !is_same_problem(ref_of(ended.rule, ended.subject), ref_of(other->rule, other->subject)))
      continue;
    acknowledgement.alert_id = id;
    acknowledgements_.put(acknowledgement);
  }
}

const Acknowledgement* NotificationRouter::acknowledgement_for(const std::string& alert_id,
                                                               WallTime now) const {
  const auto active_for = [&](const std::string& id) {
    const auto found = acknowledgements().find(id);
    return found != acknowledgements().end() && found->second.active(now) ? &found->second
                                                                          : nullptr;
  };
  if (const auto* const own = active_for(alert_id)) return own;
  const auto firing = firing_.find(alert_id);
  const auto* const record = record_of_alert(alert_id);
  if (firing == firing_.end() || firing->second.groups.empty() || record == nullptr) return nullptr;
  const auto& entry = groups_.at(*firing->second.groups.begin()).entries.at(alert_id);
  for (const auto& id : record->incident.alerts) {
    const auto* const acknowledgement = active_for(id);
    const auto* const acknowledged = find_firing(id);
    if (acknowledgement != nullptr && acknowledged != nullptr && record_of_alert(id) == record &&
        is_covered_by(*acknowledgement, *acknowledged, record->incident, entry.alert,
                      &firing->second.alert))
      return acknowledgement;
  }
  return nullptr;
}

void NotificationRouter::add_acknowledgements(const NotificationGroup& group, Now now,
                                              Contexts& contexts) const {
  for (const auto& [id, acknowledgement] : acknowledgements()) {
    const auto acknowledged = firing_.find(id);
    const auto* const record = record_of_alert(id);
    if (!acknowledgement.active(now.wall) || acknowledged == firing_.end() || record == nullptr)
      continue;
    const auto& alert = acknowledged->second.alert;
    for (const auto& [other, entry] : group.entries) {
      if (!is_covered_by(acknowledgement, alert, record->incident, entry.alert, find_firing(other)))
        continue;
      auto& context = contexts.at(other);
      context.acknowledged_at = std::max(context.acknowledged_at, acknowledgement.at);
      if (!context.acknowledged_by || other == id) {
        context.acknowledged_by = acknowledgement.by;
        context.is_worse_than_acknowledged = exceeds(find_firing(other), acknowledgement);
      }
      auto& ends = context.acknowledgement_ends;
      if (const auto& until = acknowledgement.until) ends = std::min(ends.value_or(*until), *until);
    }
  }
}

}  // namespace etcdmon::alert

#include "insight/incident/neighbours.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string_view>

#include "alert/problem/problem.hpp"
#include "insight/incident/timeline.hpp"
#include "insight/incident/times.hpp"
#include "store/recorded_causes.hpp"

namespace etcdmon::insight {

namespace {

namespace kinds = alert::kinds;

// Checks and diagnoses read the values of a minute, so events are this far from their incident.
constexpr std::chrono::seconds kEventsNear{75};

WallTime first_sign_of(const model::Incident& incident) {
  return times_of(incident, incident.started_at).began;
}

// Zero while the incident lasts.
Duration distance_from(const model::Incident& incident, WallTime at) {
  const auto began = first_sign_of(incident);
  if (at < began) return began - at;
  return incident.ended_at && at > *incident.ended_at ? at - *incident.ended_at : Duration(0);
}

// Its alerts resolve later. nullopt: the problem continues.
std::optional<WallTime> problem_end_of(const model::Incident& incident) {
  return incident.effect.until ? incident.effect.until : incident.ended_at;
}

bool overlap(const model::Incident& one, const model::Incident& other) {
  return first_sign_of(one) < problem_end_of(other).value_or(WallTime::max()) &&
         first_sign_of(other) < problem_end_of(one).value_or(WallTime::max());
}

bool is_typical_of(const model::Incident& incident, const store::EventLogEntry& event) {
  const std::string_view type = event.type;
  if (type.starts_with("cause_")) {
    const auto cause = store::cause_of_event(event);
    return cause &&
           std::ranges::find_first_of(cause->alerts, incident.alerts) != cause->alerts.end();
  }
  const auto& effect = incident.effect;
  const auto kind = alert::ref_of(effect.rule, {}).kind;
  if (type == "leases_expired") return kind == kinds::kExpiredLeases || incident.expired_leases > 0;
  const bool is_about_space = kinds::kFilling.has(kind);
  if (type.starts_with("alarm_")) return is_about_space || kind == kinds::kCorruptAlarm;
  if (type.starts_with("defrag_") || type == "keys_deleted") return is_about_space;
  if (type.starts_with("writes_")) return is_about_space || effect.level == model::Impact::kSlow;
  if (!type.starts_with("member_") && !type.starts_with("leader_")) return false;
  if ((kinds::kLostMember | kinds::kCutOffMember).has(kind))
    return type.starts_with("leader_") || event.subject == alert::member_in(effect.subject);
  return (kinds::kNoQuorum | kinds::kPartition | kinds::kMonitorIsolated | kinds::kFewerMembers)
      .has(kind);
}

// Nothing is known about what makes a user's rule fire.
bool may_explain(const store::EventLogEntry& event, const model::Incident& incident) {
  const auto& effect = incident.effect;
  const bool is_about_its_member =
      event.type.starts_with("member_") && event.subject == alert::member_in(effect.subject);
  return is_about_its_member || alert::find_rule(effect.rule) == nullptr ||
         is_typical_of(incident, event);
}

}  // namespace

Neighbours::Neighbours(const model::Incident& incident, std::span<const model::Incident* const> all)
    : incident_(incident) {
  const auto from = first_sign_of(incident) - kShownBefore;
  std::ranges::copy_if(all, std::back_inserter(others_), [&](const model::Incident* other) {
    return other->cluster == incident.cluster && other->id != incident.id &&
           other->severity > model::Severity::kInfo && other->ended_at.value_or(from) >= from &&
           (!incident.ended_at || first_sign_of(*other) <= *incident.ended_at + kShownAfter);
  });
}

bool Neighbours::is_theirs(const store::EventLogEntry& event) const {
  const auto own = distance_from(incident_, event.at);
  const bool is_relevant = may_explain(event, incident_);
  return std::ranges::any_of(others_, [&](const model::Incident* other) {
    const auto distance = distance_from(*other, event.at);
    const bool is_claimed = distance <= kEventsNear && is_typical_of(*other, event);
    if (is_claimed && !is_relevant) return true;
    return distance < own && !overlap(incident_, *other) && (is_claimed || own > kEventsNear);
  });
}

std::vector<store::EventLogEntry> Neighbours::take_their_events(
    std::vector<store::EventLogEntry>& events) const {
  const auto theirs = std::ranges::stable_partition(
      events, [this](const store::EventLogEntry& event) { return !is_theirs(event); });
  std::vector taken(std::make_move_iterator(theirs.begin()), std::make_move_iterator(theirs.end()));
  events.erase(theirs.begin(), theirs.end());
  return taken;
}

std::optional<WallTime> Neighbours::last_end_before() const {
  std::optional<WallTime> last;
  for (const auto* const other : others_) {
    const auto until = problem_end_of(*other);
    if (until && *until < first_sign_of(incident_)) last = std::max(last, until);
  }
  return last;
}

}  // namespace etcdmon::insight

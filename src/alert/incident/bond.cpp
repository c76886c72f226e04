#include "alert/incident/bond.hpp"

#include <algorithm>
#include <chrono>

#include "alert/cause/explains.hpp"
#include "alert/headline/headline.hpp"
#include "alert/incident/consequences.hpp"
#include "alert/incident/situation.hpp"
#include "alert/rule.hpp"

namespace etcdmon::alert {

namespace {

using model::Severity;

// Checks notice a cause this much later than its first effect.
constexpr std::chrono::seconds kCauseIsNoticed{15};
// Slow or failed requests are in the metrics this long after their cause has ended, at the latest.
constexpr std::chrono::seconds kEffectIsMeasured{30};
constexpr std::chrono::minutes kDiagnosisReachesBack{2};

Fact fact_about(const IncidentPart& part) {
  return fact_of(part.rule, part.subject);
}

bool is_alarm(const Fact& fact) {
  return fact.topic == Topic::kFullDatabase || fact.topic == Topic::kCorruptAlarm;
}

// Users are not notified of info alerts, so these must not hide others.
bool would_hide(const IncidentPart& known, const IncidentPart& added) {
  return known.severity == Severity::kInfo && added.severity > Severity::kInfo;
}

// Whether `known` was still a problem when `added` began. A count of past events never is.
bool was_present_at_start(const IncidentPart& known, const IncidentPart& added) {
  const auto* const rule = find_rule(known.rule);
  if (!known.fires || (rule != nullptr && rule->counts_past)) return false;
  const auto delay = fades_after_cause(added.rule) ? kEffectIsMeasured : std::chrono::seconds(0);
  return !known.until || added.since <= *known.until + delay;
}

bool has_root_cause(const IncidentPart& part) {
  return part.cause && !model::is_symptom(part.cause->kind);
}

bool causes_differ(const IncidentPart& one, const IncidentPart& other) {
  return has_root_cause(one) && has_root_cause(other) && !one.cause->agrees_with(*other.cause);
}

// Requests are slow for many reasons, so their diagnosis overrules the relations between rules.
bool has_other_cause(const IncidentPart& effect, const IncidentPart& cause) {
  if (!has_root_cause(effect) || !fades_after_cause(effect.rule) || is_alarm(fact_about(cause)))
    return false;
  return has_root_cause(cause) ? causes_differ(effect, cause)
                               : !can_produce(*effect.cause, cause.rule, cause.subject);
}

bool is_declared(const IncidentPart& cause, const IncidentPart& effect, Joins joins) {
  return std::ranges::any_of(consequences_of(cause.rule), [&](const Consequence& row) {
    return row.effect == effect.rule && row.joins == joins &&
           row.concerns(cause.subject, effect.subject);
  });
}

bool explains_part(const IncidentPart& cause, const IncidentPart& effect, Joins joins) {
  return is_declared(cause, effect, joins) && !has_other_cause(effect, cause);
}

bool follows(const IncidentPart& added, const IncidentPart& known) {
  const auto later = added.since - known.since;
  return later >= -kCauseIsNoticed &&
         (explains_part(known, added, Joins::kNewEffect) ||
          (later <= kCauseIsNoticed && explains_part(known, added, Joins::kTogether)));
}

// A diagnosis is about the present, and does not explain why requests failed long before.
bool is_older_symptom(const IncidentPart& one, const IncidentPart& other) {
  return fades_after_cause(one.rule) && !fades_after_cause(other.rule) &&
         one.since < other.since - kDiagnosisReachesBack;
}

// The diagnosis may have come too late for the first of its problems.
bool shares_cause(const IncidentPart& added, const IncidentPart& known) {
  if (!added.cause || is_older_symptom(added, known) || is_older_symptom(known, added))
    return false;
  if (known.cause) return added.cause->agrees_with(*known.cause);
  return std::ranges::count(added.cause->members, known.subject) > 0 &&
         sustains(*added.cause, known.rule, known.subject);
}

// Both are present, and they are different problems.
Bond causal_bond(const IncidentPart& added, const IncidentPart& known) {
  const bool may_hide = would_hide(known, added);
  if (!may_hide && explains_part(known, added, Joins::kEither)) return Bond::kIsExplained;
  if (!(may_hide && fades_after_cause(added.rule)) && explains_part(added, known, Joins::kEither))
    return Bond::kExplains;
  if (may_hide) return Bond::kNone;
  if (shares_cause(added, known)) return Bond::kSharesCause;
  return follows(added, known) ? Bond::kFollows : Bond::kNone;
}

}  // namespace

IncidentPart part_of(const model::Alert& alert) {
  IncidentPart part{.rule = alert.rule,
                    .subject = alert.subject,
                    .severity = alert.severity,
                    .fires = true,
                    .hidden = alert.evidence == model::Evidence::kHidden,
                    .since = alert.pending_since,
                    .until = alert.cleared_at};
  // The diagnosis of too few members lists all that are missing, which may have several causes.
  if (alert.cause && alert.cause->is_confident() && fact_about(part).topic != Topic::kFewerMembers)
    part.cause = alert.cause->key();
  return part;
}

Bond bond_between(const IncidentPart& added, const IncidentPart& known) {
  const auto fact = fact_about(added);
  const auto other = fact_about(known);
  // A database passes the limit of an info alert on its way to being full.
  const bool is_filling = filling_stage(fact) > 0 && filling_stage(other) > 0;
  const bool belongs = fact.topic != Topic::kOwn && belongs_to(fact, other) &&
                       (is_filling || !would_hide(known, added));
  const bool is_present = was_present_at_start(known, added);
  if (belongs && (is_present || (known.fires && known.hidden))) {
    if (is_filling || is_same_problem(fact, other)) return Bond::kSameProblem;
    return is_alarm(fact) || is_alarm(other) ? Bond::kOtherOutage : Bond::kSameOutage;
  }
  if (is_present) return known.hidden ? Bond::kNone : causal_bond(added, known);
  const bool is_same_alert = added.rule == known.rule && added.subject == known.subject;
  const bool is_related = is_same_alert || belongs ||
                          (!would_hide(known, added) && is_declared(known, added, Joins::kEither));
  const bool returns =
      is_related && is_same_kind(fact, other) && !known.hidden && !causes_differ(added, known);
  return returns ? Bond::kReturns : Bond::kNone;
}

bool names_better(const IncidentPart& added, const IncidentPart& known) {
  if (added.rule == known.rule || would_hide(added, known)) return false;
  const auto fact = fact_about(added);
  // The title must not say that one member flaps if all writes fail.
  if (fact.topic == Topic::kNoQuorum && !stops_writes(known.rule)) return true;
  return belongs_to(fact, fact_about(known)) ? explains(added.rule, known.rule)
                                             : is_declared(added, known, Joins::kEither);
}

}  // namespace etcdmon::alert

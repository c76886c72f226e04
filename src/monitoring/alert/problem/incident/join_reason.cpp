#include "alert/problem/incident/join_reason.hpp"

#include <algorithm>
#include <chrono>

#include "alert/problem/ranking.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::alert {

namespace {

// Certificates that were issued together expire within this time.
constexpr std::chrono::seconds kExpireTogether{15};
constexpr std::chrono::minutes kDiagnosisReachesBack{2};

bool is_alarm(ProblemKind kind) {
  return kind == ProblemKind::kFullDatabase || kind == ProblemKind::kCorruptAlarm;
}

bool is_symptom(const Problem& problem) {
  return kinds::kSymptoms.has(ref_of(problem).kind);
}

// Users are not notified of info alerts, so these must not hide others.
bool would_hide(const Problem& known, const Problem& added) {
  return known.severity == model::Severity::kInfo && added.severity > model::Severity::kInfo;
}

// Requests are slow for many reasons, so the diagnosis of a symptom overrules the table.
bool explains_problem(const Problem& cause, const Problem& effect) {
  if (!explains(ref_of(cause), ref_of(effect))) return false;
  // Applications wait for each election, which must page someone even if a slow disk is known.
  if (ref_of(effect).kind == kinds::kElections && ref_of(cause).kind == kinds::kSlowDisk)
    return false;
  if (!has_root_cause(effect) || !is_symptom(effect) || is_alarm(ref_of(cause).kind)) return true;
  return has_root_cause(cause) ? !causes_differ(effect, cause)
                               : can_produce(*effect.confirmed_cause, cause.rule, cause.subject);
}

// A diagnosis is about the present, and does not explain why requests failed long before.
bool is_older_symptom(const Problem& one, const Problem& other) {
  return is_symptom(one) && !is_symptom(other) && *one.since < *other.since - kDiagnosisReachesBack;
}

bool has_cause_of(const Problem& one, const Problem& other) {
  const auto& cause = one.confirmed_cause;
  return cause && std::ranges::count(cause->members, other.subject) > 0 &&
         sustains(*cause, other.rule, other.subject);
}

// The diagnosis may have come too late for the first of its problems, and it wavers while members
// stall in turn.
bool shares_cause(const Problem& added, const Problem& known) {
  if (is_older_symptom(added, known) || is_older_symptom(known, added)) return false;
  if (added.confirmed_cause && known.confirmed_cause)
    return added.confirmed_cause->agrees_with(*known.confirmed_cause);
  return has_cause_of(added, known) || (added.rule == known.rule && has_cause_of(known, added));
}

// All members have the same data and the same load, so one kind of problem on several of them at
// once is one incident. But each member that applications lose must page someone.
bool occur_together(const Problem& added, const Problem& known) {
  const auto kind = ref_of(added).kind;
  if (kinds::kLostMember.has(kind) || known.until || causes_differ(added, known) ||
      (kind == ProblemKind::kExpiredCertificate && *added.since > *known.since + kExpireTogether))
    return false;
  return is_same_kind(ref_of(added), ref_of(known));
}

// A cause that was measured the first time would be measured again.
bool may_have_same_cause(const Problem& added, const Problem& known) {
  if (has_root_cause(added) && has_root_cause(known))
    return is_same_cause(*added.confirmed_cause, *known.confirmed_cause);
  const auto kind = ref_of(added).kind;
  if (kinds::kLostMember.has(kind) && kind != ref_of(known).kind) return false;
  return has_root_cause(added) == has_root_cause(known) || kinds::kFilling.has(kind);
}

// A slow member may show one sign after the other: its reads are fast while nothing is written, but
// its heartbeats are late once it leads.
bool is_still_slow(const Problem& added, const Problem& known) {
  return added.subject == known.subject && ref_of(added).kind == ProblemKind::kEarlySign &&
         ref_of(known).kind == ProblemKind::kSlowRequests && !causes_differ(added, known);
}

// Of different problems that overlap.
JoinReason causal_reason(const Problem& added, const Problem& known) {
  const bool may_hide = would_hide(known, added);
  if (!may_hide && explains_problem(known, added)) {
    // A member that fails disturbs the others only briefly, so any other explanation is better.
    const bool is_brief = kinds::kLostMember.has(ref_of(known).kind) && is_symptom(added) &&
                          added.subject != known.subject;
    return is_brief ? JoinReason::kSharesCause : JoinReason::kIsExplained;
  }
  if (may_hide && is_symptom(added)) return JoinReason::kNone;
  if (joins_its_effect(ref_of(added), ref_of(known)) && explains_problem(added, known))
    return JoinReason::kExplains;
  const bool are_alike = shares_cause(added, known) || occur_together(added, known);
  return !may_hide && are_alike ? JoinReason::kSharesCause : JoinReason::kNone;
}

}  // namespace

JoinReason join_reason(const Problem& added, const Problem& known) {
  const auto one = ref_of(added);
  const auto other = ref_of(known);
  // A database passes the limit of an info alert on its way to being full.
  const bool both_fill = kinds::kFilling.has_both(one.kind, other.kind);
  const bool is_same = both_fill || (is_same_problem(one, other) && !would_hide(known, added));
  // A count of past events says nothing about the present.
  const bool fires = known.fires && !counts_past(other.kind);
  // A series of failures is known to be over only when the next one is overdue.
  const bool follows_series =
      (kinds::kFlapping | kinds::kCrashLoop).has(other.kind) && kinds::kFailures.has(one.kind) &&
      (known.until ? !shares_cause(added, known) : causes_differ(added, known));
  // A database that fills up again keeps the earlier alerts firing, and with them their incident.
  const bool overlap =
      fires && !follows_series && (!known.until || added.since <= known.until || both_fill);
  // An outage delays the resolution of a problem that had already ended, but only continues that
  // problem if it may have the same cause. An alarm never costs the quorum.
  const bool had_ended = !is_same && known.until && *known.until + kHiddenWithin < added.since &&
                         (is_alarm(other.kind) || causes_differ(added, known));
  if (overlap || (known.fires && known.is_hidden && !had_ended)) {
    if (is_same) return JoinReason::kSameProblem;
    if (are_one_outage(one.kind, other.kind) && !would_hide(known, added))
      return is_alarm(one.kind) || is_alarm(other.kind) ? JoinReason::kOtherOutage
                                                        : JoinReason::kSameOutage;
  }
  if (known.is_hidden) return JoinReason::kNone;
  if (overlap) return causal_reason(added, known);
  if (fires && is_still_slow(added, known)) return JoinReason::kSharesCause;
  const bool is_related = is_same || (one.subject == other.subject && may_return_as(one, other) &&
                                      (one.rule == other.rule || !would_hide(known, added)));
  return is_related && may_have_same_cause(added, known) ? JoinReason::kReturns : JoinReason::kNone;
}

bool are_one_outage(ProblemKind one, ProblemKind other) {
  constexpr auto kCostsQuorum = kinds::kLostMember | ProblemKind::kPartition;
  return kinds::kOutages.has_both(one, other) ||
         (one == ProblemKind::kNoQuorum && kCostsQuorum.has(other)) ||
         (other == ProblemKind::kNoQuorum && kCostsQuorum.has(one));
}

bool may_return_as(const ProblemRef& one, const ProblemRef& other) {
  return is_same_kind(one, other) || kinds::kFilling.has_both(one.kind, other.kind);
}

bool names_better(const Problem& added, const Problem& known) {
  if (added.rule == known.rule || would_hide(added, known)) return false;
  const auto one = ref_of(added);
  const auto other = ref_of(known);
  // The title must not say that one member flaps if all writes fail.
  if (one.kind == ProblemKind::kNoQuorum)
    return !stops_writes(known.rule) || (one.kind == other.kind && is_worse_kind(added, known));
  const auto* const rule = find_rule(known.rule);
  if (rule == nullptr || other.kind == ProblemKind::kNoQuorum) return false;
  // Of the ways in which a member is lost, the latest one is true.
  const bool is_mutual = can_produce(other, one) && !kinds::kLostMember.has(other.kind);
  return std::ranges::count(rule->relations.yields_to, added.rule) > 0 ||
         (joins_its_effect(one, other) && (!is_mutual || one.kind == ProblemKind::kPartition));
}

}  // namespace etcdmon::alert

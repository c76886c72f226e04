#include "alert/incident/situation.hpp"

#include <algorithm>
#include <initializer_list>

#include "alert/rule.hpp"

namespace etcdmon::alert {

using model::Impact;
using model::Severity;

namespace {

// Different rules measure one slowness differently, so another rule needs this multiple of its
// limit.
constexpr double kVerySlow = 10;
// Checks notice a cause this much later than its first effect.
constexpr std::chrono::seconds kNoticed{15};

bool is_one_of(Topic topic, std::initializer_list<Topic> topics) {
  return std::ranges::find(topics, topic) != topics.end();
}

// Its notification names all members that do not answer.
bool names_lost_members(const Fact& fact) {
  return is_one_of(fact.topic, {Topic::kNoQuorum, Topic::kMonitorIsolated}) ||
         fact.rule == "QuorumAtRisk";
}

bool is_about_one_member(const Fact& fact) {
  return is_one_of(fact.topic, {Topic::kLostMember, Topic::kCutOffMember});
}

// Late heartbeats, for example: requests may be slow, but the rule does not measure them.
bool is_early_sign(const Fact& fact) {
  if (fact.topic != Topic::kSymptom) return false;
  const auto& meaning = find_rule(fact.rule)->meaning;
  return meaning.problem == ProblemKind::kOther && meaning.level == Impact::kNone;
}

// How much of the effect a reader expects who knows the cause. A member that fails delays some
// requests to the others, but not most of their reads.
Impact expected_impact(const Fact& cause, const Fact& effect) {
  if (is_early_sign(cause) && !is_early_sign(effect)) return Impact::kNone;
  const auto* const rule = find_rule(effect.rule);
  const bool slows_most_reads = rule != nullptr && rule->meaning.problem == ProblemKind::kReadsSlow;
  const bool is_elsewhere = is_about_one_member(cause) && effect.subject != cause.subject;
  return slows_most_reads && is_elsewhere ? Impact::kNone : cause.impact;
}

// Whether the effect is no problem of its own beside the cause.
bool implies(const Fact& cause, const Fact& effect) {
  using enum Topic;
  if (is_same_problem(cause, effect)) return true;
  const bool concerns_all = is_one_of(cause.topic, {kNoQuorum, kNetwork, kMonitorIsolated});
  const bool concerns_member = is_about_one_member(cause);
  const bool is_same_member = effect.subject.empty() || effect.subject == cause.subject;
  switch (effect.topic) {
    case kSymptom:
      return concerns_all || concerns_member ||
             is_one_of(cause.topic, {kSymptom, kDisk, kFullDatabase, kCorruptAlarm, kMonitorSlow});
    case kSideEffect:
      return concerns_all || (is_same_member &&
                              (concerns_member || is_one_of(cause.topic, {kDisk, kDifferentData})));
    case kFewerMembers:
      return concerns_all || concerns_member;
    case kCutOffMember:
      return concerns_all || (is_same_member && concerns_member);
    case kLostMember:
      return names_lost_members(cause) && cause.sent_at && effect.since <= *cause.sent_at &&
             !find_rule(effect.rule)->recurs;
    case kDifferentData:
      return cause.topic == kCorruptAlarm;
    case kLittleSpace:
      return cause.topic == kFullDatabase;
    case kGrowth:
      return is_one_of(cause.topic, {kFullDatabase, kLittleSpace});
    default:
      return false;
  }
}

// A member that flaps, restarts or rejects new connections still serves some requests, so a reader
// does not expect it to stay down. The exception is a notification about this very absence, such as
// a crash loop in which no start succeeds.
bool is_worse_than_told(const Fact& fact, const Fact& told) {
  if (fact.topic != Topic::kLostMember || !is_same_problem(fact, told)) return false;
  if (!find_rule(fact.rule)->absence || find_rule(told.rule)->absence) return false;
  return !told.is_current || (told.sent_at && fact.since > *told.sent_at);
}

bool counts_past(const Fact& fact) {
  const auto* const rule = find_rule(fact.rule);
  return rule != nullptr && rule->counts_past;
}

// Requests that fail are another problem than requests that are slow.
bool fails_requests(const Fact& symptom) {
  return find_rule(symptom.rule)->meaning.level > Impact::kSlow;
}

bool is_outage(const Fact& fact) {
  return is_one_of(fact.topic, {Topic::kNoQuorum, Topic::kFullDatabase, Topic::kCorruptAlarm});
}

}  // namespace

Fact fact_of(std::string_view rule, std::string_view subject) {
  const auto* const known = find_rule(rule);
  if (known == nullptr) return {.rule = rule, .subject = subject};
  return {.topic = known->topic,
          .rule = rule,
          .subject = known->scope == Scope::kCluster ? std::string_view() : subject};
}

Fact fact_of(const model::NotifiedAlert& alert) {
  using enum Topic;
  auto fact = fact_of(alert.rule, alert.subject);
  fact.impact = alert.impact;
  fact.severity = alert.severity;
  fact.since = alert.starts_at;
  // Info alerts also fire on healthy clusters.
  if (alert.severity > Severity::kInfo && is_one_of(fact.topic, {kDisk, kSymptom, kMonitorSlow})) {
    fact.impact = std::max(fact.impact, Impact::kSlow);
    if (find_rule(alert.rule)->unit == Unit::kSeconds && alert.value && alert.threshold &&
        *alert.threshold > 0)
      fact.slowness = *alert.value / *alert.threshold;
  }
  return fact;
}

bool is_same_problem(const Fact& one, const Fact& other) {
  using enum Topic;
  const bool differs_by_rule = is_one_of(one.topic, {kOwn, kGrowth, kSideEffect, kSymptom});
  return one.topic == other.topic && one.subject == other.subject &&
         (!differs_by_rule || one.rule == other.rule);
}

bool is_consequence(const Fact& fact) {
  using enum Topic;
  return is_one_of(fact.topic, {kSymptom, kSideEffect, kFewerMembers, kCutOffMember});
}

std::optional<Reason> reason_to_send(const Fact& fact, const Situation& known) {
  bool is_expected = false;
  double by_same_rule = 0;
  Fact worst;  // of the known facts that imply it
  for (const auto& cause : known) {
    // A consequence is critical news only for a cluster that is not known to be critical.
    // A partition is critical only because of the outage that it causes.
    if (is_consequence(fact) || (fact.topic == Topic::kNetwork && cause.topic == Topic::kNoQuorum))
      worst.severity = std::max(worst.severity, cause.severity);
    if (!implies(cause, fact) || is_worse_than_told(fact, cause)) continue;
    is_expected = true;
    worst.impact = std::max(worst.impact, expected_impact(cause, fact));
    worst.severity = std::max(worst.severity, cause.severity);
    worst.slowness = std::max(worst.slowness, cause.slowness);
    if (cause.rule == fact.rule) by_same_rule = std::max(by_same_rule, cause.slowness);
  }
  if (!is_expected)
    return fact.topic == Topic::kLostMember ? Reason::kMemberLost : Reason::kNewProblem;
  if (fact.impact > worst.impact) return Reason::kImpactRises;
  if (fact.severity > worst.severity) return Reason::kSeverityRises;
  const double news_from = by_same_rule > 0 ? kSlowdownAsNews * by_same_rule
                                            : std::max(kVerySlow, kSlowdownAsNews * worst.slowness);
  if (fact.slowness >= news_from && worst.impact <= Impact::kSlow) return Reason::kMuchSlower;
  return revises(fact, known) ? std::optional(Reason::kAnswerChanged) : std::nullopt;
}

bool revises(const Fact& fact, const Situation& known) {
  if (fact.basis == nullptr || fact.basis->text.empty() || fact.basis->is_tentative) return false;
  if (counts_past(fact)) return false;
  const auto agrees = [&fact](const std::string& sent) { return fact.basis->agrees_with(sent); };
  // A diagnosis that keeps alternating between answers is sent twice for each.
  const auto has_it = [&agrees, &fact](const Fact& told) {
    // The notification of a member's disk has named the cause of its symptoms.
    if (told.topic == Topic::kDisk && fact.topic == Topic::kSymptom && told.subject == fact.subject)
      return true;
    const auto& sent = told.sent_bases;
    return (!sent.empty() && agrees(sent.back())) || std::ranges::count_if(sent, agrees) > 1;
  };
  // The next step of a worse problem comes first.
  const auto has_another = [&fact](const Fact& told) {
    return !told.sent_bases.empty() && !counts_past(told) && implies(told, fact) &&
           told.impact <= fact.impact;
  };
  return std::ranges::any_of(known, has_another) && std::ranges::none_of(known, has_it);
}

bool accounts_for(const Fact& cause, const Fact& effect) {
  return implies(cause, effect) && expected_impact(cause, effect) >= effect.impact &&
         (cause.severity > Severity::kInfo || effect.severity == Severity::kInfo);
}

bool is_over(const Fact& ended, const Situation& present) {
  return std::ranges::none_of(present, [&ended](const Fact& fact) {
    // A member that no longer hangs because it is down has not returned.
    const bool is_lost = fact.topic == Topic::kLostMember && is_same_problem(fact, ended);
    return is_lost || accounts_for(fact, ended);
  });
}

bool fades_after(const Fact& cause, const Fact& effect) {
  // A problem that began earlier has another cause, but an outage spoils its measurement too.
  const bool follows = effect.since >= cause.since - kNoticed || is_outage(cause);
  const bool may_fade = follows && (is_consequence(effect) || effect.topic == Topic::kGrowth);
  const bool are_alike =
      cause.topic == effect.topic && is_early_sign(cause) == is_early_sign(effect);
  return may_fade && !are_alike && accounts_for(cause, effect);
}

std::optional<Fact> what_still_holds(Fact fact, model::Evidence evidence) {
  fact.is_current = evidence == model::Evidence::kFound;
  if (evidence != model::Evidence::kHidden) return fact;
  if (is_one_of(fact.topic, {Topic::kDisk, Topic::kSymptom})) return std::nullopt;
  // A cut link still accounts for the lost redundancy, but not for slow or failed requests.
  if (fact.topic == Topic::kNetwork) fact.impact = Impact::kNone;
  return fact;
}

int filling_stage(const Fact& fact) {
  switch (fact.topic) {
    case Topic::kGrowth:
      return 1;
    case Topic::kLittleSpace:
      return 2;
    case Topic::kFullDatabase:
      return 3;
    default:
      return 0;
  }
}

bool is_same_kind(const Fact& one, const Fact& other) {
  if (is_one_of(one.topic, {Topic::kOwn, Topic::kSideEffect})) return one.rule == other.rule;
  if (one.topic == Topic::kSymptom && other.topic == Topic::kSymptom)
    return fails_requests(one) == fails_requests(other);
  return one.topic == other.topic || (filling_stage(one) > 0 && filling_stage(other) > 0);
}

bool belongs_to(const Fact& added, const Fact& firing) {
  const auto is_part_of = [](const Fact& outage, const Fact& other) {
    const bool costs_quorum = is_one_of(other.topic, {Topic::kNetwork, Topic::kLostMember});
    return is_outage(outage) &&
           (is_outage(other) || (outage.topic == Topic::kNoQuorum && costs_quorum));
  };
  if (is_part_of(added, firing) || is_part_of(firing, added)) return true;
  return (filling_stage(added) > 0 && filling_stage(firing) > 0) || is_same_problem(added, firing);
}

}  // namespace etcdmon::alert

#include "alert/routing/notified_problem.hpp"

#include <algorithm>
#include <tuple>

#include "alert/headline/ranking.hpp"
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

// How much of the effect a reader expects who knows the cause. A member that fails delays some
// requests to the others, but not most of their reads.
Impact expected_impact(const NotifiedProblem& cause, const NotifiedProblem& effect) {
  using enum ProblemKind;
  if (cause.kind == kEarlySign && effect.kind != kEarlySign) return Impact::kNone;
  const bool slows_most_reads = kind_of(effect.rule, {}) == HeadlineKind::kReadsSlow;
  const bool is_elsewhere =
      (kinds::kLostMember | kCutOffMember).has(cause.kind) && effect.subject != cause.subject;
  return slows_most_reads && is_elsewhere ? Impact::kNone : cause.impact;
}

// The message about an outage, or about the last spare member, names all members that are missing.
bool has_named(const NotifiedProblem& told, const NotifiedProblem& lost) {
  const bool names_members = (kinds::kNoQuorum | kinds::kMonitorIsolated).has(told.kind) ||
                             kind_of(told.rule, {}) == HeadlineKind::kOneMoreFailure;
  return names_members && told.sent_at && lost.since <= *told.sent_at &&
         !find_rule(lost.rule)->recurs();
}

// Whether a reader who knows `told` needs no message about `problem`, apart from its impact. An
// outage, a lost member or a slow disk needs one even if its cause is known. Both alerts fire now,
// so the times of the table do not matter.
bool is_covered(const NotifiedProblem& problem, const NotifiedProblem& told) {
  using enum ProblemKind;
  if (is_same_problem(told, problem)) return true;
  if (kinds::kLostMember.has(problem.kind)) return has_named(told, problem);
  // To a reader, all symptoms are one disturbance, until it has ended and the next one begins.
  if (kinds::kSymptoms.has_both(told.kind, problem.kind))
    return told.is_current || told.incident == problem.incident;
  constexpr auto kExpected = kinds::kConsequences | kinds::kGrowing | kLittleSpace | kDifferentData;
  return kExpected.has(problem.kind) && can_produce(told, problem);
}

// A member that flaps, restarts or rejects new connections still serves some requests, so a reader
// does not expect it to stay down. The exception is a notification about this very absence, such as
// a crash loop in which no start succeeds.
bool is_worse_than_told(const NotifiedProblem& problem, const NotifiedProblem& told) {
  if (!kinds::kLostMember.has(problem.kind) || !is_same_problem(problem, told)) return false;
  if (!find_rule(problem.rule)->absence || find_rule(told.rule)->absence) return false;
  return !told.is_current || (told.sent_at && problem.since > *told.sent_at);
}

}  // namespace

NotifiedProblem notified_problem_of(const model::NotifiedAlert& alert) {
  NotifiedProblem problem{ref_of(alert.rule, alert.subject, alert.starts_at), alert.impact,
                          alert.severity};
  problem.incident = alert.incident;
  constexpr auto kMeansSlowness = kinds::kSymptoms | kinds::kSlowDisk | kinds::kMonitorSlow;
  // Info alerts also fire on healthy clusters.
  if (!kMeansSlowness.has(problem.kind) || alert.severity == Severity::kInfo) return problem;
  problem.impact = std::max(problem.impact, Impact::kSlow);
  if (find_rule(alert.rule)->unit == Unit::kSeconds && alert.value && alert.threshold > 0.0)
    problem.slowness = *alert.value / *alert.threshold;
  return problem;
}

std::optional<Reason> reason_to_send(const NotifiedProblem& problem,
                                     const NotifiedProblems& known) {
  bool is_expected = false;
  double by_same_rule = 0;
  NotifiedProblem worst;  // of the known problems that cover it
  for (const auto& told : known) {
    // A consequence is critical news only for a cluster that is not known to be critical.
    // A partition is critical only because of the outage that it causes.
    if (is_consequence(problem) ||
        (problem.kind == ProblemKind::kPartition && told.kind == ProblemKind::kNoQuorum))
      worst.severity = std::max(worst.severity, told.severity);
    if (!is_covered(problem, told) || is_worse_than_told(problem, told)) continue;
    is_expected = true;
    worst.impact = std::max(worst.impact, expected_impact(told, problem));
    worst.severity = std::max(worst.severity, told.severity);
    worst.slowness = std::max(worst.slowness, told.slowness);
    if (told.rule == problem.rule) by_same_rule = std::max(by_same_rule, told.slowness);
  }
  if (!is_expected)
    return kinds::kLostMember.has(problem.kind) ? Reason::kMemberLost : Reason::kNewProblem;
  if (problem.impact > worst.impact) return Reason::kImpactRises;
  if (problem.severity > worst.severity) return Reason::kSeverityRises;
  const double news_from = by_same_rule > 0 ? kSlowdownAsNews * by_same_rule
                                            : std::max(kVerySlow, kSlowdownAsNews * worst.slowness);
  if (problem.slowness >= news_from && worst.impact <= Impact::kSlow) return Reason::kMuchSlower;
  return revises(problem, known) ? std::optional(Reason::kAnswerChanged) : std::nullopt;
}

bool revises(const NotifiedProblem& problem, const NotifiedProblems& known) {
  const auto* const basis = problem.basis;
  if (basis == nullptr || basis->text.empty() || counts_past(problem.kind)) return false;
  const auto agrees = [basis](const std::string& sent) { return basis->agrees_with(sent); };
  // A diagnosis that keeps alternating between answers is sent twice for each.
  const auto has_it = [&agrees, &problem](const NotifiedProblem& told) {
    // The notification of a member's disk has named the cause of its symptoms.
    if (told.kind == ProblemKind::kSlowDisk && kinds::kSymptoms.has(problem.kind) &&
        told.subject == problem.subject)
      return true;
    const auto& sent = told.sent_bases;
    return (!sent.empty() && agrees(sent.back())) || std::ranges::count_if(sent, agrees) > 1;
  };
  // The next step of a worse problem comes first.
  const auto has_another = [&problem](const NotifiedProblem& told) {
    // A guess revises nothing, unless the answer was about an earlier fault.
    if (problem.basis->is_tentative && (told.rule != problem.rule || told.sent_at >= problem.since))
      return false;
    return !told.sent_bases.empty() && !counts_past(told.kind) && is_covered(problem, told) &&
           told.impact <= problem.impact;
  };
  return std::ranges::any_of(known, has_another) && std::ranges::none_of(known, has_it);
}

bool accounts_for(const NotifiedProblem& cause, const NotifiedProblem& effect) {
  return is_covered(effect, cause) && expected_impact(cause, effect) >= effect.impact &&
         (cause.severity > Severity::kInfo || effect.severity == Severity::kInfo);
}

bool is_over(const NotifiedProblem& ended, const NotifiedProblems& present) {
  return std::ranges::none_of(present, [&ended](const NotifiedProblem& problem) {
    // A member that no longer hangs because it is down has not returned.
    const bool is_lost = kinds::kLostMember.has(problem.kind) && is_same_problem(problem, ended);
    return is_lost || accounts_for(problem, ended);
  });
}

bool fades_after(const NotifiedProblem& cause, const NotifiedProblem& effect) {
  // A problem that began earlier has another cause, but an outage spoils its measurement too.
  const bool follows = effect.since >= cause.since - kNoticed || kinds::kOutages.has(cause.kind);
  const bool may_fade = follows && (kinds::kConsequences | kinds::kGrowing).has(effect.kind);
  const bool are_alike =
      kinds::kSymptoms.has_both(cause.kind, effect.kind)
          ? (cause.kind == ProblemKind::kEarlySign) == (effect.kind == ProblemKind::kEarlySign)
          : cause.kind == effect.kind;
  return may_fade && !are_alike && accounts_for(cause, effect);
}

std::optional<NotifiedProblem> what_still_holds(NotifiedProblem problem, model::Evidence evidence) {
  problem.is_current = evidence == model::Evidence::kFound;
  if (evidence != model::Evidence::kHidden) return problem;
  if ((kinds::kSymptoms | ProblemKind::kSlowDisk).has(problem.kind)) return std::nullopt;
  // A cut link still accounts for the lost redundancy, but not for slow or failed requests.
  if (problem.kind == ProblemKind::kPartition) problem.impact = Impact::kNone;
  return problem;
}

void sort_like_headline(std::vector<const model::NotifiedAlert*>& alerts) {
  if (alerts.size() < 2) return;
  NotifiedProblems
      causes;  // the thousands of alerts that a user's rule may have are not among them
  for (const auto* alert : alerts) {
    if (const auto one = notified_problem_of(*alert); one.kind != ProblemKind::kOther)
      causes.push_back(one);
  }
  std::vector<std::pair<std::tuple<bool, bool, Rank>, const model::NotifiedAlert*>> placed;
  for (const auto* alert : alerts) {
    const auto own = notified_problem_of(*alert);
    const bool is_effect = std::ranges::any_of(causes, [&own](const NotifiedProblem& other) {
      // A lost member is always news, but the trouble that explains it comes first.
      if (kinds::kLostMember.has(own.kind) && !is_same_kind(own, other))
        return can_produce(other, own) && other.impact >= own.impact &&
               other.kind != kinds::kSuspectedPartition;
      return accounts_for(other, own) && !accounts_for(own, other);
    });
    // An alert that has ended is no worse than another for having been more severe.
    const auto severity = alert->resolved ? Severity::kWarning : alert->severity;
    const auto rank = rank_of(problem_of(alert->rule, alert->subject, severity, own.since));
    placed.emplace_back(std::tuple(alert->severity == Severity::kInfo, is_effect, rank), alert);
  }
  std::ranges::stable_sort(placed, {}, [](const auto& one) { return one.first; });
  std::ranges::transform(placed, alerts.begin(), [](const auto& one) { return one.second; });
}

}  // namespace etcdmon::alert

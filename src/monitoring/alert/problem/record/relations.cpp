#include "alert/problem/record/relations.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "alert/problem/problem.hpp"
#include "alert/problem/record/fading.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

namespace {

using model::Impact;
using enum ProblemKind;

// Checks notice a cause this much later than its first effect.
constexpr std::chrono::seconds kNoticed{15};
// What begins later than this after the end of a cause is not left over from it.
constexpr std::chrono::seconds kNextScrape{15};

struct Party : ProblemRef {
  ProblemRecord* record = nullptr;
  Report* report = nullptr;

  Impact impact() const { return report->stage.impact; }
};

// The most that a reader expects of the effect who knows the cause. A member that fails delays some
// requests to the others, but not most of their reads.
Impact most_expected(const Party& cause, const Party& effect) {
  if (cause.kind == kEarlySign && effect.kind != kEarlySign) return Impact::kNone;
  const bool slows_most_reads = kind_of(effect.rule, {}) == HeadlineKind::kReadsSlow;
  const bool is_elsewhere =
      (kinds::kLostMember | kCutOffMember).has(cause.kind) && effect.subject != cause.subject;
  return slows_most_reads && is_elsewhere ? Impact::kNone : Impact::kWrongData;
}

// An outage, a lost member or a slow disk needs a message even if its cause is known.
bool is_expected(const Party& cause, const Party& effect) {
  if (cause.record == effect.record) return true;
  if (kinds::kSymptoms.has_both(cause.kind, effect.kind)) return true;
  constexpr auto kExpected = kinds::kConsequences | kinds::kGrowing | kLittleSpace | kDifferentData;
  return kExpected.has(effect.kind) && can_produce(cause, effect);
}

bool accounts_for(const Party& cause, const Party& effect) {
  constexpr auto kInfo = model::Severity::kInfo;
  return is_expected(cause, effect) &&
         std::min(cause.impact(), most_expected(cause, effect)) >= effect.impact() &&
         (cause.report->stage.severity > kInfo || effect.report->stage.severity == kInfo);
}

std::optional<Impact> explained_impact(const Party& cause, const Party& effect) {
  if (cause.record == effect.record || !is_expected(cause, effect)) return std::nullopt;
  const auto phase = cause.report->phase;
  if (phase == Phase::kUnconfirmed) return std::nullopt;
  if (phase == Phase::kHidden) {
    // The slow disk of a member that is down accounts for nothing, and its failed requests only for
    // the others that fired beside them. A cut link still accounts for the lost redundancy, but not
    // for slow or failed requests.
    const bool has_overlapped = kinds::kSymptoms.has_both(cause.kind, effect.kind) &&
                                effect.report->severity_since < cause.report->alert->cleared_at;
    if (cause.report->has_break() && !has_overlapped) return std::nullopt;
    if (cause.kind == kPartition) return Impact::kNone;
  }
  // To a reader, all symptoms are one disturbance, until it has ended and the next one begins.
  if (kinds::kSymptoms.has_both(cause.kind, effect.kind) && phase != Phase::kPresent &&
      cause.report->incident.key != effect.report->incident.key)
    return std::nullopt;
  return most_expected(cause, effect);
}

// The message about an outage, or about the last spare member, names all members that are missing.
bool names_member(const Party& cause, const Party& lost) {
  return kinds::kLostMember.has(lost.kind) && !find_rule(lost.rule)->recurs() &&
         cause.report->phase != Phase::kUnconfirmed &&
         ((kNoQuorum | kMonitorIsolated).has(cause.kind) ||
          kind_of(cause.rule, {}) == HeadlineKind::kOneMoreFailure);
}

bool comes_first(const Party& cause, const Party& effect) {
  // A lost member is always news, but the trouble that explains it comes first.
  if (kinds::kLostMember.has(effect.kind) && !is_same_kind(cause, effect))
    return can_produce(cause, effect) && cause.impact() >= effect.impact() &&
           cause.kind != kSuspectedPartition;
  return accounts_for(cause, effect) && !accounts_for(effect, cause);
}

Relation relation_of(const Party& cause, const Party& effect) {
  // A member that no longer hangs because it is down has not returned.
  const bool is_same_member = cause.record == effect.record && kinds::kLostMember.has(cause.kind);
  return {.key = {},
          .alert_id = {},
          .explains = explained_impact(cause, effect),
          .names = names_member(cause, effect),
          .includes = is_same_member || accounts_for(cause, effect),
          .comes_first = comes_first(cause, effect),
          .gives_severity = effect.kind == kPartition && cause.kind == kNoQuorum,
          .gives_answer = cause.kind == kSlowDisk && kinds::kSymptoms.has(effect.kind) &&
                          cause.subject == effect.subject && cause.report->phase != Phase::kHidden,
          .can_bring_back = (kCrashLoop | kFlapping | kSlowDisk).has(cause.kind) &&
                            cause.report->incident.key == effect.report->incident.key &&
                            !is_same_kind(cause, effect) && can_produce(cause, effect),
          .is_its_outage = kinds::kOutages.has(cause.kind) && cause.record != effect.record &&
                           cause.report->fires() && can_produce(effect, cause)};
}

// Whether the effect may outlast the cause by itself, since its measurement covers some time.
bool fades_after(const Party& cause, const Party& effect) {
  // A problem that began earlier has another cause, but an outage spoils its measurement too.
  const bool follows = effect.since >= cause.since - kNoticed || kinds::kOutages.has(cause.kind);
  // Elections are events, and one that follows the cause is no remainder of it.
  const bool may_fade = follows && effect.kind != kElections &&
                        (kinds::kConsequences | kinds::kGrowing).has(effect.kind);
  const bool are_alike = kinds::kSymptoms.has_both(cause.kind, effect.kind)
                             ? (cause.kind == kEarlySign) == (effect.kind == kEarlySign)
                             : cause.kind == effect.kind;
  return may_fade && !are_alike && accounts_for(cause, effect);
}

void relate_to_others(const Party& effect, const std::vector<Party>& all, WallTime now) {
  std::vector<Relation> relations;
  std::optional<WallTime> fades_until;
  bool is_cause_ending = false;
  bool is_sustained = false;
  for (const auto& cause : all) {
    if (&cause == &effect) continue;
    if (auto relation = relation_of(cause, effect); relation != Relation{}) {
      relation.key = cause.record->key;
      relation.alert_id = cause.report->alert->id;
      relations.push_back(std::move(relation));
    }
    if (!effect.report->fires() || !fades_after(cause, effect)) continue;
    const auto phase = cause.report->phase;
    is_cause_ending = is_cause_ending || phase == Phase::kEnding;
    is_sustained = is_sustained || (phase == Phase::kPresent && effect.kind == kFewerMembers);
    const auto& alert = *cause.report->alert;
    // The alert of a slow disk resolves minutes after its problem has ended. A member that kept
    // failing has worked for minutes when its alert resolves, so nothing is left of its failures.
    const auto& end = find_rule(cause.rule)->recurs()
                          ? std::min(alert.cleared_at, alert.resolved_at)
                          : alert.resolved_at;
    if (end && *end + kFades > now && effect.since <= *end + kNextScrape &&
        effect.since <= alert.cleared_at.value_or(*end) + kFades)
      fades_until = std::max<WallTime>(fades_until.value_or(now), *end + kFades);
  }
  if (is_sustained) fades_until.reset();
  auto& report = *effect.report;
  report.relations = std::move(relations);
  report.fades_until = fades_until;
  report.is_cause_ending = is_cause_ending;
}

}  // namespace

void relate(std::span<ProblemRecord* const> records, WallTime now) {
  std::vector<Party> all;
  for (auto* const record : records) {
    for (auto& report : record->reports) {
      const auto& alert = *report.alert;
      all.push_back({ref_of(alert.rule, alert.subject, alert.pending_since), record, &report});
    }
  }
  for (const auto& effect : all) relate_to_others(effect, all, now);
}

}  // namespace etcdmon::alert

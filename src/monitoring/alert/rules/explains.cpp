#include "alert/rules/explains.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <tuple>

#include "alert/rules/problem_key.hpp"
#include "alert/rules/rule.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

namespace {

/// The kinds of problem that something can produce, by place and time.
struct Products {
  ProblemKinds on_its_members{};  ///< or on the cluster as a whole
  ProblemKinds anywhere{};
  /// Anywhere, but only as it begins. The cluster then works without the member.
  ProblemKinds at_first{};
};

namespace table {

using namespace kinds;
using enum ProblemKind;
namespace culprits = model::culprits;

/// A row applies to problems, to a diagnosed cause, or to both if they are the same thing. A
/// problem produces what all of its rows list, and a cause what its first row lists.
struct Row {
  ProblemKinds problems{};
  CauseKind cause = CauseKind::kUnknown;
  std::string_view culprit{};  ///< with which the culprit of the cause begins
  Products products{};
};

constexpr auto kRequests = kFailingRequests | kSlowRequests | kEarlySign;
constexpr auto kStandstill = kSymptoms | kNoQuorum | kExpiredLeases;
constexpr auto kStalls = kFlapping | kLockedDatabase | kCutOffMember;
constexpr auto kNotServing = kMemberHung | kStalls | kFewerMembers | kSideEffects;
constexpr auto kUnreachable = kMemberDown | kMemberUnstarted | kNotServing;
constexpr auto kGone = kUnreachable | kCrashLoop;
constexpr auto kOverwhelmed = kMemberHung | kStalls | kSlowWatchers;
constexpr auto kConnections = kRejectedConnections | kManyConnections;
constexpr auto kSpace = kFullDatabase | kLittleSpace;
constexpr auto kMonitorInTrouble = kMonitorIsolated | kMonitorSlow;
constexpr Products kOfTraffic{kOverwhelmed, kSymptoms | kSlowDisk};

// clang-format off
constexpr auto kRows = std::to_array<Row>({
    // problems  cause  culprit  {on its members, anywhere, at first}
    {{}, CauseKind::kDisk, culprits::kStall, {kNotServing | kSlowDisk | kSlowWatchers,
                                              kStandstill | kPartition | kCutOffMember | kSideEffects}},
    {kSlowDisk, CauseKind::kDisk, {}, {kSlowDisk | kStalls | kSlowWatchers, kSymptoms}},
    {{}, CauseKind::kCpu, {}, {kOverwhelmed | kSlowDisk, kStandstill}},
    {kMonitorInTrouble, CauseKind::kNetwork, culprits::kMonitorLink,
     {kMemberDown | kMemberHung | kFlapping | kFewerMembers | kSlowRequests | kEarlySign}},
    {kPartition, CauseKind::kNetwork, culprits::kCut,
     {kUnreachable | kSymptoms, kNoQuorum | kPartition, kStandstill}},
    {kLostMember, CauseKind::kMemberDown, {}, {kGone, {}, kStandstill}},
    {{}, CauseKind::kDiskFull, {}, {kGone, {}, kStandstill}},
    {{}, CauseKind::kMemory, {}, {kGone | kRequests, {}, kStandstill}},
    {{}, CauseKind::kSnapshot, {}, {kGone | kRequests}},
    {{}, CauseKind::kCertificate, {}, {kExpiredCertificate | kGone | kConnections}},
    {{}, CauseKind::kDefragmentation, {},
     {kLockedDatabase | kCutOffMember | kSlowDisk | kSlowWatchers, kSymptoms}},
    {{}, CauseKind::kCompaction, {}, {{}, kSymptoms | kSlowDisk}},
    {{}, CauseKind::kLoad, culprits::kConnections, {kConnections | kCutOffMember}},
    {{}, CauseKind::kWatcher, {}, {kSlowWatchers}},
    {{}, CauseKind::kDatabase, {}, {{}, kSpace | kGrowth}},
    {{}, CauseKind::kQuota, {}, {{}, kSpace}},
    {kElections, CauseKind::kLeader, {}, {{}, kSymptoms}},
    // Earlier releases have recorded these causes.
    {{}, CauseKind::kNetwork, {}, {kCutOffMember | kSlowWatchers, kSymptoms}},
    {{}, CauseKind::kLargeReads, {}, {kOverwhelmed | kSlowDisk, kSymptoms}},
    {{}, CauseKind::kLoad, {}, kOfTraffic},
    {{}, CauseKind::kBackup, {}, kOfTraffic},
    {{}, CauseKind::kBenchmark, {}, kOfTraffic},

    {kNoQuorum | kMonitorInTrouble, {}, {}, {{}, kConsequences | kExpiredLeases}},
    {kPartition, {}, {}, {{}, kTwoLeaders}},
    {kSuspectedPartition, {}, {},
     {{}, kPartition | kMemberDown | kCutOffMember | kFewerMembers | kSymptoms}},
    {kTwoLeaders, {}, {}, {{}, kDisputedLeader | kCutOffMember}},
    {kMemberHung, {}, {}, {kRequests}},
    {kCrashLoop | kFlapping | kLockedDatabase, {}, {}, {{}, kSymptoms}},
    {kCutOffMember, {}, {}, {kSideEffects, kSymptoms | kFewerMembers}},
    {kRemovedMembers, {}, {}, {{}, kFewerMembers}},
    {kSlowDisk | kDifferentData, {}, {}, {kSideEffects}},
    {kEarlySign, {}, {}, {{}, kSlowRequests | kFailingRequests}},
    {kSlowRequests, {}, {}, {kLag, kSlowRequests | kFailingRequests | kSlowWatchers}},
    {kLostMember | kCutOffMember | kPartition | kSlowDisk | kSlowRequests | kEarlySign | kElections,
     {}, {}, {{}, kTrends}},
    {kFullDatabase, {}, {}, {{}, kSymptoms | kLittleSpace | kGrowing | kAnyAlarm | kProposedRepair}},
    {kLittleSpace, {}, {}, {{}, kGrowing}},
    {kCorruptAlarm, {}, {}, {{}, kSymptoms | kDifferentData | kAnyAlarm}},
    {kExpiredCertificate, {}, {}, {{}, kExpiringCertificate | kUnusableEndpoint}},
    {kTwoClusters, {}, {}, {{}, kMemberMismatch | kUnusableEndpoint | kCutOffMember}},
    {kMissingPermissions, {}, {}, {{}, kMissingMetrics | kCutOffMember | kRuleWithoutData}},
    {kMissingMetrics, {}, {}, {{}, kRuleWithoutData}},
});
// clang-format on

// Their rules read the values of a minute or more, so they may begin after a short cause has ended.
constexpr auto kMeasuredLate = kSymptoms | kExpiredLeases | kSlowDisk | kSlowWatchers | kGrowth;

}  // namespace table

// The delays of the table. A problem that rules do not measure late begins only as long after the
// end of its cause as the judgement needs.
constexpr std::chrono::seconds kJudgedWithin{5};
// A measured problem is dated by the start of its interval.
constexpr std::chrono::seconds kScrapedWithin{15};
// A diagnosis needs a minute of values, so a cause may be found this long after its problem began.
constexpr std::chrono::seconds kDiagnosedWithin{90};
// A cause is still found for this long after its repair, while its values fade.
constexpr std::chrono::seconds kFoundAfterRepair{45};

Products products_of(const model::CauseKey& cause) {
  const auto* const row = std::ranges::find_if(table::kRows, [&cause](const table::Row& each) {
    return each.cause == cause.kind && cause.culprit.starts_with(each.culprit);
  });
  return row == table::kRows.end() || cause.kind == CauseKind::kUnknown ? Products{}
                                                                        : row->products;
}

Products products_of(ProblemKind kind) {
  Products all;
  for (const auto& [problems, cause, culprit, own] : table::kRows) {
    if (problems.has(kind))
      all = {all.on_its_members | own.on_its_members, all.anywhere | own.anywhere,
             all.at_first | own.at_first};
  }
  return all;
}

// The subject of a certificate begins with its member: "m1 client url".
bool is_on_members(const model::CauseKey& cause, std::string_view subject) {
  if (subject.empty() || cause.members.empty()) return true;
  const auto name = printable_line(subject);
  return std::ranges::any_of(cause.members, [&name](const std::string& member) {
    return name == member || name.starts_with(member + ' ');
  });
}

/// What the table says about one cause and one problem.
struct Fit {
  Fit(const Products& products, bool on_its_members, ProblemKind effect)
      : is_on_members(on_its_members),
        sustains(products.anywhere.has(effect) ||
                 (on_its_members && products.on_its_members.has(effect))),
        can_produce(sustains || products.at_first.has(effect)) {}

  bool is_on_members;
  bool sustains;
  bool can_produce;
};

Fit fit_of(const model::CauseKey& cause, ProblemKind effect, std::string_view subject) {
  return {products_of(cause), is_on_members(cause, subject), effect};
}

Fit fit_of(const ProblemRef& cause, const ProblemRef& effect) {
  return {products_of(cause.kind),
          cause.subject.empty() || effect.subject.empty() || cause.subject == effect.subject,
          effect.kind};
}

// `lead`: how long before the cause the problem may have begun; nullopt: at any time.
bool times_fit(const Fit& fit, WallTime since, std::optional<WallTime> until,
               const ProblemRef& effect, std::optional<Duration> lead) {
  const bool is_late = table::kMeasuredLate.has(effect.kind);
  const auto delay = is_late ? kMeasuredWithin : kJudgedWithin;
  const auto effect_ends = effect.until.value_or(WallTime::max());
  if (!fit.can_produce || effect_ends < since || (until && effect.since > *until + delay))
    return false;
  // What begins on another member only as the cause ends, and then outlasts it, is the next fault.
  if (until && !fit.is_on_members && effect.since > since + delay &&
      effect.since > *until - kFoundAfterRepair && effect_ends > *until + kFoundAfterRepair)
    return false;
  if (fit.sustains) return !lead || since <= effect.since + *lead;
  return since <= effect.since + (is_late ? kScrapedWithin : kJudgedWithin) &&
         effect.since <= since + delay;
}

ProblemKind family_of(ProblemKind kind) {
  if (kinds::kLostMember.has(kind)) return ProblemKind::kMemberDown;
  return kinds::kCertificates.has(kind) ? ProblemKind::kExpiringCertificate : kind;
}

// The fields of its ProblemKey.
std::tuple<ProblemKind, std::string_view, std::string_view> identity_of(const ProblemRef& problem) {
  // Each rule of these kinds measures something else.
  constexpr auto kByRule =
      table::kRequests | kinds::kGrowing | ProblemKind::kMemberMismatch | ProblemKind::kOther;
  return {family_of(problem.kind), kByRule.has(problem.kind) ? problem.rule : std::string_view(),
          problem.subject};
}

}  // namespace

ProblemRef ref_of(std::string_view rule, std::string_view subject, WallTime since,
                  std::optional<WallTime> until, std::string_view alert) {
  const auto* const known = find_rule(rule);
  if (known != nullptr && known->scope == Scope::kCluster) subject = {};
  const auto kind = known == nullptr ? ProblemKind::kOther : known->problem;
  return {kind, rule, subject, since, until, alert};
}

bool is_same_kind(const ProblemRef& one, const ProblemRef& other) {
  return family_of(one.kind) == family_of(other.kind) &&
         (one.kind != ProblemKind::kOther || one.rule == other.rule);
}

bool is_same_problem(const ProblemRef& one, const ProblemRef& other) {
  return identity_of(one) == identity_of(other);
}

ProblemKey key_of(std::string_view rule, std::string_view subject) {
  const auto [family, own_rule, own_subject] = identity_of(ref_of(rule, subject));
  return {family, std::string(own_rule), std::string(own_subject)};
}

bool is_same_cause(const model::CauseKey& one, const model::CauseKey& other) {
  return one.agrees_with(other) && one.members == other.members;
}

bool is_healing(const model::CauseKey& known, const model::CauseKey& found) {
  return known.kind == CauseKind::kNetwork && known.members.size() == 1 &&
         found.members.size() == 2 && known.agrees_with(found);
}

bool explains(const ProblemRef& cause, const ProblemRef& effect) {
  // Symptoms have so many causes that one which began earlier must have another. Any other problem
  // may be an earlier stage of its cause: a database is nearly full before it is full.
  // A member, too, may be slow long before a rule finds its slow disk or its late heartbeats.
  const bool is_first_sign = effect.kind == ProblemKind::kSlowRequests && !effect.subject.empty() &&
                             effect.subject == cause.subject &&
                             (kinds::kSlowDisk | kinds::kEarlySign).has(cause.kind);
  std::optional<Duration> lead;
  if (kinds::kSymptoms.has(effect.kind) && !is_first_sign)
    lead = table::kMeasuredLate.has(cause.kind) ? kDiagnosedWithin : kScrapedWithin;
  return times_fit(fit_of(cause, effect), cause.since, cause.until, effect, lead);
}

bool explains(const model::RecordedCause& cause, const ProblemRef& effect) {
  const auto key = cause.diagnosis.key();
  auto fit = fit_of(key, effect.kind, effect.subject);
  // A lost member slows requests only briefly. What is still slow after its return has another
  // cause.
  if (effect.kind == ProblemKind::kSlowRequests && fit.can_produce && !fit.sustains &&
      cause.until && effect.until.value_or(WallTime::max()) > *cause.until + kMeasuredWithin)
    return false;
  const bool is_diagnosed = std::ranges::count(cause.alerts, effect.alert) > 0;
  // Which member a cause of the whole cluster hits, only a diagnosis can say.
  if (key.members.empty() && !is_diagnosed) fit = Fit(products_of(key), false, effect.kind);
  fit.sustains = fit.sustains || is_diagnosed;
  // A cut is found within seconds, so it is not the late answer to why requests were slow before.
  const bool is_next_fault =
      key.culprit == model::culprits::kCut && effect.kind == ProblemKind::kSlowRequests;
  const bool may_be_late = is_diagnosed && !is_next_fault;
  return times_fit(fit, cause.since, cause.until, effect,
                   may_be_late ? std::nullopt : std::optional<Duration>(kDiagnosedWithin));
}

bool can_produce(const ProblemRef& cause, const ProblemRef& effect) {
  return fit_of(cause, effect).can_produce;
}

bool can_produce(const model::CauseKey& cause, std::string_view rule, std::string_view subject) {
  return fit_of(cause, ref_of(rule, {}).kind, subject).can_produce;
}

bool joins_its_effect(const ProblemRef& cause, const ProblemRef& effect) {
  using enum ProblemKind;
  if (!can_produce(cause, effect)) return false;
  if (!(kinds::kFailures | kElections).has(cause.kind) || !kinds::kConsequences.has(effect.kind))
    return true;
  const bool is_of_cluster = cause.kind == kNoQuorum || cause.kind == kPartition;
  constexpr auto kFirstSigns = kCutOffMember | kSuspectedPartition | kDisputedLeader;
  return effect.kind == kFewerMembers || (is_of_cluster && kFirstSigns.has(effect.kind));
}

bool sustains(const model::CauseKey& cause, std::string_view rule, std::string_view subject) {
  return fit_of(cause, ref_of(rule, {}).kind, subject).sustains;
}

bool has_causes(std::string_view rule) {
  return std::ranges::any_of(table::kRows, [kind = ref_of(rule, {}).kind](const table::Row& row) {
    return row.cause != CauseKind::kUnknown && Fit(row.products, true, kind).can_produce;
  });
}

}  // namespace etcdmon::alert

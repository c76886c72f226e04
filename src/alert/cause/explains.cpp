#include "alert/cause/explains.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <string>

#include "alert/rule.hpp"
#include "base/printable_text.hpp"

namespace etcdmon::alert {

namespace {

/// A set of kinds of problem, which are the columns of the table.
using Harms = std::uint32_t;

/// What a kind of cause can produce.
struct Products {
  CauseKind kind{};
  std::string_view culprit{};  ///< with which that of the cause begins; the first row applies
  Harms on_its_members = 0;    ///< or on the cluster as a whole
  Harms anywhere = 0;
  /// Anywhere, but only as the cause begins. The cluster then works without the member.
  Harms at_first = 0;
};

namespace harm {

namespace culprits = model::culprits;

constexpr Harms kOutage = 1U << 0U;
constexpr Harms kGone = 1U << 1U;   // a member cannot be reached, or keeps exiting
constexpr Harms kStuck = 1U << 2U;  // a member runs, but does not respond
constexpr Harms kCutOff = 1U << 3U;
constexpr Harms kFewerMembers = 1U << 4U;
constexpr Harms kPartition = 1U << 5U;
constexpr Harms kElections = 1U << 6U;
constexpr Harms kFailures = 1U << 7U;
constexpr Harms kSlowness = 1U << 8U;
constexpr Harms kSlowDisk = 1U << 9U;
constexpr Harms kSideEffect = 1U << 10U;
constexpr Harms kSlowWatchers = 1U << 11U;
constexpr Harms kConnections = 1U << 12U;  // a member accepts no new ones, or soon will not
constexpr Harms kExpiredCertificate = 1U << 13U;
constexpr Harms kSpace = 1U << 14U;  // the database is full, or nearly
constexpr Harms kGrowth = 1U << 15U;
constexpr Harms kExpiredLeases = 1U << 17U;
constexpr Harms kBusy = 1U << 16U;  // the database of a member is locked

constexpr Harms kOwnRequests = kSlowness | kFailures;
constexpr Harms kRequests = kOwnRequests | kElections;
constexpr Harms kStandstill = kRequests | kOutage | kExpiredLeases;
constexpr Harms kNotServing = kStuck | kBusy | kCutOff | kFewerMembers | kSideEffect;
constexpr Harms kLost = kGone | kNotServing;
constexpr Harms kOverwhelmed = kStuck | kBusy | kCutOff | kSlowWatchers;
// Their rules read the values of a minute or more, so they may begin after a short cause has ended.
constexpr Harms kMeasuredLate = kRequests | kExpiredLeases | kSlowDisk | kSlowWatchers | kGrowth;

constexpr auto kProducts = std::to_array<Products>({
    {CauseKind::kDisk, culprits::kStall, kNotServing | kSlowDisk | kSlowWatchers,
     kStandstill | kPartition | kCutOff | kSideEffect},
    {CauseKind::kDisk, {}, kSlowDisk | kBusy | kCutOff | kSlowWatchers, kRequests},
    {CauseKind::kCpu, {}, kOverwhelmed | kSlowDisk, kStandstill},
    {CauseKind::kNetwork, culprits::kMonitorLink, kGone | kStuck | kFewerMembers | kSlowness},
    {CauseKind::kNetwork, culprits::kCut, kLost | kRequests, kOutage | kPartition, kStandstill},
    {CauseKind::kNetwork, {}, kCutOff | kSlowWatchers, kRequests},
    {CauseKind::kMemberDown, {}, kLost, 0, kStandstill},
    {CauseKind::kDiskFull, {}, kLost, 0, kStandstill},
    {CauseKind::kMemory, {}, kLost | kOwnRequests, 0, kStandstill},
    {CauseKind::kSnapshot, {}, kLost | kOwnRequests},
    {CauseKind::kCertificate, {}, kExpiredCertificate | kLost | kConnections},
    {CauseKind::kDefragmentation, {}, kBusy | kCutOff | kSlowDisk | kSlowWatchers, kRequests},
    {CauseKind::kCompaction, {}, 0, kRequests | kSlowDisk},
    {CauseKind::kLoad, culprits::kConnections, kConnections | kCutOff},
    {CauseKind::kLoad, {}, kOverwhelmed, kRequests | kSlowDisk},
    {CauseKind::kLargeReads, {}, kOverwhelmed | kSlowDisk, kRequests},
    {CauseKind::kBackup, {}, kOverwhelmed, kRequests | kSlowDisk},
    {CauseKind::kBenchmark, {}, kOverwhelmed, kRequests | kSlowDisk},
    {CauseKind::kWatcher, {}, kSlowWatchers},
    {CauseKind::kDatabase, {}, 0, kSpace | kGrowth},
    {CauseKind::kQuota, {}, 0, kSpace},
    {CauseKind::kLeader, {}, 0, kRequests},
});

}  // namespace harm

// The delays of the table. A problem that rules do not measure late begins only as long after the
// end of its cause as the judgement needs.
constexpr std::chrono::seconds kJudgedWithin{5};
// A measured problem is dated by the start of its interval.
constexpr std::chrono::seconds kScrapedWithin{15};
// A diagnosis needs a minute of values, so a cause may be found this long after its problem began.
constexpr std::chrono::seconds kDiagnosedWithin{90};

Harms harm_of(std::string_view name) {
  const auto* const rule = find_rule(name);
  if (rule == nullptr) return 0;
  const auto points_to = rule->relations.cause;
  switch (rule->topic) {
    case Topic::kNoQuorum:
      return harm::kOutage;
    case Topic::kLostMember:
      if (points_to == CauseKind::kErrors) return harm::kConnections;
      if (points_to == CauseKind::kDisk || points_to == CauseKind::kDefragmentation)
        return harm::kBusy;
      return name == "MemberUnreachable" || name == "MemberUnstarted" || name == "CrashLoop"
                 ? harm::kGone
                 : harm::kStuck;
    case Topic::kCutOffMember:
      return harm::kCutOff;
    case Topic::kFewerMembers:
      return harm::kFewerMembers;
    case Topic::kNetwork:
      return harm::kPartition;
    case Topic::kSymptom:
      if (points_to == CauseKind::kLeader) return harm::kElections;
      return rule->meaning.level == model::Impact::kSomeFail ? harm::kFailures : harm::kSlowness;
    case Topic::kDisk:
      return harm::kSlowDisk;
    case Topic::kSideEffect:
      return points_to == kNoCause ? 0 : harm::kSideEffect;
    case Topic::kFullDatabase:
    case Topic::kLittleSpace:
      return harm::kSpace;
    case Topic::kGrowth:
      // The other rules of the topic are about compactions and free space.
      return name == "PrefixGrowth" || name == "etcdExcessiveDatabaseGrowth" ? harm::kGrowth : 0;
    case Topic::kCertificate:
      return name == "CertificateExpired" ? harm::kExpiredCertificate : 0;
    default:
      if (name == "LeasesExpired") return harm::kExpiredLeases;
      if (name == "FdHigh") return harm::kConnections;
      return points_to == CauseKind::kWatcher ? harm::kSlowWatchers : 0;
  }
}

Products products_of(const model::CauseKey& cause) {
  const auto* const row = std::ranges::find_if(harm::kProducts, [&cause](const Products& each) {
    return each.kind == cause.kind && cause.culprit.starts_with(each.culprit);
  });
  return row == harm::kProducts.end() ? Products{} : *row;
}

// The subject of a certificate begins with its member: "m1 client url".
bool is_on_members(const model::CauseKey& cause, std::string_view subject) {
  if (subject.empty() || cause.members.empty()) return true;
  const auto name = printable_line(subject);
  return std::ranges::any_of(cause.members, [&name](const std::string& member) {
    return name == member || name.starts_with(member + ' ');
  });
}

Harms lasting_products(const model::CauseKey& cause, std::string_view subject) {
  const auto row = products_of(cause);
  return row.anywhere | (is_on_members(cause, subject) ? row.on_its_members : 0);
}

}  // namespace

Effect effect_of(const model::Alert& alert) {
  return {.rule = alert.rule,
          .subject = alert.subject,
          .since = alert.pending_since,
          .until = alert.cleared_at ? alert.cleared_at : alert.resolved_at,
          .alert = alert.id};
}

bool has_causes(std::string_view rule) {
  return harm_of(rule) != 0;
}

bool sustains(const model::CauseKey& cause, std::string_view rule, std::string_view subject) {
  return (lasting_products(cause, subject) & harm_of(rule)) != 0;
}

bool can_produce(const model::CauseKey& cause, std::string_view rule, std::string_view subject) {
  return ((lasting_products(cause, subject) | products_of(cause).at_first) & harm_of(rule)) != 0;
}

bool explains(const model::RecordedCause& cause, const Effect& effect) {
  const auto key = cause.diagnosis.key();
  if (!can_produce(key, effect.rule, effect.subject)) return false;
  const auto kind = harm_of(effect.rule);
  const auto delay = (kind & harm::kMeasuredLate) != 0 ? kMeasuredWithin : kJudgedWithin;
  if (!cause.overlaps(effect.since - delay, effect.until.value_or(WallTime::max()))) return false;
  if (std::ranges::count(cause.alerts, effect.alert) > 0) return true;
  // Which member a cause of the whole cluster hits, only a diagnosis can say.
  const auto row = products_of(key);
  const auto lasting = key.members.empty() ? row.anywhere : lasting_products(key, effect.subject);
  if ((lasting & kind) != 0) return cause.since <= effect.since + kDiagnosedWithin;
  const auto dated_early = (kind & harm::kMeasuredLate) != 0 ? kScrapedWithin : kJudgedWithin;
  return (row.at_first & kind) != 0 && cause.since <= effect.since + dated_early &&
         effect.since <= cause.since + delay;
}

}  // namespace etcdmon::alert

// alert/rule_relations.hpp: how the alerts of a rule relate to those of others. References are
// names, which catalogue_test.cpp checks.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/diagnosis.hpp"

namespace etcdmon::alert {

using model::CauseKind;

/// Which alerts a relation connects.
enum class Extent : std::uint8_t {
  kCluster,  ///< all alerts of the cluster
  kMember,   ///< only if both concern the same member, or one of them the cluster
};

/// Which of cause and effect joins the incident of the other.
enum class Joins : std::uint8_t {
  /// The one that fires later. A cause that joins names the incident.
  kEither,
  /// The effect, if its problem began later: otherwise it has another cause. A cause that fires
  /// later is news, so it opens an incident of its own.
  kNewEffect,
  /// The one that fires later, if both problems began at the same time.
  kTogether,
};

/// Problems that many causes have as a consequence. Causes name the sign, not each rule.
enum class Sign : std::uint8_t {
  kNone,
  kUnsteady,      ///< requests are slow or fail, or the leader changes
  kFewerMembers,  ///< not all members work
  kMissing,       ///< a member does not work at all
  kOfMissing,     ///< of one member: it does not deliver something, or is behind
};

/// Problems with several rules, from the cause to its last consequence: each rule explains those of
/// its chain that are declared later, and itself on other members, since all members have the same
/// data and the same load.
enum class Chain : std::uint8_t {
  kNone,
  kDamagedData,
  kLeadership,
  kSlowness,
  kFullDatabase,
  kGrowth,  ///< what makes a database full in the end
};

/// Rules that are muted as a group while an alert of certain others fires.
enum class Muted : std::uint8_t {
  kWithoutQuorum = 1,            ///< the cluster has lost its quorum
  kWhileMemberIsBusy = 2,        ///< the database of the same member is locked
  kWhileMonitorIsInTrouble = 4,  ///< this monitor is late, or cut off from the members
};
constexpr Muted operator|(Muted a, Muted b) {
  return static_cast<Muted>(static_cast<std::uint8_t>(a) | static_cast<std::uint8_t>(b));
}
constexpr Muted operator&(Muted a, Muted b) {
  return static_cast<Muted>(static_cast<std::uint8_t>(a) & static_cast<std::uint8_t>(b));
}

/// Alerts that an alert of the declared rule explains.
struct Explains {
  std::vector<std::string_view> rules{};
  Sign sign = Sign::kNone;
  Extent extent = Extent::kCluster;
  Joins joins = Joins::kEither;
};

/// What two alerts must have in common so that one yields to the other.
enum class SameFor : std::uint8_t {
  kMember,   ///< the member; or one of them concerns the cluster
  kSubject,  ///< the same member, endpoint or certificate
  kCluster,  ///< nothing else
};

struct Relations {
  /// Rules that report the same with more evidence: while one of them fires, this one stays
  /// pending. They are declared earlier.
  std::vector<std::string_view> yields_to{};
  SameFor yields_if = SameFor::kMember;

  Sign sign = Sign::kNone;
  Chain chain = Chain::kNone;
  std::vector<Explains> explains{};

  Muted mutes{};     ///< while it fires
  Muted muted_by{};  ///< any of these

  /// A repair causes it, so it is silenced during one.
  bool caused_by_repairs = false;
  /// Planned work on a member causes it for this member, so a maintenance does not send it.
  bool caused_by_stopped_member = false;
  /// Planned work causes it for the cluster, so a maintenance does not send it while only chosen
  /// members are down.
  bool caused_by_maintenance = false;
  /// Reads are slow: the keys of the cluster are not counted meanwhile.
  bool delays_key_counts = false;
  /// While it fires, no error budget causes an alert: operators know the problem.
  bool uses_up_budgets = false;
  /// The kind of cause that it points to. nullopt: that of the metric in its chart.
  std::optional<CauseKind> cause{};
};
/// Relations::cause of a lasting condition, or of the monitor: not something that just happened.
inline constexpr CauseKind kNoCause = CauseKind::kUnknown;

}  // namespace etcdmon::alert

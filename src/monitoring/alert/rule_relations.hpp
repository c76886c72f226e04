// alert/rule_relations.hpp: which alerts of a rule are held back, muted or silenced. References are
// names, which catalogue_test.cpp checks.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/diagnosis.hpp"

namespace etcdmon::alert {

using model::CauseKind;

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

struct Relations {
  /// Rules that report the same with more evidence: while one of them fires for the same subject
  /// or for the cluster, this one stays pending. They are declared earlier.
  std::vector<std::string_view> yields_to{};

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
  /// The category under which `explain` lists its alerts, if its chart does not tell.
  std::optional<CauseKind> cause{};
};
/// Relations::cause of a lasting condition, or of the monitor: not something that just happened.
inline constexpr CauseKind kNoCause = CauseKind::kUnknown;

}  // namespace etcdmon::alert

// repair/readiness.hpp: finds out in advance whether the enabled repairs could run. Pure.
#pragma once

#include <optional>

#include "base/clock.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"
#include "repair/wait.hpp"

namespace etcdmon::repair {

/// Something that an operator should fix before this repair is needed.
struct Warning {
  Kind kind = Kind::kRecoverSpace;
  Obstacle obstacle{};

  /// False: the repair could run, but only after an approval.
  bool blocks() const { return restriction_of(obstacle.reason, kind) == Restriction::kBlocks; }
};

struct Readiness {
  std::optional<Warning> warning{};  ///< the most serious one
  /// What the recovery of a full database waits for, or would wait for if the database were full.
  /// nullopt: it runs, or it is not enabled.
  std::optional<Obstacle> recovery_waits_for{};
};

/// nullopt: this repair could run, is not enabled, or waits for something with another Notice.
std::optional<Warning> find_warning(const RemediationSettings& settings, const Memory& memory,
                                    const ClusterFacts& facts, Kind kind);

Readiness find_readiness(const RemediationSettings& settings, const Memory& memory,
                         const ClusterFacts& facts, WallTime now);

}  // namespace etcdmon::repair

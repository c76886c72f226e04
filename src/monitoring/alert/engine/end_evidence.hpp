// alert/engine/end_evidence.hpp: the one place that decides whether the problem of an alert is
// over. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "model/alert.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// How much shows that a problem has ended.
enum class Proof : std::uint8_t {
  kNone,
  kFading,  ///< only measurements from before a repair still show it
  kAbsent,  ///< the cluster no longer shows it
  /// Its alert has resolved, the text of its end is true now, and nothing suggests a relapse.
  kSettled,
};

/// Why a problem may continue although its rule does not find it. There are no slow requests
/// without a quorum, for example.
enum class Obstacle : std::uint8_t {
  kNone,
  kUnobserved,  ///< the monitor has not seen enough
  // Of the alert's member.
  kMemberSilent,
  kMemberCutOff,
  kNotReplaced,  ///< it has left, and the cluster tolerates fewer failures than with it
  // Of the cluster.
  kRestored,
  kNoQuorum,
  kTooFewMembers,
  kTwoLeaders,
  kWritesRefused,
  kReadsTimeOut,
  kLinksCut,
  kLinksOfAbsentMember,
  kLinksUnmeasured,
};

/// Each reader has its threshold:
///
///     messages stop listing the problem   proof >= kFading
///     the status shows it as ended        proof >= kAbsent
///     the engine resolves its alert       no obstacle, for the time that the rule states
///     channels are told of its end        proof >= kSettled
struct EndEvidence {
  Proof proof = Proof::kNone;
  Obstacle obstacle = Obstacle::kNone;  ///< only of an alert that fires without being found
  WallTime ended_at{};                  ///< from kAbsent on
};

/// What is known about a cluster now.
struct ClusterFacts {
  const model::Observation& seen;
  std::span<const model::MemberView> members;  ///< in the order of `seen.members`
  const model::Assessment& assessment;
  std::span<const model::AlertPtr> alerts{};
};
inline ClusterFacts facts_of(const model::ClusterView& view) {
  return {view.observation, view.members, view.assessment, *view.alerts};
}

/// `severity_since`: when the alert got its present severity; nullopt: unknown.
EndEvidence end_evidence(const model::Alert& alert, const ClusterFacts& cluster,
                         std::optional<WallTime> severity_since = {});

/// For Alert::voters: the voters that have ever started; 0 unless `member` is one of them.
int cluster_size_with(std::string_view member, const model::Assessment& assessment);

/// Whether the alert is about a member that is no longer in the member list.
bool has_left(const model::Alert& alert, const model::Observation& seen);

}  // namespace etcdmon::alert

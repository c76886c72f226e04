// alert/rules/problem_kind.hpp: the kinds of problem that rules report. The table in
// rules/explains.cpp says which kind produces which.
#pragma once

#include <cstdint>

namespace etcdmon::alert {

enum class ProblemKind : std::uint8_t {
  kOther,  ///< it neither produces other problems nor follows from them
  // The whole cluster, and the monitor's view of it.
  kNoQuorum,
  kPartition,
  kSuspectedPartition,
  kFewerMembers,  ///< than the cluster has or needs
  kRemovedMembers,
  kTwoLeaders,
  kDisputedLeader,
  kTwoClusters,
  kMonitorIsolated,
  kMonitorSlow,
  kMissingPermissions,
  kRuleWithoutData,
  // One member.
  kMemberDown,
  kMemberUnstarted,
  kMemberHung,
  kCrashLoop,
  kFlapping,
  kLockedDatabase,
  kRejectedConnections,
  kCutOffMember,  ///< it runs, but does not work with its leader
  kLag,
  kMemberMismatch,  ///< its address or its member list is not the expected one
  kUnusableEndpoint,
  kMissingMetrics,
  kSlowDisk,
  kManyConnections,
  kExpiredCertificate,
  kExpiringCertificate,
  // The data.
  kFullDatabase,
  kLittleSpace,
  kGrowth,
  kUnreclaimedSpace,  ///< old revisions or free pages
  kCorruptAlarm,
  kDifferentData,
  kAnyAlarm,
  kProposedRepair,  ///< a step that waits for an operator; its alert is not listed as a problem
  // What clients experience.
  kFailingRequests,
  kSlowRequests,
  kEarlySign,  ///< requests may be slow, but the rule does not measure them
  kElections,
  kSlowWatchers,
  kExpiredLeases,
  kDeletedKeys,
  kUnusualValues,
  kErrorBudget,
};

/// A set of kinds. `|` builds one.
class ProblemKinds {
 public:
  constexpr ProblemKinds() = default;
  constexpr ProblemKinds(ProblemKind kind) : bits_(1ULL << static_cast<unsigned>(kind)) {}

  constexpr bool has(ProblemKind kind) const { return (bits_ & ProblemKinds(kind).bits_) != 0; }
  constexpr bool has_both(ProblemKind a, ProblemKind b) const { return has(a) && has(b); }
  friend constexpr ProblemKinds operator|(ProblemKinds a, ProblemKinds b) {
    a.bits_ |= b.bits_;
    return a;
  }

 private:
  std::uint64_t bits_ = 0;
};
constexpr ProblemKinds operator|(ProblemKind a, ProblemKind b) {
  return ProblemKinds(a) | b;
}

namespace kinds {

using enum ProblemKind;

/// These belong to the whole cluster, also if each member has an alert: see Scope.
inline constexpr auto kOfCluster =
    kNoQuorum | kPartition | kSuspectedPartition | kFewerMembers | kRemovedMembers | kTwoLeaders |
    kDisputedLeader | kMonitorIsolated | kMonitorSlow | kMissingPermissions | kFullDatabase |
    kLittleSpace | kCorruptAlarm | kAnyAlarm | kProposedRepair | kElections | kExpiredLeases |
    kDeletedKeys | kUnusualValues;
/// The cluster does not accept any writes.
inline constexpr auto kOutages = kNoQuorum | kFullDatabase | kCorruptAlarm;
/// Clients cannot rely on one member. For one member, these are all the same problem.
inline constexpr auto kLostMember = kMemberDown | kMemberUnstarted | kMemberHung | kCrashLoop |
                                    kFlapping | kLockedDatabase | kRejectedConnections;
/// A part of the cluster has stopped working.
inline constexpr auto kFailures = kOutages | kLostMember | kCutOffMember | kPartition;
inline constexpr auto kCertificates = kExpiredCertificate | kExpiringCertificate;
inline constexpr auto kGrowing = kGrowth | kUnreclaimedSpace;
/// The stages of a database that fills up.
inline constexpr auto kFilling = kGrowing | kLittleSpace | kFullDatabase;
/// Almost any fault of a cluster shows in these.
inline constexpr auto kSymptoms = kFailingRequests | kSlowRequests | kEarlySign | kElections;
/// They happen at one moment.
inline constexpr auto kLosses = kDeletedKeys | kExpiredLeases;
/// Their alerts are dated from the first of several events.
inline constexpr auto kRepetitions = kCrashLoop | kFlapping | kElections;
/// The monitor finds these when a member does not respond or does not follow its leader.
inline constexpr auto kSideEffects =
    kSuspectedPartition | kDisputedLeader | kLag | kUnusableEndpoint | kMissingMetrics;
/// These compare the cluster with its past or its objectives, so any disturbance shows in them.
inline constexpr auto kTrends = kUnusualValues | kErrorBudget;
/// Other problems usually cause these, and they end soon after their cause.
inline constexpr auto kConsequences =
    kSymptoms | kSideEffects | kTrends | kFewerMembers | kCutOffMember;

}  // namespace kinds

/// Its rules count past events. These had a cause of their own, which a later diagnosis does not
/// correct.
constexpr bool counts_past(ProblemKind kind) {
  return kind == ProblemKind::kElections || kind == ProblemKind::kExpiredLeases;
}

}  // namespace etcdmon::alert

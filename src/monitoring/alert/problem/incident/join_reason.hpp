// alert/problem/incident/join_reason.hpp: whether two problems belong to one incident. Pure.
#pragma once

#include <cstdint>

#include "alert/problem/problem.hpp"

namespace etcdmon::alert {

/// What connects a new problem to a known one, from the weakest to the strongest.
enum class JoinReason : std::uint8_t {
  kNone,
  /// The known one has ended, and the new one is of its kind, on its member, and has its
  /// cause. This is the only reason to join an alert that has resolved.
  kReturns,
  kSharesCause,  ///< the same cause was diagnosed for both, or both are of one kind
  kExplains,     ///< the new one explains the known one
  kIsExplained,
  kOtherOutage,  ///< both stop writes, each for a reason of its own
  kSameOutage,
  kSameProblem,  ///< reported by another rule, or by another member
};
/// `known.fires` is false once its alert has resolved.
JoinReason join_reason(const Problem& added, const Problem& known);

/// Whether both stop writes, or one is a lost quorum to which the other contributes.
bool are_one_outage(ProblemKind one, ProblemKind other);
/// Whether a problem that has ended may return as the other one, if the members fit.
bool may_return_as(const ProblemRef& one, const ProblemRef& other);

/// Whether `added` says better what an incident is about than the `known` problem that names it.
bool names_better(const Problem& added, const Problem& known);

}  // namespace etcdmon::alert

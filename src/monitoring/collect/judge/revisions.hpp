// collect/judge/revisions.hpp: compares the revisions of the voters, one pair at a time.
//
// A member is always somewhat behind another, so two revisions prove something in two cases only:
// both members stayed at the same applied index, or their responses are ordered by a linearizable
// read (see OrderedReads).
#pragma once

#include <optional>
#include <string>

#include "collect/judge/checks.hpp"

namespace etcdmon::collect {

/// Adds the evidence of this observation to DivergenceMemory::revisions.
void compare_revisions(const CheckContext& context);

/// What the comparisons so far show about a voter.
struct RevisionStanding {
  /// The start of its oldest confirmed difference, unless the other member is known to be wrong.
  std::optional<SteadyTime> differs_since;
  SteadyTime proven_at;  ///< the newest proof of these differences
  std::string detail;
  bool is_outvoted = false;  ///< a majority differs from it, and not among themselves
  /// It agrees with a majority, or differs only from members that are known to be wrong.
  bool is_cleared = false;
};
RevisionStanding revision_standing(const CheckContext& context, std::size_t member);

}  // namespace etcdmon::collect

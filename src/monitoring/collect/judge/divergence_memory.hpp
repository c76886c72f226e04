// collect/judge/divergence_memory.hpp: what is proven about a member's data, relative to others.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/check.hpp"

namespace etcdmon::collect {

/// Whether a member has a lower revision than `other` after the same writes.
struct RevisionComparison {
  MemberId other;
  std::uint32_t proofs = 0;  ///< that it is behind; 0: it was proven not to be
  bool is_confirmed = false;
  SteadyTime since{};  ///< of the first proof
  // Of the newest evidence.
  SteadyTime at{};
  std::uint64_t term = 0;
  std::int64_t behind_by = 0;  ///< at least
  std::int64_t other_revision = 0;
};

/// A verdict about different data. It continues until the members were compared and agree.
struct ReportedDifference {
  SteadyTime since;
  std::string detail;
  SteadyTime at;  ///< an agreement counts only if it is newer
};

struct DivergenceMemory {
  std::optional<model::Check> outvoted_in;  ///< a majority had other data (divergence.cpp)
  std::optional<ReportedDifference> different_hash;
  std::optional<ReportedDifference> different_revision;
  std::vector<RevisionComparison> revisions;  ///< with other voters (revisions.cpp)
};

}  // namespace etcdmon::collect

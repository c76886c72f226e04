// repair/preview.hpp: what would be done about a cluster now, and why, or why not. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair {

/// One kind of repair, as it would be decided now.
struct Preview {
  Kind kind = Kind::kDefragment;
  bool is_needed = false;
  std::string reason{};  ///< why it is needed, or not: a sentence
  /// Why it does not begin now, or could not if it were needed; empty: nothing keeps it.
  std::string waits_for{};
  std::vector<std::string> steps{};

  bool operator==(const Preview&) const = default;
};

/// One entry for each kind of repair, the needed ones first.
std::vector<Preview> preview(const RemediationSettings& settings, const Memory& memory,
                             const ClusterFacts& facts, WallTime now);

}  // namespace etcdmon::repair

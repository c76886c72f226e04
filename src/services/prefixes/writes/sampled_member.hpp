// prefixes/writes/sampled_member.hpp: which member's writes are sampled. Pure.
#pragma once

#include <string_view>

#include "base/ids.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::prefixes {

struct SampledMember {
  const model::MemberFacts* facts = nullptr;  ///< of the view, with a status; null: none
  std::string_view obstacle{};                ///< why there is none
};

/// A follower that has caught up, `current` if possible; otherwise the leader. Unlike a count of
/// the keys, sampling continues while the cluster is slow or full: that is when it is needed.
SampledMember choose_sampled_member(const model::ClusterView& view, MemberId current = {});

}  // namespace etcdmon::prefixes

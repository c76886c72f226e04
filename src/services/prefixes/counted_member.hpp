// prefixes/counted_member.hpp: which member's keys are counted, and when a count would do harm.
// Pure.
#pragma once

#include <string>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::prefixes {

struct CountedMember {
  MemberId id{};
  std::string endpoint{};
  std::string obstacle{};             ///< why no keys may be read now; empty: they may
  bool is_needed_for_writes = false;  ///< of a cluster of one or two: its delays are everyone's
};

/// A follower that has caught up, or the only voter. None while the cluster is unhealthy for
/// another reason than a full database, elects a leader, is defragmented or slow, or has lost the
/// redundancy that its size provides.
/// `current`: the member that is being read, to which the choice is limited; none(): any.
CountedMember choose_counted_member(const model::ClusterView& view, SteadyTime now,
                                    MemberId current = {});

}  // namespace etcdmon::prefixes

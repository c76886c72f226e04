// week/problems.hpp: the problems of which people must be notified, and how soon.
#pragma once

#include <span>
#include <string_view>

#include "week/truth.hpp"

namespace etcdmon::week {

struct Problem {
  std::string_view name;
  Level level = Level::kAtRisk;
  /// As documented in docs/runbooks: how long it lasts before it is sent.
  Duration sent_after{0};
  /// How long after its end a message may take to say so: measurements cover some minutes.
  Duration over_after{0};
  /// `member`: one of the cluster; nullptr: the cluster.
  bool (*holds)(const ClusterState& cluster, const MemberState* member) = nullptr;
  bool of_member = false;
  bool is_wrong_data = false;  ///< users must learn that, whatever else they know
};

std::span<const Problem> all_problems();

}  // namespace etcdmon::week

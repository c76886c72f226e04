// backup/source_member.hpp: the member that a snapshot is taken from.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::backup {

struct SourceMember {
  std::string name{};
  std::string endpoint{};  ///< "https://10.0.0.1:2379"
  std::string version{};   ///< "3.5.16"
  std::uint64_t db_size = 0;
  std::int64_t revision = 0;  ///< at the last Status call
  ClusterId cluster_id{};
  bool is_leader = false;
  std::vector<model::MemberEntry> members{};  ///< of the cluster; empty: unknown
  /// Why it is not a healthy follower; empty: it is one.
  std::string caveat{};
};

/// A healthy follower that has all data, since a snapshot loads the member's disk. Otherwise the
/// leader, or else the member with the newest data: a backup matters most when a cluster fails.
/// Never a learner, nor a member with a CORRUPT alarm.
/// Errors: kUnavailable: no member can send a snapshot, with the reason of each.
Result<SourceMember> choose_source(const model::ClusterView& view);

}  // namespace etcdmon::backup

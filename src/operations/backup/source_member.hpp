// backup/source_member.hpp: the members that a snapshot can be taken from.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "backup/majority.hpp"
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
  /// Why it is not a healthy follower within a quorum; empty: one was available.
  std::string caveat{};
  /// Under a CORRUPT alarm: whether it has the hash of a majority. nullopt: there is no such alarm.
  std::optional<bool> has_majority{};
  bool has_snapshot_revisions = false;  ///< see model::has_snapshot_revisions()
  /// The healthy voters, the leader last. It has no others if a scan of their keys could harm the
  /// cluster.
  Witnesses witnesses{};
};

bool has_corrupt_alarm(const model::Observation& seen);

/// At least one member, in the order to try: the healthy followers, since a snapshot loads the
/// member's disk, and then the leader. If none is healthy, those with the newest data: a backup
/// matters most when a cluster fails. Never a learner.
/// Under a CORRUPT alarm, only members of `majority` (see find_majority()). If that is empty, only
/// those that the alarm does not name.
/// Errors: kUnavailable: no member can send a snapshot, with the reason of each.
Result<std::vector<SourceMember>> choose_sources(const model::ClusterView& view,
                                                 std::span<const MemberId> majority = {});

/// Whether the first of these is known to be a healthy follower that does not lag. No other member
/// would be a better source then.
bool has_good_source(const model::ClusterView& view);

}  // namespace etcdmon::backup

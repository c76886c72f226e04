// model/restore_token.hpp: the cluster token of a restore plan, and the IDs that follow from it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/member.hpp"

namespace etcdmon::model {

/// "restored-20261222T100000Z". It decides the cluster ID, with which the new members reject those
/// of the old cluster.
std::string restore_token(WallTime planned_at);

/// The IDs that etcd derives for a new cluster. nullopt: this system does not allow SHA-1.
std::optional<MemberId> initial_member_id(const MemberEntry& member, std::string_view token);
std::optional<ClusterId> initial_cluster_id(std::span<const MemberId> members);

/// When this program planned the restore from which the member has its ID; nullopt: not in the last
/// six hours. It tries the token of each second, which takes some ten milliseconds.
std::optional<WallTime> restore_planned_at(const MemberEntry& member, WallTime now);
inline bool was_restored_by_plan(const MemberEntry& member, WallTime now) {
  return restore_planned_at(member, now).has_value();
}

}  // namespace etcdmon::model

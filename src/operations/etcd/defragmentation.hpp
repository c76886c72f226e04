// etcd/defragmentation.hpp: defragments members, in which order, and whether the cluster keeps its
// quorum meanwhile.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::etcd {

class ClusterConnection;
class MemberConnections;

/// Followers first, the leader last. Leaves out learners, members that are down, and members that
/// may be receiving a snapshot, and appends the reason for each to `skipped`.
std::vector<MemberId> defragment_order(const ClusterState& state,
                                       std::vector<std::string>& skipped);

/// Why the quorum is in danger while one voter does not respond, as during its defragmentation.
/// Empty: it is not, or there is only one voter.
std::string quorum_danger(const ClusterState& state);

/// The free disk space that the defragmentation of a member needs: etcd copies the data to a new
/// file beside the old one, and members before 3.4.35 and 3.5.17 crash if it does not fit.
std::int64_t room_to_defragment(const ClusterState& state);
/// The part of it that does not depend on the size of the data. etcd also allocates 64 MiB for the
/// next file of its log.
inline constexpr std::int64_t kDefragmentationMargin = 100LL << 20U;

/// The name of a member that does not answer reads, because another client defragments it. Such
/// a member may still answer status requests. Empty: all members answer within `patience`.
Task<std::string> find_blocked_member(MemberConnections& connections, const ClusterState& state,
                                      std::chrono::seconds patience = std::chrono::seconds(2));

/// A member, and the connection to it.
struct ConnectedMember {
  MemberId id{};
  ClusterConnection* connection = nullptr;
};
/// How the defragmentation of a member ended.
struct Defragmentation {
  Duration took{};        ///< without the recovery
  bool recovered = true;  ///< false: the cluster was not healthy again within a minute
};
/// A member rewrites about 100 MB a second; 8 GB on a slow disk take minutes.
inline constexpr std::chrono::minutes kMaxDefragmentation{30};
/// Defragments a member. Then waits until `voters_up` voters respond again, and this member has
/// caught up and can read through the quorum; nullopt: does not wait. Errors: those of
/// Maintenance::defragment().
Task<Result<Defragmentation>> defragment(MemberConnections& connections, ConnectedMember member,
                                         std::optional<std::size_t> voters_up, Deadline deadline);

/// Why the next writes would raise the NOSPACE alarm again; empty: no reason is known. Members
/// without a known quota are ignored.
std::string find_full_member(const ClusterState& state);

}  // namespace etcdmon::etcd

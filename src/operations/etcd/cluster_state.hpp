// etcd/cluster_state.hpp: the members of a cluster, the status of each, and its quorum.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "model/observation.hpp"

namespace etcdmon::wire {
class MemberListResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class MemberConnections;

struct MemberState {
  MemberId id{};
  std::string name{};  ///< may be empty: not started yet, or the members do not know it
  std::vector<std::string> peer_urls{};
  std::vector<std::string> client_urls{};
  bool learner = false;
  bool up = false;         ///< responded to a status request
  std::string endpoint{};  ///< where it responded
  bool leader = false;
  MemberId follows{};               ///< the leader that this member knows; none(): it knows none
  std::uint64_t applied_index = 0;  ///< 0: unknown
  std::int64_t revision = 0;
  std::string version{};
  std::int64_t db_size = 0;
  std::int64_t db_size_in_use = 0;
  std::int64_t db_size_quota = 0;  ///< 0: unknown (before 3.6)

  /// "m1 (8e9e05c52164694d)"
  std::string title() const;
  bool lacks_attributes() const { return name.empty() || client_urls.empty(); }
};

struct ClusterState {
  std::vector<MemberState> members{};
  std::vector<model::AlarmEntry> alarms{};  ///< active ones, as the members report them
  ClusterId id{};

  std::size_t voters() const;
  std::size_t voters_up() const;
  const MemberState* find(MemberId id) const;
  /// nullptr: there is none, or the members that are up disagree.
  const MemberState* leader() const;
  std::uint64_t newest_applied_index() const;
  bool has_alarm(model::AlarmType type) const;
};

inline std::size_t quorum_of(std::size_t voters) {
  return voters / 2 + 1;
}
/// "2 of 3 voters up, quorum is 2: no room for a failure"
std::string quorum_summary(std::size_t voters, std::size_t up);

/// Fills empty names and client URLs from the list of another member.
void add_missing_attributes(ClusterState& state, const wire::MemberListResponse& list);

/// Reads the member list through the quorum, and the status of each member.
/// Errors: also if a member denies Status, since it would otherwise count as down.
Task<Result<ClusterState>> read_cluster_state(MemberConnections& connections);

}  // namespace etcdmon::etcd

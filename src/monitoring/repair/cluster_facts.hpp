// repair/cluster_facts.hpp: what decisions about repairs depend on, besides the settings.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "etcd/cluster_state.hpp"
#include "model/verdict.hpp"
#include "repair/wait.hpp"

namespace etcdmon::repair {

/// A voter that syncs its log much faster than the leader.
struct FasterMember {
  MemberId id{};
  std::uint32_t percent = 0;  ///< of `move_leader.window` in which that was so
  double leader_sync = 0;     ///< seconds within which 90 % of the leader's syncs ended last
  double sync = 0;            ///< the same for this member
};

/// Free space on the disk of a member's data directory, as node_exporter reports it.
struct DiskSpace {
  MemberId member{};
  std::int64_t free = 0;     ///< bytes
  bool is_current = true;    ///< false: node_exporter no longer responds
  SteadyTime reported{};     ///< when it was last reported, or restored after a restart
  bool is_outdated = false;  ///< it was not reported for a day

  bool operator==(const DiskSpace&) const = default;
};

struct ClusterFacts {
  etcd::ClusterState state{};
  /// From the monitor's assessment, its own state, and what operators have asked for.
  Obstacles obstacles{};
  std::vector<MemberId> down{};  ///< members that are known to be down, not only silent
  /// How long the monitor has tried to continue the current repair since its last step, or since
  /// it last lacked disk space or an approval.
  Duration paused{};
  std::int64_t compactable = 0;  ///< see HistoryAge::compactable()
  /// A sentence about the live keys, if they take up most of a nearly full database; else empty.
  std::string filled_by{};
  std::int64_t live_bytes = 0;  ///< see alert::SpaceFacts
  std::int64_t compacted = 0;   ///< the revision of the last compaction; 0: none, or unknown
  std::vector<FasterMember> faster_members{};
  /// After a start of the monitor: more members may be found to be faster.
  bool compares_members = false;
  std::vector<DiskSpace> disks{};  ///< without members whose free space was never reported
  bool awaits_disks = false;       ///< node_exporter may not have had the time to report them
};

/// The name of a member in texts, or its id.
std::string name_or_id(const etcd::MemberState& member);

using model::kCaughtUp;

}  // namespace etcdmon::repair

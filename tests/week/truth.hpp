// week/truth.hpp: what is true about the simulated clusters, now and at each past second.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "week/cluster.hpp"

namespace etcdmon::week {

/// What applications can no longer do, from nothing to the worst. Wrong data is not a level: it
/// must not excuse a missing message about a lost quorum, nor the reverse.
enum class Level : std::uint8_t {
  kFine,
  kAtRisk,  ///< there is a problem, and applications work
  kSlow,
  kSomeFail,
  kWritesFail,
};
std::string_view name_of(Level level);

struct MemberState {
  std::string name;
  bool runs = true;    ///< and answers requests
  bool hangs = false;  ///< has a process that answers nothing
  bool defragments = false;
  bool has_started = true;  ///< ever
  bool serves = true;       ///< runs, and has a working link to the leader
  bool is_slow = false;     ///< runs with a slow disk
  bool has_slow_disk = false;
  bool has_wrong_data = false;
  std::vector<std::string> cut_from{};  ///< other members
  int percent_failing = 0;              ///< of the requests to it
  int starts = 0;                       ///< within a quarter of an hour
  int percent_full = 0;                 ///< its file, of the quota; also while it does not run

  bool operator==(const MemberState&) const = default;
};

// lint: allow(members): one flat record of facts, which conditions read by name
struct ClusterState {
  std::vector<MemberState> members;
  std::string leader;          ///< empty: none
  int leader_changes = 0;      ///< within an hour, unless the leader is stable again
  int own_leader_changes = 0;  ///< of these, the ones of old leaders that still run
  int elections = 0;           ///< so far
  bool has_quorum = true;
  bool is_full = false;            ///< etcd refuses writes
  bool has_corrupt_alarm = false;  ///< etcd refuses writes
  bool is_compacted = true;
  int percent_in_use = 0;   ///< of the quota
  bool has_load = true;     ///< applications write
  int percent_full = 0;     ///< of the quota
  int percent_failing = 0;  ///< of the requests
  bool has_expired_certificate = false;
  bool has_old_certificate = false;  ///< which expires within a month, or has expired
  WallTime certificate_expires_at{};
  std::string acknowledged_by{};  ///< the last user who did
  WallTime acknowledged_at{};

  bool accepts_writes() const { return has_quorum && !is_full && !has_corrupt_alarm; }
  const MemberState* find(std::string_view member) const;  ///< nullptr: it is no member
  bool is_cut(std::string_view one, std::string_view other) const;
  bool operator==(const ClusterState&) const = default;
};

/// Knows only the simulated faults, not what the monitor finds out about them.
class Truth {
 public:
  /// After each change of the cluster.
  void observe(Cluster& cluster, WallTime at);
  void acknowledge(const std::string& cluster, const std::string& user, WallTime at);

  struct Moment {
    WallTime since;
    ClusterState state;
  };
  std::vector<std::string> clusters() const;
  /// Each change, oldest first.
  const std::vector<Moment>& history(const std::string& cluster) const {
    return clusters_.at(cluster).history;
  }

 private:
  struct OwnChange {
    WallTime at;
    std::string from;  ///< the old leader
  };
  struct Known {
    std::vector<Moment> history;
    std::vector<WallTime> leader_changes;
    std::vector<OwnChange> own_changes{};
    std::uint64_t term = 0;
  };
  std::map<std::string, Known> clusters_;
};

}  // namespace etcdmon::week

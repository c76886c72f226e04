// collect/member_list_check.hpp: asks the cluster for its member list.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "collect/member_watches.hpp"
#include "collect/membership_tracker.hpp"

namespace etcdmon::collect {

/// Finds entries of the raft log that are neither changes of keys nor the monitor's write probes.
/// A change of members is such an entry, but so are leases, logins and failed transactions.
class OtherLogEntries {
 public:
  /// True if the leader has applied one since the last call. `write_probes`: all that were sent.
  bool has_new(const model::StatusSample& leader, std::uint64_t write_probes);

 private:
  std::optional<std::int64_t> without_revision_;  ///< the applied index minus the revision
  std::uint64_t write_probes_ = 0;
  std::int64_t unapplied_probes_ = 0;  ///< of those that were new at the last call
};

/// Each health check reads the member list. In between, it is read when the members' answers
/// suggest that it has changed.
///
/// Threads:  the loop only.
/// Lifetime: the tracker outlives it.
class MemberListCheck {
 public:
  explicit MemberListCheck(MembershipTracker& membership) : membership_(membership) {}

  /// True if members seem to have joined, left or been promoted: at most once a second, and every
  /// 5 s while a member stays silent or has no client URL.
  bool is_due(const std::vector<WatchPtr>& watches) const;
  /// The leader, if its log may have a change of members; else null. Its own list then shows that
  /// at once, while its metrics do so only with the next page. To be called after each pulse.
  WatchPtr take_leader_to_ask(const std::vector<WatchPtr>& watches, std::uint64_t write_probes);
  /// Takes the list of a member that has completed a linearizable read since `since`: its applied
  /// state is then as new as the quorum's, also on etcd 3.4, where MemberList never passes through
  /// quorum. True if the list has changed.
  Task<bool> run(std::vector<WatchPtr> watches, SteadyTime since);

 private:
  Task<bool> confirm(std::vector<WatchPtr> watches, SteadyTime since);
  bool take(std::vector<model::MemberEntry> members, const std::vector<WatchPtr>& watches);

  MembershipTracker& membership_;
  OtherLogEntries log_;
  std::set<MemberId> former_peers_;  ///< unlisted, and on the pages when the list was last read
  SteadyTime asked_at_;
  bool running_ = false;
};

}  // namespace etcdmon::collect

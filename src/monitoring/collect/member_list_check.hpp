// collect/member_list_check.hpp: asks the cluster for its member list.
#pragma once

#include <vector>

#include "collect/member_watches.hpp"
#include "collect/membership_tracker.hpp"

namespace etcdmon::collect {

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
  /// Takes the list of a member that has completed a linearizable read since `since`: its applied
  /// state is then as new as the quorum's, also on etcd 3.4, where MemberList never passes through
  /// quorum. True if the list has changed.
  Task<bool> run(std::vector<WatchPtr> watches, SteadyTime since);

 private:
  Task<bool> confirm(std::vector<WatchPtr> watches, SteadyTime since);
  bool take(std::vector<model::MemberEntry> members, const std::vector<WatchPtr>& watches);

  MembershipTracker& membership_;
  SteadyTime asked_at_;
  bool running_ = false;
};

}  // namespace etcdmon::collect

#include "collect/judge/identity.hpp"

#include <algorithm>
#include <chrono>

namespace etcdmon::collect {

namespace {

// By then, the clients depend on the new cluster, and a return of the old one loses their data.
constexpr std::chrono::hours kReplacedForGood{7 * 24};

bool share_peer_url(const std::vector<model::MemberEntry>& one,
                    const std::vector<model::MemberEntry>& other) {
  return std::ranges::any_of(one, [&other](const model::MemberEntry& own) {
    return std::ranges::any_of(other, [&own](const model::MemberEntry& theirs) {
      return std::ranges::find_first_of(own.peer_urls, theirs.peer_urls) != own.peer_urls.end();
    });
  });
}

}  // namespace

void ClusterIdentityMemory::confirm(ClusterId id, const std::vector<model::MemberEntry>& members,
                                    WallTime now) {
  id_ = id;
  if (members_ != members) members_ = members;
  std::erase_if(displaced_,
                [now](const Displaced& each) { return now - each.at >= kReplacedForGood; });
}

std::optional<ClusterIdentityMemory::Displaced> ClusterIdentityMemory::replace(
    const Displaced& last, ClusterId id, const std::vector<model::MemberEntry>& members,
    Origin origin) {
  is_stranger_ = false;
  if (const auto found = std::ranges::find(displaced_, id, &Displaced::id);
      found != displaced_.end()) {
    const auto own = *found;
    displaced_.erase(found, displaced_.end());
    return own;
  }
  const bool is_in_place = share_peer_url(members_, members);
  // A restore continues the history, so undoing it is a rollback. On other hosts, snapshot data is
  // not enough: a staging cluster is often made from a snapshot too.
  if (origin.is_own_restore || (origin.has_snapshot_data && is_in_place)) {
    displaced_.clear();
  } else {
    displaced_.push_back(last);
    is_stranger_ = !origin.has_snapshot_data && !is_in_place && !members_.empty();
  }
  return std::nullopt;
}

}  // namespace etcdmon::collect

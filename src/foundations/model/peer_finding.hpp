// model/peer_finding.hpp: what the peer ports show about a member that does not serve clients.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/observation.hpp"

namespace etcdmon::model {

/// etcd serves its peers as soon as it has loaded its database, and its clients only after it has
/// joined a quorum. So the peer port tells a member that waits from one that hangs.
///
/// There is one for each client port that accepts connections without answering, and for each
/// member that has never joined. All texts are printable.
struct PeerFinding {
  enum class Sign : std::uint8_t {
    kNone,     ///< the peer port shows nothing, for example because it is closed to the monitor
    kSilent,   ///< it is silent too: etcd hangs, or is loading its database
    kWaiting,  ///< the process runs, and is starting or waiting for its peers
  };

  MemberId member{};       ///< none(): only its endpoint is known
  std::string endpoint{};  ///< the silent client port; empty: none is known
  std::string peer_url{};
  std::string name{};       ///< its id or "etcd at URL" if it has none
  bool has_served = false;  ///< this monitor has had an answer from it
  Sign sign = Sign::kNone;
  std::vector<std::string> awaited{};  ///< the voters that it waits for; empty: unknown
  std::string evidence{};              ///< sentences
  std::string fault{};                 ///< a sentence on why it cannot join; empty: unknown
  std::string fix{};                   ///< sentences; empty without a fault
  ClusterId other_cluster{};           ///< none(): it is not known to belong to another cluster
  std::string other_cluster_url{};     ///< where that one may serve clients; empty: unknown

  bool waits() const { return sign == Sign::kWaiting; }
  bool operator==(const PeerFinding&) const = default;
};

/// nullptr: no finding meets the condition.
template <class Condition>
const PeerFinding* find_peer_finding(const PeerFindingsPtr& findings, Condition condition) {
  if (!findings) return nullptr;
  const auto found = std::ranges::find_if(*findings, condition);
  return found == findings->end() ? nullptr : &*found;
}

inline const PeerFinding* peer_finding_of(const PeerFindingsPtr& findings, MemberId member) {
  return find_peer_finding(findings, [member](const PeerFinding& each) {
    return !member.none() && each.member == member;
  });
}

inline const PeerFinding* peer_finding_at(const PeerFindingsPtr& findings,
                                          std::string_view endpoint) {
  return find_peer_finding(findings, [endpoint](const PeerFinding& each) {
    return !endpoint.empty() && each.endpoint == endpoint;
  });
}

}  // namespace etcdmon::model

// collect/peer_diagnosis.hpp: compares the answers of peer ports: why a member cannot join. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "collect/peer_check.hpp"
#include "collect/peer_port.hpp"
#include "model/peer_fault.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::collect {

/// The limit on the peer URLs of one round.
inline constexpr std::size_t kMostPeerPorts = 16;

struct PeerRound {
  std::vector<PeerTarget> targets{};
  /// One for each target, in their order, and then those of further_peer_urls().
  std::vector<PeerAnswer> answers{};
  model::MembershipFacts list{};  ///< of the watched cluster
  /// A voter of `list` answers its clients. Otherwise the cluster may have been restored since, and
  /// have a new id.
  bool is_answering = false;
};

/// False for a peer URL such as localhost, if `source`, which has named it, is on another machine.
bool leads_to_peer(const std::string& peer_url, const std::string& source);

/// The peer URLs of the other members, for comparison. Empty if no target has responded.
std::vector<std::string> further_peer_urls(const PeerRound& round);

/// One finding for each target. No fix advises moving data, since a peer port cannot show that a
/// member has none.
std::vector<model::PeerFinding> diagnose_peers(const PeerRound& round, WallTime now);

model::PeerFault to_peer_fault(PeerCertificateFault::Kind kind);

/// The entry of the member that sent the answer; nullptr: it has none with this address.
const model::MemberEntry* own_entry(const PeerAnswer& answer);

}  // namespace etcdmon::collect

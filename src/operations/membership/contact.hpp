// membership/contact.hpp: whether the other members are in contact with a member that does not
// answer this machine. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"

namespace etcdmon::membership {

/// What a member reports about another one, the silent member.
struct PeerReport {
  MemberId from{};
  bool leads = false;
  bool connected = false;           ///< counts the silent member as an active peer
  double received = 0;              ///< bytes of raft messages from the silent member
  double received_from_others = 0;  ///< the same from all other peers

  bool operator==(const PeerReport&) const = default;
};

/// Reads a page of /metrics. nullopt: it is not that of `from`.
std::optional<PeerReport> parse_peer_report(std::string_view metrics, MemberId from,
                                            MemberId silent);

enum class Contact : std::uint8_t {
  kUndecided,  ///< the reports do not show it yet
  kWorks,      ///< a member still receives raft messages from it
  kDown,       ///< the leader receives none, and neither does any other member
};

/// Compares reports over some seconds. A member that works answers each heartbeat of the leader, so
/// the leader's report decides; a member without contact to the leader sends votes to the others.
class ContactHistory {
 public:
  /// `reporters`: the members that answer, without the silent one.
  explicit ContactHistory(std::size_t reporters) : expected_(reporters) {}

  void add(const std::vector<PeerReport>& reports, SteadyTime at);

  Contact contact() const;
  /// A member that receives messages from it; none(): there is none.
  MemberId receiver() const;
  /// A member that still counts it as connected; none(): there is none.
  MemberId connected_to() const;
  /// False: no page of a leader was read.
  bool has_leader() const;

 private:
  struct Reporter {
    PeerReport last{};
    SteadyTime reported_at{};
    SteadyTime silent_since{};
    std::optional<SteadyTime> received_at{};
    int others_answered = 0;  ///< reports since `silent_since` that show messages of other peers
  };

  std::size_t expected_;
  std::vector<Reporter> reporters_;
  SteadyTime first_{};
  SteadyTime last_{};
};

}  // namespace etcdmon::membership

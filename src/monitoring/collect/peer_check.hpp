// collect/peer_check.hpp: asks the peer ports while a member is in trouble.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "collect/watch_context.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// A member or an endpoint in trouble, and where its peer port is.
struct PeerTarget {
  MemberId member{};       ///< none(): only its endpoint is known
  std::string name{};      ///< empty: unknown
  std::string endpoint{};  ///< empty: it has never joined, and no silent endpoint is on its host
  std::string peer_url{};
  bool is_guessed = false;  ///< `peer_url` is the port after that of `endpoint`
  bool has_served = false;
  bool is_connecting = false;  ///< its first connection has not reached the dial timeout yet

  bool operator==(const PeerTarget&) const = default;
};

/// The client ports that accept connections without completing a handshake, and the members that
/// have never joined. A client port has until the dial timeout, or only until its first missed
/// pulse if the rest of the cluster responds quickly.
std::vector<PeerTarget> find_peer_targets(const std::vector<const model::MemberFacts*>& watched);

/// Costs nothing while there is no target. Otherwise it opens one connection to the peer port of
/// each target and, if one of them responds, to those of the other members. That is repeated every
/// 30 s, or after 5 s for a new target.
///
/// Threads: the loop only.
class PeerCheck {
 public:
  /// Drops the findings of members that are no longer in trouble. True if run() must be called.
  bool update(const std::vector<const model::MemberFacts*>& watched, SteadyTime now);
  /// `is_answering`: a voter of `list` answers its clients.
  Task<> run(WatchContext& context, model::MembershipFacts list, bool is_answering);
  void set_result(std::vector<model::PeerFinding> findings);

  /// Adds the clusters that only their peer ports have revealed to addresses_of_clusters().
  void add_other_clusters(const std::vector<const model::MemberFacts*>& watched,
                          std::map<ClusterId, std::string>& addresses) const;
  /// After `observation` has its members and clusters.
  void describe(model::Observation& observation) const;

 private:
  void publish(std::vector<model::PeerFinding> findings);

  std::vector<PeerTarget> targets_;
  std::vector<PeerTarget> asked_;  ///< in the last round
  std::optional<SteadyTime> asked_at_;
  bool running_ = false;
  model::PeerFindingsPtr findings_;
};

}  // namespace etcdmon::collect

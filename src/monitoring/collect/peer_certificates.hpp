// collect/peer_certificates.hpp: reads the certificates of the members' peer ports.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "collect/peer_port.hpp"
#include "collect/watch_context.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// A peer port usually rejects the monitor's certificate after it has shown its own, and etcd logs
/// a line for that. So each port is asked once a day, and otherwise only if its member has
/// reconnected, if its certificate is about to be reported or is being reported, or after a
/// failure.
///
/// Threads: the loop only.
class PeerCertificates {
 public:
  /// The peer URLs to ask now. They are not returned again before their answers were added.
  std::vector<std::string> take_due(const std::vector<const model::MemberFacts*>& watched,
                                    SteadyTime now);
  Task<> read(WatchContext& context, std::vector<std::string> urls);
  void add(const PeerAnswer& answer, Now now);

  /// Gives each member its peer certificate, or the reason why that is unknown.
  void describe(model::Observation& observation) const;

 private:
  struct Port {
    /// It stays if a later attempt fails. nullopt: not read, or the peers do not verify it.
    std::optional<model::CertificateFacts> certificate{};
    std::string error{};
    std::optional<SteadyTime> answered_at{};
    Duration pause{0};           ///< from then until the next attempt
    std::uint64_t connects = 0;  ///< of the monitor to its member, at the last attempt
    bool is_asked = false;
  };

  std::map<std::string, Port, std::less<>> ports_;  ///< by peer URL
};

}  // namespace etcdmon::collect

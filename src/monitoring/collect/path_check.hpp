// collect/path_check.hpp: tells a slow network from a slow process.
#pragma once

#include <cstdint>
#include <optional>

#include "async/task.hpp"
#include "collect/watch_context.hpp"
#include "model/observation.hpp"
#include "os/socket.hpp"

namespace etcdmon::collect {

/// Whether the member answers so slowly, or not at all, that a handshake is worth its cost. Forgets
/// the last round trip once the member is fast again, or falls silent.
bool needs_path_check(model::MemberFacts& facts, SteadyTime now);

/// Opens and closes one TCP connection, and updates `facts.path`.
Task<> check_path(net::Resolver& resolver, model::MemberFacts& facts);

/// Counts the pulses to one member that lost a packet, and still succeeded.
class LossCounter {
 public:
  /// Call it after each successful pulse, before `facts` has it. `packets`: of its connection;
  /// nullopt: not known.
  void add_pulse(std::optional<os::PacketCounts> packets, SteadyTime sent, SteadyTime now,
                 model::MemberFacts& facts);

 private:
  std::optional<os::PacketCounts> packets_{};
  std::optional<SteadyTime> gap_at_{};  ///< when a packet last arrived out of order
  std::uint64_t connects_ = 0;
};

/// Whether the monitor's own link loses packets. Losses on the way to only one member may be those
/// of its network, which applications notice too.
bool is_own_link_lossy(const model::Observation& seen);

}  // namespace etcdmon::collect

// collect/handshake_turns.hpp: spreads the routine TLS handshakes of many members over time.
#pragma once

#include <chrono>
#include <cstdint>

#include "base/clock.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// A full handshake costs as much as all other work for a member between two health checks. So if
/// there are hundreds of members, those without a sign of trouble take turns. Pure.
class HandshakeTurns {
 public:
  /// After this time, the member's next health check has a handshake in any case.
  static constexpr std::chrono::minutes kLongestPause{5};

  /// Called by each health check that would open a new TLS connection. `interval`: between them.
  bool is_turn_of(const model::MemberFacts& member, Duration interval, Now now);

 private:
  SteadyTime period_began_;
  std::uint64_t requests_ = 0;  ///< in this period
  std::uint64_t checks_per_turn_ = 1;
};

/// When the monitor last tried a new connection to the member.
SteadyTime last_new_connection(const model::MemberFacts& member);

}  // namespace etcdmon::collect

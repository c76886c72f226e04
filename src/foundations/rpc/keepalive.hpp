// rpc/keepalive.hpp: decides when a connection needs an HTTP/2 PING and when it counts as lost.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/clock.hpp"

namespace etcdmon::rpc {

/// Only for connections with open calls; an idle connection needs no PING.
class Keepalive {
 public:
  /// An `interval` of 0 disables it. Intervals below 10 s are raised to 10 s, because etcd answers
  /// more frequent PINGs with GOAWAY "too_many_pings".
  Keepalive(std::chrono::milliseconds interval, std::chrono::milliseconds timeout)
      : interval_(interval.count() > 0 ? std::max(interval, kShortestInterval) : interval),
        timeout_(timeout) {}

  void received_bytes(SteadyTime now) {
    last_received_ = now;
    awaits_response_ = false;
  }
  /// A call began while no other was open.
  void became_busy(SteadyTime now) { busy_since_ = now; }
  void sent_ping(SteadyTime now) {
    last_ping_ = now;
    awaits_response_ = true;
  }

  /// True if the server has sent nothing since the last PING.
  bool awaits_response() const { return awaits_response_; }
  /// When to send the next PING or, if awaits_response(), to give up the connection. max(): never.
  SteadyTime deadline() const {
    if (interval_.count() == 0) return SteadyTime::max();
    if (awaits_response_) return last_ping_ + timeout_;
    return std::max({last_received_, last_ping_, busy_since_}) + interval_;
  }

 private:
  static constexpr std::chrono::milliseconds kShortestInterval{10'000};

  std::chrono::milliseconds interval_;
  std::chrono::milliseconds timeout_;
  SteadyTime last_received_;
  SteadyTime last_ping_;
  SteadyTime busy_since_;
  bool awaits_response_ = false;
};

}  // namespace etcdmon::rpc

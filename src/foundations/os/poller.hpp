// os/poller.hpp: waits for many sockets; on Linux with epoll, to the microsecond.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>

#include "os/socket.hpp"

namespace etcdmon::os {

/// After an event, the caller must read and write until the socket would block.
class Poller {
 public:
  struct Event {
    std::uint32_t tag;
    bool may_read;
    bool may_end;  ///< a short read does not prove that there is nothing more to report
  };

  Poller();
  ~Poller();

  /// The first event follows at once. False: the limit of the system is reached.
  bool watch(SocketHandle socket, std::uint32_t tag);
  /// Call it when a write would block, to get an event when there is room again.
  void wait_for_room(SocketHandle socket);
  /// Call it before the socket is closed.
  void forget(SocketHandle socket);
  /// Returns the events; none after `timeout`.
  std::span<const Event> wait(std::chrono::nanoseconds timeout);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::os

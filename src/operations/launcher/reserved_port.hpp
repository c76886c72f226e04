// launcher/reserved_port.hpp: reserves a TCP port of this machine.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "base/result.hpp"

namespace etcdmon::launcher {

/// A port that is bound but not listened on. With SO_REUSEADDR on both sides a server can listen on
/// it repeatedly, while the kernel does not use it for binds to port 0 or for outgoing connections.
/// So the port stays reserved between choosing and using it, and between two runs of a server.
/// Other systems than Linux do not allow that, and so the reservation ends there with hand_over().
class ReservedPort {
 public:
  /// `address`: "127.0.0.1", "::1". Errors: kInvalidArgument, kResourceExhausted.
  static Result<ReservedPort> take(const std::string& address);

  ReservedPort() = default;  ///< none
  ReservedPort(ReservedPort&& other) noexcept
      : socket_(std::exchange(other.socket_, -1)), number_(std::exchange(other.number_, 0)) {}
  ReservedPort& operator=(ReservedPort&& other) noexcept {
    std::swap(socket_, other.socket_);
    std::swap(number_, other.number_);
    return *this;
  }
  ~ReservedPort();

  std::uint16_t number() const { return number_; }
  /// Call it right before the server starts.
  void hand_over();

 private:
  ReservedPort(int socket, std::uint16_t number) : socket_(socket), number_(number) {}

  int socket_ = -1;
  std::uint16_t number_ = 0;
};

}  // namespace etcdmon::launcher

// os/socket.hpp: the operations on sockets that Asio does not offer.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <span>

#include "os/error.hpp"

namespace etcdmon::os {

/// Sockets of Windows fit too; OpenSSL and libpq rely on that.
using SocketHandle = int;

/// The result of send() or receive() on a non-blocking socket.
struct Transferred {
  std::size_t bytes = 0;
  bool would_block = false;
  int error = 0;  ///< for native_error()
};

/// Never raises SIGPIPE.
Transferred send(SocketHandle socket, const void* data, std::size_t size);
/// If all fields are zero, the stream has ended.
Transferred receive(SocketHandle socket, void* data, std::size_t size);
void shut_down_sending(SocketHandle socket);
void close_socket(SocketHandle socket);

/// Lets a restarted server bind its port at once, but no second server at the same time.
void prepare_listener(SocketHandle socket);
/// Whether a child process can listen on a port that this process has bound with SO_REUSEADDR. Only
/// Linux allows that: BSD's kernels require SO_REUSEPORT of both, which Go does not set.
bool children_can_share_ports();
/// Before connecting to this machine. Windows otherwise repeats a refused SYN for two seconds.
void report_refusal_at_once(SocketHandle socket);
/// The connection fails if sent data is not acknowledged for this long.
void set_acknowledgement_timeout(SocketHandle socket, std::chrono::milliseconds timeout);
/// A hint not to report the socket as readable before it has this many bytes.
void set_low_water(SocketHandle socket, std::size_t bytes);
/// The kernel's estimate.
std::optional<std::chrono::microseconds> round_trip_time(SocketHandle socket);

/// Since the connection was opened.
struct PacketCounts {
  /// Sent packets that were lost: retransmissions, except for those that the peer has reported as
  /// duplicates.
  std::uint32_t lost = 0;
  /// Packets that arrived before an earlier one, which was lost or overtaken. Linux counts them
  /// since 5.4.
  std::uint32_t out_of_order = 0;
};
/// nullopt: the system does not count lost packets.
std::optional<PacketCounts> packet_counts(SocketHandle socket);

struct SocketWait {
  SocketHandle socket = -1;
  bool reads = true;
  bool writes = false;
  bool is_ready = false;  ///< the result; also true if the connection has ended
};

/// False: the timeout has passed.
bool wait_for_sockets(std::span<SocketWait> sockets, std::chrono::milliseconds timeout);

/// Ends wait_for_sockets() from another thread.
class Waker {
 public:
  Waker();
  ~Waker();
  Waker(const Waker&) = delete;
  Waker& operator=(const Waker&) = delete;

  /// Readable from wake() until reset().
  SocketHandle handle() const { return ends_[0]; }
  void wake() const { send(ends_[1], "!", 1); }
  void reset() const {
    for (std::array<char, 64> bytes; receive(ends_[0], bytes.data(), bytes.size()).bytes > 0;) {
    }
  }

 private:
  std::array<SocketHandle, 2> ends_{-1, -1};
};

}  // namespace etcdmon::os

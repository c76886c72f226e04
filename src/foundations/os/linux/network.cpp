// The network functions that differ between POSIX systems.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <optional>
#include <string>
#include <sys/socket.h>

#include "os/machine.hpp"
#include "os/socket.hpp"

namespace etcdmon::os {

void set_acknowledgement_timeout(SocketHandle socket, std::chrono::milliseconds timeout) {
  const auto value = static_cast<unsigned>(timeout.count());
  ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &value, sizeof value);
}

std::optional<std::chrono::microseconds> round_trip_time(SocketHandle socket) {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return std::nullopt;
  return std::chrono::microseconds(info.tcpi_rtt);
}

std::optional<PacketCounts> packet_counts(SocketHandle socket) {
  // The kernel's tcp_info, which has dsack_dups since Linux 4.19. That of glibc ends with
  // tcpi_total_retrans.
  struct alignas(8) Info {
    std::array<std::byte, 100> before;
    std::uint32_t total_retrans;
    std::array<std::byte, 112> between;
    std::uint32_t dsack_dups;
    std::uint32_t reord_seen;
    std::uint32_t rcv_ooopack;
  } info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
      size < offsetof(Info, reord_seen))
    return std::nullopt;
  return PacketCounts{.lost = info.total_retrans - std::min(info.total_retrans, info.dsack_dups),
                      .out_of_order = info.rcv_ooopack};
}

const std::optional<std::string>& system_authorities() {
  static const std::optional<std::string> kInFiles;
  return kInFiles;
}

}  // namespace etcdmon::os

// The network functions that differ between POSIX systems.
#include <chrono>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <optional>
#include <string>
#include <sys/socket.h>

#include "os/macos/dns_service.hpp"
#include "os/socket.hpp"

namespace etcdmon::os {

void set_acknowledgement_timeout(SocketHandle socket, std::chrono::milliseconds timeout) {
  const auto seconds = static_cast<int>(std::chrono::ceil<std::chrono::seconds>(timeout).count());
  ::setsockopt(socket, IPPROTO_TCP, TCP_RXT_CONNDROPTIME, &seconds, sizeof seconds);
}

std::optional<std::chrono::microseconds> round_trip_time(SocketHandle socket) {
  tcp_connection_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_CONNECTION_INFO, &info, &size) != 0)
    return std::nullopt;
  return std::chrono::milliseconds(info.tcpi_srtt);
}

std::optional<PacketCounts> packet_counts(SocketHandle /*socket*/) {
  return std::nullopt;
}

SrvAnswer look_up_srv(const std::string& name) {
  return macos::query_srv(name, std::chrono::seconds(10));
}

}  // namespace etcdmon::os

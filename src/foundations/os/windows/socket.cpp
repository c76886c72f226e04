#include "os/socket.hpp"

#include <algorithm>
#include <chrono>
#include <climits>
#include <optional>
#include <span>
#include <vector>

#include <ws2tcpip.h>

#include "os/windows/system.hpp"

namespace etcdmon::os {

namespace {

SOCKET native(SocketHandle socket) {
  return static_cast<SOCKET>(socket);
}

int socket_piece(std::size_t size) {
  return static_cast<int>(std::min<std::size_t>(size, INT_MAX));
}

Transferred transferred(int size) {
  if (size >= 0) return {.bytes = static_cast<std::size_t>(size)};
  const int error = ::WSAGetLastError();
  return error == WSAEWOULDBLOCK ? Transferred{.would_block = true} : Transferred{.error = error};
}

void set_socket_option(SocketHandle socket, int level, int name, int value) {
  ::setsockopt(native(socket), level, name, reinterpret_cast<const char*>(&value), sizeof value);
}

}  // namespace

Transferred send(SocketHandle socket, const void* data, std::size_t size) {
  return transferred(::send(native(socket), static_cast<const char*>(data), socket_piece(size), 0));
}

Transferred receive(SocketHandle socket, void* data, std::size_t size) {
  return transferred(::recv(native(socket), static_cast<char*>(data), socket_piece(size), 0));
}

void shut_down_sending(SocketHandle socket) {
  ::shutdown(native(socket), SD_SEND);
}

void close_socket(SocketHandle socket) {
  ::closesocket(native(socket));
}

// That is the default on Windows. SO_REUSEADDR would let two servers share the port, and
// SO_EXCLUSIVEADDRUSE would keep it blocked while connections of the last run linger.
void prepare_listener(SocketHandle /*socket*/) {}

void set_acknowledgement_timeout(SocketHandle socket, std::chrono::milliseconds timeout) {
  set_socket_option(socket, IPPROTO_TCP, TCP_MAXRT,
                    static_cast<int>(timeout / std::chrono::seconds(1)));
}

bool children_can_share_ports() {
  return false;
}

void report_refusal_at_once(SocketHandle socket) {
  // SIO_TCP_INITIAL_RTO with TCP_INITIAL_RTO_UNSPECIFIED_RTT and _NO_SYN_RETRANSMISSIONS.
  constexpr DWORD kInitialTimeout = _WSAIOW(IOC_VENDOR, 17);
  struct {
    USHORT round_trip = 0xFFFF;
    UCHAR repetitions = 0xFE;
  } parameters;
  DWORD size = 0;
  ::WSAIoctl(native(socket), kInitialTimeout, &parameters, sizeof parameters, nullptr, 0, &size,
             nullptr, nullptr);
}

void set_low_water(SocketHandle /*socket*/, std::size_t /*bytes*/) {}

std::optional<std::chrono::microseconds> round_trip_time(SocketHandle socket) {
  // SIO_TCP_INFO and TCP_INFO_v0, which the headers of MinGW lack.
  constexpr DWORD kTcpFacts = _WSAIORW(IOC_VENDOR, 39);
  struct alignas(8) {
    std::array<std::byte, 20> before;
    ULONG round_trip_us;
    std::array<std::byte, 64> after;
  } facts{};
  DWORD version = 0;
  DWORD size = 0;
  if (::WSAIoctl(native(socket), kTcpFacts, &version, sizeof version, &facts, sizeof facts, &size,
                 nullptr, nullptr) != 0)
    return std::nullopt;
  return std::chrono::microseconds(facts.round_trip_us);
}

std::optional<PacketCounts> packet_counts(SocketHandle /*socket*/) {
  return std::nullopt;
}

bool wait_for_sockets(std::span<SocketWait> sockets, std::chrono::milliseconds timeout) {
  if (sockets.empty()) {  // an error for WSAPoll()
    ::Sleep(static_cast<DWORD>(timeout.count()));
    return false;
  }
  std::vector<WSAPOLLFD> all;
  for (const auto& one : sockets)
    all.push_back({native(one.socket),
                   static_cast<short>((one.reads ? POLLRDNORM : 0) | (one.writes ? POLLWRNORM : 0)),
                   0});
  const int ready =
      ::WSAPoll(all.data(), static_cast<ULONG>(all.size()), static_cast<int>(timeout.count()));
  for (std::size_t i = 0; i < all.size(); ++i) sockets[i].is_ready = all[i].revents != 0;
  return ready != 0;
}

// A UDP socket that is connected to itself. Without it, waits last until their timeout.
Waker::Waker() {
  const SOCKET self = ::socket(AF_INET, SOCK_DGRAM, 0);
  sockaddr_in loopback{.sin_family = AF_INET};
  loopback.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
  auto* const address = reinterpret_cast<sockaddr*>(&loopback);
  int size = sizeof loopback;
  u_long yes = 1;
  if (::bind(self, address, size) == 0 && ::getsockname(self, address, &size) == 0 &&
      ::connect(self, address, size) == 0 &&
      ::ioctlsocket(self, static_cast<long>(FIONBIO), &yes) == 0) {
    ends_.fill(static_cast<SocketHandle>(self));
  } else {
    ::closesocket(self);
  }
}

Waker::~Waker() {
  close_socket(ends_[0]);
}

}  // namespace etcdmon::os

#include "os/socket.hpp"

#include <cerrno>
#include <chrono>
#include <fcntl.h>
#include <poll.h>
#include <span>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

namespace etcdmon::os {

namespace {

template <class Call>
Transferred on_socket(const Call& call) {
  for (;;) {
    if (const auto size = call(); size >= 0) return {.bytes = static_cast<std::size_t>(size)};
    if (errno == EAGAIN) return {.would_block = true};
    if (errno != EINTR) return {.error = errno};
  }
}

void set_socket_option(SocketHandle socket, int name, int value) {
  ::setsockopt(socket, SOL_SOCKET, name, &value, sizeof value);
}

}  // namespace

Transferred send(SocketHandle socket, const void* data, std::size_t size) {
  return on_socket([=] { return ::send(socket, data, size, MSG_NOSIGNAL); });
}

Transferred receive(SocketHandle socket, void* data, std::size_t size) {
  return on_socket([=] { return ::recv(socket, data, size, 0); });
}

void shut_down_sending(SocketHandle socket) {
  ::shutdown(socket, SHUT_WR);
}

void close_socket(SocketHandle socket) {
  ::close(socket);
}

void prepare_listener(SocketHandle socket) {
  set_socket_option(socket, SO_REUSEADDR, 1);
}

void report_refusal_at_once(SocketHandle /*socket*/) {}

void set_low_water(SocketHandle socket, std::size_t bytes) {
  set_socket_option(socket, SO_RCVLOWAT, static_cast<int>(bytes));
}

bool wait_for_sockets(std::span<SocketWait> sockets, std::chrono::milliseconds timeout) {
  std::vector<pollfd> all;
  for (const auto& one : sockets)
    all.push_back(
        {one.socket, static_cast<short>((one.reads ? POLLIN : 0) | (one.writes ? POLLOUT : 0)), 0});
  const int ready =
      ::poll(all.data(), static_cast<nfds_t>(all.size()), static_cast<int>(timeout.count()));
  for (std::size_t i = 0; i < all.size(); ++i) sockets[i].is_ready = all[i].revents != 0;
  return ready != 0;
}

// Without descriptors, waits last until their timeout.
Waker::Waker() {
  if (::socketpair(AF_UNIX, SOCK_STREAM, 0, ends_.data()) != 0) return;
  for (const int end : ends_) ::fcntl(end, F_SETFL, O_NONBLOCK);
}

Waker::~Waker() {
  for (const int end : ends_) close_socket(end);
}

}  // namespace etcdmon::os

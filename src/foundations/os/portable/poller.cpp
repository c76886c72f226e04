#include "os/poller.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

namespace etcdmon::os {

struct Poller::State {
  std::vector<SocketWait> sockets;
  std::vector<std::uint32_t> tags;  ///< in the same order
  std::vector<Event> events;
};

Poller::Poller() : state_(std::make_unique<State>()) {}
Poller::~Poller() = default;

bool Poller::watch(SocketHandle socket, std::uint32_t tag) {
  state_->sockets.push_back({.socket = socket, .writes = true});
  state_->tags.push_back(tag);
  return true;
}

void Poller::wait_for_room(SocketHandle socket) {
  const auto found = std::ranges::find(state_->sockets, socket, &SocketWait::socket);
  if (found != state_->sockets.end()) found->writes = true;
}

void Poller::forget(SocketHandle socket) {
  const auto found = std::ranges::find(state_->sockets, socket, &SocketWait::socket);
  if (found == state_->sockets.end()) return;
  state_->tags.erase(state_->tags.begin() + (found - state_->sockets.begin()));
  state_->sockets.erase(found);
}

std::span<const Poller::Event> Poller::wait(std::chrono::nanoseconds timeout) {
  using std::chrono::milliseconds;
  auto& [sockets, tags, events] = *state_;
  events.clear();
  // Rounded down, because a late request would count as latency.
  wait_for_sockets(sockets, std::max(std::chrono::floor<milliseconds>(timeout), milliseconds(0)));
  for (std::size_t i = 0; i < sockets.size(); ++i) {
    if (!sockets[i].is_ready) continue;
    sockets[i].writes = false;
    // The end of a connection stays readable, so the next wait reports it again.
    events.push_back({.tag = tags[i], .may_read = true, .may_end = false});
  }
  return events;
}

}  // namespace etcdmon::os

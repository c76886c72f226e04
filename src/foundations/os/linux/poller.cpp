#include "os/poller.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "os/file.hpp"

namespace etcdmon::os {

struct Poller::State {
  static constexpr int kMaxEvents = 256;

  File epoll{::epoll_create1(EPOLL_CLOEXEC)};
  bool has_pwait2 = true;
  std::array<epoll_event, kMaxEvents> received{};
  std::array<Event, kMaxEvents> events{};
};

Poller::Poller() : state_(std::make_unique<State>()) {}
Poller::~Poller() = default;

bool Poller::watch(SocketHandle socket, std::uint32_t tag) {
  epoll_event event{};
  event.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET;
  event.data.u32 = tag;
  return ::epoll_ctl(state_->epoll.descriptor(), EPOLL_CTL_ADD, socket, &event) == 0;
}

// Edge-triggered epoll does both by itself.
void Poller::wait_for_room(SocketHandle /*socket*/) {}
void Poller::forget(SocketHandle /*socket*/) {}

std::span<const Poller::Event> Poller::wait(std::chrono::nanoseconds timeout) {
  auto& [epoll, has_pwait2, received, events] = *state_;
  timeout = std::max(timeout, std::chrono::nanoseconds(0));
  long count = -1;
  if (has_pwait2) {
    const timespec time{timeout.count() / 1'000'000'000, timeout.count() % 1'000'000'000};
    // glibc has a function for it since 2.35.
    count = ::syscall(SYS_epoll_pwait2, epoll.descriptor(), received.data(), State::kMaxEvents,
                      &time, nullptr, 0);
    has_pwait2 = count >= 0 || errno != ENOSYS;  // Linux before 5.11
  }
  if (!has_pwait2) {
    count = ::epoll_wait(epoll.descriptor(), received.data(), State::kMaxEvents,
                         static_cast<int>(timeout / std::chrono::milliseconds(1)));
  }
  const auto size = static_cast<std::size_t>(std::max(count, 0L));
  for (std::size_t i = 0; i < size; ++i) {
    events[i] = {.tag = received[i].data.u32,
                 .may_read = (received[i].events & EPOLLIN) != 0,
                 .may_end = (received[i].events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0};
  }
  return std::span(events).first(size);
}

}  // namespace etcdmon::os

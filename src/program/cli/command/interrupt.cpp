#include "cli/command/interrupt.hpp"

#include <cstdlib>

#include "cli/command/exit.hpp"

namespace etcdmon::cli {

namespace {

// A signal handler may only access lock-free global variables.
std::atomic<bool> stop_asked{false};
std::atomic<bool> skip_asked{false};
static_assert(std::atomic<bool>::is_always_lock_free);

void on_interrupt(int /*signal*/, int /*count*/) {
  if (skip_asked.load()) std::_Exit(static_cast<int>(Exit::kInterrupted));
  if (stop_asked.exchange(true)) skip_asked.store(true);
}

os::StopRequests begin_requests() {
  stop_asked.store(false);
  skip_asked.store(false);
  return os::StopRequests({.handler = &on_interrupt, .stops_on_hang_up = true});
}

}  // namespace

Interrupt::Interrupt() : requests_(begin_requests()) {}

std::atomic<bool>& Interrupt::stop() {
  return stop_asked;
}

std::atomic<bool>& Interrupt::skip_cleanup() {
  return skip_asked;
}

}  // namespace etcdmon::cli

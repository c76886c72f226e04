#include "cli/interrupt.hpp"

#include <csignal>
#include <unistd.h>

#include "base/duplicate_signals.hpp"

namespace etcdmon::cli {

namespace {

// A signal handler may only access lock-free global variables.
std::atomic<bool> stop_asked{false};
std::atomic<bool> skip_asked{false};
DuplicateSignals duplicate_signals;
static_assert(std::atomic<bool>::is_always_lock_free);

extern "C" void on_signal(int signal) {
  if (duplicate_signals.is_duplicate(signal)) return;
  if (skip_asked.load()) ::_exit(kInterrupted);
  if (stop_asked.exchange(true)) skip_asked.store(true);
}

void handle(void (*handler)(int)) {
  struct sigaction action{};
  action.sa_handler = handler;
  ::sigemptyset(&action.sa_mask);
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
}

}  // namespace

Interrupt::Interrupt() {
  stop_asked.store(false);
  skip_asked.store(false);
  handle(&on_signal);
}

Interrupt::~Interrupt() {
  handle(SIG_DFL);
}

std::atomic<bool>& Interrupt::stop() {
  return stop_asked;
}

std::atomic<bool>& Interrupt::skip_cleanup() {
  return skip_asked;
}

}  // namespace etcdmon::cli

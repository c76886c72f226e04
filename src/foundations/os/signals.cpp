#include "os/signals.hpp"

#include <atomic>

#include "os/detail/duplicate_signals.hpp"
#include "os/detail/stop_handlers.hpp"

namespace etcdmon::os {

namespace {

std::atomic<StopRequests::Handler> stop_handler{nullptr};
static_assert(decltype(stop_handler)::is_always_lock_free);
std::atomic<int> stop_count{0};
std::atomic<int> stop_signal{0};
DuplicateSignals duplicate_signals;

}  // namespace

bool detail::count_stop_request(int signal) {
  // When a terminal closes, both the kernel and the shell send SIGHUP.
  if (duplicate_signals.is_duplicate(signal) || (signal == kSigHup && stop_count > 0)) return false;
  stop_signal = signal;
  const int count = ++stop_count;
  if (const auto handler = stop_handler.load()) handler(signal, count);
  return true;
}

StopRequests::StopRequests(const Options& options)
    : outer_handler_(stop_handler.exchange(options.handler)),
      outer_count_(stop_count.exchange(0)),
      outer_signal_(stop_signal.exchange(0)),
      installed_(detail::install_stop_handlers(options)) {}

StopRequests::~StopRequests() {
  installed_.reset();
  stop_handler = outer_handler_;
  stop_count = outer_count_;
  stop_signal = outer_signal_;
}

int StopRequests::last_signal() {
  return stop_signal;
}

}  // namespace etcdmon::os

#include "os/signals.hpp"

#include <atomic>
#include <chrono>
#include <cstring>
#include <memory>
#include <poll.h>
#include <string>
#include <unistd.h>
#include <vector>

#include <fmt/format.h>

#include "os/detail/stop_handlers.hpp"
#include "os/posix/saved_handlers.hpp"
#include "os/posix/system.hpp"
#include "os/wake_signal.hpp"

namespace etcdmon::os {

static_assert(kSigHup == SIGHUP && kSigInt == SIGINT && kSigKill == SIGKILL &&
              kSigPipe == SIGPIPE && kSigTerm == SIGTERM);

const int kSigWake = SIGHUP;

namespace {

using SignalHandler = void (*)(int);

std::atomic<SignalHandler> asio_handler{nullptr};
std::atomic<const char*> alarm_message{""};

SignalHandler handler_of(int number) {
  struct sigaction action{};
  ::sigaction(number, nullptr, &action);
  return action.sa_handler;
}

void on_stop(int number) {
  detail::count_stop_request(number);
}

void on_stop_with_loop(int number) {
  if (detail::count_stop_request(number)) asio_handler.load()(number == SIGHUP ? SIGTERM : number);
}

void on_alarm(int /*number*/) {
  exit_now(alarm_message);
}

}  // namespace

std::string signal_name(int number) {
  const char* const name = posix::signal_abbreviation(number);
  return name != nullptr ? fmt::format("SIG{}", name) : fmt::format("signal {}", number);
}

bool ignores_hang_up() {
  return handler_of(SIGHUP) == SIG_IGN;
}

std::shared_ptr<void> detail::install_stop_handlers(const StopRequests::Options& options) {
  std::vector signals{SIGINT, SIGTERM};
  if (options.ends_with_terminal) {
    signals.insert(signals.end(), {SIGHUP, SIGQUIT});
    std::erase_if(signals, [](int number) { return handler_of(number) == SIG_IGN; });
  } else if (options.stops_on_hang_up && !ignores_hang_up()) {
    signals.push_back(SIGHUP);
  }
  auto saved = std::make_shared<posix::SavedHandlers>(signals);
  // Asio has one handler for all signals and sets.
  if (options.wakes_loop && asio_handler == nullptr) asio_handler = handler_of(SIGINT);
  struct sigaction action{};
  action.sa_handler = options.wakes_loop ? &on_stop_with_loop : &on_stop;
  action.sa_flags = options.interrupts_output ? 0 : SA_RESTART;
  sigfillset(&action.sa_mask);
  for (const int number : signals) ::sigaction(number, &action, nullptr);
  return saved;
}

void exit_now(const char* message) {
  pollfd room{STDERR_FILENO, POLLOUT, 0};
  if (::poll(&room, 1, 0) == 1) {
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, message, std::strlen(message));
  }
  ::_exit(EXIT_FAILURE);
}

void exit_after(std::chrono::seconds delay, const char* message) {
  alarm_message = message;
  std::signal(SIGALRM, &on_alarm);
  ::alarm(static_cast<unsigned>(delay.count()));
}

SignalsBlocked::SignalsBlocked() {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  restore_ = {nullptr, [before](void*) { ::pthread_sigmask(SIG_SETMASK, &before, nullptr); }};
}

}  // namespace etcdmon::os

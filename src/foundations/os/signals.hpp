// os/signals.hpp: requests to stop this process.
#pragma once

#include <chrono>
#include <cstdlib>
#include <memory>
#include <string>

namespace etcdmon::os {

/// The numbers of POSIX. On Windows, Ctrl-C and Ctrl-Break are kSigInt; closing the console and a
/// request of the parent process are kSigTerm.
inline constexpr int kSigHup = 1;
inline constexpr int kSigInt = 2;
inline constexpr int kSigKill = 9;
inline constexpr int kSigPipe = 13;
inline constexpr int kSigTerm = 15;

/// "SIGTERM", or "signal 40".
std::string signal_name(int number);
/// Whether the program was started by nohup.
bool ignores_hang_up();

/// While it exists, SIGINT and SIGTERM are counted instead of ending the process. A SIGTERM that
/// arrives twice counts once, and SIGHUP counts only as the first request. If several exist, only
/// the newest one is in effect.
///
/// Threads: the main thread. Lifetime: destroy them in reverse order.
class StopRequests {
 public:
  /// Runs in a signal handler or on another thread, so it may only use lock-free global variables,
  /// std::_Exit() and the functions below. `count` begins at 1.
  using Handler = void (*)(int signal, int count);

  struct Options {
    Handler handler = nullptr;
    /// Passes requests on to an asio::signal_set for both signals, which must outlive this object.
    bool wakes_loop = false;
    /// Requests end a blocked write_output(), which would keep the event loop from handling them.
    bool interrupts_output = false;
    /// SIGHUP and SIGQUIT count too, and signals that are ignored stay ignored.
    bool ends_with_terminal = false;
    /// SIGHUP counts too, unless it is ignored. The event loop receives it as SIGTERM.
    bool stops_on_hang_up = false;
  };

  explicit StopRequests(const Options& options);
  ~StopRequests();
  StopRequests(const StopRequests&) = delete;
  StopRequests& operator=(const StopRequests&) = delete;

  /// The signal of the last request; 0 if there was none.
  static int last_signal();

 private:
  Handler outer_handler_;
  int outer_count_;
  int outer_signal_;
  std::shared_ptr<void> installed_;
};

/// Exits with code 1. Prints `message` first, unless standard error would block.
[[noreturn]] void exit_now(const char* message);
/// Calls exit_now() after `delay`, even if all threads hang.
void exit_after(std::chrono::seconds delay, const char* message);

/// Blocks all signals in this thread until it is destroyed. Threads that start meanwhile never
/// receive any, so that only the thread of the event loop handles them.
class SignalsBlocked {
 public:
  SignalsBlocked();

 private:
  std::shared_ptr<void> restore_;
};

}  // namespace etcdmon::os

#include "os/posix/interactive.hpp"

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <functional>
#include <memory>
#include <poll.h>
#include <string_view>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <termios.h>

#include "os/posix/saved_handlers.hpp"
#include "os/posix/system.hpp"
#include "os/signals.hpp"

namespace etcdmon::os::posix {

namespace {

termios original_mode{};
std::array<char, 256> restore_sequence{};
std::size_t restore_length = 0;

extern "C" void restore_and_crash(int number) {
  [[maybe_unused]] const auto written =
      ::write(STDOUT_FILENO, restore_sequence.data(), restore_length);
  restore_terminal_mode();
  std::signal(number, SIG_DFL);
  std::raise(number);
}

}  // namespace

void become_shell() {
  ::umask(077);
  std::signal(SIGINT, SIG_IGN);
}

Expected<int> run_in_fork(const std::function<int()>& work) {
  std::fflush(nullptr);
  const pid_t child = ::fork();
  if (child < 0) return tl::unexpected(last_error());
  if (child == 0) {
    std::signal(SIGINT, SIG_DFL);
    const int code = work();
    std::fflush(nullptr);
    ::_exit(code);
  }
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

std::shared_ptr<void> hold_stop_signals() {
  struct Held {
    SignalsBlocked blocked;
    SavedHandlers handlers{std::vector{SIGINT, SIGTERM}};
  };
  return std::make_shared<Held>();
}

bool save_terminal_mode() {
  return ::tcgetattr(STDIN_FILENO, &original_mode) == 0;
}

void restore_terminal_mode() {
  ::tcsetattr(STDIN_FILENO, TCSANOW, &original_mode);
}

std::shared_ptr<void> restore_terminal_on_crash(std::string_view sequence) {
  restore_length = sequence.copy(restore_sequence.data(), restore_sequence.size());
  const std::vector signals{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV};
  auto saved = std::make_shared<SavedHandlers>(signals);
  for (const int number : signals) std::signal(number, &restore_and_crash);
  return saved;
}

bool wait_for_terminal(std::chrono::milliseconds timeout) {
  pollfd terminal{STDIN_FILENO, POLLIN, 0};
  return ::poll(&terminal, 1, static_cast<int>(timeout.count())) <= 0 ||
         (terminal.revents & (POLLHUP | POLLERR | POLLNVAL)) == 0;
}

}  // namespace etcdmon::os::posix

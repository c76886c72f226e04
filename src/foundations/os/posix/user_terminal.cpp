#include "os/user_terminal.hpp"

#include <chrono>
#include <fcntl.h>
#include <tuple>

#include <termios.h>

#include "os/file.hpp"
#include "os/terminal.hpp"

namespace etcdmon::os {

namespace {

File open_user_terminal() {
  return File(::open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC));
}

}  // namespace

std::shared_ptr<void> keep_terminal_settings() {
  const auto terminal = std::make_shared<File>(open_user_terminal());
  termios before{};
  // A process in the background is stopped if it changes them.
  if (!is_in_foreground() || ::tcgetattr(terminal->descriptor(), &before) != 0) return nullptr;
  return {nullptr, [terminal, before](void*) {
            if (is_in_foreground()) ::tcsetattr(terminal->descriptor(), TCSANOW, &before);
          }};
}

std::optional<std::string> ask_hidden(std::string_view prompt, const std::atomic<bool>& stop) {
  const auto terminal = open_user_terminal();
  const auto settings = keep_terminal_settings();
  termios hidden{};
  if (::tcgetattr(terminal.descriptor(), &hidden) != 0) return std::nullopt;
  hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
  hidden.c_lflag |= ECHONL;
  if (::tcsetattr(terminal.descriptor(), TCSANOW, &hidden) != 0) return std::nullopt;
  std::ignore = terminal.write(prompt);
  std::string line;
  while (!stop) {
    if (!terminal.wait_readable(std::chrono::milliseconds(100))) continue;
    char typed = 0;
    if (terminal.read({&typed, 1}).value_or(0) == 0) break;
    if (typed == '\n') return line;
    line += typed;
  }
  std::ignore = terminal.write("\n");
  return std::nullopt;
}

}  // namespace etcdmon::os

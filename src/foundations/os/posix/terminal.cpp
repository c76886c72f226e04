#include "os/terminal.hpp"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <clocale>
#include <cwchar>
#include <cwctype>
#include <fcntl.h>
#include <memory>
#include <optional>
#include <poll.h>
#include <span>
#include <string_view>
#include <sys/ioctl.h>
#include <system_error>
#include <unistd.h>

#include <langinfo.h>
#include <termios.h>

#include "os/platform.hpp"
#include "os/posix/system.hpp"
#include "os/process.hpp"
#include "os/signals.hpp"

namespace etcdmon::os {

namespace {

bool has_room(int stream, int timeout_ms) {
  pollfd waiting{stream, POLLOUT, 0};
  return ::poll(&waiting, 1, timeout_ms) > 0;
}

// Null if it is not installed.
locale_t unicode_locale() {
  static const locale_t kUnicode =
      ::newlocale(LC_CTYPE_MASK, kPlatform == Platform::kMacOs ? "UTF-8" : "C.UTF-8", nullptr);
  return kUnicode;
}

}  // namespace

bool is_terminal(int stream) {
  return ::isatty(stream) == 1;
}

bool shows_colours(int stream) {
  return is_terminal(stream) && variable("NO_COLOR").empty() && variable("TERM") != "dumb";
}

std::optional<std::size_t> terminal_width(int stream) {
  winsize size{};
  if (::ioctl(stream, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return std::nullopt;
  return size.ws_col;
}

bool is_in_foreground() {
  const File terminal(::open("/dev/tty", O_RDONLY | O_NOCTTY | O_CLOEXEC));
  return terminal.is_open() && ::tcgetpgrp(terminal.descriptor()) == ::getpgrp();
}

Expected<std::size_t> read_input(std::span<char> into) {
  return posix::transfer([into] { return ::read(STDIN_FILENO, into.data(), into.size()); });
}

std::shared_ptr<void> hide_input() {
  termios before{};
  if (::tcgetattr(STDIN_FILENO, &before) != 0) return nullptr;
  termios hidden = before;
  hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
  hidden.c_lflag |= ECHONL;
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden);
  return {nullptr, [before](void*) { ::tcsetattr(STDIN_FILENO, TCSANOW, &before); }};
}

std::error_code write_output(int stream, std::string_view text) {
  constexpr int kReaderTimeoutMs = 200;
  while (!text.empty()) {
    auto piece = text;
    if (StopRequests::last_signal() != 0) {
      if (!has_room(stream, kReaderTimeoutMs)) return native_error(EINTR);
      piece = text.substr(0, PIPE_BUF);  // a writable pipe accepts this much without blocking
    }
    const auto written = ::write(stream, piece.data(), piece.size());
    if (written >= 0) {
      text.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno == EAGAIN) {
      // The parent process may have made the descriptor non-blocking.
      (void)has_room(stream, -1);
    } else if (errno != EINTR) {
      return posix::last_error();
    }
  }
  return {};
}

bool is_closed_by_reader(int stream) {
  pollfd output{stream, POLLOUT, 0};
  return ::poll(&output, 1, 0) > 0 && (output.revents & (POLLERR | POLLHUP)) != 0;
}

bool use_terminal_locale() {
  std::setlocale(LC_CTYPE, "");
  return std::string_view(::nl_langinfo(CODESET)) == "UTF-8";
}

std::size_t character_width(char32_t character) {
  if (character >= ' ' && character <= '~') return 1;
  const locale_t before = ::uselocale(unicode_locale());
  const int cells = ::wcwidth(static_cast<wchar_t>(character));
  ::uselocale(before);
  return static_cast<std::size_t>(std::max(cells, 0));
}

bool is_printable(char32_t character) {
  return unicode_locale() == nullptr ||
         iswprint_l(static_cast<wint_t>(character), unicode_locale()) != 0;
}

}  // namespace etcdmon::os

#include "ctl/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>
#include <termios.h>

#include "base/units.hpp"
#include "config/encoding.hpp"
#include "config/secret_text.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kBlock = 65'536;
// 1 after disable_read_ahead().
std::size_t read_size = kBlock;

// Turns the echo off during its lifetime, which Ctrl-C also ends.
class EchoOff {
 public:
  EchoOff() : is_terminal_(tcgetattr(STDIN_FILENO, &before_) == 0) {
    if (!is_terminal_) return;
    termios hidden = before_;
    hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    hidden.c_lflag |= ECHONL;
    tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden);
  }
  ~EchoOff() {
    if (is_terminal_) tcsetattr(STDIN_FILENO, TCSANOW, &before_);
  }
  EchoOff(const EchoOff&) = delete;
  EchoOff& operator=(const EchoOff&) = delete;

 private:
  termios before_{};
  bool is_terminal_;
};

}  // namespace

void Terminal::disable_read_ahead() {
  read_size = 1;
}

// Used by one job at a time.
struct Terminal::Input {
  std::string buffer;
  bool ended = false;

  // False: the input ended, or errno has the error.
  bool fill() {
    std::array<char, kBlock> block;
    ssize_t got = 0;
    do {
      got = ::read(STDIN_FILENO, block.data(), std::min(read_size, block.size()));
    } while (got < 0 && errno == EINTR);
    if (got > 0) {
      buffer.append(block.data(), static_cast<std::size_t>(got));
      return true;
    }
    ended = got == 0;
    return false;
  }

  Result<std::optional<std::string>> line() {
    std::size_t searched = 0;
    for (;;) {
      const auto end = buffer.find('\n', searched);
      if (end != std::string::npos) {
        std::string line = buffer.substr(0, end);
        buffer.erase(0, end + 1);
        return std::optional<std::string>(std::move(line));
      }
      searched = buffer.size();
      if (searched > kMaxInput) return too_much_input("a line of standard input");
      if (fill()) continue;
      if (!ended) return read_error();
      if (buffer.empty()) return std::optional<std::string>{};
      return std::optional<std::string>(std::exchange(buffer, {}));
    }
  }

  Result<std::string> rest(std::size_t limit) {
    while (buffer.size() <= limit && fill()) {
    }
    if (buffer.size() > limit) return too_much_input("standard input", limit);
    if (!ended) return read_error();
    return std::exchange(buffer, {});
  }

  // In UTF-16 and UTF-32, a newline byte can be part of any character.
  Result<void> convert_wide_text() {
    while (buffer.size() < 2 && buffer != "\n" && fill()) {
    }
    const auto start = buffer.substr(0, 2);
    if (start != "\xFF\xFE" && start != "\xFE\xFF" && start.find('\0') == std::string::npos)
      return {};
    ETCDMON_TRY(const auto bytes, rest(kMaxInput));
    buffer = config::decode_text(bytes);
    return {};
  }

  Result<std::optional<Secret>> secret() {
    if (isatty(STDIN_FILENO) == 0) {
      if (auto converted = convert_wide_text(); !converted) return std::move(converted).error();
    }
    ETCDMON_TRY(const auto text, line());
    if (!text) return std::optional<Secret>();
    if (text->find('\0') == std::string::npos) return std::optional(config::decode_secret(*text));
    return Error{ErrorCode::kInvalidArgument,
                 "the password or token on standard input is not text; save it as UTF-8",
                 Cause::kLocal};
  }

  static Error read_error() {
    return Error{ErrorCode::kInternal,
                 fmt::format("reading standard input: {}", std::strerror(errno)), Cause::kLocal};
  }
};

Terminal::Terminal() : input_(std::make_shared<Input>()) {}
Terminal::~Terminal() = default;

bool Terminal::is_interactive() const {
  return isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1;
}

bool Terminal::in_foreground() {
  const int terminal = ::open("/dev/tty", O_RDONLY | O_NOCTTY | O_CLOEXEC);
  if (terminal < 0) return false;
  const bool foreground = ::tcgetpgrp(terminal) == ::getpgrp();
  ::close(terminal);
  return foreground;
}

Task<Result<std::optional<std::string>>> Terminal::read_line() {
  if (!pool_) pool_.emplace(async::BlockingPool::Options{.name = "input", .threads = 1});
  auto job = [input = input_] { return input->line(); };
  return pool_->run(std::move(job));
}

Task<Result<std::string>> Terminal::read_rest(std::size_t limit) {
  if (!pool_) pool_.emplace(async::BlockingPool::Options{.name = "input", .threads = 1});
  auto job = [input = input_, limit] { return input->rest(limit); };
  return pool_->run(std::move(job));
}

Task<Result<std::optional<Secret>>> Terminal::read_secret() {
  if (!pool_) pool_.emplace(async::BlockingPool::Options{.name = "input", .threads = 1});
  auto job = [input = input_] { return input->secret(); };
  return pool_->run(std::move(job));
}

Task<Result<Secret>> Terminal::read_password(std::string prompt) {
  if (read_size == 1) {
    co_return Error{
        ErrorCode::kInvalidArgument,
        fmt::format("cannot ask for \"{}\" in a script: pass it in the command", prompt),
        Cause::kLocal};
  }
  fmt::print(stderr, "{}", prompt);
  const EchoOff echo_off;
  auto line = co_await read_secret();
  if (!line) co_return std::move(line).error();
  if (!*line) {
    co_return Error{ErrorCode::kInvalidArgument, "no password was given", Cause::kLocal};
  }
  co_return **std::move(line);
}

Task<bool> Terminal::ask_yes_no(std::string question) {
  fmt::print(stderr, "{} [y/N] ", question);
  auto line = co_await read_line();
  co_return line && *line && (**line == "y" || **line == "yes" || **line == "Y");
}

void Terminal::note(std::string_view line) {
  fmt::print(stderr, "{}\n", line);
}

Error too_much_input(std::string_view what, std::size_t limit) {
  return Error{ErrorCode::kResourceExhausted,
               fmt::format("{} exceeds the limit of {}", what, format_bytes(Bytes{limit})),
               Cause::kLocal};
}

}  // namespace etcdmon::ctl

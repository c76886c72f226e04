#include "ctl/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "config/encoding.hpp"
#include "config/secret_text.hpp"
#include "os/terminal.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::size_t kBlock = 65'536;
// 1 after disable_read_ahead().
std::size_t read_size = kBlock;

}  // namespace

void Terminal::disable_read_ahead() {
  read_size = 1;
}

// Used by one job at a time.
struct Terminal::Input {
  std::string buffer;
  std::error_code failure;

  // False: the input ended, or `failure` has the error.
  bool fill() {
    std::array<char, kBlock> block;
    const auto got = os::read_input(std::span(block).first(read_size));
    failure = got ? std::error_code() : got.error();
    buffer.append(block.data(), got.value_or(0));
    return got.value_or(0) > 0;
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
      if (failure) return read_error();
      if (buffer.empty()) return std::optional<std::string>{};
      return std::optional<std::string>(std::exchange(buffer, {}));
    }
  }

  Result<std::string> rest(std::size_t limit) {
    while (buffer.size() <= limit && fill()) {
    }
    if (buffer.size() > limit) return too_much_input("standard input", limit);
    if (failure) return read_error();
    return std::exchange(buffer, {});
  }

  // In UTF-16, a newline byte can be part of any character.
  Result<void> convert_wide_text() {
    while (buffer.size() < 2 && buffer != "\n" && fill()) {
    }
    const auto start = buffer.substr(0, 2);
    if (start != "\xFF\xFE" && start != "\xFE\xFF") return {};
    ETCDMON_TRY(const auto bytes, rest(kMaxInput));
    buffer = config::decode_text(bytes);
    return {};
  }

  Result<std::optional<Secret>> secret() {
    if (!os::is_terminal(os::kStdin)) {
      if (auto converted = convert_wide_text(); !converted) return std::move(converted).error();
    }
    ETCDMON_TRY(const auto text, line());
    if (!text) return std::optional<Secret>();
    if (text->find('\0') == std::string::npos) return std::optional(config::decode_secret(*text));
    return Error{ErrorCode::kInvalidArgument,
                 "the password or token on standard input is not text; save it as UTF-8",
                 Cause::kLocal};
  }

  Error read_error() const {
    return Error{ErrorCode::kInternal, fmt::format("reading standard input: {}", failure.message()),
                 Cause::kLocal};
  }
};

Terminal::Terminal() : input_(std::make_shared<Input>()) {}
Terminal::~Terminal() = default;

bool Terminal::is_interactive() const {
  return os::is_terminal(os::kStdin) && os::is_terminal(os::kStderr);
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
  const auto hidden = os::hide_input();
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

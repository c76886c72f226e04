// ctl/terminal/terminal.hpp: reads standard input, and asks the user questions.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "async/blocking_pool.hpp"
#include "async/task.hpp"
#include "base/secret.hpp"

namespace etcdmon::ctl {

/// Reads in a separate thread, so that Ctrl-C can cancel the wait for input.
///
/// Threads: the loop only.
/// Cancel:  immediate; input that the thread reads afterwards is lost.
class Terminal {
 public:
  Terminal();
  ~Terminal();

  /// Whether the user can be asked: standard input and standard error are a terminal.
  bool is_interactive() const;

  /// From now on, reads no more than each call needs, so that other processes can read the rest of
  /// the input.
  static void disable_read_ahead();

  /// The longest line, and the usual limit of read_rest(). etcd accepts requests of 1.5 MiB by
  /// default.
  static constexpr std::size_t kMaxInput = std::size_t{16} << 20U;

  /// Without the newline; nullopt at the end of the input. Errors: also kResourceExhausted.
  Task<Result<std::optional<std::string>>> read_line();
  /// The rest of the input, unchanged. Errors: also kResourceExhausted: it has more than `limit`
  /// bytes.
  Task<Result<std::string>> read_rest(std::size_t limit = kMaxInput);
  /// The next line as a password or token: see config::decode_secret(). Errors: those of
  /// read_line(), and kInvalidArgument: it is not text.
  Task<Result<std::optional<Secret>>> read_secret();
  /// The same with a prompt on standard error, and without echo.
  Task<Result<Secret>> read_password(std::string prompt);
  /// Asks a question on standard error; true for "y" or "yes".
  Task<bool> ask_yes_no(std::string question);

  /// Prints a line to standard error.
  static void note(std::string_view line);

 private:
  struct Input;

  std::shared_ptr<Input> input_;
  std::optional<async::BlockingPool> pool_;  ///< created when input is read for the first time
};

/// "a line of the script is longer than 16 MiB"
Error too_much_input(std::string_view what, std::size_t limit = Terminal::kMaxInput);

}  // namespace etcdmon::ctl

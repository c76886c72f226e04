// async/subprocess.hpp: starts, stops and communicates with child processes on the event loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "os/child.hpp"

namespace etcdmon::async {

using os::ExitStatus;
using os::Stdio;
using os::to_string;

/// A child process. It inherits only its standard streams: no other descriptor, no blocked signal,
/// and SIGPIPE is not ignored.
///
/// Threads:  the loop only. With `kill_with_parent` the kernel kills the child when the *thread*
///           that started it ends.
/// Lifetime: must outlive its waiters and readers. The destructor kills the process (with
///           `own_group` the whole group) and reaps it.
/// Cancel:   a cancelled wait, read or write does not affect the process.
class Subprocess {
 public:
  enum class Output { kOut, kErr };

  struct Options {
    /// The program and its arguments. A program without a slash is looked up in PATH.
    std::vector<std::string> argv{};
    /// Variables to remove from the environment; "ETCD_*" removes all with this prefix.
    std::vector<std::string> unset{};
    /// Variables to add or replace.
    std::vector<std::pair<std::string, std::string>> environment{};
    std::string working_directory{};  ///< empty: this process's
    Stdio in{};
    Stdio out = Stdio::inherit();
    Stdio err = Stdio::inherit();
    /// Starts a process group, so that signal() and stop() also reach the child's children.
    bool own_group = false;
    /// False: the child keeps running if this process crashes or is killed.
    bool kill_with_parent = true;
  };

  /// Returns when the program runs. Blocks during fork and exec (about a millisecond).
  /// Errors: kNotFound: no such program or directory; kPermissionDenied: not executable;
  ///         kResourceExhausted, kInternal: no process or descriptor available.
  static Result<Subprocess> start(Executor executor, Options options);

  Subprocess(Subprocess&&) noexcept;
  Subprocess& operator=(Subprocess&&) noexcept;
  ~Subprocess();

  int pid() const;
  /// Does not wait; nullopt while the process runs.
  std::optional<ExitStatus> poll();
  Task<ExitStatus> wait();

  /// Errors: kNotFound if the process has ended. Another process that reuses its pid is not
  /// signalled.
  Result<void> signal(int number);
  /// Like SIGSTOP, but it blocks until all threads have stopped; or like SIGCONT.
  Result<void> set_suspended(bool suspended);
  /// Sends `first`, and SIGKILL after `grace`. Returns when the process has ended.
  Task<ExitStatus> stop(std::chrono::nanoseconds grace, int first);
  Task<ExitStatus> stop(std::chrono::nanoseconds grace);  ///< with SIGTERM

  /// The next line without its newline; nullopt at the end of the stream. Lines above 64 KiB are
  /// split. The stream must be a pipe, with one reader at a time.
  Task<Result<std::optional<std::string>>> read_line(Output from);
  /// The next bytes; empty at the end of the stream.
  Task<Result<std::string>> read_some(Output from);
  /// Everything up to the end of the stream. Errors: kResourceExhausted above `limit` bytes.
  Task<Result<std::string>> read_to_end(Output from, std::size_t limit);
  /// Makes reads end at `deadline`, even if a background process keeps the streams open.
  Task<> stop_reading(Deadline deadline);
  /// Errors: kUnavailable if the child has closed its input.
  Task<Result<void>> write(std::string data);
  void close_input();

 private:
  struct State;
  explicit Subprocess(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

/// The exit status and output of a program.
struct ProcessResult {
  ExitStatus status;
  std::string out;
  std::string err;
};

/// Runs a program with `input` on its standard input and waits for its end. Ignores the streams in
/// `options`; the program gets its own process group.
/// Errors: those of Subprocess::start(); kDeadlineExceeded, after killing the program;
///         kResourceExhausted above 64 MiB of output. An exit code other than 0 is not an error.
/// Cancel: kills the program.
Task<Result<ProcessResult>> capture(Subprocess::Options options, std::string input,
                                    Deadline deadline);

}  // namespace etcdmon::async

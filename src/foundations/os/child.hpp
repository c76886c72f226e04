// os/child.hpp: a child process and its pipes. Other modules use async::Subprocess.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include "os/error.hpp"

namespace etcdmon::os {

/// How a process ended.
struct ExitStatus {
  int code = 0;    ///< its exit code; 128 + signal where a signal ended it, as shells count
  int signal = 0;  ///< 0: the process exited

  bool ok() const { return code == 0; }
  bool operator==(const ExitStatus&) const = default;
};

/// "exit code 2", "killed by SIGKILL".
std::string to_string(ExitStatus status);

/// The source or destination of one of the child's standard streams.
struct Stdio {
  enum class Kind { kNull, kInherit, kPipe, kFile };

  Kind kind = Kind::kNull;
  std::string path;  ///< of a kFile: read for input; for output created or appended to

  static Stdio null() { return {}; }
  static Stdio inherit() { return {Kind::kInherit, {}}; }
  static Stdio pipe() { return {Kind::kPipe, {}}; }
  static Stdio file(std::string path) { return {Kind::kFile, std::move(path)}; }
};

/// Threads: the loop only. Lifetime: the destructor kills the process, or its group, and reaps it.
class Child {
 public:
  using Executor = boost::asio::io_context::executor_type;
  template <class T>
  using Task = boost::asio::awaitable<T, Executor>;

  struct Options {
    std::string program;  ///< its path
    std::vector<std::string> argv;
    std::vector<std::string> environment;  ///< all variables, as "NAME=value"
    std::string directory;                 ///< empty: this process's
    std::array<Stdio, 3> streams;
    bool own_group = false;
    bool kill_with_parent = true;
  };
  struct Failure {
    std::string action;  ///< "starting /bin/sh"
    std::error_code error;
  };

  static tl::expected<std::unique_ptr<Child>, Failure> start(Executor executor, Options options);
  virtual ~Child() = default;

  virtual int id() const = 0;
  /// nullopt while the process runs.
  virtual std::optional<ExitStatus> poll() = 0;
  /// Returns when poll() should be called again. Throws if it is cancelled.
  virtual Task<void> wait() = 0;
  /// Only while the process runs. 0 does nothing. On Windows, a program without StopRequests is
  /// killed by every signal.
  virtual std::error_code signal(int number) = 0;
  /// Blocks until all threads have stopped, or lets them continue.
  virtual std::error_code set_suspended(bool suspended) = 0;
  /// When the process ends, the rest of its group is killed.
  virtual void end_group_with_leader() = 0;

  /// `stream` is kStdout or kStderr. 0: its end. Errors: also operation_canceled.
  virtual Task<Expected<std::size_t>> read(int stream, std::span<char> into) = 0;
  /// What the pipe holds now.
  virtual std::size_t read_available(int stream, std::span<char> into) = 0;
  virtual void cancel_reads() = 0;
  /// May write only a part. Errors: also operation_canceled.
  virtual Task<Expected<std::size_t>> write(std::string_view data) = 0;
  virtual void close_input() = 0;
};

}  // namespace etcdmon::os

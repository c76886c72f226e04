#include "os/child.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <memory>
#include <optional>
#include <poll.h>
#include <span>
#include <string>
#include <string_view>
#include <sys/wait.h>
#include <system_error>
#include <tuple>
#include <unistd.h>
#include <vector>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <fmt/format.h>

#include "os/posix/system.hpp"
#include "os/signals.hpp"

namespace etcdmon::os {

namespace {

namespace asio = boost::asio;
using Descriptor = asio::posix::basic_stream_descriptor<Child::Executor>;

constexpr asio::use_awaitable_t<Child::Executor> use_task;

tl::unexpected<Child::Failure> failed(std::string action, int number) {
  return tl::unexpected(Child::Failure{std::move(action), native_error(number)});
}

std::vector<char*> pointers(std::vector<std::string>& texts) {
  std::vector<char*> result;
  result.reserve(texts.size() + 1);
  for (auto& text : texts) result.push_back(text.data());
  result.push_back(nullptr);
  return result;
}

// Everything that the child needs. Prepared before the child exists, because it may only make
// async-signal-safe calls.
struct ChildSetup {
  const char* program;
  char* const* argv;
  char* const* environment;
  const char* directory;     // nullptr: the parent's
  std::array<int, 3> stdio;  // -1: inherit
  int error_pipe;            // write end, for the errno of a failed exec
  pid_t parent;
  bool own_group;
  posix::ChildCall die_with_parent;  // may be null
};

void reset_signals() {
  for (int number = 1; number < NSIG; ++number) {
    struct sigaction action{};
    if (::sigaction(number, nullptr, &action) != 0) continue;
    // The child keeps ignoring signals, as nohup expects, except SIGPIPE.
    if (action.sa_handler == SIG_IGN && number != SIGPIPE) continue;
    action = {};
    action.sa_handler = SIG_DFL;
    ::sigaction(number, &action, nullptr);
  }
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

bool connect_streams(ChildSetup& setup) {
  // Move all descriptors above 2 first: if the parent had closed a standard stream, one of them may
  // have its number.
  setup.error_pipe = ::fcntl(setup.error_pipe, F_DUPFD_CLOEXEC, 10);
  for (auto& fd : setup.stdio) {
    if (fd < 0) continue;
    fd = ::fcntl(fd, F_DUPFD_CLOEXEC, 10);
    if (fd < 0) return false;
  }
  for (int i = 0; i < 3; ++i) {
    const int fd = setup.stdio[static_cast<std::size_t>(i)];
    if (fd >= 0 && ::dup2(fd, i) < 0) return false;
  }
  return posix::close_others_on_exec();
}

bool exec_child(ChildSetup& setup) {
  if (setup.die_with_parent != nullptr) {
    if (!setup.die_with_parent()) return false;
    // The parent may have died before the call took effect.
    if (::getppid() != setup.parent) ::_exit(127);
  }
  if (setup.own_group && ::setpgid(0, 0) != 0) return false;
  if (!connect_streams(setup)) return false;
  if (setup.directory != nullptr && ::chdir(setup.directory) != 0) return false;
  reset_signals();
  posix::restore_descriptor_limit();
  ::execve(setup.program, setup.argv, setup.environment);
  return false;
}

pid_t start_child(ChildSetup& setup) {
  // A signal handler that runs in the child would write into shared pipes.
  const SignalsBlocked blocked;
  setup.parent = ::getpid();
  // The child uses the parent's memory until exec, while the parent waits. A copy, as fork() makes,
  // takes longer the more memory a process has. posix_spawn() cannot end the child with its parent.
  const pid_t pid = ::vfork();  // NOLINT(bugprone-unsafe-functions,clang-analyzer-*.vfork)
  if (pid == 0) {
    exec_child(setup);
    const int number = errno;
    const auto written = ::write(setup.error_pipe, &number, sizeof number);
    ::_exit(written < 0 ? 126 : 127);
  }
  return pid;
}

// The errno of exec; 0 if it succeeded, which closes the pipe.
int read_exec_error(int fd) {
  int number = 0;
  ssize_t got = 0;
  do {
    got = ::read(fd, &number, sizeof number);
  } while (got < 0 && errno == EINTR);
  return got == sizeof number ? number : 0;
}

struct PipeEnds {
  File parent;
  File child;
};

tl::expected<PipeEnds, Child::Failure> open_stream(const Stdio& stdio, bool input) {
  PipeEnds ends;
  if (stdio.kind == Stdio::Kind::kPipe) {
    std::array<int, 2> pair{};
    if (posix::open_pipe(pair) != 0) return failed("creating a pipe", errno);
    ends.parent = File(pair[input ? 1 : 0]);
    ends.child = File(pair[input ? 0 : 1]);
  } else if (stdio.kind == Stdio::Kind::kNull) {
    ends.child = File(::open("/dev/null", O_RDWR | O_CLOEXEC));
    if (!ends.child.is_open()) return failed("opening /dev/null", errno);
  } else if (stdio.kind == Stdio::Kind::kFile) {
    const int flags = input ? O_RDONLY : O_WRONLY | O_CREAT | O_APPEND;
    ends.child = File(::open(stdio.path.c_str(), flags | O_CLOEXEC, 0644));
    if (!ends.child.is_open()) return failed(fmt::format("opening {}", stdio.path), errno);
  }
  return ends;
}

// Replaces the parent-death signal: a shell that kills the child when its input ends, which happens
// when this process dies. It has its own group, so that Ctrl-C does not end it first.
Child::Options watchdog_of(pid_t child) {
  return {.program = "/bin/sh",
          .argv = {"sh", "-c", fmt::format("read line; kill -9 {}", child)},
          .streams = {Stdio::pipe()},
          .own_group = true,
          .kill_with_parent = false};
}

class PosixChild final : public Child {
 public:
  PosixChild(Executor executor, pid_t pid, bool own_group)
      : pid_(pid),
        own_group_(own_group),
        exit_(executor),
        pipes_{Descriptor(executor), Descriptor(executor), Descriptor(executor)} {}

  ~PosixChild() override {
    if (poll()) return;
    ends_group_ = true;
    // SIGKILL also ends stopped processes. If the process hangs in the kernel, init reaps it later.
    std::ignore = signal(SIGKILL);
    pollfd ended{exit_.native_handle(), POLLIN, 0};
    for (int i = 0; i < 200 && !poll(); ++i) ::poll(&ended, 1, 5);
  }

  void attach(File exit, std::array<PipeEnds, 3>& streams) {
    if (exit.is_open()) exit_.assign(exit.release());
    for (std::size_t i = 0; i < streams.size(); ++i) {
      if (!streams[i].parent.is_open()) continue;
      pipes_[i].assign(streams[i].parent.release());
      pipes_[i].native_non_blocking(true);
    }
  }

  void set_watchdog(std::unique_ptr<Child> watchdog) { watchdog_ = std::move(watchdog); }

  int id() const override { return pid_; }

  std::optional<ExitStatus> poll() override {
    if (status_) return status_;
    const auto ended = wait_for_state(WEXITED | WNOHANG | WNOWAIT);
    // macOS also reports stopped processes.
    if (ended.si_pid == 0 || ended.si_code == CLD_STOPPED) return std::nullopt;
    // The group id cannot be reused yet, because the leader is still a zombie.
    if (ends_group_ && own_group_) std::ignore = signal(SIGKILL);
    watchdog_.reset();  // before the id can be reused
    wait_for_state(WEXITED | WNOHANG);
    status_ = ended.si_code == CLD_EXITED
                  ? ExitStatus{.code = ended.si_status}
                  : ExitStatus{.code = 128 + ended.si_status, .signal = ended.si_status};
    return status_;
  }

  Task<void> wait() override {
    if (exit_.is_open()) {
      co_await exit_.async_wait(Descriptor::wait_read, use_task);
    } else {
      asio::steady_timer pause(exit_.get_executor(), std::chrono::milliseconds(20));
      co_await pause.async_wait(use_task);
    }
  }

  // The id cannot be reused before poll() has reaped the process.
  std::error_code signal(int number) override {
    return posix::error_of(::kill(own_group_ ? -pid_ : pid_, number));
  }

  std::error_code set_suspended(bool suspended) override {
    const auto error = signal(suspended ? SIGSTOP : SIGCONT);
    if (suspended && !error) wait_for_state(WSTOPPED | WEXITED | WNOWAIT);
    return error;
  }

  void end_group_with_leader() override { ends_group_ = true; }

  Task<Expected<std::size_t>> read(int stream, std::span<char> into) override {
    const auto buffer = asio::buffer(into.data(), into.size());
    const auto [error, size] =
        co_await pipe(stream).async_read_some(buffer, asio::as_tuple(use_task));
    if (error && error != asio::error::eof) co_return tl::unexpected(native_error(error.value()));
    co_return size;
  }

  std::size_t read_available(int stream, std::span<char> into) override {
    const auto size = ::read(pipe(stream).native_handle(), into.data(), into.size());
    return size > 0 ? static_cast<std::size_t>(size) : 0;
  }

  void cancel_reads() override {
    pipe(STDOUT_FILENO).cancel();
    pipe(STDERR_FILENO).cancel();
  }

  Task<Expected<std::size_t>> write(std::string_view data) override {
    auto& input = pipe(STDIN_FILENO);
    const auto [error] =
        co_await input.async_wait(Descriptor::wait_write, asio::as_tuple(use_task));
    if (error) co_return tl::unexpected(native_error(error.value()));
    const auto size = posix::write_without_signal(input.native_handle(), data);
    if (size < 0 && errno != EAGAIN && errno != EINTR)
      co_return tl::unexpected(posix::last_error());
    co_return static_cast<std::size_t>(std::max<ssize_t>(size, 0));
  }

  void close_input() override {
    boost::system::error_code ignored;
    pipe(STDIN_FILENO).close(ignored);
  }

 private:
  Descriptor& pipe(int stream) { return pipes_.at(static_cast<std::size_t>(stream)); }

  siginfo_t wait_for_state(int flags) const {
    siginfo_t state{};
    ::waitid(P_PID, static_cast<id_t>(pid_), &state, flags);
    return state;
  }

  pid_t pid_;
  bool own_group_;
  bool ends_group_ = false;
  std::optional<ExitStatus> status_;
  std::unique_ptr<Child> watchdog_;
  Descriptor exit_;
  std::array<Descriptor, 3> pipes_;
};

}  // namespace

tl::expected<std::unique_ptr<Child>, Child::Failure> Child::start(Executor executor,
                                                                  Options options) {
  std::array<PipeEnds, 3> streams;
  for (std::size_t i = 0; i < streams.size(); ++i) {
    auto ends = open_stream(options.streams[i], i == STDIN_FILENO);
    if (!ends) return tl::unexpected(ends.error());
    streams[i] = std::move(*ends);
  }
  auto errors = open_stream(Stdio::pipe(), false);
  if (!errors) return tl::unexpected(errors.error());

  const auto argv = pointers(options.argv);
  const auto variables = pointers(options.environment);
  ChildSetup setup{
      .program = options.program.c_str(),
      .argv = argv.data(),
      .environment = variables.data(),
      .directory = options.directory.empty() ? nullptr : options.directory.c_str(),
      .stdio = {streams[0].child.descriptor(), streams[1].child.descriptor(),
                streams[2].child.descriptor()},
      .error_pipe = errors->child.descriptor(),
      .parent = 0,
      .own_group = options.own_group,
      .die_with_parent = options.kill_with_parent ? posix::parent_death_call() : nullptr};
  const pid_t pid = start_child(setup);
  if (pid < 0) return failed("creating a process", errno);
  std::ignore = errors->child.close();
  if (const int number = read_exec_error(errors->parent.descriptor()); number != 0) {
    ::waitpid(pid, nullptr, 0);
    return failed("starting " + options.program, number);
  }
  auto child = std::make_unique<PosixChild>(executor, pid, options.own_group);
  auto exit = posix::open_exit_descriptor(pid);
  if (!exit) return failed("watching " + options.program, exit.error().value());
  child->attach(std::move(*exit), streams);
  if (options.kill_with_parent && setup.die_with_parent == nullptr) {
    auto watchdog = start(executor, watchdog_of(pid));
    if (!watchdog) return watchdog;
    child->set_watchdog(std::move(*watchdog));
  }
  return std::unique_ptr<Child>(std::move(child));
}

}  // namespace etcdmon::os

#include "os/process.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <fcntl.h>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>
#include <vector>

#include <execinfo.h>

#include "os/crash.hpp"
#include "os/permissions.hpp"
#include "os/posix/system.hpp"

#ifdef __APPLE__
extern char** environ;
#endif

namespace etcdmon::os {

namespace {

rlim_t original_limit = RLIM_INFINITY;  // RLIM_INFINITY: never raised
const char* crash_log = nullptr;
std::atomic<void (*)()> crash_action{nullptr};
std::span<char*> program_arguments;
std::array<void*, 48> frames;

void append(int file, std::string_view text) {
  [[maybe_unused]] const auto written = ::write(file, text.data(), text.size());
}

int read_frames() {
  return ::backtrace(frames.data(), static_cast<int>(frames.size()));
}

void record_crash() {
  const int file = ::open(crash_log, O_WRONLY | O_APPEND | O_CLOEXEC);
  append(file, "etcd-monitor crashed:");
  for (const char* argument : program_arguments) {
    append(file, " ");
    append(file, argument);
  }
  append(file, "\n");
  ::backtrace_symbols_fd(frames.data(), read_frames(), file);
}

void on_crash(int number) {
  if (crash_log != nullptr) record_crash();
  if (const auto action = crash_action.load()) action();
  std::signal(number, SIG_DFL);
  std::raise(number);
}

void handle_crashes() {
  // After a stack overflow of this thread, the handler needs another stack.
  static std::array<char, std::size_t{128} << 10U> spare;
  stack_t stack{};
  if (::sigaltstack(nullptr, &stack) == 0 && (stack.ss_flags & SS_DISABLE) != 0) {
    stack.ss_sp = spare.data();
    stack.ss_size = spare.size();
    stack.ss_flags = 0;
    ::sigaltstack(&stack, nullptr);
  }
  struct sigaction action{};
  action.sa_handler = &on_crash;
  action.sa_flags = SA_ONSTACK;
  for (const int number : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV}) {
    struct sigaction before{};
    // A sanitizer has its own handlers, and its own log.
    if (::sigaction(number, nullptr, &before) == 0 && before.sa_handler == SIG_DFL)
      ::sigaction(number, &action, nullptr);
  }
}

}  // namespace

void prepare_process(std::span<char*> arguments) {
  program_arguments = arguments;
  // Otherwise the first socket or file takes the place of a standard stream that the caller closed.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) == -1) (void)::open("/dev/null", O_RDWR);
  }
  std::signal(SIGPIPE, SIG_IGN);
  posix::raise_descriptor_limit();
}

void record_crashes(const char* path) {
  crash_log = path;
  read_frames();  // The first call loads a library, which a signal handler must not do.
  handle_crashes();
}

void before_crash(void (*action)()) {
  crash_action = action;
  handle_crashes();
}

int process_id() {
  return ::getpid();
}

void restart_program() {
  // By its path, which ps shows as the name.
  const auto path = is_executable(program_path()) ? program_path().string() : running_program();
  std::fflush(nullptr);
  posix::close_others_on_exec();
  ::execv(path.c_str(), program_arguments.data());
  ::_exit(EXIT_FAILURE);
}

std::vector<std::string> environment() {
  std::vector<std::string> all;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry)
    all.emplace_back(*entry);
  return all;
}

void set_variable(const char* name, const char* value) {
  value == nullptr ? ::unsetenv(name) : ::setenv(name, value, 1);
  ::tzset();
}

std::size_t descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return std::numeric_limits<std::size_t>::max();
  return limit.rlim_cur;
}

void posix::raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  const auto before = std::exchange(limit.rlim_cur, limit.rlim_max);
  if (::setrlimit(RLIMIT_NOFILE, &limit) == 0) original_limit = std::min(original_limit, before);
}

void posix::restore_descriptor_limit() {
  rlimit limit{};
  if (original_limit == RLIM_INFINITY || ::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::min(original_limit, limit.rlim_max);
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

double thread_cpu_seconds() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

}  // namespace etcdmon::os

#include <array>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <span>
#include <string_view>
#include <unistd.h>

#include <execinfo.h>

#include "cli/command.hpp"

namespace {

const char* crash_log = nullptr;
std::span<char*> arguments;
std::array<void*, 48> frames;

void append(int file, std::string_view text) {
  [[maybe_unused]] const auto written = ::write(file, text.data(), text.size());
}

int read_frames() {
  return ::backtrace(frames.data(), static_cast<int>(frames.size()));
}

void record_crash(int number) {
  const int file = ::open(crash_log, O_WRONLY | O_APPEND | O_CLOEXEC);
  append(file, "etcd-monitor crashed:");
  for (const char* argument : arguments) {
    append(file, " ");
    append(file, argument);
  }
  append(file, "\n");
  ::backtrace_symbols_fd(frames.data(), read_frames(), file);
  std::signal(number, SIG_DFL);
  std::raise(number);
}

// To a test, a crashed daemon looks like a timeout, which the gate would retry.
void record_crashes_for_tests() {
  crash_log = std::getenv("ETCDMON_CRASH_LOG");
  if (crash_log == nullptr) return;
  read_frames();  // The first call loads a library, which a signal handler must not do.
  for (const int number : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV}) {
    struct sigaction before{};
    // A sanitizer has its own handlers, and its own log.
    if (::sigaction(number, nullptr, &before) == 0 && before.sa_handler == SIG_DFL)
      std::signal(number, &record_crash);
  }
}

}  // namespace

int main(int argc, char** argv) {
  arguments = {argv, static_cast<std::size_t>(argc)};
  record_crashes_for_tests();
  return etcdmon::cli::run(argc, argv);
}

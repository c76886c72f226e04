#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <string_view>
#include <unistd.h>

#include "cli/command.hpp"

namespace {

const char* crash_log = nullptr;

void record_crash(int number) {
  constexpr std::string_view kLine = "etcd-monitor crashed\n";
  const int file = ::open(crash_log, O_WRONLY | O_APPEND | O_CLOEXEC);
  [[maybe_unused]] const auto written = ::write(file, kLine.data(), kLine.size());
  std::signal(number, SIG_DFL);
  std::raise(number);
}

// To a test, a crashed daemon looks like a timeout, which the gate would retry.
void record_crashes_for_tests() {
  crash_log = std::getenv("ETCDMON_CRASH_LOG");
  if (crash_log == nullptr) return;
  for (const int number : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV}) {
    struct sigaction before{};
    // A sanitizer has its own handlers, and its own log.
    if (::sigaction(number, nullptr, &before) == 0 && before.sa_handler == SIG_DFL)
      std::signal(number, &record_crash);
  }
}

}  // namespace

int main(int argc, char** argv) {
  record_crashes_for_tests();
  return etcdmon::cli::run(argc, argv);
}

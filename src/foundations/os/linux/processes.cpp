// The functions for processes and threads that differ between POSIX systems.
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <system_error>
#include <unistd.h>

#include <dirent.h>
#include <pthread.h>

#include "os/machine.hpp"
#include "os/posix/system.hpp"
#include "os/process.hpp"

namespace etcdmon::os {

namespace {

std::optional<std::uint64_t> count_descriptors() {
  DIR* directory = ::opendir("/proc/self/fd");
  if (directory == nullptr) return std::nullopt;
  std::uint64_t count = 0;
  while (const dirent* entry = ::readdir(directory)) {
    if (entry->d_name[0] != '.') ++count;
  }
  ::closedir(directory);
  return count - 1;  // the directory itself
}

// Runs between vfork() and exec, so it cannot use opendir(), which allocates.
bool close_listed_on_exec() {
  const int list = ::open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (list < 0) return false;
  std::array<char, 4096> entries{};
  ssize_t size = 0;
  while ((size = ::getdents64(list, entries.data(), entries.size())) > 0) {
    decltype(dirent64::d_reclen) length = 0;
    for (const char* entry = entries.data(); entry < entries.data() + size; entry += length) {
      std::memcpy(&length, entry + offsetof(dirent64, d_reclen), sizeof length);
      int descriptor = 0;
      std::from_chars(entry + offsetof(dirent64, d_name), entry + length, descriptor);
      if (descriptor > STDERR_FILENO) ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    }
  }
  ::close(list);
  return size == 0;
}

// The 22nd field, in clock ticks since boot. The second one may contain spaces and brackets.
std::optional<double> start_after_boot() {
  std::ifstream file("/proc/self/stat");
  std::string line;
  if (!std::getline(file, line)) return std::nullopt;
  const auto bracket = line.rfind(')');
  if (bracket == std::string::npos) return std::nullopt;
  std::istringstream rest(line.substr(bracket + 1));
  std::string skipped;
  for (int i = 0; i < 19; ++i) rest >> skipped;
  double ticks = 0;
  if (!(rest >> ticks)) return std::nullopt;
  return ticks / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

std::optional<double> boot_time() {
  std::ifstream file("/proc/stat");
  for (std::string word; file >> word;) {
    double seconds = 0;
    if (word == "btime" && file >> seconds) return seconds;
  }
  return std::nullopt;
}

std::optional<double> start_time() {
  const auto boot = boot_time();
  const auto after = start_after_boot();
  if (!boot || !after) return std::nullopt;
  return *boot + *after;
}

double seconds_of(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

}  // namespace

ProcessStats ProcessStats::read() {
  static const std::optional<double> kStart = start_time();
  ProcessStats stats;
  stats.start_time_seconds = kStart;
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  stats.cpu_seconds = seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime);
  std::ifstream memory("/proc/self/statm");
  std::uint64_t total = 0;
  std::uint64_t resident = 0;
  if (memory >> total >> resident) {
    const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    stats.virtual_bytes = total * page;
    stats.resident_bytes = resident * page;
  }
  stats.open_fds = count_descriptors();
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) stats.max_fds = limit.rlim_cur;
  return stats;
}

Uptime read_uptime() {
  Uptime uptime;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> uptime.boot;
  timespec time{};
  if (::clock_gettime(CLOCK_BOOTTIME, &time) != 0) return {};
  uptime.time = std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  return uptime;
}

std::string running_program() {
  return "/proc/self/exe";
}

Path program_path() {
  std::error_code ignored;
  return std::filesystem::read_symlink(running_program(), ignored);
}

void name_this_thread(const std::string& name) {
  ::pthread_setname_np(::pthread_self(), name.substr(0, 15).c_str());
}

void use_precise_timers() {
  ::prctl(PR_SET_TIMERSLACK, 1'000UL);  // ns
}

double thread_queued_seconds() {
  std::ifstream file("/proc/thread-self/schedstat");
  double ran = 0;
  double queued = 0;
  file >> ran >> queued;
  return file ? queued / 1e9 : 0;
}

int posix::open_pipe(std::array<int, 2>& ends) {
  return ::pipe2(ends.data(), O_CLOEXEC);
}

ssize_t posix::write_without_signal(int descriptor, std::string_view data) {
  sigset_t broken_pipe;
  sigset_t before;
  sigset_t pending;
  ::sigemptyset(&broken_pipe);
  ::sigaddset(&broken_pipe, SIGPIPE);
  ::sigpending(&pending);
  ::pthread_sigmask(SIG_BLOCK, &broken_pipe, &before);
  const ssize_t written = ::write(descriptor, data.data(), data.size());
  const int number = errno;
  if (written < 0 && number == EPIPE && ::sigismember(&pending, SIGPIPE) == 0) {
    const timespec at_once{};
    ::sigtimedwait(&broken_pipe, nullptr, &at_once);
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = number;
  return written;
}

bool posix::close_others_on_exec() {
  // The flag needs Linux 5.11.
  return ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) == 0 || close_listed_on_exec();
}

const char* posix::signal_abbreviation(int number) {
  return ::sigabbrev_np(number);
}

}  // namespace etcdmon::os

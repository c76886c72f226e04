// The functions for processes and threads that differ between POSIX systems.
#include <array>
#include <cctype>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <fcntl.h>
#include <optional>
#include <string>
#include <string_view>
#include <sys/sysctl.h>
#include <unistd.h>
#include <vector>

#include <libproc.h>
#include <pthread.h>

#include "os/machine.hpp"
#include "os/posix/system.hpp"
#include "os/process.hpp"

namespace etcdmon::os {

namespace {

// One system call, so it is async-signal-safe.
template <class Facts>
std::optional<Facts> about_this_process(int flavor) {
  Facts facts{};
  if (::proc_pidinfo(::getpid(), flavor, 0, &facts, sizeof facts) <= 0) return std::nullopt;
  return facts;
}

std::optional<std::uint64_t> count_descriptors(std::size_t table_size) {
  std::vector<proc_fdinfo> list(table_size);
  const auto room = static_cast<int>(list.size() * sizeof(proc_fdinfo));
  const int used = ::proc_pidinfo(::getpid(), PROC_PIDLISTFDS, 0, list.data(), room);
  if (used <= 0) return std::nullopt;
  return static_cast<std::size_t>(used) / sizeof(proc_fdinfo);
}

std::string find_program_path() {
  std::array<char, PROC_PIDPATHINFO_MAXSIZE> path{};
  return ::proc_pidpath(::getpid(), path.data(), sizeof path) > 0 ? path.data() : "";
}

// Read at startup: the lookup fails after an upgrade has replaced the file.
const std::string kProgramPath = find_program_path();

}  // namespace

ProcessStats ProcessStats::read() {
  ProcessStats stats;
  stats.cpu_seconds = static_cast<double>(::clock_gettime_nsec_np(CLOCK_PROCESS_CPUTIME_ID)) / 1e9;
  stats.max_fds = descriptor_limit();
  if (const auto facts = about_this_process<proc_taskallinfo>(PROC_PIDTASKALLINFO)) {
    stats.resident_bytes = facts->ptinfo.pti_resident_size;
    stats.virtual_bytes = facts->ptinfo.pti_virtual_size;
    stats.start_time_seconds = static_cast<double>(facts->pbsd.pbi_start_tvsec);
    stats.open_fds = count_descriptors(facts->pbsd.pbi_nfiles);
  }
  return stats;
}

Uptime read_uptime() {
  std::array<char, 64> boot{};
  std::size_t size = boot.size() - 1;
  if (::sysctlbyname("kern.bootsessionuuid", boot.data(), &size, nullptr, 0) != 0) return {};
  // Unlike on Linux, this clock keeps counting while the machine sleeps.
  return {.boot = boot.data(),
          .time = std::chrono::nanoseconds(::clock_gettime_nsec_np(CLOCK_MONOTONIC_RAW))};
}

std::string running_program() {
  return kProgramPath;
}

Path program_path() {
  return kProgramPath;
}

void name_this_thread(const std::string& name) {
  ::pthread_setname_np(name.c_str());
}

// The kernel coalesces the timers of this class least.
void use_precise_timers() {
  ::pthread_set_qos_class_self_np(QOS_CLASS_USER_INTERACTIVE, 0);
}

double thread_queued_seconds() {
  return 0;
}

// Not atomic, which is harmless: each child calls close_others_on_exec().
int posix::open_pipe(std::array<int, 2>& ends) {
  if (::pipe(ends.data()) != 0) return -1;
  for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
  return 0;
}

ssize_t posix::write_without_signal(int descriptor, std::string_view data) {
  if (::fcntl(descriptor, F_SETNOSIGPIPE, 1) != 0) return -1;
  return ::write(descriptor, data.data(), data.size());
}

bool posix::close_others_on_exec() {
  const auto facts = about_this_process<proc_bsdinfo>(PROC_PIDTBSDINFO);
  if (!facts) return false;
  const auto table_size = static_cast<int>(facts->pbi_nfiles);
  for (int descriptor = STDERR_FILENO + 1; descriptor < table_size; ++descriptor)
    ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  return true;
}

const char* posix::signal_abbreviation(int number) {
  static const auto kNames = [] {
    std::vector<std::string> names(sys_signame, sys_signame + NSIG);
    for (auto& name : names) {
      for (char& letter : name) letter = static_cast<char>(std::toupper(letter));
    }
    return names;
  }();
  return number > 0 && number < NSIG ? kNames[static_cast<std::size_t>(number)].c_str() : nullptr;
}

}  // namespace etcdmon::os

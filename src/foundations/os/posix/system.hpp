// os/posix/system.hpp: what posix/ shares with linux/ and macos/.
#pragma once

#include <array>
#include <cerrno>
#include <string_view>
#include <sys/stat.h>
#include <sys/types.h>
#include <system_error>

#include "os/file.hpp"

namespace etcdmon::os::posix {

inline std::error_code last_error() {
  return {errno, std::generic_category()};
}

/// For calls that return -1 and set errno.
inline std::error_code error_of(int result) {
  return result < 0 ? last_error() : std::error_code();
}

inline Expected<File> file_of(int descriptor) {
  if (descriptor < 0) return tl::unexpected(last_error());
  return File(descriptor);
}

/// Repeats a read or write that a signal has interrupted.
template <class Call>
Expected<std::size_t> transfer(const Call& call) {
  for (;;) {
    if (const auto size = call(); size >= 0) return static_cast<std::size_t>(size);
    if (errno != EINTR) return tl::unexpected(last_error());
  }
}

/// Raises the soft limit to the hard limit. Shells and systemd set it to 1024, which only programs
/// that use select() need.
void raise_descriptor_limit();
/// Restores the original soft limit, for child processes. Async-signal-safe.
void restore_descriptor_limit();

// Each system defines the following functions.

timespec modification_time(const struct stat& status);
/// pipe() with close-on-exec.
int open_pipe(std::array<int, 2>& ends);
/// write() that fails with EPIPE instead of raising SIGPIPE.
ssize_t write_without_signal(int descriptor, std::string_view data);
/// Sets close-on-exec for all descriptors above 2. Async-signal-safe.
bool close_others_on_exec();
/// Called in a new child. Async-signal-safe.
using ChildCall = bool (*)();
/// The call that makes the kernel kill a child when its parent dies. Null: there is none.
ChildCall parent_death_call();
/// Becomes readable when the child ends. If it is not open, the child is polled.
Expected<File> open_exit_descriptor(pid_t child);
/// "TERM"; null if it is unknown.
const char* signal_abbreviation(int number);

}  // namespace etcdmon::os::posix

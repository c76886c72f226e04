// os/process.hpp: this process and its threads.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "os/file.hpp"

namespace etcdmon::os {

/// The first call of main(). Afterwards the standard streams are open and binary, writing to a
/// closed pipe is an ordinary error, and the descriptor limit is as high as allowed.
void prepare_process(std::span<char*> arguments);
/// From now on, a crash appends the command line and the stack to the existing file `path`.
void record_crashes(const char* path);

int process_id();
/// Empty: unknown.
Path program_path();
/// For starting this program as a child. On Linux it works even if the file was replaced.
std::string running_program();
/// Replaces this process by a new run with the same arguments. Sockets, locks and files are closed.
/// Exits with code 1 if that is not possible.
[[noreturn]] void restart_program();

/// "NAME=value" for each variable.
std::vector<std::string> environment();
/// Empty if it is not set.
inline std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}
/// A null `value` removes the variable. No other thread may be using the environment.
void set_variable(const char* name, const char* value);

/// The maximum number of open files and sockets.
std::size_t descriptor_limit();

/// Values that could not be read are nullopt.
struct ProcessStats {
  double cpu_seconds = 0;
  std::optional<std::uint64_t> resident_bytes;
  std::optional<std::uint64_t> virtual_bytes;
  std::optional<std::uint64_t> open_fds;
  std::optional<std::uint64_t> max_fds;
  std::optional<double> start_time_seconds;  ///< unix time

  /// Takes about 20 µs, and longer with thousands of open descriptors.
  static ProcessStats read();
};

/// For debuggers and process lists.
void name_this_thread(const std::string& name);
/// Asks the system not to delay the timeouts of this thread.
void use_precise_timers();
double thread_cpu_seconds();
/// How long this thread was ready to run but had no CPU; 0 if the system does not provide it.
double thread_queued_seconds();

}  // namespace etcdmon::os

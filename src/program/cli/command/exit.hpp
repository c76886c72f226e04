// cli/command/exit.hpp: exit codes, and the messages about errors.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/result.hpp"
#include "config/issue.hpp"

namespace etcdmon::cli {

/// Scripts depend on these values, which docs/reference/cli.md lists. `ctl` passes on etcdctl's.
enum class Exit : int {
  kOk = 0,
  kFailed = 1,   ///< or the answer is no
  kUsage = 2,    ///< invalid flags, arguments or configuration
  kUnknown = 2,  ///< there is no answer
  kFound = 3,    ///< `alerts list --fail-on`
  kNotSafe = 3,  ///< `maintenance --wait-safe`
  kRefused = 3,  ///< `bench`
  kUnclear = 3,  ///< `bench`, `bench compare`
  kAborted = 4,  ///< `bench`
  kInterrupted = 130,
};

/// What a shell reports for a program that this signal has ended.
constexpr Exit ended_by_signal(int signal) {
  return Exit{128 + signal};
}

/// kUsage for kInvalidArgument, else `otherwise`.
Exit exit_of(const Error& error, Exit otherwise = Exit::kFailed);

/// The user must change the command line or the configuration.
template <class... Values>
Error usage_error(fmt::format_string<Values...> text, Values&&... values) {
  return {ErrorCode::kInvalidArgument, fmt::format(text, std::forward<Values>(values)...),
          Cause::kLocal};
}

template <class... Values>
Error command_error(fmt::format_string<Values...> text, Values&&... values) {
  return {ErrorCode::kFailedPrecondition, fmt::format(text, std::forward<Values>(values)...),
          Cause::kLocal};
}

/// For an error of a file or server, whose kInvalidArgument is not about the command line.
Error as_failure(const Error& error);

/// Messages begin with "etcd-monitor NAME: " from now on.
void set_running_command(std::string name);

/// Writes to standard error. A command returns its error instead, unless it continues or has an
/// exit code for it.
void print_error(const Error& error);

template <class... Values>
void print_warning(fmt::format_string<Values...> text, Values&&... values) {
  print_error(command_error(text, std::forward<Values>(values)...));
}

using Issues = std::vector<config::Issue>;

/// One line each, beginning with the file or flag.
void print_issues(const Issues& issues);

}  // namespace etcdmon::cli

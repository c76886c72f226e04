// cli/output/output.hpp: standard output that may be full or closed, as in `etcd-monitor … | head`.
#pragma once

#include <string_view>

#include "base/log.hpp"
#include "cli/command/exit.hpp"

namespace etcdmon::cli {

/// Flushes standard output. Returns `code`, or another one if some output was lost: 141 if the
/// reader has closed it, as for a program that SIGPIPE ended; else 1 with a message.
int finish_output(Exit code);

/// The exit code after a failed write; prints `reason`, unless the reader has closed the output.
Exit output_failed(std::string_view reason);

/// Prints a text of a command that continues even if nothing can read its output.
void print_notice(std::string_view text);
/// From now on, each line of print_notice() has the format of the log.
void print_notices_as_log(log::Format format);

}  // namespace etcdmon::cli

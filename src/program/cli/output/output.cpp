#include "cli/output/output.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "base/clock.hpp"
#include "base/standard_streams.hpp"
#include "cli/command/plugin.hpp"
#include "os/signals.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

std::optional<log::Format> notice_format;

std::string as_log_lines(std::string_view text, log::Format format) {
  const auto now = to_rfc3339(SystemClock{}.now().wall);
  std::string lines;
  while (!text.empty()) {
    const auto end = std::min(text.find('\n'), text.size());
    if (end > 0)
      lines += log::format_line(format, now, log::Level::kInfo, text.substr(0, end), {}, {}) + "\n";
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

}  // namespace

Exit output_failed(std::string_view reason) {
  if (os::is_closed_by_reader(os::kStdout)) return ended_by_signal(os::kSigPipe);
  print_error(command_error("cannot write to standard output: {}", reason));
  return end_without_result(Exit::kFailed, reason);
}

int finish_output(Exit code) {
  errno = 0;
  const bool flushed = std::fflush(stdout) == 0;
  if (flushed && std::ferror(stdout) == 0) return static_cast<int>(code);
  return static_cast<int>(
      output_failed(errno == 0 ? "some output was lost" : std::strerror(errno)));
}

void print_notice(std::string_view text) {
  write_standard_stream(os::kStdout,
                        notice_format ? as_log_lines(text, *notice_format) : std::string(text));
}

void print_notices_as_log(log::Format format) {
  notice_format = format;
}

}  // namespace etcdmon::cli

#include "base/standard_streams.hpp"

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <optional>
#include <utility>

#include "base/clock.hpp"
#include "base/output_queue.hpp"
#include "os/crash.hpp"
#include "os/terminal.hpp"

namespace etcdmon {

namespace {

constexpr std::chrono::milliseconds kFlushTimeout{500};
constexpr std::chrono::milliseconds kLossReportTimeout{200};

// Never destroyed, because other threads may log until the process ends.
std::atomic<OutputQueue*> standard_queue{nullptr};

const char* stream_name(int stream) {
  return stream == os::kStdout ? "stdout" : "stderr";
}

std::string loss_line(log::Format format, int stream, std::optional<std::uint64_t> lines) {
  std::vector<log::Field> fields{{"stream", stream_name(stream)}};
  if (lines) fields.emplace_back("lines", *lines);
  const char* const message =
      lines ? "lines of output were dropped" : "the output is blocked or closed; dropping lines";
  const auto now = to_rfc3339(SystemClock{}.now().wall);
  return log::format_line(format, now, log::Level::kWarn, message, fields, {}) + "\n";
}

// The default handler writes to standard error itself, so the process could hang instead of ending.
[[noreturn]] void abort_with_reason() {
  std::string reason = "std::terminate() was called";
  try {
    if (const auto exception = std::current_exception()) std::rethrow_exception(exception);
  } catch (const std::exception& error) {
    reason = std::string("unhandled exception: ") + error.what();
    // lint: allow(catch-all): the process ends, and nothing may leave a terminate handler
  } catch (...) {
    reason = "unhandled exception";
  }
  write_standard_stream(os::kStderr,
                        "etcd-monitor: " + reason + ". This is a bug; please report it.\n");
  std::abort();
}

}  // namespace

void write_standard_stream(int stream, std::string lines) {
  if (auto* const queue = standard_queue.load()) return queue->add(stream, std::move(lines));
  auto* const file = stream == os::kStdout ? stdout : stderr;
  // A single write, so that lines of several threads do not mix.
  std::fwrite(lines.data(), 1, lines.size(), file);
  std::fflush(file);
  std::clearerr(file);
}

void queue_standard_streams(log::Format format) {
  std::fflush(stdout);
  const auto describe = [format](int stream, std::optional<std::uint64_t> lines) {
    return loss_line(format, stream, lines);
  };
  standard_queue = new OutputQueue({.describe_loss = describe});
  os::before_crash([] { standard_queue.load()->flush(kFlushTimeout); });
  std::set_terminate(&abort_with_reason);
}

void flush_standard_streams() {
  auto* const queue = standard_queue.load();
  if (queue == nullptr) return;
  queue->flush(kFlushTimeout);
  queue->abandon_stdout();
  queue->flush(kLossReportTimeout);
}

void add_output_metrics(metrics::Registry& registry) {
  for (const int stream : {os::kStdout, os::kStderr}) {
    registry.counter("etcdmon_output_dropped_lines_total",
                     "Lines of the console (stdout) and the log (stderr) that were dropped because "
                     "the output was blocked or closed.",
                     {{"stream", stream_name(stream)}}, [stream] {
                       const auto* const queue = standard_queue.load();
                       return queue == nullptr ? 0.0
                                               : static_cast<double>(queue->dropped_lines(stream));
                     });
  }
}

}  // namespace etcdmon

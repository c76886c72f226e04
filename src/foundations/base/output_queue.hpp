// base/output_queue.hpp: writes standard output and standard error in the background.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

#include "os/terminal.hpp"

namespace etcdmon {

/// A write blocks while a terminal is paused or a pipe is full, so each stream (os::kStdout,
/// os::kStderr) has a bounded queue and a thread. Texts keep their order, also between the streams,
/// but a blocked stream does not hold up the other one.
///
/// Threads:  any thread.
/// Lifetime: the destructor does not wait. Texts that are still queued are lost.
/// Errors:   a text that does not fit or cannot be written is dropped, and its lines are counted.
class OutputQueue {
 public:
  struct Options {
    /// May block for ever, and may still be running after the queue was destroyed.
    std::function<std::error_code(int stream, std::string_view text)> write = &os::write_output;
    std::size_t max_bytes = std::size_t{4} << 20U;  ///< for each stream
    /// Returns a line for standard error: without `lines` when a stream begins to drop, and with
    /// their number when it has caught up. It must not use the queue. Null: losses are only
    /// counted.
    std::function<std::string(int stream, std::optional<std::uint64_t> lines)> describe_loss{};
  };

  explicit OutputQueue(Options options);
  ~OutputQueue();
  OutputQueue(const OutputQueue&) = delete;
  OutputQueue& operator=(const OutputQueue&) = delete;

  void add(int stream, std::string text);
  /// False: texts are still queued after `timeout`. Takes no lock, so a signal handler may call it.
  bool flush(std::chrono::milliseconds timeout) const;
  /// Before an exit: drops the queue of standard output, and reports its loss on standard error.
  void abandon_stdout();
  std::uint64_t dropped_lines(int stream) const;

 private:
  class State;
  std::shared_ptr<State> state_;
};

}  // namespace etcdmon

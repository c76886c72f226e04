#include "base/output_queue.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>

#include "os/process.hpp"
#include "os/signals.hpp"

namespace etcdmon {

using std::chrono::steady_clock;

class OutputQueue::State {
 public:
  explicit State(Options options) : options_(std::move(options)) {}

  void add(int stream, std::string text) {
    const std::lock_guard lock(mutex_);
    if (of(stream).bytes + text.size() > options_.max_bytes) return drop(stream, text);
    push(stream, std::move(text), false);
  }

  void write_until_closed(int stream) {
    auto& own = of(stream);
    std::unique_lock lock(mutex_);
    while (!is_closed_) {
      if (own.texts.empty()) {
        changed_.wait(lock);
      } else if (const auto until = yields_until(stream)) {
        changed_.wait_until(lock, *until);
      } else {
        write_first(stream, lock);
      }
    }
  }

  void abandon_stdout() {
    const std::lock_guard lock(mutex_);
    auto& out = of(os::kStdout);
    for (const auto& each : out.texts) drop(os::kStdout, each.text);
    report_total(os::kStdout);
    // The thread still uses the text that it is writing.
    const std::size_t kept = out.writing_since ? 1 : 0;
    for (; out.texts.size() > kept; out.texts.pop_back(), --queued_)
      out.bytes -= out.texts.back().text.size();
  }

  void close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    changed_.notify_all();
  }

  bool is_empty() const { return queued_ == 0; }
  std::uint64_t dropped(int stream) { return of(stream).dropped; }

 private:
  // A stream counts as blocked when one write takes this long.
  static constexpr std::chrono::milliseconds kBlockedAfter{100};

  struct Text {
    std::string text;
    std::uint64_t number = 0;  ///< in the order of both streams
    bool is_report = false;    ///< of a loss; losing it must not cause another report
  };
  struct Stream {
    std::deque<Text> texts;  ///< the first one stays here while it is being written
    std::size_t bytes = 0;
    std::optional<steady_clock::time_point> writing_since;
    std::uint64_t unreported = 0;
    std::atomic<std::uint64_t> dropped{0};
  };

  Stream& of(int stream) { return streams_[stream == os::kStdout ? 0 : 1]; }

  void push(int stream, std::string text, bool is_report) {
    of(stream).bytes += text.size();
    of(stream).texts.push_back({std::move(text), next_number_++, is_report});
    ++queued_;
    changed_.notify_all();
  }

  void report(int stream, std::optional<std::uint64_t> lines) {
    // Reports may exceed the limit, but not without a bound.
    if (options_.describe_loss && of(os::kStderr).bytes < 2 * options_.max_bytes)
      push(os::kStderr, options_.describe_loss(stream, lines), true);
  }

  void report_total(int stream) {
    if (const auto lines = std::exchange(of(stream).unreported, 0); lines > 0)
      report(stream, lines);
  }

  void drop(int stream, std::string_view text) {
    const auto lines =
        static_cast<std::uint64_t>(std::max<std::ptrdiff_t>(1, std::ranges::count(text, '\n')));
    auto& own = of(stream);
    if (own.unreported == 0) report(stream, std::nullopt);
    own.unreported += lines;
    own.dropped += lines;
  }

  // Both streams often lead to one terminal or file, so an earlier text of the other stream goes
  // first. nullopt: there is none, or waiting for it could lose texts of this stream.
  std::optional<steady_clock::time_point> yields_until(int stream) {
    const auto& own = of(stream);
    const auto& other = of(stream == os::kStdout ? os::kStderr : os::kStdout);
    if (other.texts.empty() || other.texts.front().number > own.texts.front().number ||
        own.bytes > options_.max_bytes / 2)
      return std::nullopt;
    const auto now = steady_clock::now();
    const auto until = other.writing_since.value_or(now) + kBlockedAfter;
    return until > now ? std::optional(until) : std::nullopt;
  }

  void write_first(int stream, std::unique_lock<std::mutex>& lock) {
    auto& own = of(stream);
    const auto& first = own.texts.front();
    own.writing_since = steady_clock::now();
    lock.unlock();
    const auto error = options_.write(stream, first.text);
    lock.lock();
    own.writing_since.reset();
    if (error && !first.is_report) drop(stream, first.text);
    own.bytes -= first.text.size();
    own.texts.pop_front();
    if (!error && own.texts.empty()) report_total(stream);
    --queued_;
    changed_.notify_all();
  }

  const Options options_;
  std::mutex mutex_;  ///< never held during a write
  std::condition_variable changed_;
  std::array<Stream, 2> streams_;
  std::uint64_t next_number_ = 0;
  std::atomic<std::size_t> queued_{0};
  bool is_closed_ = false;
};

OutputQueue::OutputQueue(Options options) : state_(std::make_shared<State>(std::move(options))) {
  const os::SignalsBlocked blocked;
  for (const int stream : {os::kStdout, os::kStderr}) {
    // Detached, because a blocked write cannot be cancelled on every platform.
    std::thread([state = state_, stream] {
      os::name_this_thread(stream == os::kStdout ? "stdout" : "stderr");
      state->write_until_closed(stream);
    }).detach();
  }
}

OutputQueue::~OutputQueue() {
  state_->close();
}

void OutputQueue::add(int stream, std::string text) {
  state_->add(stream, std::move(text));
}

bool OutputQueue::flush(std::chrono::milliseconds timeout) const {
  const auto deadline = steady_clock::now() + timeout;
  while (!state_->is_empty() && steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return state_->is_empty();
}

void OutputQueue::abandon_stdout() {
  state_->abandon_stdout();
}

std::uint64_t OutputQueue::dropped_lines(int stream) const {
  return state_->dropped(stream);
}

}  // namespace etcdmon

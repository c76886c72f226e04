#include "base/output_queue.hpp"

#include <condition_variable>
#include <cstdlib>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/assert.hpp"
#include "base/standard_streams.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using os::kStderr;
using os::kStdout;

// The other end of both streams.
class OutputReader {
 public:
  enum class Mode : std::uint8_t { kReads, kPaused, kClosed };

  void set(int stream, Mode mode) {
    const std::lock_guard lock(mutex_);
    modes_[stream] = mode;
    changed_.notify_all();
  }
  std::error_code write(int stream, std::string_view text) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return modes_[stream] != Mode::kPaused; });
    if (modes_[stream] == Mode::kClosed) return make_error_code(std::errc::broken_pipe);
    const auto now = std::chrono::steady_clock::now();
    if (!paused_at_ && now - std::exchange(last_write_, now) >= kPause) paused_at_ = both_.size();
    texts_[stream] += text;
    both_ += text;
    changed_.notify_all();
    return {};
  }
  bool receives(int stream, const std::string& text) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, 20s, [&] { return texts_[stream] == text; });
  }
  std::string both() {
    const std::lock_guard lock(mutex_);
    return both_;
  }
  std::string before_first_pause() {
    const std::lock_guard lock(mutex_);
    return both_.substr(0, paused_at_.value_or(both_.size()));
  }

 private:
  // A stream counts as blocked after 100 ms, which one write may divide into two pauses.
  static constexpr auto kPause = 50ms;

  std::chrono::steady_clock::time_point last_write_ = std::chrono::steady_clock::now();
  std::optional<std::size_t> paused_at_;  ///< in `both_`
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<int, Mode> modes_;
  std::map<int, std::string> texts_;
  std::string both_;
};

class QueuedOutput : public testing::Test {
 protected:
  using Mode = OutputReader::Mode;

  static std::string describe(int stream, std::optional<std::uint64_t> lines) {
    return lines ? fmt::format("{} lost {}\n", stream, *lines) : fmt::format("{} drops\n", stream);
  }
  OutputQueue queue_of(std::size_t max_bytes) const {
    const auto write = [reader = reader_](int stream, std::string_view text) {
      return reader->write(stream, text);
    };
    return OutputQueue({.write = write, .max_bytes = max_bytes, .describe_loss = &describe});
  }
  void TearDown() override {
    for (const int stream : {kStdout, kStderr}) reader_->set(stream, Mode::kClosed);
  }

  std::shared_ptr<OutputReader> reader_ = std::make_shared<OutputReader>();
};

TEST_F(QueuedOutput, KeepsTheOrderOfBothStreams) {
  auto queue = queue_of(1'000);
  std::string expected;
  for (int i = 0; i < 40; ++i) {
    queue.add(i % 3 == 0 ? kStdout : kStderr, fmt::format("{}\n", i));
    expected += fmt::format("{}\n", i);
  }
  ASSERT_TRUE(queue.flush(20s));
  EXPECT_EQ(reader_->both().size(), expected.size());
  // A write that the scheduler interrupts for long counts as blocked, and may be overtaken.
  const auto ordered = reader_->before_first_pause();
  EXPECT_EQ(ordered, expected.substr(0, ordered.size()));
}

TEST_F(QueuedOutput, CountsAndReportsWhatDoesNotFit) {
  auto queue = queue_of(20);
  reader_->set(kStderr, Mode::kPaused);
  for (const char* text : {"the first\n", "and next\n", "3\n", "4\n5\n"}) queue.add(kStderr, text);
  EXPECT_EQ(queue.dropped_lines(kStderr), 3U);
  EXPECT_EQ(queue.dropped_lines(kStdout), 0U);
  EXPECT_FALSE(queue.flush(1ms));
  reader_->set(kStderr, Mode::kReads);
  ASSERT_TRUE(queue.flush(20s));
  queue.add(kStderr, "6\n");
  ASSERT_TRUE(queue.flush(20s));
  EXPECT_EQ(reader_->both(), "the first\nand next\n2 drops\n2 lost 3\n6\n");
}

TEST_F(QueuedOutput, APausedStreamDoesNotHoldUpTheOther) {
  auto queue = queue_of(100);
  reader_->set(kStdout, Mode::kPaused);
  queue.add(kStdout, "a\n");
  queue.add(kStdout, "b\n");
  queue.add(kStderr, "log\n");
  EXPECT_TRUE(reader_->receives(kStderr, "log\n"));
  queue.abandon_stdout();
  EXPECT_TRUE(reader_->receives(kStderr, "log\n1 drops\n1 lost 2\n")) << reader_->both();
}

TEST_F(QueuedOutput, ReportsFailedWritesWhenTheStreamWorksAgain) {
  auto queue = queue_of(100);
  reader_->set(kStderr, Mode::kClosed);
  queue.add(kStderr, "a\n");
  queue.add(kStderr, "b\n");
  ASSERT_TRUE(queue.flush(20s));
  reader_->set(kStderr, Mode::kReads);
  queue.add(kStderr, "c\n");
  ASSERT_TRUE(queue.flush(20s));
  EXPECT_EQ(reader_->both(), "c\n2 lost 2\n");
  EXPECT_EQ(queue.dropped_lines(kStderr), 2U);
}

// Enough lines that the thread is still behind at the crash.
void log_and_crash(void (*crash)()) {
  queue_standard_streams(log::Format::kConsole);
  for (int i = 0; i < 500; ++i) write_standard_stream(kStderr, "a line\n");
  write_standard_stream(kStderr, "the last line\n");
  crash();
}

TEST(StandardStreamsDeathTest, ACrashKeepsTheLastLines) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_DEATH(log_and_crash([] { std::abort(); }), "the last line");
  EXPECT_DEATH(log_and_crash([] { assertion_failed("x > 0", "a.cpp", 1); }),
               "the last line\n.*broken invariant: x > 0");
  EXPECT_DEATH(log_and_crash([] { std::thread([] { throw std::runtime_error("why"); }).join(); }),
               "the last line\n.*unhandled exception: why");
}

}  // namespace
}  // namespace etcdmon

#include <array>
#include <atomic>
#include <csignal>
#include <fcntl.h>
#include <string>
#include <thread>
#include <unistd.h>
#include <utility>

#include <gtest/gtest.h>

#include "os/signals.hpp"
#include "os/terminal.hpp"

namespace etcdmon::os {
namespace {

// More than a pipe can buffer.
const std::string kLongText(std::size_t{1} << 20U, 'x');

struct Pipe {
  std::array<int, 2> ends{-1, -1};

  explicit Pipe(int flags = 0) { EXPECT_EQ(::pipe2(ends.data(), O_CLOEXEC | flags), 0); }
  ~Pipe() {
    close_reader();
    ::close(ends[1]);
  }
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;

  void close_reader() {
    if (ends[0] >= 0) ::close(std::exchange(ends[0], -1));
  }
};

TEST(InterruptibleWrite, EndsOnASignalIfTheReaderDoesNotRead) {
  const StopRequests requests({.interrupts_output = true});
  const Pipe pipe;
  std::atomic<bool> ended{false};
  std::thread user([&ended, writer = pthread_self()] {
    while (!ended) {
      ::pthread_kill(writer, SIGINT);
      std::this_thread::yield();
    }
  });
  EXPECT_EQ(write_output(pipe.ends[1], kLongText), std::errc::interrupted);
  ended = true;
  user.join();
  EXPECT_EQ(StopRequests::last_signal(), SIGINT);
}

TEST(InterruptibleWrite, RemembersASignalThatCameBeforeTheWrite) {
  const StopRequests requests({.interrupts_output = true});
  const Pipe pipe;
  std::raise(SIGTERM);
  EXPECT_FALSE(write_output(pipe.ends[1], "fits into the pipe"));
  EXPECT_EQ(write_output(pipe.ends[1], kLongText), std::errc::interrupted);
  EXPECT_EQ(StopRequests::last_signal(), SIGTERM);
}

TEST(InterruptibleWrite, WaitsForASlowReader) {
  Pipe pipe(O_NONBLOCK);
  std::string got;
  std::thread reader([&got, from = pipe.ends[0]] {
    std::array<char, 4096> block;
    while (got.size() < kLongText.size()) {
      const auto size = ::read(from, block.data(), block.size());
      if (size > 0) got.append(block.data(), static_cast<std::size_t>(size));
    }
  });
  EXPECT_FALSE(write_output(pipe.ends[1], kLongText));
  reader.join();
  EXPECT_EQ(got, kLongText);
}

TEST(InterruptibleWrite, ReportsAClosedPipe) {
  const auto before = std::signal(SIGPIPE, SIG_IGN);
  Pipe pipe;
  pipe.close_reader();
  EXPECT_EQ(write_output(pipe.ends[1], "x"), std::errc::broken_pipe);
  std::signal(SIGPIPE, before);
}

}  // namespace
}  // namespace etcdmon::os

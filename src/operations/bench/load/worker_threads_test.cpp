#include "bench/load/worker_threads.hpp"

#include <atomic>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

TEST(WorkerThreads, EachIndexKeepsItsThread) {
  WorkerThreads threads(3);
  std::vector<std::thread::id> first(3);
  std::vector<std::thread::id> second(3);
  threads.run([&](std::size_t i) { first[i] = std::this_thread::get_id(); });
  threads.run([&](std::size_t i) { second[i] = std::this_thread::get_id(); });
  EXPECT_EQ(first, second);
  EXPECT_EQ(std::set(first.begin(), first.end()).size(), 3U);
}

TEST(WorkerThreads, CallsOnTickWhileTheJobRuns) {
  WorkerThreads threads(2);
  std::atomic<bool> called{false};
  threads.run(
      [&](std::size_t) {
        while (!called) std::this_thread::yield();
      },
      [&] { called = true; });
  EXPECT_TRUE(called);
}

}  // namespace
}  // namespace etcdmon::bench

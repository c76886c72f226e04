#include "os/detail/duplicate_signals.hpp"

#include <chrono>
#include <csignal>

#include <gtest/gtest.h>

namespace etcdmon::os {
namespace {

using namespace std::chrono_literals;

TEST(DuplicateSignals, SigtermCountsOnceASecond) {
  DuplicateSignals signals;
  const DuplicateSignals::Time start;
  EXPECT_FALSE(signals.is_duplicate(SIGTERM, start));
  EXPECT_TRUE(signals.is_duplicate(SIGTERM, start));
  EXPECT_TRUE(signals.is_duplicate(SIGTERM, start + 999ms));
  EXPECT_FALSE(signals.is_duplicate(SIGTERM, start + 1s));
}

TEST(DuplicateSignals, EveryCtrlCCounts) {
  DuplicateSignals signals;
  const DuplicateSignals::Time start;
  EXPECT_FALSE(signals.is_duplicate(SIGINT, start));
  EXPECT_FALSE(signals.is_duplicate(SIGTERM, start));
  EXPECT_FALSE(signals.is_duplicate(SIGINT, start));
}

}  // namespace
}  // namespace etcdmon::os

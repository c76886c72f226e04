#include "base/connection_fix.hpp"

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

// tests/e2e/first_hour_test.py provokes the errors that a flag fixes.
TEST(ConnectionFix, NamesNoFlagIfTheSettingsMayBeRight) {
  for (const auto reason :
       {ErrorReason::kNone, ErrorReason::kOtherCertificateError, ErrorReason::kNoLeader})
    EXPECT_EQ(connection_fix(reason), "") << static_cast<int>(reason);
}

}  // namespace
}  // namespace etcdmon

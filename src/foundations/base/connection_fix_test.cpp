#include "base/connection_fix.hpp"

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

// tests/e2e/first_hour_test.py provokes the errors that a flag fixes.
TEST(ConnectionFix, NamesNoFlagIfTheSettingsMayBeRight) {
  for (const auto* error :
       {"connect 10.0.0.1:2379: connection refused",
        "the server did not send HTTP/2 SETTINGS in time",
        "TLS: the server's certificate (CN=etcd) expired on 2026-01-01T00:00:00Z",
        "TLS: the server rejected our client certificate (CN=a), which expired on 2026-01-01",
        "etcdserver: no leader"})
    EXPECT_EQ(connection_fix(error), "") << error;
}

}  // namespace
}  // namespace etcdmon

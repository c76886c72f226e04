#include "notify/exec/exec.hpp"

#include <gtest/gtest.h>

namespace etcdmon::notify {
namespace {

TEST(Exec, NeedsACommandWhenEnabled) {
  ExecOptions options;
  EXPECT_TRUE(options.check().empty());
  options.enabled = true;
  ASSERT_EQ(options.check().size(), 1U);
  EXPECT_EQ(options.check().front().key, "command");
  options.command = {Secret("/usr/local/bin/page")};
  EXPECT_TRUE(options.check().empty());
}

}  // namespace
}  // namespace etcdmon::notify

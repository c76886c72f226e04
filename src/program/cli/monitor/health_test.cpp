#include "cli/monitor/health.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using namespace std::string_view_literals;

TEST(MonitorArguments, FollowTheProgram) {
  EXPECT_THAT(monitor_arguments("etcd-monitor\0--api-port=9090\0--endpoints=\0"sv),
              ElementsAre("--api-port=9090", "--endpoints="));
  EXPECT_THAT(monitor_arguments("/sbin/docker-init\0--\0/usr/local/bin/etcd-monitor\0--a\0b\0"sv),
              ElementsAre("--a", "b"));
  EXPECT_THAT(monitor_arguments("etcd-monitor\0"sv), IsEmpty());
  EXPECT_THAT(monitor_arguments("/usr/bin/etcd\0--name=a\0"sv), IsEmpty());
  EXPECT_THAT(monitor_arguments(""sv), IsEmpty()) << "a kernel thread";
}

}  // namespace
}  // namespace etcdmon::cli

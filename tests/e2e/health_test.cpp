// The command `health`, as probes of containers call it.
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/closed_port.hpp"
#include "kit/command.hpp"
#include "kit/monitor.hpp"
#include "kit/program.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using testing::HasSubstr;

async::ProcessResult health(std::vector<std::string> flags) {
  flags.insert(flags.begin(), {kit::monitor_binary(), "health"});
  return kit::run_command(std::move(flags));
}

TEST(HealthCommand, AsksTheMonitorAndNotEtcd) {
  const kit::ClosedPort no_etcd;
  kit::TempDir folder;
  const auto file = folder.write("config.yaml", "logging: {level: info}\n");
  const kit::Monitor monitor({.flags = {"--endpoints=" + no_etcd.address(), "--config=" + file}});
  const auto port = monitor.url().substr(monitor.url().rfind(':') + 1);
  const auto works = health({"--server=" + monitor.url()});
  EXPECT_EQ(works.status.code, 0) << works.err;
  EXPECT_EQ(works.out, "ok\n");
  EXPECT_THAT(works.err, HasSubstr("To check etcd, run `etcd-monitor status`"));

  folder.write("config.yaml", "nonsense: [");
  const auto edited = health({"--config=" + file, "--api-port=" + port});
  EXPECT_EQ(edited.status.code, 0) << "the monitor still runs: " << edited.err;

  const auto closed = health({"--server=" + no_etcd.address()});
  EXPECT_EQ(closed.status.code, 1);
  EXPECT_THAT(closed.err, HasSubstr("cannot reach the monitor"));
  EXPECT_EQ(health({"--server=" + monitor.url(), "--pid=one"}).status.code, 2);
}

// As in a container with --read-only and no volume.
TEST(ReadOnlyStateDirectory, IsReportedOnlyWithNotificationsOrLogins) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can mount";
  const kit::ClosedPort no_etcd;
  const kit::TempDir folder;
  const std::vector<std::string> read_only{
      "unshare",
      "--mount",
      "sh",
      "-c",
      "mount -t tmpfs -o ro none \"$0\" && STATE_DIRECTORY=$0 exec \"$@\"",
      folder.path().string()};
  const kit::Monitor monitor({.flags = {"--endpoints=" + no_etcd.address()}, .before = read_only});
  EXPECT_EQ(health({"--server=" + monitor.url()}).status.code, 0);

  const kit::TempDir other;
  const auto config = other.write("config.yaml", "api: {auth: {enabled: true}}\n");
  const kit::Monitor with_logins({.flags = {"--config=" + config}, .before = read_only});
  const auto report = kit::fetch(with_logins.url() + "/health").body;
  EXPECT_THAT(report, testing::AllOf(HasSubstr("degraded"), HasSubstr("is read-only")));
}

}  // namespace
}  // namespace etcdmon

// `etcd-monitor demo`: starts a cluster, and leaves nothing behind.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <sstream>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::Monitor;
using kit::TempDir;
using nlohmann::json;
using std::chrono::steady_clock;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

TEST(Demo, ShowsAClusterAndCleansUp) {
  const TempDir dir;
  Monitor monitor({.environment = {{"TMPDIR", dir.path().string()}},
                   .before = {"env", "--ignore-signal=HUP"},
                   .command = {"demo"}});
  auto& program = monitor.program();
  program.signal(SIGHUP);  // as with nohup: it continues without its terminal
  monitor.until(
      [](const json& status) { return status["healthy"] == true && status["available"] == 3; }, 10s,
      "a healthy demo");
  ASSERT_TRUE(program.await_text("Ctrl-C", 5s));
  const auto out = program.out();
  const auto at = out.find("kill -9 ") + 8;
  const auto victim = std::stoi(out.substr(at));
  const auto began = steady_clock::now();
  ASSERT_EQ(::kill(victim, SIGKILL), 0);
  EXPECT_TRUE(program.await_text(" is down.", 2s)) << program.out();
  EXPECT_LT(steady_clock::now() - began, 1s);
  const auto status = monitor.until(
      [](const json& page) {
        return std::ranges::any_of(page["verdicts"],
                                   [](const json& v) { return v["check"] == "MemberUnreachable"; });
      },
      2s, "reported by the API");
  EXPECT_LT(steady_clock::now() - began, 1s);
  EXPECT_EQ(status["failures_tolerated"], 0);

  // Its members are child processes, which exit with it.
  const auto children = kit::run_command({"pgrep", "-P", std::to_string(program.pid())}).out;
  EXPECT_THAT(children, Not(IsEmpty()));
  const auto output_before = program.out().size();
  program.signal(SIGINT);  // to its whole group, as Ctrl-C does
  const auto ended = program.wait(6s);
  EXPECT_THAT(program.out().substr(output_before), Not(HasSubstr("unreachable")));
  ASSERT_TRUE(ended) << monitor.with_output("does not stop");
  EXPECT_EQ(ended->code, 0) << monitor.with_output("exited with an error");
  std::istringstream pids(children);
  for (pid_t pid = 0; pids >> pid;) EXPECT_NE(::kill(pid, 0), 0) << pid << " still runs";
  EXPECT_TRUE(std::filesystem::is_empty(dir.path()));
}

TEST(Demo, IgnoresTheConfigurationAndStopsWithItsTerminal) {
  const TempDir home;
  home.write("config.yaml", "clusters: nothing that a monitor would start with\n");
  const TempDir dir;
  Monitor monitor({.flags = {"--members=1"},
                   .environment = {{"TMPDIR", dir.path().string()}},
                   .before = {"env", "--default-signal=HUP", "-C", home.path().string()},
                   .command = {"demo"}});
  auto& program = monitor.program();
  // The shell and the kernel send one each.
  program.signal(SIGHUP);
  program.signal(SIGHUP);
  const auto ended = program.wait(6s);
  ASSERT_TRUE(ended) << monitor.with_output("does not stop");
  EXPECT_EQ(ended->code, 0) << monitor.with_output("exited with an error");
  EXPECT_TRUE(std::filesystem::is_empty(dir.path()));
}

TEST(Demo, LeavesNoFilesWhenItCannotStart) {
  const TempDir dir;
  const auto refused =
      kit::run_command({"env", "TMPDIR=" + dir.path().string(), kit::monitor_binary(), "demo",
                        "--members=1", "--api-host=192.0.2.1"});
  EXPECT_EQ(refused.status.code, 1);
  EXPECT_THAT(refused.err, HasSubstr("192.0.2.1"));
  EXPECT_TRUE(std::filesystem::is_empty(dir.path()));
  EXPECT_EQ(kit::run_command({kit::monitor_binary(), "demo", "--members=none"}).status.code, 2);
}

}  // namespace
}  // namespace etcdmon

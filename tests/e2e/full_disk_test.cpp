// The monitor on a full disk: alerts are sent, and no change is reported as saved that is not.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/fake_http_server.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::FakeHttpServer;
using nlohmann::json;
using testing::HasSubstr;

// Without this, the limit below would end the program.
const std::vector<std::string> kIgnoresFileLimit = {"sh", "-c", "trap '' XFSZ; exec \"$0\" \"$@\""};

// Writes fail with EFBIG instead of ENOSPC, which needs no file system of its own.
void set_disk_full(kit::Monitor& monitor, bool full) {
  kit::run_checked({"prlimit", "--pid", std::to_string(monitor.program().pid()),
                    full ? "--fsize=0:unlimited" : "--fsize=unlimited:unlimited"});
}

TEST(FullDisk, AlertsAreSentAndUnsavedChangesAreReported) {
  const kit::TempDir dir;
  FakeHttpServer receiver;
  receiver.when("/hook", FakeHttpServer::Reply{});
  kit::EtcdCluster cluster{{.members = 1}};
  const auto config = dir.write(
      "config.yaml",
      fmt::format("clusters:\n  - name: prod\n    endpoints: [{}]\nstorage:\n  directory: {}\n"
                  "queue:\n  redis:\n    deliver_after: 1s\n"
                  "alerts:\n  webhook:\n    enabled: true\n    url: {}/hook\n",
                  cluster.endpoint(0), dir.file("state"), receiver.url()));
  kit::Monitor monitor({.flags = {"--config=" + config}, .before = kIgnoresFileLimit});
  const auto add_silence = [&] {
    return kit::run_command({kit::monitor_binary(), "alerts", "silence", "add", "rule=Other",
                             "--for=2h", "--comment=test", "--server=" + monitor.url()});
  };
  const auto has_status = [](const std::string& status) {
    return [status](const json& answer) { return answer["status"] == status; };
  };
  monitor.until(has_status("ok"), 20s, "a healthy monitor", "/health");
  EXPECT_EQ(add_silence().status.code, 0);

  set_disk_full(monitor, true);
  const auto refused = add_silence();
  EXPECT_NE(refused.status.code, 0);
  EXPECT_THAT(refused.err, HasSubstr("not been saved"));
  const auto health = monitor.until(has_status("degraded"), 10s, "a full disk", "/health");
  EXPECT_THAT(health["problems"].dump(), HasSubstr("state.db"));
  cluster.kill(0);
  const auto is_notified = [&](const std::string& rule, const std::string& status) {
    for (const auto& request : receiver.requests("/hook")) {
      const auto body = json::parse(request.body);
      if (body["status"] == status && body["alerts"][0]["rule"] == rule) return true;
    }
    return false;
  };
  EXPECT_TRUE(kit::eventually([&] { return is_notified("QuorumLost", "firing"); }, 40s))
      << monitor.with_output("no alert about the quorum");
  EXPECT_TRUE(is_notified("StateNotSaved", "firing"));

  set_disk_full(monitor, false);
  monitor.until(has_status("ok"), 10s, "saved changes", "/health");
  EXPECT_TRUE(kit::eventually([&] { return is_notified("StateNotSaved", "resolved"); }, 10s));
  EXPECT_EQ(add_silence().status.code, 0);
}

}  // namespace
}  // namespace etcdmon

// Kills the monitor (SIGKILL) while it sends many alerts: no notification is lost or sent twice.
#include <csignal>
#include <map>
#include <random>
#include <set>
#include <string>
#include <thread>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/etcd_cluster.hpp"
#include "kit/fake_http_server.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::FakeHttpServer;
using kit::Monitor;
using nlohmann::json;

constexpr std::size_t kClusters = 100;
constexpr const char* kRule = "AlarmNospace";

std::size_t detected_alarms(const Monitor& monitor) {
  const auto page = monitor.json("/api/v1/alerts");
  std::set<std::string> clusters;
  for (const auto& alert : page["alerts"]) {
    if (alert["rule"] == kRule && alert["state"] == "firing")
      clusters.insert(alert["cluster"].get<std::string>());
  }
  return clusters.size();
}

// One etcd that is monitored as a hundred clusters, so that one alarm causes a hundred alerts.
class Storm {
 public:
  Storm() { receiver.when("/hook", FakeHttpServer::Reply{.delay = 2ms}); }

  std::unique_ptr<Monitor> start() {
    std::string config = "clusters:\n";
    for (std::size_t i = 0; i < kClusters; ++i)
      config += fmt::format("  - {{name: c{}, endpoints: [\"{}\"]}}\n", i, cluster.endpoint(0));
    config += fmt::format(
        "storage: {{directory: {}}}\nalerts:\n  console: {{enabled: false}}\n"
        "  webhook: {{enabled: true, url: \"{}/hook\"}}\n",
        dir.file("state"), receiver.url());
    const auto file = dir.write("config.yaml", config);
    return std::make_unique<Monitor>(Monitor::Options{.flags = {"--config=" + file}});
  }

  // For each cluster whose alarm was sent, the messages that have nothing else. A message about
  // another alert, which a busy etcd can cause, rightly repeats the alarm.
  std::map<std::string, std::set<std::string>> messages() const {
    std::map<std::string, std::set<std::string>> messages;
    for (const auto& request : receiver.requests("/hook")) {
      const auto body = json::parse(request.body);
      for (const auto& alert : body["alerts"]) {
        if (alert["rule"] != kRule) continue;
        auto& alone = messages[alert["cluster"]];
        if (body["alerts"].size() == 1)
          alone.insert(fmt::format("{} {}", body["status"], body["id"]));
      }
    }
    return messages;
  }

  kit::TempDir dir;
  FakeHttpServer receiver;
  EtcdCluster cluster{{.members = 1}};
};

void kill_repeatedly(int rounds) {
  Storm storm;
  const auto seed = std::random_device{}();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  std::mt19937 random(seed);
  auto running = storm.start();
  storm.cluster.raise_alarm(0, "NOSPACE");
  for (int round = 0; round < rounds; ++round) {
    const auto before = storm.receiver.requests("/hook").size();
    // At a random moment between the first alert and the last message.
    const auto more = std::uniform_int_distribution<std::size_t>(0, 2 * kClusters / 10)(random);
    storm.receiver.await_requests(before + more, 1s);
    running->program().signal(SIGKILL);
    running->program().wait();
    running = storm.start();
  }
  // Only an alert that has fired can be lost.
  const auto all_detected = [&] {
    std::this_thread::sleep_for(500ms);
    return detected_alarms(*running) == kClusters;
  };
  ASSERT_TRUE(kit::eventually(all_detected, 120s))
      << "not detected: " << kClusters - detected_alarms(*running) << running->with_output("");
  const bool all = kit::eventually([&] { return storm.messages().size() >= kClusters; }, 60s);
  const auto received = storm.messages();
  EXPECT_TRUE(all) << "detected, but lost: " << kClusters - received.size()
                   << running->with_output("");
  for (const auto& [key, messages] : received)
    EXPECT_LE(messages.size(), 1U) << key << ": " << testing::PrintToString(messages);
  const auto ended = running->program().terminate();
  EXPECT_TRUE(ended && ended->ok()) << running->with_output("no clean stop");
}

TEST(DeliveryStorm, LosesNothingInTenKills) {
  kill_repeatedly(10);
}

TEST(DeliveryStormNightly, LosesNothingInTwoHundredKills) {
  kill_repeatedly(200);
}

}  // namespace
}  // namespace etcdmon

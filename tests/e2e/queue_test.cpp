// Notifications in a Redis queue that two monitors share, dead letters and the heartbeat.
#include <algorithm>
#include <chrono>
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
#include "kit/redis_server.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::FakeHttpServer;
using kit::Monitor;
using nlohmann::json;
using testing::HasSubstr;

class Queue : public testing::Test {
 protected:
  Queue() { receiver_.when("/hook", FakeHttpServer::Reply{}); }

  // `queue` has the options of `queue.redis`; empty: no Redis.
  Monitor monitor(const std::string& name, const std::string& queue,
                  const std::string& alerts = {}) {
    auto text = fmt::format(
        "clusters:\n  - name: prod\n    endpoints: [{}]\n"
        "storage:\n  directory: {}\n"
        "alerts:\n  rules:\n    - name: AlarmNospace\n      keep_firing_for: 0s\n"
        "  routing:\n    group_interval: 1s\n"
        "  webhook:\n    enabled: true\n    url: {}/hook\n{}",
        cluster_.endpoint(0), dir_.file(name), receiver_.url(), alerts);
    if (!queue.empty())
      text += fmt::format("queue:\n  type: redis\n  redis:\n    url: {}\n{}", redis_.url(), queue);
    return Monitor({.flags = {"--config=" + dir_.write(name + ".yaml", text)}});
  }
  // The number of notifications of this status about the alarm.
  long count(const std::string& status) const {
    const auto requests = receiver_.requests("/hook");
    return std::ranges::count_if(requests, [&](const FakeHttpServer::Request& request) {
      const auto body = json::parse(request.body);
      return body["status"] == status && body["alerts"][0]["rule"] == "AlarmNospace";
    });
  }
  bool await_notification(const std::string& status, std::chrono::nanoseconds limit = 30s) const {
    return kit::eventually([&] { return count(status) > 0; }, limit);
  }
  // The number of notifications in Redis.
  std::string waiting() const { return redis_.cli({"XLEN", "{etcdmon}:q:webhook:stream"}); }
  static void await_firing(const Monitor& running) {
    running.until(
        [](const json& answer) { return answer.dump().find("AlarmNospace") != std::string::npos; },
        20s, "the alarm", "/api/v1/alerts");
  }

  kit::TempDir dir_;
  FakeHttpServer receiver_;
  kit::RedisServer redis_;
  kit::EtcdCluster cluster_{{.members = 1}};
};

constexpr const char* kLongOutage = "    deliver_after: 10m\n";

TEST_F(Queue, NothingIsLostWhileRedisIsUnavailable) {
  auto running = monitor("a", kLongOutage);
  cluster_.raise_alarm(0, "NOSPACE");
  await_firing(running);
  ASSERT_TRUE(running.program().await_text("the shared queue is unavailable"))
      << running.with_output("no log line");
  EXPECT_EQ(count("firing"), 0);
  EXPECT_THAT(kit::fetch(running.url("/metrics")).body, HasSubstr("etcdmon_queue_redis_up 0"));
  redis_.start();
  ASSERT_TRUE(await_notification("firing")) << running.with_output("not sent");
  redis_.kill();
  cluster_.disarm_alarms();
  running.until(
      [](const json& answer) { return answer.dump().find("AlarmNospace") == std::string::npos; },
      60s, "the alarm is over", "/api/v1/alerts");
  EXPECT_EQ(count("resolved"), 0);
  redis_.start();
  ASSERT_TRUE(await_notification("resolved"))
      << running.with_output("not sent after the second outage");
  EXPECT_EQ(count("firing"), 1);
  EXPECT_EQ(count("resolved"), 1);
  EXPECT_TRUE(kit::eventually([&] { return waiting() == "0\n"; }));
}

TEST_F(Queue, ALongRedisOutageDoesNotStopDelivery) {
  auto running = monitor("a", "    deliver_after: 1s\n");
  cluster_.raise_alarm(0, "NOSPACE");
  EXPECT_TRUE(await_notification("firing")) << running.with_output("waits for Redis");
}

TEST_F(Queue, TwoMonitorsOnOneRedisNotifyOnce) {
  redis_.start();
  auto first = monitor("a", kLongOutage);
  auto second = monitor("b", kLongOutage);
  cluster_.raise_alarm(0, "NOSPACE");
  await_firing(first);
  await_firing(second);
  ASSERT_TRUE(await_notification("firing")) << second.with_output("no notification");
  cluster_.disarm_alarms();
  ASSERT_TRUE(await_notification("resolved", 60s)) << second.with_output("no resolved message");
  // Long enough for the slower monitor.
  EXPECT_FALSE(kit::eventually([&] { return count("resolved") > 1; }, 3s));
  EXPECT_EQ(count("firing"), 1);
}

TEST_F(Queue, DeadLettersAreListedRetriedAndDropped) {
  receiver_.when("/hook", FakeHttpServer::Reply{.status = 404, .body = "no such channel"});
  auto running = monitor("a", "");
  const auto alerts = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {kit::monitor_binary(), "alerts", "dead"});
    words.push_back("--server=" + running.url());
    return kit::run_command(words);
  };
  EXPECT_THAT(alerts({}).out, HasSubstr("the dead-letter queue is empty"));
  cluster_.raise_alarm(0, "NOSPACE");
  ASSERT_TRUE(kit::eventually([&] { return !receiver_.requests("/hook").empty(); }, 20s));
  ASSERT_TRUE(kit::eventually(
      [&] { return alerts({}).out.find("HTTP 404: no such channel") != std::string::npos; }));
  ASSERT_TRUE(kit::eventually([&] {
    return kit::fetch(running.url("/metrics"))
               .body.find("etcdmon_outbox_dead_letters{channel=\"webhook\"} 0") ==
           std::string::npos;
  }));
  EXPECT_EQ(alerts({"retry", "nonsense"}).status.code, 1);
  const auto refused = receiver_.requests("/hook").size();
  receiver_.when("/hook", FakeHttpServer::Reply{});
  const auto retried = alerts({"retry", "all"});
  EXPECT_EQ(retried.status.code, 0) << retried.err;
  EXPECT_TRUE(kit::eventually([&] { return receiver_.requests("/hook").size() > refused; }));
  EXPECT_THAT(alerts({}).out, HasSubstr("the dead-letter queue is empty"));
}

TEST_F(Queue, TheHeartbeatReportsClustersThatCannotBeMonitored) {
  receiver_.when("/beat", FakeHttpServer::Reply{});
  receiver_.when("/blind", FakeHttpServer::Reply{});
  auto running = monitor("a", "",
                         fmt::format("  heartbeat:\n    enabled: true\n    interval: 5s\n"
                                     "    url: {0}/beat\n    blind_url: {0}/blind\n",
                                     receiver_.url()));
  ASSERT_TRUE(kit::eventually([&] { return !receiver_.requests("/beat").empty(); }, 15s))
      << running.with_output("no heartbeat");
  const auto body = json::parse(receiver_.requests("/beat").front().body);
  EXPECT_EQ(body["status"], "ok");
  EXPECT_EQ(body["clusters"][0]["state"], "healthy") << body;
  cluster_.kill(0);
  ASSERT_TRUE(kit::eventually([&] { return !receiver_.requests("/blind").empty(); }, 20s))
      << running.with_output("no blind heartbeat");
  const auto blind = json::parse(receiver_.requests("/blind").back().body);
  EXPECT_EQ(blind["status"], "blind");
  EXPECT_EQ(blind["clusters"][0]["believed"], "cluster") << blind;
  EXPECT_THAT(kit::fetch(running.url("/metrics")).body,
              HasSubstr("etcdmon_heartbeats_total{outcome=\"withheld\"} 0"));
}

}  // namespace
}  // namespace etcdmon

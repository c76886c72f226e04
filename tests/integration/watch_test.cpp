// Streams that the server refuses, and watches that continue after their stream has ended.
#include "etcd/watch.hpp"

#include <chrono>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "etcd/client.hpp"
#include "etcd/lease.hpp"
#include "kit/blocking_client.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/python_peer.hpp"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::etcd {
namespace {

using kit::BlockingClient;

ClusterConnectionOptions to_local_port(std::uint16_t port) {
  ClusterConnectionOptions options;
  options.endpoints.emplace_back();
  options.endpoints.back().host = "127.0.0.1";
  options.endpoints.back().port = port;
  return options;
}

class WatchRefusals : public testing::TestWithParam<kit::EtcdVersion> {};

TEST_P(WatchRefusals, AWatchWithoutAValidLoginEnds) {
  kit::EtcdCluster cluster(kit::EtcdCluster::Options{.version = GetParam(), .members = 1});
  cluster.enable_auth("secret");
  auto options = to_local_port(cluster.port(0));
  for (const bool has_user : {false, true}) {
    SCOPED_TRACE(has_user ? "wrong password" : "no user");
    if (has_user) options.tokens = make_token_source({"root", Secret("guess")});
    BlockingClient client(options);
    Watch watch(client.connection(), {.range = KeyRange::one("k")});
    const auto response = client(watch.next());
    ASSERT_FALSE(response);
    EXPECT_TRUE(is_not_authorised(response.error())) << response.error().message;
  }
}

TEST_P(WatchRefusals, AResponseThatIsTooLargeIsNotRequestedAgain) {
  const kit::EtcdCluster cluster(kit::EtcdCluster::Options{.version = GetParam(), .members = 1});
  auto options = to_local_port(cluster.port(0));
  EXPECT_FALSE(needs_fragments(options));
  options.max_message = 1'000;
  EXPECT_TRUE(needs_fragments(options));
  BlockingClient client(options);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  ASSERT_TRUE(client(Kv(client.connection()).put({.key = std::string(2'000, 'k')}, deadline)));
  Watch watch(client.connection(), {.range = KeyRange::all(), .start_revision = 2});
  auto response = client(watch.next());
  if (response && response->created()) response = client(watch.next());
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, ErrorCode::kResourceExhausted);
}

TEST(WatchPosition, DropsOldEventsAfterAReconnect) {
  Loop loop{1};
  const PythonPeer member(loop, "bad_grpc_server.py");
  BlockingClient client(to_local_port(member.port("grpc")));
  Watch watch(client.connection(), {.range = KeyRange::one("k")});
  std::vector<std::int64_t> seen;
  while (seen.size() < 2) {
    const auto response = client(watch.next());
    ASSERT_TRUE(response) << response.error().message;
    for (const auto& event : response->events()) seen.push_back(event.kv().mod_revision());
  }
  EXPECT_THAT(seen, testing::ElementsAre(10, 11));
  EXPECT_EQ(watch.next_revision(), 12);
}

TEST(WatchPosition, LosesNoEventIfTheStreamBreaksBeforeTheFirstOne) {
  Loop loop{1};
  const PythonPeer member(loop, "bad_grpc_server.py");
  BlockingClient client(to_local_port(member.port("grpc")));
  Watch watch(client.connection(), {.range = KeyRange::one("early")});
  const auto created = client(watch.next());
  ASSERT_TRUE(created && created->created());
  const auto response = client(watch.next());
  ASSERT_TRUE(response) << response.error().message;
  ASSERT_EQ(response->events_size(), 2);
  EXPECT_EQ(response->events(0).kv().mod_revision(), 9);
}

TEST(WatchPosition, WaitsBetweenAttemptsIfEachStreamEndsAtOnce) {
  Loop loop{1};
  const PythonPeer member(loop, "bad_grpc_server.py");
  BlockingClient client(to_local_port(member.port("grpc")));
  Watch watch(client.connection(), {.range = KeyRange::one("fifth")});
  ASSERT_TRUE(client(watch.next()));
  const auto begun = std::chrono::steady_clock::now();
  const auto response = client(watch.next());
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_EQ(response->events_size(), 1);
  // Three waits of at least 10 ms.
  EXPECT_GE(std::chrono::steady_clock::now() - begun, std::chrono::milliseconds(30));
}

TEST(KeepAliveOnce, RenewsAnExpiredToken) {
  Loop loop{1};
  const PythonPeer member(loop, "bad_grpc_server.py");
  auto options = to_local_port(member.port("grpc"));
  options.tokens = make_token_source({"root", Secret("secret")});
  BlockingClient client(options);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  const auto renewed = client(Leases(client.connection()).keep_alive_once(7, deadline));
  ASSERT_TRUE(renewed) << renewed.error().message;
  EXPECT_EQ(renewed->ttl(), 60);
}

INSTANTIATE_TEST_SUITE_P(Versions, WatchRefusals, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon::etcd

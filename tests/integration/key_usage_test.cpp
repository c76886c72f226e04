// Counts the keys of real clusters by prefix.
#include <algorithm>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "etcd/cluster_connection.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/loop_test.hpp"
#include "kit/versions.hpp"
#include "net/resolver.hpp"
#include "prefixes/prefix_reader.hpp"
#include "prefixes/writes/sample.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr WallTime kNow{std::chrono::hours(500'000)};

class KeyUsage : public kit::LoopTest, public testing::WithParamInterface<kit::EtcdVersion> {
 protected:
  KeyUsage() : cluster_({.version = GetParam(), .members = 1}) {
    auto endpoint = net::parse_endpoint(cluster_.endpoint(0));
    if (!endpoint) throw std::runtime_error(endpoint.error().message);
    etcd::ClusterConnectionOptions options{.endpoints = {*std::move(endpoint)}};
    // Smaller than a page of large values.
    options.max_message = 2U << 20U;
    connection_ =
        std::make_unique<etcd::ClusterConnection>(executor(), resolver_, options, Logger{});
  }
  void TearDown() override { run(connection_->close()); }

  std::int64_t put(std::string key, std::size_t size) {
    const auto done = run(etcd::Kv(*connection_)
                              .put({.key = std::move(key), .value = std::string(size, 'x')},
                                   steady_clock::now() + 10s));
    if (!done) throw std::runtime_error(done.error().message);
    return done->header().revision();
  }
  Result<Measurement> count(const RecentRevisions& revisions,
                            std::function<std::string()> obstacle) {
    KeyCount count{.begun = kNow};
    if (auto read = run(continue_count(revisions, count, std::move(obstacle))); !read)
      return std::move(read).error();
    return count.counter.take(count.begun);
  }
  Task<Result<void>> continue_count(const RecentRevisions& revisions, KeyCount& count,
                                    std::function<std::string()> obstacle) {
    PrefixReader reader(*connection_, revisions, count,
                        {.bytes_per_second = 1U << 30U, .obstacle = std::move(obstacle)});
    auto read = co_await reader.read();
    requests_ = reader.cost().requests;
    co_return read;
  }

  kit::EtcdCluster cluster_;
  net::Resolver resolver_{executor()};
  std::unique_ptr<etcd::ClusterConnection> connection_;
  std::int64_t requests_ = 0;
};

TEST_P(KeyUsage, HasEveryKeyOnceWithItsWrites) {
  for (int i = 0; i < 300; ++i) put(fmt::format("/registry/pods/default/{:03}", i), 10);
  for (int i = 0; i < 30; ++i) put(fmt::format("/registry/secrets/default/{:02}", i), 100'000);
  put("/registry/leases/kube-system/scheduler", 5);
  const auto revision = put("plain", 5);
  for (int i = 0; i < 6; ++i) put("/registry/leases/kube-system/scheduler", 5);
  for (int i = 0; i < 3; ++i) put("/registry/events/default/new", 5);
  RecentRevisions revisions;
  revisions.add({.at = steady_clock::now() - 125s, .revision = revision});
  revisions.add({.at = steady_clock::now(), .revision = revision + 9});

  const auto measured = count(revisions, [] { return std::string(); });
  ASSERT_TRUE(measured) << measured.error().message;
  EXPECT_EQ(measured->at, kNow);
  EXPECT_EQ(measured->total.keys, 333);
  std::map<std::string, Usage> usage;
  for (const auto& each : measured->prefixes) usage[each.prefix] = each.usage;
  ASSERT_EQ(usage.size(), 5U);
  EXPECT_EQ(usage["/registry/pods/"].keys, 300);
  EXPECT_EQ(usage["/registry/pods/"].bytes, 300 * (26 + 10));
  EXPECT_EQ(usage["/registry/pods/"].writes_per_second, 0);
  EXPECT_EQ(usage["/registry/secrets/"].keys, 30);
  EXPECT_NEAR(usage["/registry/leases/"].writes_per_second, 6.0 / 125, 0.005);
  EXPECT_NEAR(usage["/registry/events/"].writes_per_second, 3.0 / 125, 0.0025);
  EXPECT_EQ(usage[""].keys, 1);
  EXPECT_LT(requests_, 40);
}

TEST_P(KeyUsage, StopsWhenTheClusterNeedsItsMembers) {
  put("a", 1);
  const auto measured = count({}, [] { return std::string("m2 is being defragmented"); });
  ASSERT_FALSE(measured);
  EXPECT_EQ(measured.error().message, "m2 is being defragmented");
  EXPECT_EQ(requests_, 0);
}

TEST_P(KeyUsage, ContinuesAfterAnObstacle) {
  for (int i = 0; i < 200; ++i) put(fmt::format("/a/{:03}", i), 10);
  const RecentRevisions revisions;
  KeyCount count{.begun = kNow};
  std::int64_t counted = 0;
  for (const int pages : {0, 1, 1, 100}) {
    int read = 0;
    const auto done = run(continue_count(revisions, count, [&read, pages] {
      return std::string(read++ < pages ? "" : "the leader has just changed");
    }));
    EXPECT_EQ(done.has_value(), pages == 100);
    EXPECT_GE(count.counter.counts().total.keys, counted);
    counted = count.counter.counts().total.keys;
    // As after a restart.
    count = *KeyCount::parse(count.to_json());
  }
  EXPECT_EQ(count.expected, 200);
  EXPECT_EQ(counted, 200);
}

// An Event as an API server stores it: protobuf, with the component that reports it.
std::string event_of(const std::string& reporter) {
  const auto field = [](int number, const std::string& bytes) {
    return std::string{static_cast<char>(number << 3 | 2), static_cast<char>(bytes.size())} + bytes;
  };
  const auto event = field(1, field(1, "web.17") + field(3, "payments")) +
                     field(4, std::string(80, 'm')) + field(14, reporter);
  return std::string("k8s\0", 4) + field(1, field(1, "v1") + field(2, "Event")) +
         std::string{'\x12', static_cast<char>(0x80U | event.size() % 128),
                     static_cast<char>(event.size() / 128)} +
         event;
}

TEST_P(KeyUsage, ASampleNamesTheWriterAndEndsAtItsLastRevision) {
  std::int64_t last = 0;
  for (int i = 0; i < 30; ++i) {
    const auto done = run(etcd::Kv(*connection_)
                              .put({.key = fmt::format("/registry/events/payments/web.{}", i),
                                    .value = event_of("payment-operator")},
                                   steady_clock::now() + 10s));
    ASSERT_TRUE(done) << done.error().message;
    last = done->header().revision();
  }
  put("/later/key", 10);
  const ReadPlan plan{.pending = 30, .first = last - 9, .last = last, .similar = 30};
  const auto read = run(read_revisions(*connection_, plan, nullptr, steady_clock::now() + 10s));
  ASSERT_TRUE(read) << read.error().message;
  snapshot::WriterClock writers;
  const auto estimate = estimate_writes(plan, *read->events, writers);
  EXPECT_EQ(estimate.read_writes, 10);
  ASSERT_EQ(estimate.tally.groups.size(), 1U);
  const auto& events = estimate.tally.groups.at("/registry/events/");
  EXPECT_EQ(events.parts.at("payments/").load.writes, 30);
  EXPECT_EQ(events.writer(), "payment-operator");
}

TEST_P(KeyUsage, ASampleThatIsTooLargeIsNotReadAgain) {
  const auto first = put("/large/0", 1'000'000);
  put("/large/1", 1'000'000);
  const ReadPlan plan{.pending = 3, .first = first, .last = put("/large/2", 1'000'000)};
  const auto read = run(read_revisions(*connection_, plan, nullptr, steady_clock::now() + 10s));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, ErrorCode::kResourceExhausted) << read.error().message;
}

TEST_P(KeyUsage, IsNotWatchedWithoutThePermission) {
  cluster_.enable_auth("root-password", {{"monitor", "m", ""}});
  etcd::ClusterConnectionOptions options{
      .endpoints = {*net::parse_endpoint(cluster_.endpoint(0))},
      .tokens = etcd::make_token_source({.user = "monitor", .password = Secret("m")})};
  etcd::ClusterConnection connection(executor(), resolver_, options, Logger{});
  const ReadPlan plan{.pending = 1, .first = 1, .last = 1};
  const auto sample = run(read_revisions(connection, plan, nullptr, steady_clock::now() + 10s));
  run(connection.close());
  ASSERT_FALSE(sample);
  EXPECT_EQ(sample.error().code, ErrorCode::kPermissionDenied) << sample.error().message;
}

ETCDMON_NEWEST_AND_NIGHTLY(KeyUsage);

}  // namespace
}  // namespace etcdmon::prefixes

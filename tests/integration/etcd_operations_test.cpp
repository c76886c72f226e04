// What an operator does, on real clusters that fail meanwhile.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>
#include <set>
#include <stdexcept>
#include <sys/resource.h>
#include <utility>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "etcd/auth.hpp"
#include "etcd/concurrency.hpp"
#include "etcd/health.hpp"
#include "etcd/lease.hpp"
#include "etcd/maintenance.hpp"
#include "etcd/membership.hpp"
#include "etcd/range_pages.hpp"
#include "etcd/snapshot.hpp"
#include "etcd/watch.hpp"
#include "kit/blocking_client.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/python_peer.hpp"
#include "kit/snapshot_tool.hpp"
#include "kit/temp_dir.hpp"
#include "snapshot/files/database.hpp"
#include "wire/auth.pb.h"
#include "wire/lease.pb.h"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::etcd {
namespace {

using namespace std::chrono_literals;
using kit::BlockingClient;
using kit::EtcdCluster;
using testing::ElementsAre;
using testing::HasSubstr;

Deadline in_time(std::chrono::milliseconds time = 10s) {
  return std::chrono::steady_clock::now() + time;
}

net::Endpoint endpoint(const std::string& url) {
  auto parsed = net::parse_endpoint(url);
  if (!parsed) throw std::runtime_error(parsed.error().message);
  return *std::move(parsed);
}

ClusterConnectionOptions channel_to(const std::vector<std::string>& urls) {
  ClusterConnectionOptions options{.dial_timeout = 500ms};
  for (const auto& url : urls) options.endpoints.push_back(endpoint(url));
  return options;
}

ClusterConnectionOptions logged_in(const EtcdCluster& cluster, std::string user,
                                   std::string password) {
  auto options = channel_to(cluster.endpoints());
  options.tokens = make_token_source({std::move(user), Secret(std::move(password))});
  return options;
}

class EtcdOperations : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options(std::size_t members) const {
    return {.version = GetParam(), .members = members};
  }
};

// A put that is made, whatever it takes: the same key and value, so that doing it twice shows only
// as one more revision.
std::int64_t put_at_last(BlockingClient& etcd, const std::string& key,
                         const std::string& value = "v") {
  for (int i = 0; i < 20; ++i) {
    const auto reply = etcd(Kv(etcd.connection()).put({.key = key, .value = value}, in_time(2s)));
    if (reply) return reply->header().revision();
  }
  throw std::runtime_error("no put was possible");
}

TEST_P(EtcdOperations, PagesAreOneRevisionHoweverMuchIsWrittenMeanwhile) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  wire::TxnRequest fill;
  for (int i = 0; i < 100; ++i) {
    auto& put = *fill.add_success()->mutable_request_put();
    put.set_key(fmt::format("p/{:04}", i));
    put.set_value(std::string(100, 'x'));
  }
  ASSERT_TRUE(etcd(Kv(etcd.connection()).txn(fill, in_time())));
  for (const auto limit : {0, 40}) {
    RangePages pages(etcd.connection(), {.range = KeyRange::prefix("p/"), .limit = limit}, 2'000);
    std::vector<std::string> keys;
    std::set<std::int64_t> revisions;
    while (!pages.done()) {
      auto page = etcd(pages.next(in_time()));
      ASSERT_TRUE(page) << page.error().message;
      EXPECT_EQ((*page)->count(), 100);
      for (const auto& kv : (*page)->kvs()) {
        keys.push_back(kv.key());
        revisions.insert(kv.mod_revision());
      }
      put_at_last(etcd, fmt::format("p/{:04}", 99));
      put_at_last(etcd, fmt::format("p/new{}", keys.size()));
    }
    EXPECT_EQ(keys.size(), limit == 0 ? 100U : 40U);
    EXPECT_TRUE(std::ranges::is_sorted(keys));
    if (limit == 40) continue;
    EXPECT_EQ(revisions.size(), 1U) << "a later write was seen";
    // As it was for the next round.
    const auto cleared =
        etcd(Kv(etcd.connection()).del({.range = KeyRange::prefix("p/new")}, in_time()));
    ASSERT_TRUE(cleared);
  }
}

TEST_P(EtcdOperations, PartsOfPagesArriveInOrderAndOnce) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  constexpr int kKeys = 3'000;
  for (int i = 0; i < kKeys;) {
    wire::TxnRequest fill;
    for (int j = 0; j < 100; ++j, ++i) {
      auto& put = *fill.add_success()->mutable_request_put();
      put.set_key(fmt::format("p/{:04}", i));
      put.set_value(std::string(3'000, 'x'));
    }
    ASSERT_TRUE(etcd(Kv(etcd.connection()).txn(fill, in_time())));
  }
  struct Case {
    std::chrono::milliseconds pause;
    bool at_once;
  };
  // Of the second page, or of the only one, more is left at the pause than a member may send
  // unread.
  for (const auto& [pause, at_once] :
       {Case{0ms, false}, Case{2'200ms, false}, Case{0ms, true}, Case{2'200ms, true}}) {
    SCOPED_TRACE(fmt::format("a pause of {} ms, at once {}", pause.count(), at_once));
    RangePages pages(etcd.connection(), {.range = KeyRange::prefix("p/")}, 64U << 20U);
    if (at_once) pages.fetch_in_one_page();
    int keys = 0;
    int parts = 0;
    wire::RangeResponse part;
    for (; !pages.done(); ++parts) {
      const auto arrived = etcd(pages.next_part(&part, in_time(pause == 0ms ? 10s : 2s)));
      ASSERT_TRUE(arrived) << arrived.error().message;
      for (const auto& kv : part.kvs()) ASSERT_EQ(kv.key(), fmt::format("p/{:04}", keys++));
      if (parts == 50) std::this_thread::sleep_for(pause);
    }
    EXPECT_EQ(keys, kKeys);
    EXPECT_EQ(part.count(), kKeys);
    EXPECT_GT(parts, 50);
  }
}

TEST_P(EtcdOperations, PagesThatAreTooLargeAreAskedForInSmallerOnes) {
  EtcdCluster cluster(options(1));
  auto narrow = channel_to(cluster.endpoints());
  narrow.max_message = 100'000;
  BlockingClient etcd(narrow);
  constexpr int kKeys = 100;
  wire::TxnRequest fill;
  for (int i = 0; i < kKeys; ++i) {
    auto& put = *fill.add_success()->mutable_request_put();
    put.set_key(fmt::format("p/{:04}", i));
    put.set_value(std::string(3'000, 'x'));
  }
  ASSERT_TRUE(etcd(Kv(etcd.connection()).txn(fill, in_time())));
  for (const bool at_once : {false, true}) {
    RangePages pages(etcd.connection(), {.range = KeyRange::prefix("p/")}, 50'000);
    if (at_once) pages.fetch_in_one_page();
    wire::RangeResponse part;
    int keys = 0;
    while (!pages.done()) {
      const auto arrived = etcd(pages.next_part(&part, in_time()));
      ASSERT_TRUE(arrived) << arrived.error().message;
      keys += part.kvs_size();
    }
    EXPECT_EQ(keys, kKeys);
  }
}

// A member that needs too long for all at once, and another that is unreachable: the last answer is
// "unavailable".
TEST_P(EtcdOperations, LargeRangesAreReadInPages) {
  EtcdCluster cluster(options(1));
  for (const auto* key : {"p/1", "p/2"}) cluster.put(key, "v");
  Loop loop;
  const auto member = cluster.endpoint(0);
  // "18" is the tag of a range's limit.
  const PythonPeer proxy(loop, "picky_proxy.py",
                         {member.substr(member.find("//") + 2), "Range=UNAVAILABLE/18"});
  BlockingClient etcd(channel_to({fmt::format("127.0.0.1:{}", proxy.port("grpc"))}));
  RangePages pages(etcd.connection(), {.range = KeyRange::prefix("p/")}, 64U << 20U);
  pages.fetch_in_one_page();
  const auto page = etcd(pages.next(in_time(4s)));
  ASSERT_TRUE(page) << page.error().message;
  EXPECT_EQ((*page)->kvs_size(), 2);
}

TEST_P(EtcdOperations, AChangeWhoseLoginTimesOutWasNotMade) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("secret");
  BlockingClient etcd(logged_in(cluster, "root", "secret"));
  cluster.stop(0);
  const auto reply = etcd(Kv(etcd.connection()).put({.key = "k", .value = "v"}, in_time(300ms)));
  cluster.cont(0);
  ASSERT_FALSE(reply);
  EXPECT_FALSE(is_outcome_unknown(reply.error())) << reply.error().message;
}

TEST_P(EtcdOperations, AChangeWithoutAnAnswerIsReportedAsUnknown) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  put_at_last(etcd, "first");
  cluster.stop(0);
  const auto reply = etcd(Kv(etcd.connection()).put({.key = "k", .value = "v"}, in_time(300ms)));
  ASSERT_FALSE(reply);
  EXPECT_TRUE(is_outcome_unknown(reply.error()));
  EXPECT_THAT(reply.error().message, HasSubstr("the outcome is unknown"));
  const auto defragmented = etcd(Maintenance(etcd.connection()).defragment(in_time(300ms)));
  ASSERT_FALSE(defragmented);
  EXPECT_TRUE(is_outcome_unknown(defragmented.error()));
  cluster.cont(0);
  // The server may or may not have created it; the call was not repeated.
  EXPECT_THAT(cluster.get("k"), testing::AnyOf("", "v"));
}

TEST_P(EtcdOperations, HealthIsAQuorumReadWithoutAlarms) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  EXPECT_TRUE(etcd(endpoint_health(etcd.connection(), in_time())).healthy);
  cluster.raise_alarm(0, "NOSPACE");
  EXPECT_THAT(etcd(endpoint_health(etcd.connection(), in_time())).reason, HasSubstr("NOSPACE"));
  cluster.stop(0);
  const auto hung = etcd(endpoint_health(etcd.connection(), in_time(300ms)));
  EXPECT_FALSE(hung.healthy);
  EXPECT_FALSE(hung.reason.empty());
  cluster.cont(0);
}

TEST_P(EtcdOperations, DeadEndpointsArePassedOver) {
  EtcdCluster cluster(options(3));
  auto urls = cluster.endpoints();
  cluster.kill(0);
  BlockingClient etcd(channel_to(urls));
  EXPECT_GT(put_at_last(etcd, "k"), 1);
  EXPECT_EQ(etcd.connection().endpoint().url(), urls[1]);
  cluster.stop(1);
  const auto read =
      etcd(Kv(etcd.connection())
               .get({.range = KeyRange::one("k"), .consistency = Consistency::kSerializable},
                    in_time(3s)));
  EXPECT_TRUE(read) << read.error().message;
  cluster.cont(1);
}

// So many puts in one transaction: as many events of one revision. Made again until it is known to
// have been made.
constexpr int kBatch = 100;
std::int64_t put_batch_at_last(BlockingClient& etcd, const std::string& prefix) {
  wire::TxnRequest batch;
  for (int i = 0; i < kBatch; ++i) {
    auto& put = *batch.add_success()->mutable_request_put();
    put.set_key(fmt::format("{}{}", prefix, i));
    put.set_value("v");
  }
  for (int i = 0; i < 20; ++i) {
    const auto reply = etcd(Kv(etcd.connection()).txn(batch, in_time(2s)));
    if (reply) return reply->header().revision();
  }
  throw std::runtime_error("no transaction was possible");
}

TEST_P(EtcdOperations, ALoginThatTimesOutIsRepeatedAtTheNextEndpoint) {
  EtcdCluster cluster(options(3));
  cluster.enable_auth("secret");
  const auto hung = cluster.follower();
  auto channel = logged_in(cluster, "root", "secret");
  std::swap(channel.endpoints[0], channel.endpoints[hung]);
  cluster.stop(hung);
  BlockingClient etcd(channel);
  const auto list = etcd(Membership(etcd.connection()).list(Consistency::kLinearizable, in_time()));
  EXPECT_TRUE(list) << list.error().message;
  cluster.cont(hung);
}

TEST_P(EtcdOperations, WatchLosesAndRepeatsNothingAcrossLeaderKills) {
  constexpr int kKills = 5;
  constexpr int kBatches = 100;  // before each kill, and after it
  EtcdCluster cluster(options(3));
  BlockingClient writer(channel_to(cluster.endpoints()));
  BlockingClient reader(channel_to(cluster.endpoints()));
  const auto first = put_at_last(writer, "begin") + 1;
  Watch watch(reader.connection(),
              {.range = KeyRange::prefix("w/"), .start_revision = first, .fragment = true});
  int breaks = 0;
  watch.on_interrupted([&](const Error&) { ++breaks; });
  std::vector<std::int64_t> seen;
  std::int64_t last = 0;
  const auto read_on = [&] {
    while (seen.empty() || seen.back() < last || seen.size() % kBatch != 0) {
      const auto response = reader(watch.next());
      if (!response) throw std::runtime_error(response.error().message);
      for (const auto& event : response->events()) seen.push_back(event.kv().mod_revision());
    }
  };
  for (int round = 0; round < kKills; ++round) {
    for (int i = 0; i < kBatches; ++i) last = put_batch_at_last(writer, "w/");
    read_on();
    // The leader that dies is the member that is watched.
    const auto urls = cluster.endpoints();
    const auto at = std::ranges::find(urls, reader.connection().endpoint().url());
    const auto leader = static_cast<std::size_t>(at - urls.begin());
    if (cluster.leader() != leader) cluster.move_leader(leader);
    cluster.kill(leader);
    for (int i = 0; i < kBatches; ++i) last = put_batch_at_last(writer, "w/");
    read_on();
    cluster.restart(leader);
  }
  EXPECT_GE(breaks, kKills);
  EXPECT_GE(seen.size(), std::size_t{2} * kKills * kBatches * kBatch);
  // Every revision was one batch below the prefix.
  ASSERT_EQ(seen.size(), static_cast<std::size_t>(last - first + 1) * kBatch);
  for (std::size_t i = 0; i < seen.size(); ++i)
    ASSERT_EQ(seen[i], first + static_cast<std::int64_t>(i) / kBatch);
}

TEST_P(EtcdOperations, WatchOfACompactedRevisionSaysWhereToBegin) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  std::int64_t revision = 0;
  for (int i = 0; i < 5; ++i) revision = put_at_last(etcd, "k");
  ASSERT_TRUE(etcd(Kv(etcd.connection()).compact({.revision = revision}, in_time())));
  Watch watch(etcd.connection(), {.range = KeyRange::one("k"), .start_revision = 2});
  auto response = etcd(watch.next());
  while (response) response = etcd(watch.next());
  EXPECT_EQ(response.error().code, ErrorCode::kOutOfRange);
  EXPECT_EQ(watch.compact_revision(), revision);
}

TEST_P(EtcdOperations, WatchFiltersAndReturnsPreviousValues) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  const auto first = put_at_last(etcd, "k");
  ASSERT_TRUE(etcd(Kv(etcd.connection()).del({.range = KeyRange::one("k")}, in_time())));
  Watch watch(
      etcd.connection(),
      {.range = KeyRange::one("k"), .start_revision = first, .previous = true, .no_put = true});
  auto response = etcd(watch.next());
  while (response && response->events().empty()) response = etcd(watch.next());
  ASSERT_TRUE(response);
  ASSERT_EQ(response->events_size(), 1);
  EXPECT_EQ(response->events(0).type(), wire::Event::DELETE);
  EXPECT_EQ(response->events(0).prev_kv().value(), "v");
}

TEST_P(EtcdOperations, ALearnerAmongTheEndpointsEndsNoWatchAndNoLease) {
  EtcdCluster cluster(options(1));
  const auto learner = cluster.add_learner();
  const std::vector<std::string> learner_first{cluster.endpoint(learner), cluster.endpoint(0)};
  BlockingClient watcher(channel_to(learner_first));
  cluster.put("k", "v");
  Watch watch(watcher.connection(), {.range = KeyRange::one("k"), .start_revision = 1});
  auto response = watcher(watch.next());
  while (response && response->events().empty()) response = watcher(watch.next());
  EXPECT_TRUE(response) << response.error().message;

  const auto granted = watcher(Leases(watcher.connection()).grant({.ttl = 60s}, in_time()));
  ASSERT_TRUE(granted) << granted.error().message;
  BlockingClient keeper(channel_to(learner_first));
  LeaseKeepAlive keep_alive(keeper.executor(), keeper.connection());
  const kit::ClosedAtEnd closed(keeper, keep_alive);
  keep_alive.keep(granted->id(), 60s);
  const auto answer = keeper(keep_alive.next());
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_GT(answer->ttl(), 0);
}

TEST_P(EtcdOperations, ALearnerSaysNothingOfTheLogin) {
  EtcdCluster cluster(options(1));
  const auto learner = cluster.add_learner();
  cluster.enable_auth("root-password");
  auto at_learner = channel_to({cluster.endpoint(learner)});
  at_learner.tokens = make_token_source({"root", Secret("root-password")});
  const auto tokens = at_learner.tokens;
  BlockingClient etcd(at_learner);
  const GetOptions read{.range = KeyRange::one("k"), .consistency = Consistency::kSerializable};
  const auto answer = etcd(Kv(etcd.connection()).get(read, in_time()));
  ASSERT_FALSE(answer);
  EXPECT_TRUE(is_unsupported_for_learner(answer.error())) << answer.error().message;
  EXPECT_FALSE(last_login_error(*tokens));
}

TEST_P(EtcdOperations, OneStreamKeepsManyLeasesAliveThroughAFailOver) {
  EtcdCluster cluster(options(3));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  Leases leases(etcd.connection());
  LeaseKeepAlive keep_alive(etcd.executor(), etcd.connection());
  const kit::ClosedAtEnd closed(etcd, keep_alive);
  constexpr auto kTtl = 6s;  // longer than an election takes on a busy machine
  std::set<LeaseId> ids;
  for (int i = 0; i < 20; ++i) {
    const auto granted = etcd(leases.grant({.ttl = kTtl}, in_time()));
    ASSERT_TRUE(granted) << granted.error().message;
    ids.insert(granted->id());
    keep_alive.keep(granted->id(), kTtl);
  }
  cluster.kill(cluster.leader());
  const auto end = std::chrono::steady_clock::now() + kTtl + 2s;
  std::set<LeaseId> renewed;
  while (std::chrono::steady_clock::now() < end) {
    const auto answer = etcd(keep_alive.next());
    ASSERT_TRUE(answer) << answer.error().message;
    ASSERT_GT(answer->ttl(), 0) << "lost";
    renewed.insert(answer->id());
  }
  EXPECT_EQ(renewed, ids);
  // A revoked lease is reported, and the others stay alive.
  ASSERT_TRUE(etcd(leases.revoke(*ids.begin(), in_time())));
  auto answer = etcd(keep_alive.next());
  while (answer && answer->ttl() > 0) answer = etcd(keep_alive.next());
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->id(), *ids.begin());
  EXPECT_EQ(keep_alive.size(), ids.size() - 1);
}

TEST_P(EtcdOperations, ALockPassesOnWhenItsHolderIsGone) {
  EtcdCluster cluster(options(1));
  BlockingClient first(channel_to(cluster.endpoints()));
  BlockingClient second(channel_to(cluster.endpoints()));
  LeaseSession holder(first.executor(), first.connection());
  LeaseSession waiter(second.executor(), second.connection());
  ASSERT_TRUE(first(holder.open(5s, in_time())));
  ASSERT_TRUE(second(waiter.open(5s, in_time())));
  const auto held =
      first(acquire_lock(first.connection(), {.name = "l", .lease = holder.id()}, in_time()));
  ASSERT_TRUE(held);
  first(holder.close(in_time()));  // revokes the lease
  const auto passed =
      second(acquire_lock(second.connection(), {.name = "l", .lease = waiter.id()}, in_time()));
  ASSERT_TRUE(passed) << passed.error().message;
  EXPECT_GT(passed->create_revision, held->create_revision);
  // Acquiring it again with the same lease returns the same lock.
  const auto same =
      second(acquire_lock(second.connection(), {.name = "l", .lease = waiter.id()}, in_time()));
  ASSERT_TRUE(same);
  EXPECT_EQ(same->create_revision, passed->create_revision);
  EXPECT_TRUE(second(release_lock(second.connection(), *passed, in_time())));
  EXPECT_EQ(cluster.get(passed->key), "");
  second(waiter.close(in_time()));
}

TEST_P(EtcdOperations, HoldersAreListedInOrder) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  cluster.put("e/1", "one");
  cluster.put("e/2", "two");
  LockHolderWatch holders(etcd.connection(), "e");
  auto holder = etcd(holders.next());
  ASSERT_TRUE(holder);
  EXPECT_EQ(holder->kvs(0).value(), "one");
  cluster.put("e/1", "uno");
  holder = etcd(holders.next());
  ASSERT_TRUE(holder);
  EXPECT_EQ(holder->kvs(0).value(), "uno");
  cluster.etcdctl({"del", "e/1"});
  holder = etcd(holders.next());
  ASSERT_TRUE(holder);
  EXPECT_EQ(holder->kvs(0).value(), "two");
}

TEST_P(EtcdOperations, AWrongPasswordIsSaidAndTokensAreRenewed) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("secret");
  BlockingClient wrong(logged_in(cluster, "root", "guess"));
  const auto refused = wrong(Kv(wrong.connection()).get({.range = KeyRange::one("k")}, in_time()));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("invalid user ID or password"));
  BlockingClient right(logged_in(cluster, "root", "secret"));
  ASSERT_TRUE(right(Kv(right.connection()).put({.key = "k", .value = "1"}, in_time())));
  Watch watch(right.connection(), {.range = KeyRange::one("k"), .start_revision = 1});
  auto response = right(watch.next());
  while (response && response->events().empty()) response = right(watch.next());
  ASSERT_TRUE(response) << response.error().message;
  // Simple tokens die with the member that gave them.
  cluster.restart(0);
  const auto put = right(Kv(right.connection()).put({.key = "k", .value = "2"}, in_time()));
  ASSERT_TRUE(put) << put.error().message;
  response = right(watch.next());
  while (response && response->events().empty()) response = right(watch.next());
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_EQ(response->events(0).kv().value(), "2");
}

TEST_P(EtcdOperations, UsersRolesAndWhatTheyMay) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("secret");
  BlockingClient root(logged_in(cluster, "root", "secret"));
  Auth auth(root.connection());
  ASSERT_TRUE(root(auth.user_add({.name = "ann", .password = Secret("a")}, in_time())));
  ASSERT_TRUE(root(auth.role_add("reader", in_time())));
  ASSERT_TRUE(root(auth.grant_permission(
      {.role = "reader", .range = KeyRange::prefix("p/"), .access = Access::kRead}, in_time())));
  ASSERT_TRUE(root(auth.grant_role({"ann", "reader"}, in_time())));
  const auto user = root(auth.user_get("ann", in_time()));
  ASSERT_TRUE(user);
  EXPECT_THAT(user->roles(), ElementsAre("reader"));
  const auto role = root(auth.role_get("reader", in_time()));
  ASSERT_TRUE(role);
  ASSERT_EQ(role->perm_size(), 1);
  EXPECT_EQ(role->perm(0).range_end(), "p0");
  BlockingClient ann(logged_in(cluster, "ann", "a"));
  EXPECT_TRUE(ann(Kv(ann.connection()).get({.range = KeyRange::prefix("p/")}, in_time())));
  const auto denied = ann(Kv(ann.connection()).put({.key = "p/k", .value = "v"}, in_time()));
  ASSERT_FALSE(denied);
  EXPECT_EQ(denied.error().code, ErrorCode::kPermissionDenied);
}

TEST_P(EtcdOperations, ASnapshotIsWhatEtcdctlAccepts) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  // Megabytes: most of it is written past the system's cache, and the odd rest through it.
  const std::string value(200'000, 'v');
  for (int i = 0; i < 20; ++i) put_at_last(etcd, fmt::format("k{}", i), value);
  const kit::TempDir dir;
  async::BlockingPool pool({.name = "files", .threads = 1});
  const auto saved = etcd(save_snapshot(etcd.connection(), pool, {.path = dir.file("s.db")}));
  ASSERT_TRUE(saved) << saved.error().message;
  EXPECT_EQ(saved->bytes, std::filesystem::file_size(dir.file("s.db")));
  EXPECT_TRUE(snapshot::check_database_file(dir.file("s.db")));
  const auto bytes = dir.read("s.db");
  const auto shorter =
      snapshot::check_database_file(dir.write("cut.db", std::string_view(bytes).substr(1)));
  ASSERT_FALSE(shorter);
  EXPECT_EQ(shorter.error().code, ErrorCode::kDataLoss);
  const auto status = kit::run_command(
      {kit::snapshot_tool(GetParam()), "snapshot", "status", dir.file("s.db"), "-w", "fields"});
  EXPECT_EQ(status.status.code, 0) << status.err;
  EXPECT_THAT(status.out, HasSubstr("\"Revision\" : 21"));
}

TEST_P(EtcdOperations, ASnapshotThatDoesNotFitLeavesNothing) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  put_at_last(etcd, "k");
  const kit::TempDir dir;
  async::BlockingPool pool({.name = "files", .threads = 1});
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  const rlimit small{4'096, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &small), 0);
  const auto saved = etcd(save_snapshot(etcd.connection(), pool, {.path = dir.file("s.db")}));
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &before), 0);
  std::signal(SIGXFSZ, handler);
  ASSERT_FALSE(saved);
  EXPECT_EQ(saved.error().code, ErrorCode::kResourceExhausted);
  EXPECT_TRUE(std::filesystem::is_empty(dir.path()));
  const auto nowhere =
      etcd(save_snapshot(etcd.connection(), pool, {.path = dir.file("no/such/s.db")}));
  ASSERT_FALSE(nowhere);
  EXPECT_EQ(nowhere.error().code, ErrorCode::kNotFound);
  // A folder, and by the same rule a device, is not replaced.
  const auto folder = etcd(save_snapshot(etcd.connection(), pool, {.path = dir.path().string()}));
  ASSERT_FALSE(folder);
  EXPECT_EQ(folder.error().code, ErrorCode::kInvalidArgument);
}

TEST_P(EtcdOperations, BinaryKeysAndTheLargestValues) {
  EtcdCluster cluster(options(1));
  BlockingClient etcd(channel_to(cluster.endpoints()));
  Kv kv(etcd.connection());
  const std::string key("\xc3\x28\x00\xff", 4);
  const std::string large(1'500'000, '\xfe');
  ASSERT_TRUE(etcd(kv.put({.key = key, .value = large}, in_time())));
  const auto read = etcd(kv.get({.range = KeyRange::one(key)}, in_time()));
  ASSERT_TRUE(read);
  ASSERT_EQ(read->kvs_size(), 1);
  EXPECT_EQ(read->kvs(0).key(), key);
  EXPECT_EQ(read->kvs(0).value(), large);
  const auto refused = etcd(kv.put({.key = "k", .value = std::string(2'000'000, 'x')}, in_time()));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("request is too large"));
}

INSTANTIATE_TEST_SUITE_P(Versions, EtcdOperations, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon::etcd

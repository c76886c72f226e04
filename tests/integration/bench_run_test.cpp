// The load generator with real etcd: the requests and results of each workload, and runs during
// which members hang, fail or fill up.
#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bench/run.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/versions.hpp"
#include "net/endpoint.hpp"

namespace {

std::atomic<std::uint64_t> allocations{0};

}  // namespace

// Counts this program's allocations for one test. ThreadSanitizer replaces these functions itself.
#ifdef __has_feature
#define ETCDMON_COUNTS !__has_feature(thread_sanitizer)
#else
#define ETCDMON_COUNTS 1
#endif
#if ETCDMON_COUNTS
void* operator new(std::size_t size) {
  allocations.fetch_add(1, std::memory_order_relaxed);
  if (void* memory = std::malloc(std::max<std::size_t>(size, 1))) return memory;
  throw std::bad_alloc();
}
void operator delete(void* memory) noexcept {
  std::free(memory);
}
void operator delete(void* memory, std::size_t /*size*/) noexcept {
  std::free(memory);
}
#endif

namespace etcdmon::bench {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using testing::AllOf;
using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

constexpr std::uint64_t kMs = 1'000'000;

RunSpec spec_for(const std::vector<std::string>& urls, std::string workload) {
  RunSpec spec;
  spec.workload = std::move(workload);
  for (const auto& url : urls) spec.endpoints.push_back(net::parse_endpoint(url).value());
  spec.load = {.clients = 16, .connections = 6};
  spec.ops = 400;
  spec.keys.space = 200;
  spec.dial_timeout = 1s;
  spec.settle = false;
  return spec;
}

// At a rate that leaves the processor to other tests.
RunSpec lasting(RunSpec spec, std::chrono::milliseconds duration) {
  spec.ops = 0;
  spec.duration = duration;
  spec.load.rate = 500;
  return spec;
}

/// Happens when the run has measured for this long.
struct Event {
  std::chrono::milliseconds at;
  std::function<void()> happen;
};

RunResult run_through(const RunSpec& spec, const std::vector<Event>& events = {},
                      const std::atomic<bool>* stop = nullptr) {
  std::size_t next = 0;
  const auto on_progress = [&](const Progress& progress) {
    const bool due = progress.phase == Progress::Phase::kMeasuring && next < events.size() &&
                     progress.elapsed >= events[next].at;
    if (due) events[next++].happen();
  };
  auto result = run(spec, {.on_progress = on_progress, .stop = stop});
  if (!result) throw std::runtime_error(result.error().message);
  return *std::move(result);
}

std::uint64_t slower_than(const RunResult& result, std::uint64_t nanoseconds) {
  return result.latency.count() - result.latency.count_at_or_below(nanoseconds);
}

std::uint64_t succeeded_in_the_last_second(const RunResult& result) {
  std::uint64_t last = 0;
  for (const auto& second : result.seconds) {
    if (second.length == 1s) last = second.succeeded;
  }
  return last;
}

// One member of each version serves all cases.
class BenchRun : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  static void TearDownTestSuite() { clusters().clear(); }

  EtcdCluster& cluster() {
    auto& made = clusters()[GetParam().version];
    if (!made)
      made =
          std::make_unique<EtcdCluster>(EtcdCluster::Options{.version = GetParam(), .members = 1});
    return *made;
  }
  RunSpec spec(std::string workload) {
    return spec_for(cluster().endpoints(), std::move(workload));
  }
  std::string keys() { return cluster().etcdctl({"get", "--prefix", "/", "--keys-only"}); }
  std::string leases() { return cluster().etcdctl({"lease", "list"}); }

 private:
  static std::map<std::string, std::unique_ptr<EtcdCluster>>& clusters() {
    static std::map<std::string, std::unique_ptr<EtcdCluster>> all;
    return all;
  }
};

struct Case {
  const char* workload;
  std::vector<const char*> operations;  ///< each of them must occur
  void (*adjust)(RunSpec&) = [](RunSpec&) {};
  std::uint64_t total = 400;
};

const std::vector<Case>& cases() {
  static const std::vector<Case> kCases{
      {"write", {"write"}},
      {"read", {"read"}},
      {"read", {"read"}, [](RunSpec& s) { s.workload_options.serializable = true; }},
      {"mixed", {"read", "write"}},
      {"range", {"range"}},
      {"range", {"range"}, [](RunSpec& s) { s.workload_options.count_only = true; }},
      {"range", {"range"}, [](RunSpec& s) { s.workload_options.keys_only = true; }},
      {"delete", {"delete"}, [](RunSpec& s) { s.ops = 200; }, 200},
      {"txn", {"txn"}, [](RunSpec& s) { s.workload_options.txn_ops = 3; }},
      {"txn", {"txn", "conflict"}, [](RunSpec& s) { s.workload_options.contended = 1; }},
      {"txn-mixed", {"read", "write"}, [](RunSpec& s) { s.workload_options.txn_ops = 2; }},
      {"watch-latency",
       {"event", "put"},
       [](RunSpec& s) { s.workload_options.watchers = 5; },
       2'000},
      {"watch-get", {"watch-get"}, [](RunSpec& s) { s.ops = 32; }, 32},
      {"lease-grant", {"lease-grant"}},
      {"lease-keepalive", {"keepalive"}},
      {"lock", {"lock", "conflict"}, [](RunSpec& s) { s.workload_options.contended = 1; }},
      {"kubernetes", {"get", "list", "update", "node-lease", "event", "watch"}},
      {"scale", {"write"}},
  };
  return kCases;
}

TEST_P(BenchRun, EveryWorkloadRunsItsOperationsAndCleansUp) {
  for (const auto http2 : {RunSpec::Http2::kRaw, RunSpec::Http2::kReference}) {
    for (const auto& each : cases()) {
      auto asked = spec(each.workload);
      asked.http2 = http2;
      each.adjust(asked);
      const auto result = run_through(asked);
      const auto about = fmt::format("{}, HTTP/2 {}", each.workload, static_cast<int>(http2));
      EXPECT_EQ(result.end, RunResult::End::kFinished) << about;
      EXPECT_EQ(result.total(), each.total) << about;
      for (const auto& [code, error] : result.errors)
        ADD_FAILURE() << about << ": " << name_of(code) << ' ' << error.example;
      for (const auto* name : each.operations) {
        EXPECT_TRUE(std::ranges::any_of(
            result.operations,
            [name](const OperationResult& o) { return o.name == name && o.succeeded > 0; }))
            << about << " without " << name;
      }
      EXPECT_THAT(keys(), IsEmpty()) << about;
      EXPECT_THAT(leases(), HasSubstr("found 0 leases")) << about;
    }
  }
}

TEST_P(BenchRun, MixedHasSeventyPercentReads) {
  auto asked = spec("mixed");
  asked.ops = 4'000;
  const auto result = run_through(asked);
  EXPECT_NEAR(static_cast<double>(result.operations.at(0).succeeded), 2'800, 150);
}

TEST_P(BenchRun, ScaleReportsHowTheServerGrows) {
  auto asked = spec("scale");
  asked.ops = 2'000;
  const auto result = run_through(asked);
  ASSERT_THAT(result.samples, Not(IsEmpty()));
  const auto& last = result.samples.back();
  EXPECT_EQ(last.keys, 2'000U);
  EXPECT_GT(last.p99, 0U);
  EXPECT_GT(last.db_size, 0U);
  EXPECT_GT(last.resident.value_or(0), 0U);
}

TEST_P(BenchRun, ReadsWaitForTheWritesOfEtcd34) {
  auto asked = spec("read");
  asked.settle = true;
  const auto result = run_through(asked);
  const bool waited = std::ranges::any_of(
      result.notes, [](const std::string& note) { return note.starts_with("waited 0.9 s"); });
  EXPECT_EQ(waited, GetParam().minor == 4);
}

TEST_P(BenchRun, MoreThreadsThanOperationsAreAllowed) {
  auto asked = spec("read");
  asked.load = {.clients = 3, .connections = 3, .threads = 3};
  asked.ops = asked.keys.space = 1;
  EXPECT_EQ(run_through(asked).total(), 1U);
}

// The key that marks the prefix as used sorts before all keys of a run. Another run owns it.
TEST_P(BenchRun, TheMarkOfAnotherRunIsNotDeleted) {
  const auto mark = RunSpec{}.prefix + "!benchmark";
  cluster().put(mark, "another run");
  const auto result = run_through(spec("write"));
  EXPECT_EQ(result.keys_removed, 200U);
  EXPECT_THAT(keys(), AllOf(HasSubstr(mark), Not(HasSubstr(RunSpec{}.prefix + '0'))));
  cluster().etcdctl({"del", mark});
}

TEST_P(BenchRun, OperationsAllocateNoMemory) {
  const auto allocated_in = [this](std::uint64_t ops, RunSpec::Http2 http2) {
    auto asked = spec("mixed");
    asked.http2 = http2;
    asked.ops = ops;
    const auto before = allocations.load();
    EXPECT_EQ(run_through(asked).failed, 0U);
    return static_cast<double>(allocations.load() - before);
  };
  allocated_in(2'000, RunSpec::Http2::kRaw);
  if (allocations.load() == 0) GTEST_SKIP() << "a sanitizer allocates here";
  for (const auto http2 : {RunSpec::Http2::kRaw, RunSpec::Http2::kReference}) {
    const auto few = allocated_in(2'000, http2);
    constexpr std::uint64_t kMore = 30'000;
    // The remaining allocations are for the health check of the members in each second.
    EXPECT_LT(allocated_in(2'000 + kMore, http2) - few, 0.05 * kMore) << static_cast<int>(http2);
  }
}

TEST_P(BenchRun, TheDurationIncludesTimeWithoutRequests) {
  auto asked = lasting(spec("write"), 3s);
  asked.load.rate = 2;
  const auto result = run_through(asked);
  EXPECT_EQ(result.total(), 6U);
  EXPECT_GE(result.measured, 3s);
  EXPECT_LE(result.throughput(), 2);
}

// The server is suspended for half a second. In an open loop new requests arrive and wait, in a
// closed loop there are none.
TEST_P(BenchRun, AnOpenLoopMeasuresAnOutage) {
  const std::vector<Event> stop{{1s, [this] { cluster().stop(0); }},
                                {1'500ms, [this] { cluster().cont(0); }}};
  const auto open = lasting(spec("write"), 3s);
  auto closed = open;
  closed.load.rate = 0;
  EXPECT_GE(slower_than(run_through(open, stop), 250 * kMs), 100U);
  EXPECT_LE(slower_than(run_through(closed, stop), 250 * kMs), 2U * closed.load.clients);
}

TEST_P(BenchRun, EndsWhenItsP99ExceedsTheLimitEvenWithoutAnswers) {
  EtcdCluster own({.version = GetParam(), .members = 1});
  auto asked = lasting(spec_for(own.endpoints(), "write"), 60s);
  asked.abort.p99 = 200ms;
  const auto result = run_through(asked, {{1s, [&own] { own.stop(0); }}});
  own.cont(0);
  EXPECT_EQ(result.end, RunResult::End::kAborted);
  EXPECT_EQ(result.abort_reason, "P99 was above 200ms for three seconds");
  EXPECT_LT(result.measured, 9s);
}

TEST_P(BenchRun, LeasesAreRevokedAfterCtrlC) {
  for (const auto* workload : {"lease-grant", "lease-keepalive", "kubernetes"}) {
    std::atomic<bool> stop{false};
    const auto result =
        run_through(lasting(spec(workload), 60s), {{200ms, [&stop] { stop = true; }}}, &stop);
    EXPECT_EQ(result.end, RunResult::End::kStopped) << workload;
    EXPECT_GT(result.succeeded, 0U) << workload;
    EXPECT_THAT(leases(), HasSubstr("found 0 leases")) << workload;
    EXPECT_THAT(keys(), IsEmpty()) << workload;
  }
}

TEST_P(BenchRun, ASearchGrantsNewLeases) {
  for (const auto* workload : {"lease-grant", "kubernetes"}) {
    auto asked = spec(workload);
    asked.search = Search{.from = 50, .step = 1s, .p99 = 5s, .max = 100};
    const auto result = run_through(asked);
    ASSERT_THAT(result.steps, SizeIs(testing::Ge(2U))) << workload;
    EXPECT_THAT(result.steps, Each(testing::Field(&SearchStep::failed, 0U))) << workload;
    EXPECT_THAT(leases(), HasSubstr("found 0 leases")) << workload;
  }
}

ETCDMON_NEWEST_AND_NIGHTLY(BenchRun);

TEST(BenchTarget, SelectsTheLoadedMembers) {
  EtcdCluster cluster;
  const auto leader = cluster.leader();
  auto asked = spec_for(cluster.endpoints(), "read");
  asked.target = LoadTarget::kLeader;
  EXPECT_THAT(run_through(asked).endpoints, ElementsAre(cluster.endpoint(leader)));
  asked.target = LoadTarget::kFollowers;
  EXPECT_THAT(run_through(asked).endpoints,
              AllOf(SizeIs(2), Not(Contains(cluster.endpoint(leader)))));
}

TEST(BenchContinues, WhenAFollowerFails) {
  EtcdCluster cluster;
  const auto follower = cluster.follower();
  auto asked = lasting(spec_for(cluster.endpoints(), "mixed"), 4s);
  asked.abort.leader_change = true;
  const auto result = run_through(asked, {{1s, [&] { cluster.kill(follower); }}});
  EXPECT_EQ(result.end, RunResult::End::kFinished) << result.abort_reason;
  EXPECT_GT(succeeded_in_the_last_second(result), 0U);
  EXPECT_LE(result.failed, asked.load.clients);
  for (const auto& [code, error] : result.errors)
    EXPECT_EQ(code, ErrorCode::kUnavailable) << error.example;
  EXPECT_THAT(result.notes,
              Contains(HasSubstr("a connection to " + cluster.member(follower).name + " failed")));
}

TEST(BenchContinues, WhenTheLeaderChanges) {
  EtcdCluster cluster;
  auto asked = lasting(spec_for(cluster.endpoints(), "write"), 8s);
  asked.timeout = 1s;
  const auto result = run_through(asked, {{1s, [&] { cluster.kill(cluster.leader()); }}});
  EXPECT_EQ(result.end, RunResult::End::kFinished) << result.abort_reason;
  EXPECT_THAT(result.leader_changes, Not(IsEmpty()));
  EXPECT_THAT(result.errors, Not(IsEmpty()));
  EXPECT_GT(succeeded_in_the_last_second(result), 0U);
}

// After its restart a member does not accept earlier tokens.
TEST(BenchContinues, WhenItsTokenIsRejected) {
  EtcdCluster cluster({.members = 1});
  cluster.enable_auth("root-password", {{"bench", "hunter2", "readwrite"}});
  auto asked = lasting(spec_for(cluster.endpoints(), "write"), 8s);
  asked.user = "bench";
  asked.password = Secret("hunter2");
  const auto result = run_through(asked, {{1s, [&] { cluster.restart(0); }}});
  EXPECT_EQ(result.end, RunResult::End::kFinished) << result.abort_reason;
  EXPECT_GT(succeeded_in_the_last_second(result), 0U);
}

TEST(BenchEnds, BeforeTheDatabaseIsFull) {
  EtcdCluster cluster({.members = 1});
  auto asked = lasting(spec_for(cluster.endpoints(), "write"), 60s);
  asked.values = {.min = 64U << 10U, .max = 64U << 10U};
  asked.abort.db_size = 64U << 20U;
  const auto result = run_through(asked);
  EXPECT_EQ(result.end, RunResult::End::kAborted);
  EXPECT_THAT(result.abort_reason, HasSubstr("is close to its quota"));
}

TEST(BenchEnds, WhenTheLeaderChangesWhileKeysArePrepared) {
  EtcdCluster cluster;
  auto asked = spec_for(cluster.endpoints(), "read");
  asked.keys.space = 1'000'000;
  asked.timeout = 1s;
  asked.abort.leader_change = true;
  bool killed = false;
  const auto result =
      run(asked, {.on_progress = [&](const Progress& progress) {
            if (progress.phase != Progress::Phase::kPreparing || progress.elapsed < 1s || killed)
              return;
            killed = true;
            cluster.kill(cluster.leader());
          }});
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().message, "preparing keys: the leader changed");
}

}  // namespace
}  // namespace etcdmon::bench

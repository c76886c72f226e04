#include "prefixes/counted_member.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/concluded.hpp"
#include "async/testing/run.hpp"
#include "interfaces/testing/fake_views.hpp"
#include "model/testing/states.hpp"
#include "prefixes/key_counter.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;
using model::ClusterView;

const SteadyTime kJudgedAt{24h};

// m1 leads; m3 is closer to it than m2.
ClusterView idle_cluster() {
  ClusterView view{.version = 1};
  auto& judged = view.assessment;
  judged.at.steady = kJudgedAt;
  judged.healthy = true;
  judged.quorum = {
      .voters = 3, .quorum_size = 2, .available = 3, .failures_tolerated = 1, .has_quorum = true};
  judged.leader.leader = MemberId{1};
  for (std::uint64_t id = 1; id <= 3; ++id) {
    const auto name = "m" + std::to_string(id);
    auto& seen = view.observation.members.emplace_back();
    seen.entry = {.id = MemberId{id}, .name = name};
    seen.endpoint = "http://" + name;
    judged.members.push_back({.id = MemberId{id},
                              .name = name,
                              .reach = model::Reach::kReachable,
                              .state = model::usual_state(model::Reach::kReachable),
                              .leader = id == 1,
                              .healthy = true,
                              .lag = 10 * (3 - id)});
  }
  view.members.resize(3);
  return view;
}

void set_slow_disk(ClusterView& view, std::size_t member) {
  view.members[member].recent.syncs = {.count = 60, .p50 = 0.4, .p90 = 0.4, .p95 = 0.4, .p99 = 0.4};
  view = alert::concluded(view);
}

TEST(CountedMember, IsAFollowerOfAClusterWithNothingElseToDo) {
  struct Case {
    const char* name;
    std::function<void(ClusterView&)> change;
    const char* obstacle;
  };
  const Case cases[] = {
      {"Idle", [](ClusterView&) {}, ""},
      {"Full",
       [](ClusterView& v) {
         v.assessment.healthy = false;
         v.assessment.verdicts = {
             {.check = model::Check::kAlarmNospace, .severity = model::Severity::kCritical}};
       },
       ""},
      {"Corrupt",
       [](ClusterView& v) {
         v.assessment.healthy = false;
         v.assessment.verdicts = {{.check = model::Check::kAlarmCorrupt,
                                   .severity = model::Severity::kCritical,
                                   .summary = "m2 is corrupt."}};
       },
       "m2 is corrupt"},
      {"NoLeader", [](ClusterView& v) { v.assessment.leader.leader.reset(); }, "no leader"},
      {"AfterAnElection",
       [](ClusterView& v) {
         v.assessment.leader.history = {{.to = MemberId{1}, .at_steady = kJudgedAt - 5s}};
       },
       "has just changed"},
      {"Defragmented",
       [](ClusterView& v) {
         model::set_reach(v.assessment.members[1], model::Reach::kDefragmenting);
       },
       "m2 is defragmenting"},
      {"NoReserve",
       [](ClusterView& v) {
         v.assessment.quorum.available = 2;
         v.assessment.quorum.failures_tolerated = 0;
       },
       "one more member"},
      {"SlowDisk", [](ClusterView& v) { set_slow_disk(v, 2); }, "disk of m3 is slow"},
      {"SlowReads",
       [](ClusterView& v) {
         v.alerts = std::vector{std::make_shared<const model::Alert>(
             model::Alert{.cluster = "prod", .rule = "HighLatency"})};
       },
       "HighLatency"},
      {"Behind",
       [](ClusterView& v) {
         v.assessment.members[1].lag = 10'000;
         v.assessment.members[2].lag = 10'000;
       },
       "caught up"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    auto view = idle_cluster();
    c.change(view);
    const auto chosen = choose_counted_member(view, kJudgedAt + 1s);
    EXPECT_THAT(chosen.obstacle, testing::HasSubstr(c.obstacle));
    EXPECT_EQ(chosen.obstacle.empty(), *c.obstacle == '\0') << chosen.obstacle;
    EXPECT_EQ(chosen.endpoint, *c.obstacle == '\0' ? "http://m3" : "");
  }
}

TEST(CountedMember, IsReadGentlyInAClusterOfOneOrTwo) {
  auto view = idle_cluster();
  EXPECT_FALSE(choose_counted_member(view, kJudgedAt).is_needed_for_writes);
  for (const int voters : {2, 1}) {
    view.assessment.members.pop_back();
    view.observation.members.pop_back();
    view.members.pop_back();
    view.assessment.quorum = {.voters = voters,
                              .quorum_size = voters,
                              .available = voters,
                              .failures_tolerated = 0,
                              .has_quorum = true};
    const auto chosen = choose_counted_member(view, kJudgedAt);
    EXPECT_EQ(chosen.obstacle, "");
    EXPECT_EQ(chosen.endpoint, voters == 2 ? "http://m2" : "http://m1");
    EXPECT_TRUE(chosen.is_needed_for_writes);
  }
  set_slow_disk(view, 0);
  EXPECT_THAT(choose_counted_member(view, kJudgedAt).obstacle, testing::HasSubstr("is slow"));
}

TEST(CountedMember, StaysTheSameDuringACount) {
  auto view = idle_cluster();
  EXPECT_EQ(choose_counted_member(view, kJudgedAt, MemberId{2}).obstacle, "");
  EXPECT_THAT(choose_counted_member(view, kJudgedAt, MemberId{1}).obstacle,
              testing::HasSubstr("no longer a follower"))
      << "it became the leader";
}

struct NoConnections final : interfaces::ConnectionSource {
  Result<etcd::ClusterConnectionOptions> connection_options(
      const std::string& /*cluster*/) const override {
    return Error{ErrorCode::kUnavailable, "the members are not known yet"};
  }
};

TEST(KeyCounter, ReportsTheCurrentObstacleBetweenItsAttempts) {
  Loop loop;
  const KeyUsageSettings settings;
  auto healthy = idle_cluster();
  // The counter reads the real clock, and this view must not become too old.
  healthy.assessment.at.steady = std::chrono::steady_clock::now() + 24h;
  interfaces::test::FakeViews views;
  views.set("prod", std::make_shared<const ClusterView>(healthy));
  const NoConnections connections;
  net::Resolver resolver(loop.get_executor());
  const auto state = store::StateStore::open({.path = ":memory:"}).value();
  store::StateWriter writer(loop.get_executor(), *state, {}, Logger{});
  std::string work;
  KeyCounter counter({.executor = loop.get_executor(),
                      .settings = settings,
                      .views = views,
                      .connections = connections,
                      .resolver = resolver,
                      .store = *state,
                      .writer = writer,
                      .work_in_progress = [&work](const std::string&) { return work; },
                      .on_findings = {},
                      .logger = Logger{}});
  EXPECT_TRUE(counter.reload());
  EXPECT_TRUE(counter.request_count("prod"));
  work = "a repair is running";
  loop.poll();
  EXPECT_EQ(counter.key_usage("prod").problem, "a repair is running");
  work.clear();
  auto leaderless = healthy;
  leaderless.assessment.leader.leader.reset();
  views.newest[0] = std::make_shared<const ClusterView>(std::move(leaderless));
  EXPECT_THAT(counter.key_usage("prod").problem, testing::HasSubstr("no leader"));
  views.newest[0] = std::make_shared<const ClusterView>(healthy);
  EXPECT_EQ(counter.key_usage("prod").problem, "");
  async::test::run(loop, counter.stop());
}

}  // namespace
}  // namespace etcdmon::prefixes

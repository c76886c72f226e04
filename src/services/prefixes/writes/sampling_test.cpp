// The schedule, the estimate and the check against etcd's counter, on simulated workloads.
#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "model/testing/states.hpp"
#include "prefixes/writes/byte_check.hpp"
#include "prefixes/writes/period.hpp"
#include "prefixes/writes/read_budget.hpp"
#include "prefixes/writes/sample.hpp"
#include "prefixes/writes/sampled_member.hpp"
#include "wire/rpc.pb.h"
#include "wire/watch.pb.h"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

/// An etcd, and a sampler that gets a pulse every second and a page every ten seconds.
class SimulatedSampling {
 public:
  void put(const std::string& key, std::size_t size, int times = 1) {
    for (int i = 0; i < times; ++i) revisions_.push_back({key, size, 0});
    const double bytes = times * static_cast<double>(key.size() + size);
    written[std::string(write_group_of(key))].add({.writes = 1.0 * times, .bytes = bytes});
    put_bytes_ += bytes;
    in_use_ += bytes + 60 * times;
  }
  void delete_range(const std::string& prefix, int keys) {
    revisions_.push_back({prefix, 0, keys});
    in_use_ += 60.0 * keys;
  }
  void run(int seconds, const std::function<void(int second)>& workload) {
    for (int second = 0; second < seconds; ++second) {
      pulse();
      workload(second);
      elapsed_ += 1s;
    }
    pulse();
  }
  WriteLoad estimated(const std::string& group) { return sum.tally.groups[group].load; }

  std::map<std::string, WriteLoad> written;
  WritePeriod sum;
  int reads = 0;
  std::size_t largest_read = 0;

 private:
  struct Revision {
    std::string key;
    std::size_t size;
    int deletes;
  };

  void pulse() {
    const Now now{SteadyTime(elapsed_), WallTime(elapsed_)};
    schedule_.add({.at = now, .revision = std::ssize(revisions_), .in_use = in_use_});
    if (elapsed_ % 10s == 3s) check_.add({now.wall, std::ssize(revisions_), put_bytes_});
    if (schedule_.is_due(ReadBudget().interval())) read(schedule_.take(check_.revision_size(), 0));
    while (const auto difference = check_.take()) sum.missed_bytes += difference->missed_bytes;
  }

  void read(const ReadPlan& plan) {
    if (plan.first > plan.last) return;
    wire::WatchResponse response;
    for (auto number = plan.first; number <= plan.last; ++number) {
      const auto& revision = revisions_.at(static_cast<std::size_t>(number - 1));
      for (int i = 0; i < std::max(1, revision.deletes); ++i) {
        auto& event = *response.add_events();
        if (revision.deletes > 0) event.set_type(wire::Event::DELETE);
        event.mutable_kv()->set_key(revision.key);
        event.mutable_kv()->mutable_value()->resize(revision.size);
        event.mutable_kv()->set_mod_revision(number);
      }
    }
    ++reads;
    largest_read = std::max(largest_read, response.ByteSizeLong());
    const auto estimate = estimate_writes(plan, response, writers_);
    sum.tally.add(estimate.tally);
    check_.add_sample(plan.last - plan.pending, plan.last, estimate.put_bytes);
  }

  std::vector<Revision> revisions_;
  double put_bytes_ = 0;
  double in_use_ = 1e6;
  std::chrono::seconds elapsed_{0};
  SampleSchedule schedule_;
  ByteCheck check_;
  snapshot::WriterClock writers_;
};

TEST(Sampling, EstimatesTheBytesOfAJobBesideAHeartbeat) {
  const struct {
    const char* name;
    int heartbeats;  // a second
    std::function<int(int second)> writes;
    std::size_t size;
    int most_reads;  // in five minutes
  } table[] = {
      {"Steady", 1, [](int) { return 150; }, 500, 31},
      {"Storm", 5, [](int s) { return s >= 200 && s < 230 ? 600 : 0; }, 2'000, 48},
      {"Bursts", 2, [](int s) { return s % 60 == 30 ? 400 : 0; }, 5'000, 15},
      {"RareLargeValues", 1, [](int s) { return s % 45 == 20 ? 3 : 0; }, 1'000'000, 15},
      {"SuddenlyLargeValues", 1, [](int s) { return s >= 250 ? 20 : 0; }, 1'000'000, 60},
      {"LargeAmongManySmall", 50, [](int s) { return s % 5 == 0 ? 1 : 0; }, 800'000, 62},
  };
  for (const auto& c : table) {
    SCOPED_TRACE(c.name);
    SimulatedSampling etcd;
    etcd.run(300, [&](int second) {
      // Evenly mixed.
      const int writes = c.writes(second);
      for (int i = 0; i < c.heartbeats; ++i) {
        etcd.put("/service/heartbeat", 20);
        etcd.put("/job/data", c.size, writes * (i + 1) / c.heartbeats - writes * i / c.heartbeats);
      }
    });
    const double bytes = etcd.written["/job/"].bytes;
    EXPECT_NEAR(etcd.estimated("/job/").bytes, bytes, 0.35 * bytes);
    const double writes = etcd.written["/job/"].writes + etcd.written["/service/"].writes;
    EXPECT_NEAR(etcd.sum.tally.total.writes, writes, 0.15 * writes);
    EXPECT_TRUE(etcd.sum.is_plausible());
    EXPECT_LE(etcd.reads, c.most_reads);
    EXPECT_LE(etcd.largest_read, 1'100'000U);
  }
}

TEST(Sampling, ReadsNothingOfAnIdleClusterAndAllOfAQuietOne) {
  SimulatedSampling etcd;
  etcd.run(600, [](int) {});
  EXPECT_EQ(etcd.reads, 0);
  etcd.run(200, [&etcd](int second) { etcd.put("/app/a", 10, second < 100 ? 1 : 0); });
  EXPECT_EQ(etcd.reads, 2);
  EXPECT_EQ(etcd.estimated("/app/"), etcd.written["/app/"]);
}

TEST(Sampling, ARangeDeletionStandsOnlyForItself) {
  for (const int keys : {5'000, 40'000, 2'000'000}) {
    SimulatedSampling etcd;
    etcd.run(100, [&](int second) {
      etcd.put("/app/a", 10, 20);
      if (second == 52) etcd.delete_range("/old/x", keys);
    });
    EXPECT_NEAR(etcd.estimated("/old/").deletes, keys < 1'000'000 ? keys : 0, 1) << keys;
    EXPECT_LT(etcd.largest_read, 1'000'000U) << keys;
  }
}

TEST(ByteCheck, FindsWhatTheSamplesMissedAndForgetsARestart) {
  ByteCheck check;
  check.add({WallTime(0s), 100, 5'000});
  check.add({WallTime(10s), 200, 905'000});
  EXPECT_EQ(check.revision_size(), 9'000);
  check.add_sample(50, 150, 2'000);
  EXPECT_FALSE(check.take()) << "revisions 151 to 200 are not sampled yet";
  check.add_sample(150, 250, 4'000);
  const auto difference = check.take();
  ASSERT_TRUE(difference);
  EXPECT_EQ(difference->missed_bytes, 900'000 - 3'000);
  EXPECT_EQ(difference->at, WallTime(5s));
  check.add({WallTime(20s), 240, 100});
  EXPECT_FALSE(check.take());
}

TEST(SampleSchedule, SplitsASampleBetweenMinutesAndSkipsWhatIsCompacted) {
  SampleSchedule schedule;
  for (const auto& [at, revision] : {std::pair(50s, 10), {55s, 40}, {65s, 50}})
    schedule.add({.at = {SteadyTime(at), WallTime(at)}, .revision = revision});
  const auto plan = schedule.take(0, 45);
  EXPECT_EQ(plan.first, 46);
  EXPECT_EQ(plan.pending, 40);
  ASSERT_EQ(plan.minutes.size(), 2U);
  EXPECT_EQ(plan.minutes[0].share, 0.75);
  EXPECT_EQ(plan.minutes[0].last_revision, 40);
  EXPECT_FALSE(schedule.has_pending());
}

TEST(ReadBudget, LimitsRunningReadsAndReadsPerSecond) {
  ReadBudget budget;
  const SteadyTime now(1h);
  std::vector<ReadBudget::Permit> running;
  while (auto permit = budget.try_start(now)) running.push_back(std::move(permit));
  EXPECT_EQ(running.size(), 4U);
  running.clear();
  int more = 0;
  while (budget.try_start(now + 500ms)) ++more;
  EXPECT_EQ(more, 6);
  EXPECT_TRUE(budget.try_start(now + 1s));
  EXPECT_EQ(budget.interval(), 15s);
  budget.set_clusters(200);
  EXPECT_EQ(budget.interval(), 60s);
}

TEST(SampledMember, IsAFollowerIfOneHasCaughtUp) {
  using model::ClusterView;
  const struct {
    const char* name;
    std::uint64_t members;
    std::function<void(ClusterView&)> change;
    std::uint64_t chosen;  // 0: none
  } table[] = {
      {"TheCurrentOne", 3, [](ClusterView&) {}, 3},
      {"OneMember", 1, [](ClusterView&) {}, 1},
      {"Unhealthy", 3, [](ClusterView& v) { v.assessment.healthy = false; }, 3},
      {"Behind", 3, [](ClusterView& v) { v.assessment.members[2].lag = 5'000; }, 2},
      {"OnlyALearnerFollows", 2, [](ClusterView& v) { v.assessment.members[1].voter = false; }, 1},
      {"NoLeader", 3, [](ClusterView& v) { v.assessment.leader.leader.reset(); }, 0},
      {"Defragmentation", 3,
       [](ClusterView& v) { v.observation.members[1].metrics = {.defrag_inflight = true}; }, 0},
  };
  for (const auto& c : table) {
    ClusterView view;
    view.assessment.leader.leader = MemberId{1};
    for (std::uint64_t id = 1; id <= c.members; ++id) {
      view.observation.members.push_back(
          {.entry = {.id = MemberId{id}}, .status = model::StatusSample{.leader = MemberId{1}}});
      view.assessment.members.push_back({.id = MemberId{id},
                                         .state = model::usual_state(model::Reach::kReachable),
                                         .leader = id == 1});
    }
    c.change(view);
    const auto [facts, obstacle] = choose_sampled_member(view, MemberId{3});
    EXPECT_EQ(facts == nullptr ? MemberId() : facts->entry.id, MemberId{c.chosen}) << c.name;
    EXPECT_EQ(obstacle.empty(), c.chosen != 0) << c.name;
  }
}

TEST(SampledMember, NamesThePermissionIfStatusIsDenied) {
  model::ClusterView view;
  view.assessment.leader.leader = MemberId{1};
  view.assessment.members.push_back({.id = MemberId{1}, .leader = true});
  view.observation.members.emplace_back().pulse.emplace().error =
      Error{ErrorCode::kPermissionDenied, "etcdserver: permission denied"};
  EXPECT_NE(choose_sampled_member(view).obstacle.find("check permissions"), std::string::npos);
}

}  // namespace
}  // namespace etcdmon::prefixes

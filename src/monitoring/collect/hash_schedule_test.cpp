#include "collect/hash_schedule.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/ordered_reads.hpp"

namespace etcdmon::collect {
namespace {

using testing::ElementsAre;
using testing::ElementsAreArray;
using namespace std::chrono_literals;

struct ComparedVoters {
  ComparedVoters() {
    for (int i = 0; i < 3; ++i) add();
  }
  void add() {
    auto& member = members.emplace_back();
    member.entry.id = MemberId{members.size()};
    member.pulse = member.linearizable_read = model::ProbeOutcome{};
    member.status.emplace().leader = MemberId{1};
    member.status->raft_applied_index = 100;
    member.status->revision = 50;
  }
  HashSchedule::Voters voters() const {
    HashSchedule::Voters all;
    for (const auto& member : members) all.push_back(&member);
    return all;
  }
  // The seconds at which a comparison ran.
  std::vector<int> run(int seconds) {
    std::vector<int> runs;
    for (int second = 0; second < seconds; ++second, now += 1s) {
      if (schedule.on_round(voters(), are_healthy, now)) {
        for (auto& member : members) member.hash_history = std::vector<model::HashSample>();
      }
      if (!schedule.is_due(voters(), now)) continue;
      runs.push_back(second);
      const auto revision = revision_to_compare(voters(), members[0].status->revision);
      for (std::size_t i = 0; i < std::min(hashed, members.size()); ++i)
        members[i].hash_history.push_back({now, revision, 0, differs && i == 1 ? 2U : 1U});
      schedule.on_run_ended(now);
      if (is_denied) schedule.on_denied();
    }
    return runs;
  }

  std::vector<model::MemberFacts> members;
  HashSchedule schedule;
  SteadyTime now{1'000s};
  bool are_healthy = true;
  bool differs = false;
  bool is_denied = false;
  std::size_t hashed = 9;  ///< members before a run stops
};

struct HashMoment {
  const char* name;
  void (*change)(ComparedVoters&);
  std::vector<int> runs;
};

TEST(HashSchedule, ComparesAtFirstSightUntilThereIsAResult) {
  const HashMoment table[] = {
      {"equal", [](ComparedVoters&) {}, {15}},
      {"different, and idle", [](ComparedVoters& c) { c.differs = true; }, {15, 45}},
      {"each run stops", [](ComparedVoters& c) { c.hashed = 2; }, {15, 45, 165, 645, 2565}},
      {"denied", [](ComparedVoters& c) { c.hashed = 0, c.is_denied = true; }, {15}},
      {"unhealthy", [](ComparedVoters& c) { c.are_healthy = false; }, {}},
      {"one member", [](ComparedVoters& c) { c.members.resize(1); }, {}},
  };
  for (const auto& [name, change, runs] : table) {
    ComparedVoters cluster;
    change(cluster);
    EXPECT_THAT(cluster.run(3'600), ElementsAreArray(runs)) << name;
  }
}

TEST(HashSchedule, ComparesAgainAfterARestoreOrAJoin) {
  const HashMoment table[] = {
      {"joined", [](ComparedVoters& c) { c.add(); }, {15}},
      {"restored", [](ComparedVoters& c) { c.members[1].status->revision = 40; }, {15}},
      {"restored with a raised revision",
       [](ComparedVoters& c) {
         c.members[1].status->revision = 1'000'000;
         c.members[1].status->raft_applied_index = 7;
       },
       {15}},
      {"removed", [](ComparedVoters& c) { c.members.pop_back(); }, {}},
      {"restarted",
       [](ComparedVoters& c) { c.are_healthy = false, c.run(5), c.are_healthy = true; },
       {}},
      {"written to", [](ComparedVoters& c) { c.members[0].status->revision = 60; }, {}},
  };
  for (const auto& [name, change, runs] : table) {
    ComparedVoters cluster;
    cluster.run(60);
    change(cluster);
    EXPECT_THAT(cluster.run(600), ElementsAreArray(runs)) << name;
  }
}

TEST(OrderedReads, RunOnlyWhileTheyCanShowSomething) {
  const auto runs_with = [](std::int64_t writes, std::int64_t lag) {
    ComparedVoters cluster;
    cluster.members[1].status->revision -= lag;
    OrderedReads reads;
    std::vector<int> runs;
    for (int second = 0; second < 50; ++second, cluster.now += 1s) {
      for (auto& member : cluster.members) member.status->revision += writes;
      if (!reads.take_due(cluster.voters(), cluster.now)) continue;
      runs.push_back(second);
      reads.on_run_ended(cluster.voters());
    }
    return runs;
  };
  EXPECT_THAT(runs_with(0, 0), ElementsAre());
  EXPECT_THAT(runs_with(0, 1), ElementsAre());
  EXPECT_THAT(runs_with(5, 0), ElementsAre(10, 20));
  EXPECT_THAT(runs_with(5, 1), ElementsAre(10, 20, 30, 40));
}

}  // namespace
}  // namespace etcdmon::collect

// Members that fail, hang, restart, join and leave.
#include <algorithm>
#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/monitored_cluster.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/run.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::both;
using kit::EtcdCluster;
using kit::has;
using kit::MonitoredCluster;
using kit::reach_is;
using kit::RecordedMonitor;
using model::Check;
using model::Reach;
using testing::IsEmpty;

kit::Condition without(MemberId id) {
  return [id](const model::ClusterView& view) {
    return std::ranges::none_of(view.assessment.members,
                                [id](const auto& member) { return member.id == id; });
  };
}

class Members : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options() const { return {.version = GetParam()}; }
};

TEST_P(Members, OneEndpointLeadsToAllMembers) {
  const EtcdCluster cluster(options());
  RecordedMonitor monitor({.endpoints = {cluster.endpoint(0)}});
  EXPECT_LT(monitor.until(all_healthy(3), 5s, "three healthy members"), 3s);
  monitor.stays(all_healthy(3), 3s, "healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty());
}

struct FollowerFault {
  void (EtcdCluster::*cause)(std::size_t);
  void (EtcdCluster::*end)(std::size_t);
  Reach reach;
  std::chrono::milliseconds reported_within;
  std::chrono::milliseconds lasts;
};

// Nothing else is reported until the fault ends.
void check_follower_fault(MonitoredCluster& test, const FollowerFault& fault) {
  auto& [cluster, monitor] = test;
  const auto victim = cluster.follower();
  const auto name = cluster.member(victim).name;
  const auto check = fault.reach == Reach::kHung ? Check::kMemberHung : Check::kMemberUnreachable;
  monitor.clear();
  (cluster.*fault.cause)(victim);
  EXPECT_LE(monitor.until(reach_is(name, fault.reach), 8s, "the fault"), fault.reported_within);
  monitor.stays(has(check, name), fault.lasts, "the fault remains");
  EXPECT_THAT(monitor.verdicts_except({std::string(model::name_of(check))}), IsEmpty())
      << monitor.report();
  const auto view = monitor.view();
  EXPECT_EQ(view->assessment.quorum.has_quorum, true);
  // The peers of a hung member may still report it as reachable.
  if (fault.reach == Reach::kUnreachable) {
    EXPECT_EQ(view->assessment.quorum.failures_tolerated, 0);
  }
  (cluster.*fault.end)(victim);
  monitor.until(all_healthy(3), 20s, "healthy again");
}

TEST_P(Members, AKilledFollowerIsUnreachableAtOnce) {
  MonitoredCluster test(options());
  check_follower_fault(test, {.cause = &EtcdCluster::kill,
                              .end = &EtcdCluster::restart,
                              .reach = Reach::kUnreachable,
                              .reported_within = 1s,
                              .lasts = 8s});
}

TEST_P(Members, ASuspendedFollowerIsHung) {
  MonitoredCluster test(options());
  check_follower_fault(test, {.cause = &EtcdCluster::stop,
                              .end = &EtcdCluster::cont,
                              .reach = Reach::kHung,
                              .reported_within = 4s + 300ms,
                              .lasts = 5s});
}

TEST_P(Members, AKilledLeaderCausesOneLeaderChange) {
  auto [cluster, monitor] = MonitoredCluster(options());
  const auto victim = cluster.leader();
  const auto name = cluster.member(victim).name;
  monitor.clear();
  cluster.kill(victim);
  monitor.until(reach_is(name, Reach::kUnreachable), 2s, "unreachable");
  monitor.until(
      [&](const auto& view) {
        return view.assessment.leader.changes == 1 && view.assessment.leader.leader;
      },
      10s, "a new leader, counted once");
  monitor.stays([](const auto& view) { return view.assessment.leader.changes == 1; }, 5s,
                "one change only");
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "NoLeader"}), IsEmpty())
      << monitor.report();
  cluster.restart(victim);
  monitor.until(all_healthy(3), 20s, "healthy again");
}

TEST_P(Members, EachMoveOfTheLeaderIsCountedOnce) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  for (std::uint64_t move = 1; move <= 10; ++move) {
    cluster.move_leader(cluster.follower());
    monitor.until([move](const auto& view) { return view.assessment.leader.changes >= move; }, 6s,
                  fmt::format("change {}", move));
  }
  monitor.stays([](const auto& view) { return view.assessment.leader.changes == 10; }, 3s,
                "ten changes");
  EXPECT_THAT(monitor.verdicts_except({"NoLeader"}), IsEmpty()) << monitor.report();
  monitor.until(
      [](const auto& view) {
        return std::ranges::all_of(view.assessment.leader.history,
                                   [](const auto& change) { return change.is_requested == true; });
      },
      15s, "all changes are known as requested");
  EXPECT_THAT(monitor.alerts_fired(), testing::Not(testing::Contains("LeaderChanges")));
}

TEST_P(Members, RepeatedElectionsRaiseAnAlert) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  // A member that loses the leadership only once, so soon after its start, counts as restarted.
  for (std::uint64_t election = 1; election <= 6; ++election) {
    const auto leader = cluster.leader();
    const auto changes = monitor.view()->assessment.leader.changes;
    cluster.stop(leader);
    monitor.until([changes](const auto& view) { return view.assessment.leader.changes > changes; },
                  20s, fmt::format("election {}", election));
    cluster.cont(leader);
    monitor.until(all_healthy(3), 30s, "healthy again");
  }
  monitor.until(
      [](const auto& view) {
        return std::ranges::any_of(
            *view.alerts, [](const auto& alert) { return alert->rule == "LeaderChanges"; });
      },
      20s, "the alert");
}

TEST_P(Members, WithOneOfThreeMembersQuorumIsLost) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  cluster.kill(0);
  cluster.kill(1);
  EXPECT_LE(monitor.until(has(Check::kQuorumLost), 10s, "quorum lost"), 5s);
  monitor.stays(has(Check::kQuorumLost), 6s, "remains lost");
  EXPECT_THAT(
      monitor.verdicts_except({"MemberUnreachable", "QuorumLost", "NoLeader", "ReadFailing"}),
      IsEmpty())
      << monitor.report();
  cluster.launch(0);
  cluster.launch(1);
  monitor.until(all_healthy(3), 30s, "healthy again");
}

TEST_P(Members, AllMembersStopAndReturn) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  for (std::size_t i = 0; i < 3; ++i) cluster.kill(i);
  monitor.until(has(Check::kQuorumLost), 10s, "quorum lost");
  for (std::size_t i = 0; i < 3; ++i)
    EXPECT_TRUE(reach_is(cluster.member(i).name, Reach::kUnreachable)(*monitor.view()))
        << monitor.report();
  EXPECT_THAT(
      monitor.verdicts_except({"MemberUnreachable", "QuorumLost", "NoLeader", "ReadFailing"}),
      IsEmpty())
      << monitor.report();
  cluster.restart_all();
  monitor.until(all_healthy(3), 30s, "healthy again");
}

TEST_P(Members, ALearnerIsAddedAndPromotedWithoutVerdicts) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  const auto learner = cluster.add_learner();
  monitor.until(
      [](const auto& view) {
        return view.assessment.quorum.learners == 1 && view.assessment.quorum.voters == 3;
      },
      20s, "a learner");
  monitor.until(all_healthy(4), 20s, "four healthy members");
  cluster.promote(learner);
  monitor.until(
      [](const auto& view) {
        return view.assessment.quorum.voters == 4 && view.assessment.quorum.quorum_size == 3;
      },
      20s, "a voter");
  monitor.until(all_healthy(4), 20s, "healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

TEST_P(Members, ARemovedMemberIsNoLongerMonitored) {
  EtcdCluster cluster(options());
  // The others go on naming a removed leader until they notice that it has stopped.
  if (cluster.leader() != 2) cluster.move_leader(2);
  RecordedMonitor monitor({.endpoints = {cluster.endpoint(0)}});
  monitor.until(all_healthy(3), 10s, "healthy before");
  monitor.clear();
  cluster.remove(2);
  monitor.until(all_healthy(2), 20s, "two members");
  monitor.stays(all_healthy(2), 3s, "remains healthy");
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "NoLeader"}), IsEmpty())
      << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
}

RecordedMonitor::Options with_rare_health_checks(std::vector<std::string> endpoints) {
  return {.endpoints = std::move(endpoints), .adjust = [](app::ClusterOptions& adjusted) {
            adjusted.collect.monitoring.health_check_interval = 120s;
          }};
}

TEST_P(Members, AChangeDoesNotWaitForTheHealthCheck) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor(with_rare_health_checks(cluster.endpoints()));
  const auto has_voters = [](int voters) {
    return [voters](const model::ClusterView& view) {
      return view.assessment.quorum.voters == voters && all_healthy(4)(view);
    };
  };
  monitor.until(all_healthy(3), 10s, "healthy before");
  const auto learner = cluster.add_learner();
  monitor.until(has_voters(3), 20s, "a learner");
  monitor.clear();
  cluster.promote(learner);
  monitor.until(has_voters(4), 8s, "a voter");
  monitor.clear();
  cluster.remove(learner);
  monitor.until(all_healthy(3), 8s, "removed");
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "NoLeader"}), IsEmpty())
      << monitor.report();
}

TEST_P(Members, TheRemovalOfADeadMemberDoesNotWaitForTheHealthCheck) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor(with_rare_health_checks({cluster.endpoint(0)}));
  monitor.until(all_healthy(3), 10s, "healthy before");
  const auto unreachable = reach_is(cluster.member(2).name, Reach::kUnreachable);
  cluster.kill(2);
  monitor.until(unreachable, 5s, "unreachable");
  monitor.stays(unreachable, 7s, "the health check that its end causes is over");
  cluster.remove(2);
  monitor.until(all_healthy(2), 8s, "removed");
}

TEST_P(Members, AnAlarmOfARemovedMemberRemainsOneFinding) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor(cluster);
  monitor.until(all_healthy(3), 10s, "healthy before");
  const auto name = cluster.member(2).name;
  const auto old_id = cluster.id(2);
  cluster.raise_alarm(2, "CORRUPT");
  monitor.until(has(Check::kAlarmCorrupt, name), 10s, "reported");
  monitor.clear();
  cluster.replace(2);
  const auto has_quorum_of_three = [](const auto& view) {
    return view.assessment.quorum.available == 3;
  };
  monitor.until(both(without(old_id), has_quorum_of_three), 20s, "replaced");
  monitor.stays(has(Check::kAlarmCorrupt, name), 6s, "remains reported");
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "MemberUnstarted", "NoLeader"}),
              testing::ElementsAre("AlarmCorrupt " + name))
      << monitor.report();
}

TEST_P(Members, AReplacedMemberHasANewId) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor({.endpoints = {cluster.endpoint(0)}});
  monitor.until(all_healthy(3), 10s, "healthy before");
  const auto old_id = cluster.id(2);
  monitor.clear();
  cluster.replace(2);
  monitor.until(both(all_healthy(3), without(old_id)), 30s, "three members, one of them new");
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "MemberUnstarted", "NoLeader"}),
              IsEmpty())
      << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
}

TEST_P(Members, ARestartIsAnEventAndNoAlert) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.stays(all_healthy(3), 6s, "metrics of all members are read");
  monitor.clear();
  cluster.restart(cluster.follower());
  const auto has_restart_event = [&monitor] {
    return std::ranges::any_of(monitor.events(), [](const auto& event) {
      return event.kind == model::EventKind::kMemberRestarted;
    });
  };
  EXPECT_TRUE(kit::eventually(has_restart_event, 15s)) << monitor.report();
  monitor.until(all_healthy(3), 20s, "healthy again");
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable"}), IsEmpty()) << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
}

// All endpoints are configured, as in most installations.
class ReusedAddresses : public Members {};

TEST_P(ReusedAddresses, AMemberReplacedAtItsAddressIsListedOnce) {
  std::uint16_t port = 0;
  auto made = options();
  made.place = [&port](std::size_t i) {
    return i < 3 ? kit::LocalEtcd::Place{} : kit::LocalEtcd::Place{.client_port = port};
  };
  EtcdCluster cluster(std::move(made));
  port = cluster.port(2);
  RecordedMonitor monitor(
      {.endpoints = cluster.endpoints(), .adjust = [](app::ClusterOptions& adjusted) {
         adjusted.collect.monitoring.health_check_interval = 30s;
       }});
  monitor.until(all_healthy(3), 10s, "healthy before");
  monitor.clear();
  const auto old_id = cluster.id(2);
  const auto added = cluster.replace(2);
  ASSERT_EQ(cluster.endpoint(added), cluster.endpoint(2));
  const auto only_members = [](const model::ClusterView& view) {
    const auto& members = view.assessment.members;
    return all_healthy(3)(view) && members.size() == 3 &&
           std::ranges::none_of(members, [](const auto& m) { return m.id.none(); });
  };
  monitor.until(both(only_members, without(old_id)), 10s, "exactly three members, one of them new");
  monitor.stays(only_members, 3s, "remains healthy");
}

TEST_P(ReusedAddresses, ANewClusterAtTheSameAddressesIsMonitored) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  for (std::size_t i = 0; i < 3; ++i) {
    cluster.kill(i);
    std::filesystem::remove_all(cluster.member(i).data_dir);
    cluster.local().set_flag(i, "initial-cluster-token", "restored");
  }
  cluster.restart_all();
  monitor.until(has(Check::kClusterIdMismatch), 5s, "another cluster");
  monitor.until(all_healthy(3), 25s, "the new cluster is monitored");
  monitor.stays(all_healthy(3), 3s, "remains healthy");
  EXPECT_THAT(
      monitor.verdicts_except({"ClusterIdMismatch", "MemberUnreachable", "QuorumLost", "NoLeader"}),
      IsEmpty())
      << monitor.report();
}

// Members of a new cluster with the same token keep their ids. The first two elect a leader while
// the third has not published its URL.
TEST_P(ReusedAddresses, MembersThatLostTheirDataButKeepTheirIdsAreFound) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor(RecordedMonitor::Options{.endpoints = {cluster.endpoint(0)}});
  monitor.until(all_healthy(3), 10s, "healthy before");
  for (std::size_t i = 0; i < 3; ++i) {
    cluster.kill(i);
    std::filesystem::remove_all(cluster.member(i).data_dir);
  }
  cluster.launch(0);
  cluster.launch(1);
  const auto one_missing = both(reach_is(cluster.member(0).name, Reach::kReachable),
                                reach_is(cluster.member(2).name, Reach::kUnreachable));
  monitor.until(one_missing, 20s, "only the third is missing");
  monitor.stays(one_missing, 2s, "the monitor waits for it");
  cluster.launch(2);
  monitor.until(all_healthy(3), 20s, "healthy again");
}

ETCDMON_NEWEST_AND_NIGHTLY(ReusedAddresses);

INSTANTIATE_TEST_SUITE_P(Versions, Members, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon

// Network faults between members, and between members and the monitor.
#include <algorithm>
#include <functional>
#include <optional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/monitor.hpp"
#include "kit/netns_cluster.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::NetnsCluster;
using kit::not_met;
using kit::reach_is;
using kit::RecordedMonitor;
using model::Check;
using model::PartitionKind;
using model::Reach;
using testing::IsEmpty;

using Links = std::set<std::pair<std::string, std::string>>;

// The names of the members of each cut link, in alphabetical order.
Links cut_links(const model::ClusterView& view) {
  Links links;
  for (const auto& [from, to] : view.assessment.partition.cut_links) {
    const auto name = [&](MemberId id) {
      const auto& members = view.assessment.members;
      const auto found = std::ranges::find(members, id, &model::MemberAssessment::id);
      return found == members.end() ? to_hex(id) : found->name;
    };
    links.insert(std::minmax(name(from), name(to)));
  }
  return links;
}

kit::Condition partition_is(std::vector<PartitionKind> kinds, Links links) {
  return [kinds = std::move(kinds), links = std::move(links)](const model::ClusterView& view) {
    const auto& partition = view.assessment.partition;
    return !partition.suspected && std::ranges::find(kinds, partition.kind) != kinds.end() &&
           cut_links(view) == links;
  };
}

bool quorum_holds(const model::ClusterView& view) {
  return view.assessment.quorum.has_quorum == true;
}

class Network : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  void SetUp() override {
    if (const auto& why = NetnsCluster::unavailable_reason(); !why.empty()) GTEST_SKIP() << why;
  }

  // Returns when the monitor reports all members as healthy.
  void start(std::size_t members = 3, std::function<void(app::ClusterOptions&)> adjust = {}) {
    cluster_.emplace(kit::EtcdCluster::Options{.version = GetParam(), .members = members});
    monitor_.emplace(
        RecordedMonitor::Options{.endpoints = etcd().endpoints(), .adjust = std::move(adjust)});
    monitor().until(all_healthy(members), 10s, "healthy at first");
  }
  // Ends the network fault. TCP sends again after up to half the time that it lasted.
  void heal(std::chrono::seconds within = 30s) {
    cluster_->heal();
    monitor().until(all_healthy(etcd().size()), within, "healthy again");
  }
  RecordedMonitor& monitor() { return *monitor_; }
  kit::EtcdCluster& etcd() { return cluster_->etcd(); }
  std::string name(std::size_t i) { return etcd().member(i).name; }
  std::pair<std::string, std::string> link(std::size_t i, std::size_t j) {
    return std::minmax(name(i), name(j));
  }
  // Numbers of the leader and of both followers.
  struct Roles {
    std::size_t leader, one, other;
  };
  Roles roles() {
    const auto leader = etcd().leader();
    return {leader, (leader + 1) % 3, (leader + 2) % 3};
  }

  std::optional<NetnsCluster> cluster_;
  std::optional<RecordedMonitor> monitor_;
};

// The intervals of the program, which the time limits of the design assume.
void default_intervals(app::ClusterOptions& options) {
  options.collect.monitoring.health_check_interval = 30s;
  options.collect.monitoring.metrics_interval = 10s;
}

TEST_P(Network, ACutLinkBetweenFollowersChangesOnlyTheMatrix) {
  start(3, default_intervals);
  // Etcd 3.5 shows this cut only by missing heartbeats, whose size the monitor measures first.
  monitor().stays(all_healthy(3), 12s, "healthy before");
  const auto [leader, one, other] = roles();
  monitor().clear();
  cluster_->cut(one, other);
  const auto took = monitor().until(partition_is({PartitionKind::kPairwise}, {link(one, other)}),
                                    25s, "the cut link is named");
  RecordProperty("cut_link_named_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 15s);
  EXPECT_TRUE(quorum_holds(*monitor().view()));
  EXPECT_EQ(monitor().view()->assessment.leader.changes, 0U);
  for (const auto& member : monitor().view()->assessment.members)
    EXPECT_EQ(member.reach, Reach::kReachable) << member.name;
  EXPECT_THAT(monitor().verdicts_except({"Partition"}), IsEmpty()) << monitor().report();
  heal();
}

TEST_P(Network, AFollowerWithoutPeersIsIsolated) {
  start();
  const auto [leader, one, other] = roles();
  monitor().clear();
  cluster_->isolate(one);
  const auto suspected = monitor().until(
      [](const auto& view) { return view.assessment.partition.kind != PartitionKind::kNone; }, 10s,
      "suspected");
  EXPECT_LE(suspected, 5s);
  const auto took = monitor().until(
      partition_is({PartitionKind::kIsolatedMember}, {link(one, leader), link(one, other)}), 25s,
      "isolated, both links named");
  RecordProperty("cut_links_named_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 15s);
  EXPECT_TRUE(quorum_holds(*monitor().view()));
  EXPECT_EQ(monitor().view()->assessment.leader.changes, 0U);
  EXPECT_THAT(monitor().verdicts_except({"Partition", "ReadFailing"}), IsEmpty())
      << monitor().report();
  heal();
}

// The isolated member accepts the connection, and does not respond to the login.
TEST_P(Network, CommandsLogInAtAnotherMemberIfTheFirstIsIsolated) {
  cluster_.emplace(kit::EtcdCluster::Options{.version = GetParam()});
  // With a login, the query for the leader may exceed its timeout of one second.
  const auto [leader, one, other] = roles();
  etcd().enable_auth("secret");
  cluster_->isolate(one);
  const auto endpoints = fmt::format("--endpoints={},{},{}", etcd().endpoint(one),
                                     etcd().endpoint(leader), etcd().endpoint(other));
  const auto run = [&endpoints](std::vector<std::string> words) {
    words.insert(words.begin(), kit::monitor_binary());
    words.insert(words.end(), {endpoints, "--user=root:secret"});
    return kit::run_command(words, {}, 60s);
  };
  const auto put = run({"ctl", "put", "key", "value", "--command-timeout=10s"});
  EXPECT_EQ(put.status.code, 0) << put.err;
  const auto check = run({"check"});
  EXPECT_NE(check.status.code, 0) << check.out;
  for (const auto* const untrue : {"has no credentials", "lacks permissions"})
    EXPECT_THAT(check.out, testing::Not(testing::HasSubstr(untrue)));
  const auto permissions = run({"check", "permissions"});
  EXPECT_THAT(permissions.out, testing::Not(testing::HasSubstr("DENIED")));
}

TEST_P(Network, AnIsolatedLeaderIsReplacedWithoutASecondLeader) {
  start();
  const auto [leader, one, other] = roles();
  monitor().clear();
  cluster_->isolate(leader);
  const auto changed = monitor().until(
      [&, old = name(leader)](const auto& view) {
        const auto& now = view.assessment.leader;
        return now.changes == 1 && now.leader && now.name != old;
      },
      10s, "a new leader");
  RecordProperty("leader_changed_ms", static_cast<int>(changed.count()));
  const auto took = monitor().until(
      partition_is({PartitionKind::kIsolatedMember}, {link(leader, one), link(leader, other)}), 25s,
      "isolated, both links named");
  EXPECT_LE(took, 15s);
  EXPECT_TRUE(quorum_holds(*monitor().view()));
  EXPECT_THAT(monitor().verdicts_except({"Partition", "ReadFailing", "NoLeader"}), IsEmpty())
      << monitor().report();
  heal();
  EXPECT_THAT(monitor().verdicts_except({"Partition", "ReadFailing", "NoLeader"}), IsEmpty())
      << monitor().report();
}

// TCP finally fails in both directions, since acknowledgements are lost too.
TEST_P(Network, AOneWayCutBetweenFollowersIsNamed) {
  start();
  // The direction shows only if the members' probers have connected before.
  monitor().stays(all_healthy(3), 10s, "healthy before");
  const auto [leader, one, other] = roles();
  monitor().clear();
  cluster_->cut_one_way(one, other);
  const auto took = monitor().until(
      partition_is({PartitionKind::kOneWay, PartitionKind::kPairwise}, {link(one, other)}), 25s,
      "the cut link is named");
  EXPECT_LE(took, 15s);
  monitor().until(partition_is({PartitionKind::kOneWay}, {link(one, other)}), 70s,
                  "the members' probes show the direction");
  EXPECT_EQ(monitor().view()->assessment.partition.text,
            fmt::format("packets from {} do not reach {}", name(one), name(other)));
  EXPECT_TRUE(quorum_holds(*monitor().view()));
  EXPECT_THAT(monitor().verdicts_except({"Partition"}), IsEmpty()) << monitor().report();
  heal(75s);
}

TEST_P(Network, ASplitOfFiveNamesBothSides) {
  start(5);
  const auto leader = etcd().leader();
  const std::vector<std::size_t> minority = {leader, (leader + 1) % 5};
  const std::vector<std::size_t> majority = {(leader + 2) % 5, (leader + 3) % 5, (leader + 4) % 5};
  Links links;
  for (const auto i : minority) {
    for (const auto j : majority) links.insert(link(i, j));
  }
  monitor().clear();
  cluster_->split(minority, majority);
  const auto took =
      monitor().until(partition_is({PartitionKind::kSplit}, links), 25s, "split, six links named");
  RecordProperty("cut_links_named_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 15s);
  const auto view = monitor().view();
  ASSERT_EQ(view->assessment.partition.groups.size(), 2U);
  EXPECT_EQ(view->assessment.partition.groups[0].size(), 3U);
  EXPECT_TRUE(quorum_holds(*view));
  EXPECT_THAT(monitor().verdicts_except({"Partition", "ReadFailing", "NoLeader"}), IsEmpty())
      << monitor().report();
  heal();
}

TEST_P(Network, AMemberThatOnlyTheMonitorCannotReachIsReportedAsSuch) {
  start();
  monitor().clear();
  cluster_->cut_from_monitor(0);
  const auto down = [&](const model::ClusterView& view) {
    return reach_is(name(0), Reach::kUnreachable)(view) || reach_is(name(0), Reach::kHung)(view);
  };
  const auto took = monitor().until(down, 8s, "unreachable for the monitor");
  RecordProperty("out_of_reach_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 4s);
  const auto seen = monitor().until(
      [](const auto& view) {
        return view.assessment.partition.kind == PartitionKind::kUnreachableFromUs;
      },
      25s, "its peers reach it");
  RecordProperty("seen_by_peers_ms", static_cast<int>(seen.count()));
  EXPECT_LE(seen, 15s);
  EXPECT_TRUE(quorum_holds(*monitor().view()));
  EXPECT_THAT(monitor().verdicts_except({"MemberUnreachable", "MemberHung"}), IsEmpty())
      << monitor().report();
  std::vector<std::string> texts;
  for (const auto& event : monitor().events()) {
    if (event.kind == model::EventKind::kMemberDown) texts.push_back(event.text);
  }
  ASSERT_FALSE(texts.empty());
  EXPECT_EQ(texts.back(), "This monitor cannot reach " + name(0) + ", but the other members can.");

  // Linearizable reads of the last reachable member prove that the others are alive.
  cluster_->cut_from_monitor(1);
  monitor().stays(quorum_holds, 6s, "the last member's reads prove quorum");
  EXPECT_THAT(monitor().verdicts_except({"MemberUnreachable", "MemberHung"}), IsEmpty())
      << monitor().report();
  heal();
}

// With a fifth of the packets lost, TCP pauses for seconds, and a member has no leader for up to
// twelve seconds. That is reported, but raises no critical alert.
TEST_P(Network, PacketLossRaisesNoCriticalAlert) {
  start();
  monitor().clear();
  cluster_->drop_packets(0, 1, 20);
  cluster_->drop_packets(1, 2, 20);
  cluster_->drop_packets(0, 2, 20);
  monitor().stays(not_met([](const auto& view) {
                    return std::ranges::any_of(view.assessment.verdicts, [](const auto& verdict) {
                      return verdict.severity == model::Severity::kCritical &&
                             verdict.check != Check::kNoLeader &&
                             verdict.check != Check::kPartition;
                    });
                  }),
                  20s, "nothing critical");
  EXPECT_THAT(monitor().alerts_fired(model::Severity::kCritical), IsEmpty()) << monitor().report();
  heal();
}

TEST_P(Network, AnswersThatAreLostOnTheMonitorsLinkAreNotBlamedOnMembers) {
  start();
  for (std::size_t i = 0; i < etcd().size(); ++i) cluster_->lose_answers(i, 20);
  monitor().until(
      [](const model::ClusterView& view) {
        return std::ranges::all_of(view.assessment.members, [](const auto& member) {
          return member.has_lossy_link && member.state == model::State::kServing;
        });
      },
      120s, "the monitor's own link is lossy");
  heal();
}

ETCDMON_NEWEST_AND_NIGHTLY(Network);

}  // namespace
}  // namespace etcdmon

// Proxies, load balancers and slow or broken connections between the monitor and the members.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <thread>
#include <unistd.h>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/etcd_cluster.hpp"
#include "kit/fault_proxy.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/run.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::both;
using kit::EtcdCluster;
using kit::FaultProxy;
using kit::has;
using kit::reach_is;
using kit::RecordedMonitor;
using model::Check;
using model::Reach;
using testing::IsEmpty;
using Direction = FaultProxy::Direction;

// Three members, each behind a proxy whose address it advertises.
class Path : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  void start() {
    cluster_ = std::make_unique<EtcdCluster>(
        EtcdCluster::Options{.version = GetParam(), .advertise_client = [this](const auto& member) {
                               proxies_.push_back(std::make_unique<FaultProxy>(member.client_url));
                               return "http://" + proxies_.back()->address();
                             }});
    monitor_ = std::make_unique<RecordedMonitor>(
        RecordedMonitor::Options{.endpoints = {"http://" + proxies_[0]->address()}});
    monitor().until(all_healthy(3), 10s, "healthy before");
    monitor().clear();
  }
  RecordedMonitor& monitor() { return *monitor_; }
  FaultProxy& proxy(std::size_t i) { return *proxies_.at(i); }
  std::string name(std::size_t i) { return cluster_->member(i).name; }
  void for_each_proxy(const std::function<void(FaultProxy&)>& action) {
    for (const auto& proxy : proxies_) action(*proxy);
  }

  std::vector<std::unique_ptr<FaultProxy>> proxies_;
  std::unique_ptr<EtcdCluster> cluster_;
  std::unique_ptr<RecordedMonitor> monitor_;
};

TEST_P(Path, ResetsOfIdleConnectionsAreNotReported) {
  start();
  for_each_proxy(
      [](FaultProxy& proxy) { proxy.close_idle_after(300ms, FaultProxy::CloseBy::kReset); });
  monitor().stays(kit::healthy(), 8s, "remains healthy");
  EXPECT_GT(proxy(0).counts().accepted, 5);
  EXPECT_THAT(monitor().verdicts(), IsEmpty()) << monitor().report();
  EXPECT_THAT(monitor().alerts_fired(), IsEmpty());
}

TEST_P(Path, AGoawayIsNotReported) {
  start();
  std::vector<int> before;
  for_each_proxy([&before](FaultProxy& proxy) { before.push_back(proxy.counts().accepted); });
  constexpr int kTimes = 3;
  for (int time = 0; time < kTimes; ++time) {
    for_each_proxy([](FaultProxy& proxy) { proxy.goaway(); });
    monitor().stays(kit::healthy(), 1200ms, "remains healthy");
  }
  monitor().until(all_healthy(3), 2s, "healthy on new connections");
  for (std::size_t i = 0; i < proxies_.size(); ++i)
    EXPECT_GE(proxy(i).counts().accepted, before[i] + kTimes) << "it did not reconnect";
  EXPECT_THAT(monitor().verdicts(), IsEmpty()) << monitor().report();
  EXPECT_THAT(monitor().alerts_fired(), IsEmpty());
}

TEST_P(Path, HalfOpenConnectionsAreReplacedAndNotReported) {
  start();
  proxy(1).half_open();
  monitor().until(reach_is(name(1), Reach::kSuspect), 3s, "a pulse is missed");
  EXPECT_LE(monitor().until(all_healthy(3), 3s, "answers on a new connection"), 4s);
  monitor().stays(all_healthy(3), 3s, "remains healthy");
  EXPECT_THAT(monitor().verdicts(), IsEmpty()) << monitor().report();
}

TEST_P(Path, AMemberWhoseDataIsLostIsHung) {
  start();
  proxy(2).cut(Direction::kBoth);
  const auto took = monitor().until(reach_is(name(2), Reach::kHung), 8s, "hung");
  RecordProperty("hung_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 4s);
  // Later the monitor closes the connection, and cannot open a new one.
  monitor().stays(
      [this](const auto& view) {
        return reach_is(name(2), Reach::kHung)(view) ||
               reach_is(name(2), Reach::kUnreachable)(view);
      },
      10s, "remains healthy");
  EXPECT_EQ(monitor().view()->assessment.quorum.has_quorum, true);
  EXPECT_THAT(monitor().verdicts_except({"MemberHung", "MemberUnreachable"}), IsEmpty())
      << monitor().report();
  proxy(2).heal();
  monitor().until(all_healthy(3), 10s, "healthy again");
}

TEST_P(Path, AMemberThatAcceptsNoConnectionsIsUnreachable) {
  start();
  proxy(1).ignore();
  proxy(1).reset_all();
  const auto took = monitor().until(reach_is(name(1), Reach::kUnreachable), 8s, "unreachable");
  RecordProperty("unreachable_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 4s);
  EXPECT_THAT(monitor().verdicts_except({"MemberUnreachable"}), IsEmpty()) << monitor().report();
  proxy(1).heal();
  monitor().until(all_healthy(3), 10s, "healthy again");
}

TEST_P(Path, AMemberThatAcceptsNoNewConnectionsIsReported) {
  start();
  proxy(1).ignore();
  monitor().until(has(Check::kNewConnectionsFailing, name(1)), 25s, "reported");
  // The first scrape needs a new connection too.
  EXPECT_THAT(monitor().verdicts_except({"NewConnectionsFailing", "MetricsUnavailable"}), IsEmpty())
      << monitor().report();
  proxy(1).heal();
  monitor().until(all_healthy(3), 15s, "healthy again");
}

TEST_P(Path, ARefusedConnectionIsReportedAtOnce) {
  start();
  proxy(1).refuse();
  proxy(1).reset_all();
  const auto took = monitor().until(reach_is(name(1), Reach::kUnreachable), 3s, "unreachable");
  RecordProperty("refused_ms", static_cast<int>(took.count()));
  EXPECT_LE(took, 200ms);
  proxy(1).heal();
  monitor().until(all_healthy(3), 10s, "healthy again");
  EXPECT_THAT(monitor().verdicts_except({"MemberUnreachable"}), IsEmpty()) << monitor().report();
}

TEST_P(Path, ASlowConnectionIsNotReported) {
  start();
  for_each_proxy([](FaultProxy& proxy) { proxy.delay(Direction::kBoth, 100ms); });
  monitor().stays(all_healthy(3), 8s, "remains healthy");
  EXPECT_THAT(monitor().verdicts(), IsEmpty()) << monitor().report();
}

TEST_P(Path, AnswersInSingleBytesAreRead) {
  start();
  // The proxy pauses after each byte: /metrics exceeds its timeout, Status does not.
  for_each_proxy([](FaultProxy& proxy) { proxy.slice(Direction::kBoth, 1); });
  monitor().stays(all_healthy(3), 7s, "remains healthy");
  EXPECT_THAT(monitor().verdicts(), IsEmpty()) << monitor().report();
}

ETCDMON_NEWEST_AND_NIGHTLY(Path);

struct Footprint {
  std::size_t descriptors = 0;
  double resident_mb = 0;
};

Footprint footprint() {
  Footprint now;
  for ([[maybe_unused]] const auto& entry : std::filesystem::directory_iterator("/proc/self/fd"))
    ++now.descriptors;
  std::ifstream statm("/proc/self/statm");
  double size = 0;
  double resident = 0;
  statm >> size >> resident;
  now.resident_mb = resident * static_cast<double>(::sysconf(_SC_PAGESIZE)) / (1 << 20);
  return now;
}

// The monitor does not immediately reopen a connection that was reset within a second, so many
// monitors are needed to open many connections.
class Leaks : public Path {
 protected:
  static constexpr std::size_t kMonitors = 16;

  void start_all() {
    start();
    for (std::size_t i = 1; i < kMonitors; ++i) {
      others_.push_back(std::make_unique<RecordedMonitor>(
          RecordedMonitor::Options{.endpoints = {"http://" + proxies_[0]->address()}}));
    }
    expect_all_healthy();
  }
  void expect_all_healthy() {
    monitor().until(all_healthy(3), 10s, "healthy");
    for (const auto& other : others_) other->until(all_healthy(3), 10s, "healthy");
  }
  int accepted() const {
    int sum = 0;
    for (const auto& proxy : proxies_) sum += proxy->counts().accepted;
    return sum;
  }
  // Resets all connections each second, until this many new ones were opened.
  void reconnect(int times) {
    const int goal = accepted() + times;
    for (int round = 0; round < 60 && accepted() < goal; ++round) {
      std::this_thread::sleep_for(1100ms);
      for_each_proxy([](FaultProxy& proxy) { proxy.reset_all(); });
    }
    ASSERT_GE(accepted(), goal);
  }
  void clear_monitors() {
    monitor().clear();
    for (const auto& other : others_) other->clear();
  }

  std::vector<std::unique_ptr<RecordedMonitor>> others_;
};

TEST_P(Leaks, AThousandReconnectsLeakNothing) {
  start_all();
  reconnect(300);
  expect_all_healthy();
  clear_monitors();
  auto before = footprint();
  // On a busy machine, the members are healthy before all scrapers have connected again.
  for (int i = 0; i < 30; ++i) {
    std::this_thread::sleep_for(100ms);
    before.descriptors = std::max(before.descriptors, footprint().descriptors);
  }
  reconnect(1'000);
  expect_all_healthy();
  clear_monitors();
  auto after = footprint();
  if (after.resident_mb >= before.resident_mb + 4) {
    // The allocator may have taken a new arena. A leak continues.
    before = after;
    reconnect(1'000);
    expect_all_healthy();
    clear_monitors();
    after = footprint();
  }
  RecordProperty("resident_growth_kb",
                 static_cast<int>(1024 * (after.resident_mb - before.resident_mb)));
  // Closed connections of the last moment may still be open.
  const auto expected = before.descriptors + 3 * kMonitors / 2;
  kit::eventually([&] { return (after = footprint()).descriptors <= expected; });
  RecordProperty("descriptors_growth", static_cast<int>(after.descriptors - before.descriptors));
  EXPECT_LT(after.resident_mb, before.resident_mb + 4);
  EXPECT_LE(after.descriptors, expected);
}

ETCDMON_NEWEST_AND_NIGHTLY(Leaks);

class Addresses : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options() const { return {.version = GetParam()}; }
};

TEST_P(Addresses, ALoadBalancerIsRecognisedAndAllMembersAreFound) {
  EtcdCluster cluster(options());
  FaultProxy balancer(cluster.endpoint(0));
  const auto url = "http://" + balancer.address();
  RecordedMonitor monitor({.endpoints = {url}});
  monitor.until(all_healthy(3), 10s, "three healthy members");
  monitor.clear();
  for (std::size_t turn = 1; turn <= 4; ++turn) {
    balancer.set_target(cluster.endpoint(turn % 3));
    balancer.reset_all();
    if (turn == 1) {
      monitor.until(has(Check::kLoadBalancer, url), 6s, "recognised");
      // m1 may be in doubt for a moment, while the monitor moves to its own URL.
      monitor.stays([](const model::ClusterView& view) { return view.assessment.healthy != false; },
                    1s, "no false alarm");
    }
    monitor.until(all_healthy(3), 5s, "healthy");
    monitor.stays(all_healthy(3), 2s, "remains healthy");
  }
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

// The advertised URL is still being tried when the monitor moves to it. If it counted as a
// forwarded port, a member that accepts no connections would look like a cut link.
TEST_P(Addresses, WhatWasFoundAboutALoadBalancerDoesNotApplyToTheNextEndpoint) {
  auto chosen = options();
  std::optional<FaultProxy> advertised;
  chosen.advertise_client = [&advertised](const auto& member) {
    if (advertised) return member.client_url;
    advertised.emplace(member.client_url).ignore();
    return "http://" + advertised->address();
  };
  const EtcdCluster cluster(chosen);
  FaultProxy balancer(cluster.endpoint(0));
  const auto url = "http://" + balancer.address();
  RecordedMonitor monitor({.endpoints = {url}});
  monitor.until(all_healthy(3), 10s, "three healthy members");
  advertised->heal();
  balancer.set_target(cluster.endpoint(1));
  balancer.reset_all();
  monitor.until(has(Check::kLoadBalancer, url), 6s, "recognised");
  const auto is_not_forwarded = [](const model::ClusterView& view) {
    return std::ranges::none_of(view.observation.members, &model::MemberFacts::fallback);
  };
  monitor.stays(is_not_forwarded, 6s, "all members are asked at their own URLs");
}

TEST_P(Addresses, TwoEndpointsOfOneMemberAreReported) {
  EtcdCluster cluster(options());
  FaultProxy other_way(cluster.endpoint(0));
  const auto url = "http://" + other_way.address();
  RecordedMonitor monitor({.endpoints = {cluster.endpoint(0), url}});
  monitor.until(both(all_healthy(3), has(Check::kDuplicateEndpoint)), 10s, "reported, and healthy");
  monitor.stays(both(all_healthy(3), has(Check::kDuplicateEndpoint)), 3s, "remains healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

TEST_P(Addresses, AnUnreachableAdvertisedUrlIsReportedAndNotUsed) {
  auto chosen = options();
  chosen.advertise_client = [](const auto& member) {
    return "http://127.0.0.1:" + std::string(member.name.ends_with('0') ? "1" : "2");
  };
  const EtcdCluster cluster(chosen);
  RecordedMonitor monitor(cluster);
  monitor.until(both(all_healthy(3), has(Check::kAdvertisedUnreachable, cluster.member(1).name)),
                10s, "monitored at the configured endpoints, and reported");
  monitor.stays(both(all_healthy(3), has(Check::kAdvertisedUnreachable)), 8s, "remains healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

// The first member lists the others before they answer at their configured endpoints.
TEST_P(Addresses, ASlowFirstAnswerDoesNotChangeTheEndpoint) {
  auto chosen = options();
  chosen.advertise_client = [](const auto& member) {
    return "http://127.0.0.1:" + std::string(member.name.ends_with('0') ? "1" : "2");
  };
  const EtcdCluster cluster(chosen);
  FaultProxy second(cluster.endpoint(1));
  FaultProxy third(cluster.endpoint(2));
  second.delay(FaultProxy::Direction::kToClient, 150ms);
  third.delay(FaultProxy::Direction::kToClient, 300ms);
  RecordedMonitor monitor({.endpoints = {cluster.endpoint(0), second.address(), third.address()}});
  monitor.until(all_healthy(3), 10s, "three healthy members");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
  const auto events = monitor.events();
  EXPECT_EQ(std::ranges::count(events, model::EventKind::kMemberRestarted, &model::Event::kind), 0)
      << monitor.report();
}

// For example, all members advertise http://localhost:2379.
TEST_P(Addresses, AMemberThatAdvertisesAnAddressOfAnotherIsReported) {
  auto chosen = options();
  std::string first;
  chosen.advertise_client = [&first](const auto& member) {
    if (first.empty()) first = member.client_url;
    return first;
  };
  EtcdCluster cluster(chosen);
  RecordedMonitor monitor({.endpoints = {cluster.endpoint(0)}});
  monitor.until(both(has(Check::kMisAddressed, cluster.member(1).name),
                     has(Check::kMisAddressed, cluster.member(2).name)),
                10s, "mis-addressed");
  monitor.clear();
  const auto knows_quorum = [](const model::ClusterView& view) {
    return view.assessment.quorum.has_quorum == true;
  };
  // At the start, a read sent to the address of m2 or m3 may count until its source is known.
  const auto has_read = [name = cluster.member(0).name](const model::ClusterView& view) {
    return std::ranges::any_of(view.observation.members, [&name](const auto& member) {
      return member.entry.name == name && member.linearizable_read &&
             member.linearizable_read->ok();
    });
  };
  monitor.until(both(has_read, knows_quorum), 5s, "the reachable member's reads prove quorum");
  monitor.stays(knows_quorum, 12s, "quorum remains known");
  EXPECT_EQ(monitor.view()->assessment.quorum.voters, 3);
  EXPECT_THAT(monitor.verdicts_except({"MisAddressed"}), IsEmpty()) << monitor.report();
}

// Most members are configured with one address and advertise another.
TEST_P(Addresses, AStoppedMemberWithTwoAddressesGetsFewConnections) {
  std::unique_ptr<FaultProxy> advertised;
  auto chosen = options();
  chosen.members = 1;
  chosen.advertise_client = [&advertised](const auto& member) {
    advertised = std::make_unique<FaultProxy>(member.client_url);
    return "http://" + advertised->address();
  };
  EtcdCluster cluster(chosen);
  const FaultProxy configured(cluster.endpoint(0));
  RecordedMonitor monitor({.endpoints = {"http://" + configured.address()}});
  monitor.until(all_healthy(1), 10s, "healthy before");
  const auto attempts = [&] {
    return configured.counts().accepted + advertised->counts().accepted;
  };
  const auto before = attempts();
  cluster.kill(0);
  monitor.until(reach_is(cluster.member(0).name, Reach::kUnreachable), 3s, "unreachable");
  std::this_thread::sleep_for(4s);
  EXPECT_LT(attempts() - before, 60);
  cluster.restart(0);
  monitor.until(all_healthy(1), 10s, "healthy again");
}

ETCDMON_NEWEST_AND_NIGHTLY(Addresses);

}  // namespace
}  // namespace etcdmon

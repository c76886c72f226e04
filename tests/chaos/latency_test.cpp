// Latencies of reads and writes as the monitor's probes measure them, with default settings.
#include <algorithm>

#include <gtest/gtest.h>

#include "chaos/monitored_cluster.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::MonitoredCluster;
using kit::RecordedMonitor;

kit::Condition writes_at_least(std::uint64_t samples) {
  return [samples](const model::ClusterView& view) {
    return view.observation.probes.write.samples >= samples;
  };
}

class Latency : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options() const { return {.version = GetParam()}; }
};

TEST_P(Latency, WritesAreMeasuredDuringNospace) {
  auto [cluster, monitor] = MonitoredCluster(options());
  cluster.raise_alarm(0, "NOSPACE");
  monitor.until(kit::has(model::Check::kAlarmNospace), 10s, "the alarm");
  const auto before = monitor.view()->observation.probes.write.samples;
  monitor.until(writes_at_least(before + 3), 20s, "three more writes");
  EXPECT_EQ(monitor.view()->observation.probes.write.unavailable, "");
}

TEST_P(Latency, NoWriteIsSentWithoutQuorum) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.until(writes_at_least(1), 10s, "a write");
  cluster.kill(0);
  cluster.kill(1);
  const auto says_why = [](const model::ClusterView& view) {
    return view.observation.probes.write.unavailable.starts_with("not sent: ");
  };
  monitor.until(says_why, 15s, "the reason");
  const auto before = monitor.view()->observation.probes.write.samples;
  monitor.stays(says_why, 8s, "no write");
  EXPECT_EQ(monitor.view()->observation.probes.write.samples, before);
  cluster.launch(0);
  cluster.launch(1);
  monitor.until(writes_at_least(before + 1), 30s, "a write after the recovery");
}

ETCDMON_NEWEST_AND_NIGHTLY(Latency);

class LongLatency : public Latency {};

// With the role of docs/permissions.md, and a learner that cannot be asked.
TEST_P(LongLatency, AllQuantilesAreKnownWithinAMinute) {
  EtcdCluster cluster(options());
  const auto learner = cluster.add_learner();
  cluster.etcdctl({"role", "add", "etcd-monitor"});
  cluster.etcdctl({"role", "grant-permission", "etcd-monitor", "read", "health"});
  cluster.etcdctl({"user", "add", "etcd-monitor:secret"});
  cluster.etcdctl({"user", "grant-role", "etcd-monitor", "etcd-monitor"});
  cluster.enable_auth("root-password");
  RecordedMonitor monitor({.endpoints = cluster.endpoints(), .adjust = [](auto& made) {
                             made.collect.credentials = {"etcd-monitor", Secret("secret")};
                           }});
  const auto complete = [](const model::ClusterView& view) {
    // Each voter gets a probe in its turn.
    if (view.observation.probes.write.samples < 6) return false;
    const auto& metrics = view.metrics;
    return metrics.read_latency_p50_ms && metrics.read_latency_p99_ms &&
           metrics.write_latency_p50_ms && metrics.write_latency_p99_ms;
  };
  monitor.until(writes_at_least(1), 10s, "a write");
  // Where Status needs a login, a write may succeed before a member has given its status.
  const auto has_status = [](const model::ClusterView& view) {
    return view.observation.members[0].status.has_value();
  };
  monitor.until(has_status, 10s, "a status");
  const auto revision = monitor.view()->observation.members[0].status->revision;
  monitor.until(complete, 1min, "P50 and P99 of reads and writes");
  const auto view = monitor.view();
  for (const auto& member : view->observation.members) {
    EXPECT_EQ(member.write_probe.has_value(), member.entry.id != cluster.id(learner));
    ASSERT_TRUE(member.status) << monitor.report();
    EXPECT_EQ(member.status->revision, revision) << "the probes change nothing";
  }
}

ETCDMON_NEWEST_AND_NIGHTLY(LongLatency);

}  // namespace
}  // namespace etcdmon

// Latencies of reads and writes as the monitor's probes measure them, with default settings.
#include <algorithm>

#include <gtest/gtest.h>

#include "chaos/monitored_cluster.hpp"
#include "kit/versions.hpp"
#include "model/periods.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using kit::MonitoredCluster;
using kit::RecordedMonitor;

// Of the members that are not down.
double samples(const model::ClusterView& view, model::Metric metric) {
  return model::total_in(model::Period::kNow, view.members, metric).value_or(0);
}

kit::Condition writes_at_least(double count) {
  return [count](const model::ClusterView& view) {
    return samples(view, model::Metric::kProbeWriteSamples) >= count;
  };
}

SteadyTime last_write(const model::ClusterView& view) {
  SteadyTime last;
  for (const auto& member : view.observation.members) {
    if (member.write_probe) last = std::max(last, member.write_probe->sent);
  }
  return last;
}

class Latency : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options() const { return {.version = GetParam()}; }
};

TEST_P(Latency, WritesAreMeasuredDuringNospace) {
  auto [cluster, monitor] = MonitoredCluster(options());
  cluster.raise_alarm(0, "NOSPACE");
  monitor.until(kit::has(model::Check::kAlarmNospace), 10s, "the alarm");
  const auto before = samples(*monitor.view(), model::Metric::kProbeWriteSamples);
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
  const auto before = last_write(*monitor.view());
  monitor.stays(says_why, 8s, "no write");
  EXPECT_EQ(last_write(*monitor.view()), before);
  cluster.launch(0);
  cluster.launch(1);
  const auto writes_again = [before](const model::ClusterView& view) {
    return last_write(view) > before && view.observation.probes.write.unavailable.empty();
  };
  monitor.until(writes_again, 30s, "a write after the recovery");
}

ETCDMON_NEWEST_AND_NIGHTLY(Latency);

class LongLatency : public Latency {};

// With the role of docs/reference/permissions.md, and a learner that cannot be asked.
TEST_P(LongLatency, AnIdleClusterGetsMoreReadsButNoMoreWrites) {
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
    if (samples(view, model::Metric::kProbeWriteSamples) < 6) return false;
    const auto& metrics = view.metrics;
    return metrics.read_latency_p50_ms && metrics.write_latency_p50_ms &&
           model::total_in(model::Period::kNow, view.members, model::Metric::kProbeReadP99) &&
           samples(view, model::Metric::kProbeReadSamples) >= 300;
  };
  monitor.until(writes_at_least(1), 10s, "a write");
  // Where Status needs a login, a write may succeed before a member has given its status.
  const auto has_status = [](const model::ClusterView& view) {
    return view.observation.members[0].status.has_value();
  };
  monitor.until(has_status, 10s, "a status");
  const auto revision = monitor.view()->observation.members[0].status->revision;
  monitor.until(complete, 90s, "P50 and P99 of reads, and P50 of writes");
  const auto view = monitor.view();
  EXPECT_LE(samples(*view, model::Metric::kProbeWriteSamples), 30) << "only the regular writes";
  for (const auto& member : view->observation.members) {
    EXPECT_EQ(member.write_probe.has_value(), member.entry.id != cluster.id(learner));
    ASSERT_TRUE(member.status) << monitor.report();
    EXPECT_EQ(member.status->revision, revision) << "the probes change nothing";
  }
}

ETCDMON_NEWEST_AND_NIGHTLY(LongLatency);

}  // namespace
}  // namespace etcdmon

// Comparing the members' data while clients write, also across restores.
#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/program.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using model::Check;

class BusyData : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  void start_writing() {
    writer_.emplace(std::vector<std::string>{
        kit::monitor_binary(), "bench", "write", "--duration=10m", "--clients=8", "--test-cluster",
        "--force", "--clear-prefix",
        fmt::format("--endpoints={}", fmt::join(cluster_.endpoints(), ","))});
  }
  std::string save_snapshot(std::size_t member) {
    const auto file = dir_.file(fmt::format("{}.db", member));
    // The read makes the member catch up.
    cluster_.etcdctl_at(member, {"get", "any"});
    cluster_.etcdctl_at(member, {"snapshot", "save", file});
    return file;
  }
  // Each restore gives the cluster and its members the same IDs.
  void restore(const std::vector<std::string>& snapshots) {
    writer_.reset();
    std::vector<std::string> peers;
    for (std::size_t i = 0; i < 3; ++i) {
      cluster_.kill(i);
      peers.push_back(cluster_.member(i).name + "=" + cluster_.member(i).advertised_peer_url);
    }
    const auto folder = std::filesystem::path(GetParam().etcd).parent_path();
    const auto tool = folder / (GetParam().minor > 4 ? "etcdutl" : "etcdctl");
    for (std::size_t i = 0; i < 3; ++i) {
      const auto& member = cluster_.member(i);
      std::filesystem::remove_all(member.data_dir);
      kit::run_checked({tool.string(), "snapshot", "restore", snapshots[i], "--name=" + member.name,
                        "--data-dir=" + member.data_dir,
                        "--initial-advertise-peer-urls=" + member.advertised_peer_url,
                        fmt::format("--initial-cluster={}", fmt::join(peers, ","))});
    }
    cluster_.restart_all();
    start_writing();
  }

  // The load delays heartbeats on a small machine.
  kit::EtcdCluster cluster_{{.version = GetParam(), .heartbeat = 300ms, .election = 3s}};
  kit::TempDir dir_;
  std::optional<kit::Program> writer_;
};

bool reports_different_data(const model::ClusterView& view) {
  return kit::has(Check::kRevisionDivergence)(view) || kit::has(Check::kDataDivergence)(view);
}

kit::Condition hashed_since(SteadyTime since) {
  return [since](const model::ClusterView& view) {
    return std::ranges::count_if(view.observation.members, [since](const auto& member) {
             return member.hash && member.hash->at > since;
           }) == 3;
  };
}

// Adds the reads that order two responses. False: the later response has the lower revision.
bool are_revisions_in_order(const model::ClusterView& view, std::set<SteadyTime>& reads) {
  for (const auto& later : view.observation.members) {
    const auto& read = later.linearizable_read;
    if (!later.status || !read || !read->ok() || later.status->sent < read->finished) continue;
    for (const auto& earlier : view.observation.members) {
      if (!earlier.status || earlier.status->received > read->sent || earlier.missed > 0) continue;
      reads.insert(read->sent);
      if (later.status->revision < earlier.status->revision) return false;
    }
  }
  return true;
}

// Returns when the revisions were compared during compactions, and all members have new hashes.
void expect_compared_and_equal(kit::EtcdCluster& cluster, kit::RecordedMonitor& monitor) {
  const auto began = std::chrono::steady_clock::now();
  std::set<SteadyTime> reads;
  const auto is_equal = [&reads](const model::ClusterView& view) {
    return are_revisions_in_order(view, reads) && !reports_different_data(view);
  };
  // Long enough to confirm a difference.
  while (std::chrono::steady_clock::now() - began < 70s) {
    monitor.stays(is_equal, 7s, "equal data");
    cluster.compact();
  }
  EXPECT_FALSE(reads.empty());
  // A compaction may have interrupted the first two attempts.
  monitor.until(hashed_since(began), 150s, "new hashes");
  monitor.stays(is_equal, 2s, "equal hashes");
  const auto view = monitor.view();
  const auto& members = view->observation.members;
  // The endpoint of a removed member comes last.
  for (std::size_t i = 1; i < 3; ++i)
    EXPECT_EQ(members[i].hash.value().hash, members[0].hash.value().hash);
  EXPECT_THAT(monitor.verdicts(),
              testing::Not(testing::Contains(testing::HasSubstr("Divergence"))));
  testing::Test::RecordProperty("ordered_reads", static_cast<int>(reads.size()));
  testing::Test::RecordProperty("revision", std::to_string(members[0].status.value().revision));
}

TEST_P(BusyData, HealthyMembersAreComparedAfterARestoreAndNeverReported) {
  start_writing();
  kit::RecordedMonitor monitor(cluster_);
  monitor.until(hashed_since({}), 90s, "hashes at first sight");
  const auto snapshot = save_snapshot(0);
  restore({snapshot, snapshot, snapshot});
  expect_compared_and_equal(cluster_, monitor);
  EXPECT_FALSE(writer_->wait(0s)) << writer_->err();
}

TEST_P(BusyData, HealthyMembersAreComparedAfterAJoinAndNeverReported) {
  kit::RecordedMonitor monitor(cluster_);
  monitor.until(hashed_since({}), 90s, "hashes at first sight");
  cluster_.replace(cluster_.follower());
  start_writing();
  expect_compared_and_equal(cluster_, monitor);
  EXPECT_FALSE(writer_->wait(0s)) << writer_->err();
}

TEST_P(BusyData, OwnSnapshotsAreReportedWithoutHashesUntilTheClusterIsRestoredAgain) {
  std::vector<std::string> snapshots;
  for (std::size_t i = 0; i < 3; ++i) {
    kit::run_checked({kit::monitor_binary(), "bench", "write", "--ops=500", "--test-cluster",
                      "--endpoints=" + cluster_.endpoint(0)});
    snapshots.push_back(save_snapshot(i));
  }
  restore(snapshots);
  kit::RecordedMonitor monitor(
      {.endpoints = cluster_.endpoints(), .adjust = [](app::ClusterOptions& made) {
         made.collect.monitoring.hash_check_interval = 0s;
       }});
  monitor.until(kit::has(Check::kRevisionDivergence), 120s, "different revisions");
  monitor.stays(reports_different_data, 20s, "still different");
  ASSERT_FALSE(writer_->wait(0s)) << writer_->err();
  restore({snapshots[2], snapshots[2], snapshots[2]});
  writer_.reset();
  monitor.until(kit::not_met(reports_different_data), 60s, "equal revisions");
}

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(BusyData);
INSTANTIATE_TEST_SUITE_P(Nightly, BusyData, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon

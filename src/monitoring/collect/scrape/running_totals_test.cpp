#include "collect/scrape/running_totals.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "collect/scrape/member_metrics.hpp"
#include "collect/scrape/test_clock.hpp"
#include "collect/scrape/test_pages.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

// The lines of a page that the cases vary.
struct CountingPage {
  int started = 0;  ///< seconds since the test began
  int puts = 0;
  int failed_puts = 0;
  int commit_index = 0;
  int fast_syncs = 0;  ///< of 1 ms
  int slow_syncs = 0;  ///< of 9 s
};

class RunningTotalsTest : public testing::Test {
 protected:
  using Counted = model::Counted;
  using TimedOperation = model::TimedOperation;
  static constexpr int kEpoch = 1'795'429'200;

  void read_text(const std::string& body) {
    now_ += 10s;
    metrics_.on_scrape_start();
    ASSERT_TRUE(metrics_.on_page(body, test::at(now_), wall_now(), 3ms));
  }
  void read(const CountingPage& page) {
    constexpr auto kPut = R"(grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary")";
    read_text(
        fmt::format("process_start_time_seconds {1}\n"
                    "grpc_server_started_total{{{0}}} {2}\n"
                    "grpc_server_handled_total{{grpc_code=\"Unavailable\",{0}}} {3}\n"
                    "etcd_server_proposals_committed_total {4}\n"
                    "etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"0.001\"}} {5}\n"
                    "etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"+Inf\"}} {6}\n"
                    "etcd_disk_wal_fsync_duration_seconds_sum {7}\n"
                    "etcd_disk_wal_fsync_duration_seconds_count {6}\n",
                    kPut, kEpoch + page.started, page.puts, page.failed_puts, page.commit_index,
                    page.fast_syncs, page.fast_syncs + page.slow_syncs,
                    0.001 * page.fast_syncs + 9 * page.slow_syncs));
  }
  WallTime wall_now() const { return WallTime{} + std::chrono::seconds(kEpoch) + now_; }
  std::shared_ptr<const model::MemberCounters> counters() const {
    return metrics_.view({test::at(now_), wall_now()}, std::nullopt).counters;
  }
  double total(Counted counted) const { return counters()->total(counted, test::at(now_)); }
  const model::DurationHistogram* histogram(TimedOperation operation) const {
    return counters()->histogram(operation, test::at(now_));
  }

  MemberMetrics metrics_;
  Duration now_{0};
};

TEST_F(RunningTotalsTest, BeginAtZeroAndGrowAcrossRestarts) {
  struct Step {
    const char* what;
    CountingPage page;
    double puts, failures, commits;
    std::uint64_t fast_syncs, slow_syncs;
  };
  const std::vector<Step> steps{
      {"the first page is the base", {0, 100, 7, 5000, 40, 1}, 0, 0, 0, 0, 0},
      {"increase", {0, 130, 9, 5030, 50, 2}, 30, 2, 30, 10, 1},
      {"restart", {25, 5, 1, 5040, 3, 0}, 35, 3, 30, 13, 1},
      {"restart, already above the old values", {35, 50, 1, 0, 4, 0}, 85, 4, 30, 17, 1},
      {"the log was read", {35, 50, 1, 5100, 4, 0}, 85, 4, 30, 17, 1},
      {"increase", {35, 60, 1, 5110, 4, 0}, 95, 4, 40, 17, 1}};
  for (const auto& step : steps) {
    SCOPED_TRACE(step.what);
    read(step.page);
    EXPECT_EQ(total(Counted::kPutRequests), step.puts);
    EXPECT_EQ(total(Counted::kWriteRequests), step.puts);
    EXPECT_EQ(total(Counted::kUnavailableErrors), step.failures);
    EXPECT_EQ(total(Counted::kProposalsCommitted), step.commits);
    const auto& syncs = *histogram(TimedOperation::kWalFsync);
    EXPECT_EQ(syncs.counts.front(), step.fast_syncs);
    EXPECT_EQ(syncs.counts.back(), step.slow_syncs);
  }
  EXPECT_NEAR(histogram(TimedOperation::kWalFsync)->sum, 9.017, 1e-9);
  EXPECT_TRUE(std::isnan(total(Counted::kEvents))) << "not on the page";
}

TEST_F(RunningTotalsTest, LeaveOutTheRequestsOfTheMonitor) {
  read(CountingPage{});
  for (int i = 0; i < 4; ++i) {
    metrics_.own_requests()->on_started("/etcdserverpb.KV/Put");
    metrics_.own_requests()->on_ended("/etcdserverpb.KV/Put", true, ErrorCode::kUnavailable);
  }
  read({.puts = 10, .failed_puts = 5});
  EXPECT_EQ(total(Counted::kPutRequests), 6);
  EXPECT_EQ(total(Counted::kUnavailableErrors), 1);
}

TEST_F(RunningTotalsTest, AreUnknownWithoutPagesAndThenCatchUp) {
  read(CountingPage{});
  const auto published = counters();
  now_ += 10min;
  EXPECT_TRUE(std::isnan(total(Counted::kPutRequests)));
  EXPECT_EQ(histogram(TimedOperation::kWalFsync), nullptr);
  read({.puts = 600});
  EXPECT_EQ(total(Counted::kPutRequests), 600);
  EXPECT_EQ(published->total(Counted::kPutRequests, test::at(10s)), 0) << "views are immutable";
}

TEST_F(RunningTotalsTest, CountProbesWithoutAnyPage) {
  for (const auto took : {1ms, 3ms, 5000ms})
    metrics_.on_probe(ProbeKind::kLinearizableRead, took, test::at(now_));
  metrics_.on_probe(ProbeKind::kStatus, 1ms, test::at(now_));
  const auto& reads = *histogram(TimedOperation::kProbeRead);
  EXPECT_EQ(reads.counts, (decltype(reads.counts){1, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0}));
  EXPECT_DOUBLE_EQ(reads.sum, 5.004);
  EXPECT_EQ(histogram(TimedOperation::kProbeWrite), nullptr);
}

TEST_F(RunningTotalsTest, CountTheTrafficOfTheHostAcrossAReboot) {
  for (const int bytes : {9000, 9700, 50}) {
    now_ += 7s;
    metrics_.on_node_page(
        fmt::format("node_network_receive_bytes_total{{device=\"eth0\"}} {}\n", bytes),
        test::at(now_));
  }
  EXPECT_EQ(total(Counted::kHostReceivedBytes), 750);
  EXPECT_TRUE(std::isnan(total(Counted::kHostSentBytes)));
}

// Otherwise a bucket would have to be guessed.
TEST_F(RunningTotalsTest, HaveOnlyBoundsThatEtcdHas) {
  struct Row {
    const char* version;
    TimedOperation operation;
    const char* family;
  };
  for (const auto& row : {
           Row{"3.4.23", TimedOperation::kWalFsync, "etcd_disk_wal_fsync_duration_seconds"},
           Row{"3.4.23-extensive", TimedOperation::kServerWrite, "grpc_server_handling_seconds"},
           Row{"3.5.16", TimedOperation::kApply, "etcd_server_apply_duration_seconds"},
           Row{"3.5.16", TimedOperation::kPeerRtt, "etcd_network_peer_round_trip_time_seconds"},
           Row{"3.6.14", TimedOperation::kBackendCommit,
               "etcd_disk_backend_commit_duration_seconds"},
           Row{"3.7.1", TimedOperation::kServerWrite, "etcd_server_request_duration_seconds"},
       }) {
    SCOPED_TRACE(row.family);
    metrics_ = MemberMetrics();
    const auto page = test_pages::load(row.version);
    read_text(page);
    const auto* const counted = histogram(row.operation);
    ASSERT_NE(counted, nullptr);
    const auto& digest = metrics_.digest();
    const auto all = digest.histograms();
    const auto source = std::ranges::find_if(
        all, [&row](const HistogramColumns& each) { return name_of(each.family) == row.family; });
    ASSERT_NE(source, all.end());
    for (const double bound : counted->bounds) {
      const auto bound_of = [&digest](series::SeriesId bucket) { return digest.bound_of(bucket); };
      EXPECT_EQ(std::ranges::count(source->buckets, bound, bound_of), 1) << bound;
    }
  }
}

}  // namespace
}  // namespace etcdmon::collect

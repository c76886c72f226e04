#include "app/daemon/cluster_access.hpp"

#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/cluster/repairs.hpp"
#include "api/testing/views.hpp"
#include "benchmarks/run.hpp"

namespace etcdmon::app {
namespace {

using testing::SizeIs;

struct FakeBenchmarks final : benchmarks::BenchmarkRunner {
  Result<std::string> start(benchmarks::BenchmarkParameters /*parameters*/) override { return {}; }
  std::vector<const benchmarks::BenchmarkRun*> runs() const override { return {&run}; }
  Task<Result<benchmarks::BenchmarkRun>> find_recorded(std::string /*id*/) override {
    co_return run;
  }
  void cancel(std::string_view /*id*/) override {}

  benchmarks::BenchmarkRun run{.id = "1", .parameters = {.cluster = "prod"}};
};

struct FakeRepairs final : api::RepairService {
  std::vector<api::ClusterRepairs> repairs() const override { return {}; }
  bool is_repairing(std::string_view cluster) const override { return cluster == repaired; }
  Result<repair::Plan> approve(std::string_view, api::RepairDecision) override { return {}; }
  Result<repair::Plan> reject(std::string_view, api::RepairDecision) override { return {}; }
  Result<repair::Plan> move_leader(std::string_view, std::string_view, std::string, bool) override {
    return {};
  }
  void keep_alive(std::string_view, std::string_view) override {}

  std::vector<api::ClusterPreview> preview() const override { return {}; }
  Result<void> resume(std::string_view, api::RepairDecision) override { return {}; }
  Task<Result<void>> stop_all(bool is_stopped, api::RepairDecision decision) override {
    stop = {.is_stopped = is_stopped,
            .last = {.by = std::move(decision.by), .reason = std::move(decision.reason)}};
    co_return Result<void>{};
  }
  repair::StopState stop_state() const override { return stop; }
  repair::StopState stop{};

  std::string repaired;
};

class ClusterAccessTest : public testing::Test {
 protected:
  ClusterAccessTest() {
    settings_.clusters = {{.name = "prod"}};
    views_.set("prod", nullptr);
  }

  ErrorCode error_for(const std::string& cluster) const {
    const auto options = access_.connection_options(cluster);
    return options ? ErrorCode{} : options.error().code;
  }

  Settings settings_;
  api::test::FakeViews views_;
  ClusterAccess access_{settings_, views_};
};

TEST_F(ClusterAccessTest, ConnectsToTheConfiguredEndpointsOrTheMembersThatWereFound) {
  EXPECT_EQ(error_for("other"), ErrorCode::kNotFound);
  EXPECT_EQ(error_for("prod"), ErrorCode::kUnavailable);
  views_.newest = {api::test::shared(api::test::example_view())};
  EXPECT_THAT(access_.connection_options("prod")->endpoints, SizeIs(3));
  settings_.clusters[0].endpoints = {"http://m1:2379"};
  EXPECT_THAT(access_.connection_options("prod")->endpoints, SizeIs(1));
}

TEST_F(ClusterAccessTest, HasASecondLoginForChanges) {
  auto& cluster = settings_.clusters[0];
  cluster.endpoints = {"http://m1:2379"};
  cluster.privileged.user = "root";
  EXPECT_FALSE(access_.connection_options("prod")->tokens);
  EXPECT_TRUE(access_.privileged_connection_options("prod")->tokens);
  EXPECT_FALSE(access_.privileged_connection_options("other"));
}

TEST_F(ClusterAccessTest, FindsTheWorkOfOtherParts) {
  FakeBenchmarks benchmarks;
  FakeRepairs repairs;
  EXPECT_EQ(access_.work_in_progress("prod"), "") << "no part has started";
  access_.set_workers({.benchmarks = &benchmarks, .repairs = &repairs});
  EXPECT_TRUE(access_.is_benchmarked("prod"));
  EXPECT_FALSE(access_.is_benchmarked("test"));
  EXPECT_EQ(access_.work_besides_repairs("prod"), "a benchmark is running");
  EXPECT_EQ(access_.work_in_progress("test"), "");

  benchmarks.run.state = benchmarks::BenchmarkRun::State::kFinished;
  EXPECT_EQ(access_.work_in_progress("prod"), "");
  repairs.repaired = "prod";
  EXPECT_EQ(access_.work_in_progress("prod"), "a repair is running");
  EXPECT_EQ(access_.work_besides_repairs("prod"), "") << "a repair does not wait for itself";
}

}  // namespace
}  // namespace etcdmon::app

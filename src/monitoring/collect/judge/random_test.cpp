// Random faults: what must hold after any sequence of them.
#include <cstdlib>
#include <random>
#include <string>

#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using test::Mode;
using test::TestCluster;

// No judgement contradicts itself, and once the faults are gone the cluster is healthy again.
class RandomFaults : public testing::TestWithParam<unsigned> {};

TEST_P(RandomFaults, LeaveAHealthyClusterWhenTheyAreGone) {
  std::minstd_rand random(GetParam());
  const auto below = [&](unsigned n) { return static_cast<std::size_t>(random() % n); };
  const std::vector<std::string> names = {"a", "b", "c", "d", "e"};
  const auto any = [&] { return names[below(5)]; };
  TestCluster cluster(5);
  cluster.run(5);
  std::uint64_t term = 5;
  for (int fault = 0; fault < 60; ++fault) {
    switch (below(9)) {
      case 0:
        cluster.kill(any());
        break;
      case 1:
        cluster[any()].mode = static_cast<Mode>(below(6));
        break;
      case 2:
        cluster.cut(any(), any());
        break;
      case 3:
        cluster.cut_one_way(any(), any());
        break;
      case 4:
        cluster.follow({any(), any(), any()}, below(3) == 0 ? "" : any(), term += below(2));
        break;
      case 5:
        cluster[any()].errors = {"memberID:3 alarm:NOSPACE "};
        break;
      case 6:
        cluster.stall(std::chrono::seconds(30));
        break;
      case 7:
        cluster[any()].revision += 1;
        break;
      default:
        cluster.step_wall_clock(std::chrono::seconds(below(7'200)));
        break;
    }
    cluster.run(static_cast<int>(below(12)));
  }
  cluster.heal();
  cluster.follow(names, "c", term + 1);
  for (const auto& name : names) {
    cluster[name].mode = Mode::kUp;
    cluster[name].errors.clear();
    cluster[name].revision = 99;
  }
  cluster.run(15 * 60 + 60);
  EXPECT_EQ(cluster.broken_invariants, "");
  EXPECT_EQ(cluster.problems(), "");
  EXPECT_EQ(cluster.assessment.healthy, true);
  EXPECT_EQ(cluster.assessment.leader.name, "c");
  EXPECT_FALSE(cluster.assessment.partition.suspected);
}

// `make nightly` sets ETCDMON_SEEDS.
unsigned seeds() {
  const char* given = std::getenv("ETCDMON_SEEDS");
  return given ? static_cast<unsigned>(std::stoul(given)) : 12;
}
INSTANTIATE_TEST_SUITE_P(Seeds, RandomFaults, testing::Range(1U, seeds() + 1));

}  // namespace
}  // namespace etcdmon::collect

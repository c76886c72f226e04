#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

// Patch versions of etcd may hash the same data differently. "c" was upgraded some days before the
// others.
TEST(DataDivergence, ComparesHashesOfTheSameVersion) {
  test::TestCluster cluster(3);
  cluster.run(1);
  const auto hash = [&](std::int64_t revision, const char* version_of_c, std::uint32_t hash_of_c) {
    for (std::size_t i = 0; i < 3; ++i)
      cluster.observation.members[i].hash_history.push_back(
          {.revision = revision,
           .hash = i == 2 ? hash_of_c : 1,
           .version = i == 2 ? version_of_c : "3.5.16"});
  };
  hash(40, "3.5.30", 2);
  hash(50, "3.5.30", 2);
  for (const auto* name : {"a", "b", "c"}) cluster[name].version = "3.5.30";
  cluster.run(5);
  EXPECT_FALSE(cluster.has(model::Check::kDataDivergence, "c"));
  hash(60, "3.5.16", 2);
  hash(70, "3.5.16", 2);
  cluster.run(1);
  EXPECT_TRUE(cluster.has(model::Check::kDataDivergence, "c"));
}

// c has wrong data, and a is down, so that only b can be compared with it.
TEST(Divergence, NamesAMemberOnlyIfAMajorityHasOutvotedIt) {
  using enum model::Check;
  for (const auto check : {kDataDivergence, kRevisionDivergence}) {
    for (const bool was_outvoted : {true, false}) {
      SCOPED_TRACE(testing::Message() << name_of(check) << " " << was_outvoted);
      test::TestCluster cluster(3);
      cluster.follow({"a", "b", "c"}, "b", 6);
      std::int64_t revision = 0;
      const auto compare_from = [&](std::size_t first) {
        if (check == kRevisionDivergence) cluster["c"].revision = 49;
        for (int round = 0; round < 3; ++round, ++revision) {
          for (auto i = first; i < 3 && check == kDataDivergence; ++i)
            cluster.observation.members[i].hash_history.push_back(
                {{}, revision, 0, i == 2 ? 1U : 2U});
          cluster.run(20);
        }
      };
      cluster.run(20);
      if (was_outvoted) compare_from(0);
      cluster.kill("a");
      cluster.run(5);
      compare_from(1);
      EXPECT_EQ(cluster.has(check, "b"), !was_outvoted);
      EXPECT_EQ(cluster.verdict(check, "c").summary.ends_with("unknown which of them is right."),
                !was_outvoted);
    }
  }
}

TEST(DataDivergence, NamesTheMemberBeforeTheLastHashArrives) {
  test::TestCluster cluster(3);
  cluster.run(1);
  for (const auto& [revision, hashed] : {std::pair{40, 3U}, {50, 2U}}) {
    for (std::size_t i = 0; i < hashed; ++i)
      cluster.observation.members[i].hash_history.push_back({{}, revision, 0, i == 1 ? 1U : 2U});
    cluster.judge_again();
  }
  EXPECT_EQ(cluster.problems(), "DataDivergence(b)");
  EXPECT_TRUE(
      cluster.verdict(model::Check::kDataDivergence, "b").summary.ends_with("wrong values."));
}

TEST(DataDivergence, EndsOnlyWhenAMajorityHasEqualHashes) {
  test::TestCluster cluster(5);
  cluster.run(1);
  auto& members = cluster.observation.members;
  const auto hash = [&](std::int64_t revision, std::size_t hashed, std::uint32_t of_a_and_b) {
    for (std::size_t i = 0; i < hashed; ++i)
      members[i].hash_history.push_back({{}, revision, 0, i < 2 ? of_a_and_b : 1U});
    cluster.run(1);
  };
  hash(40, 5, 2);
  hash(50, 5, 2);
  const auto* const reported = "DataDivergence(a) DataDivergence(b)";
  EXPECT_EQ(cluster.problems(), reported);
  hash(60, 2, 2);
  EXPECT_EQ(cluster.problems(), reported) << "only the two that are wrong were compared";
  for (auto& member : members) member.hash_history = std::vector<model::HashSample>();
  cluster.run(1);
  EXPECT_EQ(cluster.problems(), reported) << "after a restore, nothing was compared yet";
  hash(30, 5, 1);
  EXPECT_EQ(cluster.problems(), "");
}

}  // namespace
}  // namespace etcdmon::collect

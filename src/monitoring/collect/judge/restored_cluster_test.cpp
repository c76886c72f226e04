// A cluster that was restored from a backup.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::Check;
using test::TestCluster;
using testing::HasSubstr;

TEST(RestoredCluster, IsReportedOnce) {
  const struct {
    bool new_id;
    std::uint64_t applied;
    std::int64_t revision;
    std::string text;  // empty: no event
  } table[] = {
      {true, 9, 6, "test was restored: revision 66 → 6. Restart clients that use watches."},
      {true, 9, 1'000'000'006, "test was restored: revision 66 → 1000000006."},
      {false, 9, 6, "test was restored: revision 66 → 6. Restart clients that use watches."},
      {false, 500, 70, ""}};
  for (const auto& [new_id, applied, revision, text] : table) {
    TestCluster cluster(3);
    const auto set = [&cluster](std::uint64_t index, std::int64_t to) {
      for (const auto* name : {"a", "b", "c"}) {
        cluster[name].applied = index;
        cluster[name].revision = to;
      }
    };
    set(400, 66);
    cluster.run(30);
    set(applied, revision);
    if (new_id) cluster.observation.membership.cluster_id = ClusterId{88};
    cluster.run(20);
    const auto texts = cluster.event_texts();
    const auto found = texts.find("was restored");
    EXPECT_EQ(found != std::string::npos, !text.empty()) << texts;
    EXPECT_THAT(texts, HasSubstr(text));
    EXPECT_EQ(found == std::string::npos ? found : texts.find("was restored", found + 1),
              std::string::npos)
        << texts;
  }
}

TEST(RestoredCluster, IsNoOtherCluster) {
  TestCluster cluster(3);
  for (const auto* name : {"a", "b", "c"})
    cluster[name].other_member = {MemberId{99}, ClusterId{88}};
  cluster.observation.membership.restored_as = ClusterId{88};
  cluster.run(5);
  EXPECT_THAT(cluster.problems(), testing::Not(HasSubstr("ClusterIdMismatch")));
}

TEST(RestoredCluster, EndsTheOutageIfItAnswersAtMostEndpoints) {
  for (const std::size_t replaced : {1U, 2U}) {
    TestCluster cluster(3);
    cluster.run(30);
    for (const auto* name : {"a", "b", "c"}) {
      cluster.kill(name);
      if (cluster["b"].mode == test::Mode::kDead) cluster.follow({"c"}, "", 5);
      cluster.run(5);
    }
    auto& endpoints = cluster.observation.endpoints;
    for (const auto& member : cluster.observation.members) {
      const ClusterId answers{endpoints.size() < replaced ? 88U : 77U};
      endpoints.push_back({.url = member.endpoint,
                           .answered = {member.entry.id},
                           .cluster_id = answers,
                           .last_error = {}});
    }
    cluster.observation.membership.restored_as = ClusterId{88};
    cluster.run(1);
    EXPECT_EQ(cluster.assessment.quorum.has_quorum,
              replaced == 1 ? std::optional(false) : std::nullopt);
    EXPECT_EQ(cluster.assessment.outage_since.has_value(), replaced == 1) << cluster.problems();
  }
}

// The new leader may not know for a moment what the old one had committed.
TEST(RestoredCluster, IsNotALeaderThatIsBehindForAMoment) {
  TestCluster cluster(3);
  cluster["a"].applied = 400;
  cluster["a"].revision = 66;
  cluster.run(30);
  cluster["a"].applied = 150;
  cluster["a"].revision = 64;
  cluster.run(3);
  cluster["a"].applied = 401;
  cluster["a"].revision = 67;
  cluster.run(20);
  EXPECT_THAT(cluster.event_texts(), testing::Not(HasSubstr("was restored")));
}

}  // namespace
}  // namespace etcdmon::collect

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

struct Answering {
  std::uint64_t id;
  std::uint64_t applied;
  std::int64_t revision;
  std::string host = "prod";
  std::chrono::hours stays{0};
};

void answer_as(const Answering& answering, TestCluster& cluster) {
  auto& membership = cluster.observation.membership;
  membership.cluster_id = ClusterId{answering.id};
  for (auto& member : membership.members) {
    member.peer_urls = {"http://" + answering.host + member.name + ":2380"};
    cluster[member.name].applied = answering.applied;
    cluster[member.name].revision = answering.revision;
  }
  cluster.run(30);
  if (answering.stays.count() == 0) return;
  cluster.stall(answering.stays);
  cluster.run(30);
}

TEST(DisplacedCluster, IsComparedWithItsOwnLastState) {
  const Answering prod{1, 6000, 5000};
  const Answering larger{2, 9000, 8000, "staging"};
  const Answering smaller{2, 900, 800, "staging"};
  const struct {
    const char* name;
    std::vector<Answering> steps;
    const char* text;  // of the verdict
  } table[] = {
      {"staging has a higher revision", {larger, prod}, "none"},
      {"a lower one", {smaller, prod}, "none"},
      {"it is empty", {{2, 8, 1, "staging"}, prod}, "none"},
      {"it has the same peer URLs", {{2, 9000, 8000}, prod}, "none"},
      {"it was made from a snapshot", {{2, 100, 8000, "staging"}, prod}, "none"},
      {"two others", {larger, {3, 900, 800, "test"}, prod}, "none"},
      {"twice", {larger, prod, larger, prod}, "none"},
      {"while it answers", {smaller}, "do not lead to another cluster"},
      {"the second time", {smaller, prod, smaller}, "dropped from 5000 to 800"},
      {"prod was rolled back meanwhile", {larger, {1, 4900, 4000}}, "dropped from 5000 to 4000"},
      {"and before", {{1, 4900, 4000}, smaller, {1, 4900, 4000}}, "has older data"},
      {"a restore", {{2, 8, 4000}}, "4000, so it lacks the changes since then. It was restored"},
      {"a restore is rolled back", {{2, 8, 1'000'004'000}, prod}, "from 1000004000 to 5000"},
      {"it was replaced long ago",
       {{2, 9000, 8000, "new", std::chrono::hours(8 * 24)}, prod},
       "from 8000 to 5000"},
  };
  for (const auto& row : table) {
    TestCluster cluster(3);
    answer_as(prod, cluster);
    for (const auto& step : row.steps) answer_as(step, cluster);
    std::string text = "none";
    if (cluster.has(Check::kDataRolledBack)) {
      const auto verdict = cluster.verdict(Check::kDataRolledBack);
      text = verdict.summary + " " + verdict.detail;
    }
    EXPECT_THAT(text, HasSubstr(row.text)) << row.name;
  }
}

TEST(DisplacedCluster, IsNotSaidToBeRestored) {
  TestCluster cluster(3);
  answer_as({1, 6000, 5000}, cluster);
  answer_as({2, 9000, 8000, "staging"}, cluster);
  answer_as({1, 6000, 5000}, cluster);
  EXPECT_THAT(cluster.event_texts(),
              testing::AllOf(HasSubstr("Another cluster answers at the endpoints of test"),
                             HasSubstr("test has its earlier data again, at revision 5000."),
                             testing::Not(HasSubstr("was restored"))));
}

TEST(DisplacedCluster, IsRememberedAcrossARestartOfTheMonitor) {
  TestCluster cluster(3);
  answer_as({1, 6000, 5000}, cluster);
  model::Alert about_staging;
  about_staging.rule = "DataRolledBack";
  about_staging.value = 800;
  about_staging.threshold = 5000;
  about_staging.pending_since = cluster.assessment.at.wall;
  auto state = make_judge_state({about_staging}, cluster.assessment.at);
  restore_known_cluster(*state,
                        {.id = ClusterId{2},
                         .revision = 9000,
                         .displaced = {{ClusterId{1}, 5000, 6000, cluster.assessment.at.wall}}});
  cluster.restore(std::move(state));
  cluster.run(30);
  EXPECT_FALSE(cluster.has(Check::kDataRolledBack));
}

}  // namespace
}  // namespace etcdmon::collect

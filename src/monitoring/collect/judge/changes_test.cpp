// A cluster that comes back with other data: empty, restored, or with its earlier data.
#include "collect/judge/changes.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"
#include "model/loss_id.hpp"
#include "model/restore_token.hpp"

namespace etcdmon::collect {
namespace {

using testing::HasSubstr;
using testing::Not;

struct DataStep {
  std::uint64_t term;
  std::uint64_t applied;
  std::int64_t revision;
  bool restarts = true;
};

constexpr DataStep kOriginalData{5, 6000, 5000, false};
constexpr DataStep kEmptyData{2, 8, 1};
constexpr DataStep kSnapshotData{2, 8, 4000};
constexpr DataStep kBumpedData{2, 8, 1'000'004'000};
constexpr DataStep kOriginalAgain{6, 6004, 5000};

void switch_data(const DataStep& step, test::TestCluster& cluster) {
  const std::vector<std::string> all{"a", "b", "c"};
  if (step.restarts) {
    for (const auto& name : all) cluster.kill(name);
    cluster.run(5);
    for (const auto& name : all) cluster.start(name);
  }
  for (const auto& name : all) {
    cluster[name].applied = step.applied;
    cluster[name].revision = step.revision;
  }
  cluster.follow(all, "a", step.term);
  cluster.run(30);
}

std::string data_verdict(const test::TestCluster& cluster) {
  if (!cluster.has(model::Check::kDataRolledBack)) return "none";
  const auto& verdict = cluster.verdict(model::Check::kDataRolledBack);
  return std::string(name_of(verdict.severity)) + ": " + verdict.summary;
}

TEST(OtherData, IsALossOnlyWhileTheClusterLacksItsData) {
  constexpr const char* kLost =
      "critical: The cluster test has lost its data: it started empty, and its revision dropped "
      "from 5000 to ";
  constexpr const char* kOlder =
      "warning: The cluster test has older data than before: its revision dropped from 5000 to "
      "4000";
  const struct {
    const char* name;
    std::vector<DataStep> steps;
    std::string verdict;
  } table[] = {
      {"empty", {kEmptyData}, kLost},
      {"clients have written at once", {{2, 320, 300}}, kLost},
      {"writes pass the old revision", {kEmptyData, {2, 9000, 8000, false}}, kLost},
      {"and it restarts", {kEmptyData, {2, 9000, 8000, false}, {7, 9004, 8000}}, kLost},
      {"empty twice", {kEmptyData, {2, 50, 40, false}, kEmptyData}, kLost},
      {"restored", {kSnapshotData}, kOlder},
      {"a very old snapshot", {{2, 8, 100}}, "warning: "},
      {"disks rolled back", {{6, 4900, 4000}}, kOlder},
      {"restored after the loss", {kEmptyData, kSnapshotData}, kOlder},
      {"restored after more writes",
       {kEmptyData, {2, 9000, 8000, false}, kSnapshotData},
       "warning: "},
      {"restored again, completely", {kSnapshotData, {2, 8, 5000}}, "none"},
      {"restored again, not completely", {kSnapshotData, {2, 8, 4500}}, kOlder},
      {"restored completely", {kEmptyData, {2, 8, 5000}}, "none"},
      {"restored with a higher revision", {kEmptyData, kBumpedData}, "none"},
      {"the volume is mounted again", {kEmptyData, kOriginalAgain}, "none"},
      {"rollback", {kSnapshotData, kOriginalAgain}, "none"},
      {"rollback of a higher revision",
       {kBumpedData, kOriginalAgain},
       "warning: The cluster test has its data from before the restore again"},
      {"rollback to the empty cluster", {kEmptyData, kSnapshotData, {3, 12, 1}}, "critical: "},
      {"a restart", {kOriginalAgain}, "none"},
  };
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    switch_data(kOriginalData, cluster);
    for (const auto& step : row.steps) switch_data(step, cluster);
    EXPECT_THAT(data_verdict(cluster), testing::StartsWith(row.verdict)) << row.name;
  }
}

TEST(OtherData, IsFoundAfterARestartOfTheMonitorAlthoughWritesHaveHiddenIt) {
  constexpr const char* kUnseen =
      "warning: The cluster test was restored or replaced while it was not monitored, and ";
  const struct {
    const char* name;
    DataStep now;
    bool has_other_id;
    std::uint64_t applied;  // saved with revision 5000
    std::int64_t lost_revision;
    std::string verdict;
  } table[] = {
      {"it has continued", {6, 7100, 6000, false}, false, 6000, 0, "none"},
      {"an older snapshot",
       {2, 2008, 6000, false},
       false,
       6000,
       0,
       std::string(kUnseen) + "may lack changes up to revision 5000."},
      {"and many writes", {2, 9008, 13000, false}, false, 6000, 0, kUnseen},
      {"another ID, and no saved index", {2, 2008, 6000, false}, true, 0, 0, kUnseen},
      {"the same ID, and no saved index", {2, 2008, 6000, false}, false, 0, 0, "none"},
      {"the newest snapshot", {2, 1010, 6000, false}, true, 6000, 0, "none"},
      {"a raised revision", {2, 8, 1'000'004'000, false}, true, 6000, 0, "none"},
      {"only the change log shows it",
       {6, 7100, 6000, false},
       false,
       6000,
       5200,
       std::string(kUnseen) + "lacks changes up to revision 5200."},
      {"below the end of the log",
       {6, 6200, 5100, false},
       false,
       6000,
       5200,
       "warning: The cluster test has older data than before: its revision dropped from 5200"},
      {"empty", {2, 8, 1, false}, false, 6000, 5200, "critical: "},
  };
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    auto state = make_judge_state();
    const auto id = row.has_other_id ? ClusterId{88} : *cluster.observation.membership.cluster_id;
    restore_known_cluster(*state, {.id = id, .revision = 5000, .applied = row.applied});
    note_lost_revision(*state, row.lost_revision);
    switch_data(row.now, cluster);
    cluster.restore(std::move(state));
    cluster.run(30);
    EXPECT_THAT(data_verdict(cluster), testing::StartsWith(row.verdict)) << row.name;
  }
}

TEST(OtherData, LoginsDoNotTurnTheRestoreOfASmallSnapshotIntoALoss) {
  test::TestCluster cluster(3);
  switch_data({5, 400, 300, false}, cluster);
  cluster.observation.membership.cluster_id = ClusterId{88};
  switch_data({2, 14, 2}, cluster);
  EXPECT_THAT(data_verdict(cluster), testing::StartsWith("warning"));
}

TEST(OtherData, ALossIsNoRestoreAndOutlastsItsClients) {
  test::TestCluster cluster(3);
  switch_data(kOriginalData, cluster);
  switch_data(kEmptyData, cluster);
  cluster.run(200);
  EXPECT_THAT(data_verdict(cluster), testing::StartsWith("critical"));
  EXPECT_THAT(cluster.event_texts(), Not(HasSubstr("was restored")));
  switch_data(kOriginalAgain, cluster);
  EXPECT_THAT(cluster.event_texts(),
              HasSubstr("test has its earlier data again, at revision 5000."));
}

TEST(OtherData, ALossContinuesAfterARestartOfTheMonitorAndCanEnd) {
  for (const auto& [step, verdict] :
       {std::pair(kOriginalAgain, "none"), {kSnapshotData, "warning"}}) {
    test::TestCluster cluster(3);
    switch_data(kOriginalData, cluster);
    switch_data(kEmptyData, cluster);
    model::Alert alert;
    alert.rule = "DataLost";
    const auto lost = cluster.verdict(model::Check::kDataRolledBack);
    // As release 0.8.0 saved it.
    alert.summary = lost.summary;
    EXPECT_TRUE(find_data_loss(*make_judge_state({alert}, cluster.assessment.at)));
    alert.summary = "In other words.";
    alert.value = lost.value;
    alert.threshold = lost.threshold;
    alert.pending_since = cluster.assessment.at.wall;
    auto state = make_judge_state({alert}, cluster.assessment.at);
    ASSERT_TRUE(find_data_loss(*state));
    EXPECT_EQ(find_data_loss(*state)->revision, 1);
    cluster.restore(std::move(state));
    cluster.run(10);
    EXPECT_THAT(data_verdict(cluster), testing::StartsWith("critical"));
    switch_data(step, cluster);
    EXPECT_THAT(data_verdict(cluster), testing::StartsWith(verdict));
  }
}

TEST(DataAtRisk, IsAProvenLossThatNobodyIntended) {
  const struct {
    const char* name;
    std::vector<DataStep> steps;
    bool is_at_risk;
  } table[] = {
      {"empty", {kEmptyData}, true},
      {"restored by other means", {kSnapshotData}, true},
      {"disks rolled back", {{6, 4900, 4000}}, true},
      {"the volume is mounted again", {kEmptyData, kOriginalAgain}, false},
      {"rollback of a higher revision", {kBumpedData, kOriginalAgain}, false},
  };
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    switch_data(kOriginalData, cluster);
    for (const auto& step : row.steps) switch_data(step, cluster);
    EXPECT_EQ(cluster.assessment.is_data_at_risk(), row.is_at_risk) << row.name;
    EXPECT_EQ(cluster.assessment.healthy, !row.is_at_risk) << row.name;
  }
}

// A restarted monitor that knows revision 5000 finds a cluster with `now`.
void resume_with(const DataStep& now, test::TestCluster& cluster,
                 const std::function<void(JudgeState&)>& change, ClusterId known = {}) {
  auto state = make_judge_state();
  if (known.none()) known = *cluster.observation.membership.cluster_id;
  restore_known_cluster(*state, {.id = known, .revision = 5000, .applied = 6000});
  switch_data(now, cluster);
  change(*state);
  cluster.restore(std::move(state));
  cluster.run(30);
}

TEST(FewerMembers, AreBlamedOnForceOnlyIfTheClusterIdIsTheSame) {
  const struct {
    const char* name;
    ClusterId id;
    bool is_our_plan;
    const char* detail;  // nullptr: no verdict
  } table[] = {{"forced", ClusterId{77}, false, "--force-new-cluster"},
               {"restored", ClusterId{88}, false, "It has a new cluster ID, so it was restored"},
               {"restored with our plan", ClusterId{88}, true, nullptr}};
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    cluster.run(31);
    cluster.remove("b");
    cluster.remove("c");
    auto& list = cluster.observation.membership;
    list.cluster_id = row.id;
    if (row.is_our_plan) {
      model::MemberEntry entry{{}, "d", {"http://d:2380"}, {}, true};
      entry.id =
          *model::initial_member_id(entry, model::restore_token(cluster.observation.at.wall));
      list.members.insert(list.members.begin(), entry);
    }
    cluster.run(5);
    ASSERT_EQ(cluster.has(model::Check::kMajorityRemoved), row.detail != nullptr) << row.name;
    if (row.detail == nullptr) continue;
    EXPECT_THAT(cluster.verdict(model::Check::kMajorityRemoved).detail, HasSubstr(row.detail));
  }
}

TEST(DataAtRisk, NeedsProof) {
  const struct {
    const char* name;
    DataStep now;
    std::int64_t lost_revision;
    bool is_at_risk;
  } table[] = {
      {"it may lack changes", {2, 2008, 6000, false}, 0, false},
      {"the change log proves it", {6, 7100, 6000, false}, 5200, true},
      {"empty", {2, 8, 1, false}, 0, true},
  };
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    resume_with(row.now, cluster,
                [&](JudgeState& state) { note_lost_revision(state, row.lost_revision); });
    EXPECT_TRUE(cluster.has(model::Check::kDataRolledBack)) << row.name;
    EXPECT_EQ(cluster.assessment.healthy, !row.is_at_risk) << row.name;
  }
}

TEST(DataAtRisk, EndsOnlyForTheLossThatWasAccepted) {
  constexpr DataStep kWrites{2, 50, 40, false};
  const struct {
    const char* name;
    std::vector<DataStep> before;  ///< between naming the loss and accepting it
    std::vector<DataStep> after;
    bool is_at_risk;
  } table[] = {
      {"accepted", {}, {}, false},
      {"clients write, and it restarts", {}, {kWrites, {3, 54, 40}}, false},
      {"empty again", {}, {kWrites, kEmptyData}, true},
      {"empty again, from the same revision", {}, {{2, 5010, 5000, false}, kEmptyData}, true},
      {"empty again before it is accepted", {kWrites, kEmptyData}, {}, true},
      {"an older snapshot is restored", {}, {kSnapshotData}, true},
  };
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    switch_data(kOriginalData, cluster);
    switch_data(kEmptyData, cluster);
    const auto named = model::loss_id(cluster.verdict(model::Check::kDataRolledBack));
    for (const auto& step : row.before) switch_data(step, cluster);
    note_accepted_loss(cluster.state(), named);
    cluster.run(2);
    note_accepted_loss(cluster.state(), {});  // its alert has resolved
    for (const auto& step : row.after) switch_data(step, cluster);
    EXPECT_EQ(cluster.assessment.is_data_at_risk(), row.is_at_risk) << row.name;
    EXPECT_EQ(cluster.assessment.healthy, !row.is_at_risk) << row.name;
    EXPECT_EQ(cluster.assessment.has_verdict(model::Check::kDataRolledBack), row.is_at_risk)
        << row.name;
  }
}

TEST(DataAtRisk, IsSuspectedFromTheFirstLowerAnswerOfAMajority) {
  const struct {
    const char* name;
    std::vector<std::string> started;
    std::int64_t revision;
    bool is_suspected;
  } table[] = {{"a majority is empty", {"a", "b"}, 1, true},
               {"a majority has its data", {"a", "b"}, 5000, false},
               {"one member is empty", {"a"}, 1, false}};
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    switch_data(kOriginalData, cluster);
    for (const auto* name : {"a", "b", "c"}) cluster.kill(name);
    cluster.run(10);
    for (const auto& name : row.started) {
      cluster.start(name);
      cluster[name].revision = row.revision;
    }
    cluster.run(1);
    EXPECT_FALSE(cluster.has(model::Check::kDataRolledBack)) << row.name;
    EXPECT_EQ(is_loss_suspected(cluster.state()), row.is_suspected) << row.name;
    cluster.kill("a");
    cluster.run(30);
    EXPECT_EQ(is_loss_suspected(cluster.state()), row.is_suspected) << row.name << ", stopped";
  }
}

TEST(DataAtRisk, IsNotTheResultOfOurOwnRestore) {
  using namespace std::chrono_literals;
  const struct {
    const char* name;
    Duration planned_before;
    ClusterId known;
    bool is_at_risk;
  } table[] = {{"our plan", 10min, ClusterId{88}, false},
               {"an old plan", 7h, ClusterId{88}, true},
               {"a rollback some time after our restore", 10min, {}, true}};
  for (const auto& row : table) {
    test::TestCluster cluster(3);
    const auto add_restored_member = [&](JudgeState& /*state*/) {
      const auto token = model::restore_token(cluster.assessment.at.wall - row.planned_before);
      model::MemberEntry entry{{}, "d", {"http://d:2380"}, {}, true};
      entry.id = *model::initial_member_id(entry, token);
      auto& members = cluster.observation.membership.members;
      members.insert(members.begin(), entry);
    };
    resume_with({2, 8, 4000, false}, cluster, add_restored_member, row.known);
    const auto verdict = cluster.verdict(model::Check::kDataRolledBack);
    EXPECT_EQ(verdict.is_data_at_risk, row.is_at_risk) << row.name;

    model::Alert alert;
    alert.rule = "DataRolledBack";
    alert.detail = verdict.detail;
    alert.value = verdict.value;
    alert.threshold = verdict.threshold;
    alert.pending_since = cluster.assessment.at.wall;
    cluster.restore(make_judge_state({alert}, cluster.assessment.at));
    cluster.run(5);
    EXPECT_EQ(cluster.assessment.is_data_at_risk(), row.is_at_risk) << row.name << ", restarted";
  }
}

TEST(DataAtRisk, IsReportedForAsLongAsAMemberIsStopped) {
  test::TestCluster cluster(3);
  switch_data(kOriginalData, cluster);
  switch_data(kSnapshotData, cluster);
  cluster.kill("c");
  cluster.run(200);
  EXPECT_TRUE(cluster.assessment.is_data_at_risk()) << "although no client watches keys";
  cluster.stall(std::chrono::hours(25));
  cluster.run(10);
  EXPECT_TRUE(cluster.assessment.is_data_at_risk());
  cluster.start("c");
  cluster.follow({"a", "b", "c"}, "a", 3);
  cluster.run(30);
  EXPECT_EQ(data_verdict(cluster), "none");
}

}  // namespace
}  // namespace etcdmon::collect

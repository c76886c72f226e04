// After the command of a next step, its problem has ended or the next step is a different one.
// tests/e2e/followed_steps_test.py does the same with real etcd.
#include <set>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/maintenance/progress.hpp"
#include "alert/rules/rule.hpp"
#include "alert/words/advice/advice.hpp"
#include "evaluation/testing/operated_cluster.hpp"
#include "model/testing/all_checks.hpp"

namespace etcdmon::evaluation {
namespace {

using namespace std::chrono_literals;
using collect::test::Mode;
using test::OperatedCluster;
using testing::HasSubstr;

constexpr double kFull = OperatedCluster::kQuota;

void fill_up(OperatedCluster& cluster) {
  cluster.fill(kFull);
  cluster.raise_alarm("NOSPACE", 1);
}

void find_live_keys(OperatedCluster& cluster, double bytes) {
  cluster.live_keys = {.prefix = "/app/",
                       .text = "/app/ has most of the data.",
                       .live_bytes = static_cast<std::int64_t>(bytes)};
}

void add_large_learner(OperatedCluster& cluster, double bytes) {
  cluster.add("s4", true, true);
  cluster.set_file("s4", bytes);
}

void raise_corrupt_alarm(OperatedCluster& cluster) {
  cluster.damaged = "s3";
  cluster.raise_alarm("CORRUPT", 0);
  cluster.wait(10s);
  cluster.compare_hashes();
}

void begin_maintenance(OperatedCluster& cluster, const std::string& member) {
  const auto now = cluster.view().assessment.at.wall;
  cluster.maintenance = std::make_shared<const model::Maintenance>(
      model::Maintenance{.cluster = "shop",
                         .members = alert::choose_members(cluster.view(), {member}).value(),
                         .starts_at = now,
                         .until = now + 1h});
}

struct FollowedStep {
  const char* name;
  void (*fault)(OperatedCluster&);
  std::chrono::seconds advised_after;
  const char* commands;
  const char* then = "";  ///< a part of the next step after them; empty: there is none
};

// clang-format off
const FollowedStep kFollowedSteps[] = {
    {"OldRevisions", &fill_up, 15s, "repair now"},
    {"CompactedButNotDefragmented",
     [](OperatedCluster& c) { fill_up(c); c.compacted = c.revision; c.fill(1e6); c.set_file("s1", kFull); },
     15s, "repair now"},
    {"OnlyTheAlarmIsLeft", [](OperatedCluster& c) { c.raise_alarm("NOSPACE", 1); }, 15s, "ctl alarm disarm"},
    {"OneLargeFileAndFewKeys",
     [](OperatedCluster& c) { c.raise_alarm("NOSPACE", 3); c.set_file("s3", kFull); find_live_keys(c, 9e5); },
     15s, "repair now"},
    {"LiveKeysAndOldRevisions",
     [](OperatedCluster& c) { fill_up(c); find_live_keys(c, 6e8); c.data_after_compaction = 6.2e8; },
     15s, "repair now"},
    {"LiveKeysThatNeedMoreSpaceThanTheirSize",
     [](OperatedCluster& c) { fill_up(c); find_live_keys(c, 7e8); c.data_after_compaction = kFull; },
     15s, "repair now", "would free little space"},
    {"FullLearner", [](OperatedCluster& c) { add_large_learner(c, kFull); c.raise_alarm("NOSPACE", 4); },
     15s, "repair now"},
    {"FullWhileAMemberIsDown", [](OperatedCluster& c) { c.sim.kill("s3"); c.wait(20s); fill_up(c); },
     15s, "ctl compaction, ctl defrag, ctl alarm disarm", "Start s3"},
    {"NearlyFull", [](OperatedCluster& c) { c.fill(8e8); }, 90s, "repair now"},
    {"NearlyFullLearner", [](OperatedCluster& c) { c.fill(5e8); add_large_learner(c, 8e8); },
     90s, "ctl member promote, ctl defrag"},
    {"Fragmented", [](OperatedCluster& c) { c.fill(2e8); c.set_file("s2", 6e8); }, 11min, "ctl defrag"},
    {"FragmentedLearner", [](OperatedCluster& c) { c.fill(2e8); add_large_learner(c, 6e8); },
     11min, "ctl member promote, ctl defrag"},
    {"NotCompacted", [](OperatedCluster& c) { c.revision = 500'000; }, 125min, "ctl compaction"},
    {"DamagedMemberWasReplaced",
     [](OperatedCluster& c) {
       raise_corrupt_alarm(c);
       c.sim.remove("s3");
       c.add("s4", false, true);
       c.wait(15s);
       c.compare_hashes();
     },
     15s, "ctl alarm disarm"},
    {"ForgottenLearner", [](OperatedCluster& c) { c.add("s4", true, true); }, 65min, "ctl member promote"},
    {"UnwantedMember", [](OperatedCluster& c) { c.add("s4", false, false); }, 10min, "ctl member remove"},
    {"StoppedMember", [](OperatedCluster& c) { c.sim.kill("s3"); }, 90s, "systemctl start"},
    {"LostQuorum", [](OperatedCluster& c) { c.sim.kill("s2"); c.sim.kill("s3"); }, 30s, "systemctl start"},
    {"HungMembers", [](OperatedCluster& c) { c.sim["s2"].mode = c.sim["s3"].mode = Mode::kStopped; },
     30s, "systemctl restart"},
    {"LostHost", [](OperatedCluster& c) { c.sim["s3"].refusal = Cause::kUnreachable; c.sim["s3"].mode = Mode::kDead; },
     65min, "member replace", "Start etcd on 10.0.0.9"},
    {"MovedMember",
     [](OperatedCluster& c) {
       c.sim.observation.members[2].endpoint = "http://10.0.0.8:2379";
       c.sim.cut("s3", "s2");
     },
     2min, "ctl member update"},
    {"LeaderIsNextInAMaintenance", [](OperatedCluster& c) { begin_maintenance(c, "s1"); },
     15s, "ctl move-leader", "Do your work on s1"},
};
// clang-format on

bool changes(const model::Advice& step) {
  return !step.command.empty() && !step.touches.starts_with("nothing");
}

model::Advice next_step_of(const model::ClusterView& view) {
  if (view.maintenance) return view.maintenance->steps.front();
  const auto& lead = view.conclusion.lead;
  // A healthy cluster has notices too, such as one about its release.
  const bool counts = lead && (lead->severity > model::Severity::kInfo || changes(lead->advice));
  return counts ? lead->advice : model::Advice();
}

std::vector<std::string> verbs_of(const model::Advice& step) {
  std::vector<std::string> verbs;
  for (const auto& line : test::lines_of(step.command)) verbs.push_back(test::verb_of(line));
  return verbs;
}

// The commands that would change something, in the steps of all rules about any member.
void add_changing_commands(const model::ClusterView& view, std::set<std::string>& commands) {
  std::set<std::string_view> rules;
  for (const auto& rule : alert::catalogue()) rules.insert(rule.name);
  for (const auto& check : model::check_definitions()) rules.insert(check.name);
  const auto facts = alert::advice_facts(view.observation, view.assessment);
  const alert::EtcdAccess access{.cluster = "shop", .has_distribution = true};
  for (const auto rule : rules) {
    for (const auto& member : facts.members) {
      const auto step = alert::advise({facts, access, rule, member.name, member.id, 500});
      if (!changes(step)) continue;
      for (auto& verb : verbs_of(step)) commands.insert(std::move(verb));
    }
  }
}

TEST(NextStep, EndsItsProblemOrIsFollowedByADifferentOne) {
  std::set<std::string> advised;
  std::set<std::string> followed;
  for (const auto& row : kFollowedSteps) {
    SCOPED_TRACE(row.name);
    OperatedCluster cluster;
    row.fault(cluster);
    cluster.wait(row.advised_after);
    add_changing_commands(cluster.view(), advised);
    const auto step = next_step_of(cluster.view());
    const auto verbs = verbs_of(step);
    EXPECT_EQ(fmt::to_string(fmt::join(verbs, ", ")), row.commands) << step.text;
    followed.insert(verbs.begin(), verbs.end());
    const auto error = cluster.run(step);
    cluster.wait(45s);
    const auto next = next_step_of(cluster.view());
    EXPECT_NE(next.command, step.command) << error;
    EXPECT_THAT(next.text, HasSubstr(row.then));
    if (*row.then == '\0') {
      EXPECT_EQ(error + next.text, "");
    }
  }
  EXPECT_THAT(advised, testing::IsSubsetOf(followed)) << "add a row to kFollowedSteps";
}

TEST(NextStep, DisarmsACorruptAlarmOnlyAfterItsOwnComparisonOfHashes) {
  OperatedCluster cluster;
  cluster.compare_hashes();
  cluster.wait(30s);
  cluster.raise_alarm("CORRUPT", 0);
  for (const auto* const hashes : {"are older than the alarm", "differ"}) {
    cluster.wait(15s);
    EXPECT_THAT(next_step_of(cluster.view()).text, HasSubstr("Do not disarm")) << hashes;
    EXPECT_EQ(cluster.view().conclusion.headline.text, "Members have different data.");
    cluster.damaged = "s3";
    cluster.compare_hashes();
  }
  cluster.damaged.clear();
  cluster.compare_hashes();
  cluster.wait(15s);
  EXPECT_THAT(next_step_of(cluster.view()).text, HasSubstr("Disarm the alarm"));
  EXPECT_EQ(cluster.view().conclusion.headline.text, "The CORRUPT alarm is still active.");
  EXPECT_THAT(cluster.view().assessment.verdicts.at(0).summary, HasSubstr("until its CORRUPT"));
}

TEST(Maintenance, HasTheSameStepAsItsCluster) {
  const struct {
    const char* name;
    void (*fault)(OperatedCluster&);
    bool is_planned;
  } table[] = {
      {"OnlyThePlannedStop", [](OperatedCluster&) {}, true},
      {"LostQuorum", [](OperatedCluster& c) { c.sim.kill("s2"); }, false},
      {"FullDatabase", &fill_up, false},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    OperatedCluster cluster;
    begin_maintenance(cluster, "s3");
    cluster.wait(1s);
    cluster.sim.kill("s3");
    cluster.wait(10s);
    row.fault(cluster);
    cluster.wait(20s);
    const auto& view = cluster.view();
    ASSERT_TRUE(view.conclusion.lead);
    const auto& step = view.maintenance->steps.at(0);
    EXPECT_EQ(step.text, view.conclusion.lead->advice.text);
    EXPECT_EQ(step.text.find("as soon as your work") != std::string::npos, row.is_planned);
  }
}

TEST(Maintenance, RecordsOnlyTheStopsWithinItAsPlanned) {
  const struct {
    const char* name;
    std::chrono::seconds down_before;
    std::chrono::seconds down_during;
    std::chrono::seconds down_after;
    bool is_planned;
  } table[] = {{"Short", 0s, 3s, 0s, true},
               {"ItsAlertFires", 0s, 2min, 0s, true},
               {"DownBefore", 20s, 20s, 0s, false},
               {"StillDown", 0s, 20s, 20s, false}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    OperatedCluster cluster;
    if (row.down_before > 0s) cluster.sim.kill("s3");
    cluster.wait(row.down_before);
    begin_maintenance(cluster, "s3");
    cluster.wait(1s);
    cluster.sim.kill("s3");
    cluster.wait(row.down_during);
    if (row.down_after > 0s) cluster.maintenance = nullptr;
    cluster.wait(row.down_after);
    cluster.sim.start("s3");
    cluster.wait(5s);
    cluster.maintenance = nullptr;
    for (int second = 0; second < 90; ++second) {
      cluster.wait(1s);
      ASSERT_TRUE(!row.is_planned || !cluster.view().conclusion.ended) << second;
    }
    ASSERT_THAT(cluster.ended_problems, testing::Not(testing::IsEmpty()));
    for (const auto& problem : cluster.ended_problems)
      EXPECT_EQ(problem.is_planned, row.is_planned) << problem.rule;
  }
}

}  // namespace
}  // namespace etcdmon::evaluation

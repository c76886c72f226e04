#include "alert/problem/ranking.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/recorded_order.hpp"
#include "alert/rules/reported.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Severity;

constexpr WallTime kStart{1'760'000'000s};

Problem problem_between(const char* rule, Duration since, std::optional<Duration> until = {}) {
  auto problem = problem_of(rule, {}, Severity::kWarning, kStart + since);
  if (until) problem.until = kStart + *until;
  return problem;
}

Problem unfired(Problem problem) {
  problem.fires = false;
  return problem;
}

TEST(ProblemsAt, AreThePresentOnesWorstFirstAndThenTheEndedOnes) {
  const struct {
    const char* name;
    std::vector<Problem> problems;
    Duration at;
    const char* ranked;  ///< ended problems have a "-"
  } table[] = {
      {"a partition that has ended before a deletion",
       {problem_between("Partition", 0min, 1min), problem_between("KeysDeleted", 5min)},
       6min,
       " KeysDeleted -Partition"},
      {"the same, at the time of the partition",
       {problem_between("Partition", 0min, 1min), problem_between("KeysDeleted", 5min)},
       30s,
       " Partition"},
      {"an outage comes before a deletion",
       {problem_between("KeysDeleted", 1min), problem_between("QuorumLost", 0min)},
       2min,
       " QuorumLost KeysDeleted"},
      {"a deletion comes before slow reads that are older",
       {problem_between("HighLatency", 0min), problem_between("KeysDeleted", 1min)},
       2min,
       " KeysDeleted HighLatency"},
      {"a newer problem ends a deletion, also after its own end",
       {problem_between("KeysDeleted", 0min), problem_between("HighLatency", 1min, 2min)},
       3min,
       " -KeysDeleted -HighLatency"},
      {"a few failed requests without an alert do not",
       {problem_between("KeysDeleted", 0min), unfired(problem_between("HighLatency", 1min, 2min))},
       3min,
       " KeysDeleted -HighLatency"},
      {"an old backup does not",
       {problem_between("KeysDeleted", 0min), problem_between("BackupAge", 1min)},
       599s,
       " KeysDeleted BackupAge"},
      {"ten minutes do", {problem_between("KeysDeleted", 0min)}, 10min, " -KeysDeleted"},
      {"an old backup comes last",
       {problem_between("BackupAge", 0min), problem_between("FsyncSlow", 1min)},
       2min,
       " FsyncSlow BackupAge"},
  };
  for (const auto& row : table) {
    const auto problems = problems_at(row.problems, kStart + row.at);
    std::string ranked;
    for (const auto& problem : problems.present) ranked += " " + problem.rule;
    for (const auto& problem : problems.ended) ranked += " -" + problem.rule;
    EXPECT_EQ(ranked, row.ranked) << row.name;
  }
}

// Five elections, of which the last one is now.
void elect_often(Scene& scene) {
  for (int left = 4; left >= 0; --left) {
    auto& change = scene.assessment.leader.history.emplace_back();
    change.at = scene.now.wall - left * 100s;
    change.at_steady = scene.now.steady - left * 100s;
  }
}

void delete_keys(Scene& scene) {
  scene.reported[std::string(kKeysDeleted)] = {{.summary = "900 keys were deleted.", .value = 40}};
}

void grow_after_restart(Scene& scene) {
  scene.reported[std::string(kPrefixGrowth)] = {{.subject = "/jobs/", .summary = "It grows."}};
  scene.verdict(model::Check::kMemberRestarted, Severity::kInfo);
}

// The alert of this warning waits for an hour.
void grow_beside_warning(Scene& scene) {
  grow_after_restart(scene);
  scene.assessment.verdicts.clear();
  scene.verdict(model::Check::kLearnerNotPromoted, Severity::kWarning);
}

TEST(HeadlineAndNextStep, NameTheSameProblem) {
  const auto nothing = [](Scene&) {};
  const struct {
    const char* name;
    void (*first)(Scene&);
    Duration pause;
    void (*then)(Scene&);
    const char* headline;
    const char* rule;  ///< of the next step
  } table[] = {
      {"elections", &elect_often, 30s, nothing, "The leader is changing frequently.",
       "LeaderChanges"},
      {"only their count remains", &elect_often, 90s, nothing, "Healthy.", ""},
      {"a deletion after elections", &elect_often, 90s, &delete_keys,
       "Many keys have been deleted.", "KeysDeleted"},
      {"a deletion between elections", &elect_often, 10s, &delete_keys,
       "Many keys have been deleted.", "KeysDeleted"},
      {"a deletion ten minutes ago", &delete_keys, 10min, nothing, "Many keys were deleted.",
       "KeysDeleted"},
      {"growing keys after a restart", &grow_after_restart, 10s, nothing,
       "The database is growing very fast.", "PrefixGrowth"},
      {"growing keys beside a pending warning", &grow_beside_warning, 10s, nothing,
       "The database is growing very fast.", "PrefixGrowth"},
      {"a restart alone",
       [](Scene& scene) { scene.verdict(model::Check::kMemberRestarted, Severity::kInfo); }, 10s,
       nothing, "Healthy.", ""},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    auto scene = Scene::of(3);
    WordedEngine engine("prod");
    row.first(scene);
    (void)engine.step(scene.now, scene.input());
    scene.advance(row.pause);
    row.then(scene);
    (void)engine.step(scene.now, scene.input());
    const auto view = scene.view(engine);
    EXPECT_EQ(headline_of(view).text, row.headline);
    EXPECT_EQ(view.conclusion.lead.value_or(model::Lead{}).rule, row.rule);
  }
}

TEST(HeadlineOfMembersThatDropOut, CountsAllOfThem) {
  auto scene = Scene::of(3);
  WordedEngine engine("prod");
  for (const auto* const text :
       {"One member keeps dropping out.", "2 members keep dropping out."}) {
    const auto number = scene.assessment.verdicts.size() + 1;
    scene.verdict(model::Check::kMemberFlapping, Severity::kWarning,
                  "infra" + std::to_string(number), MemberId{number});
    (void)engine.step(scene.now, scene.input());
    EXPECT_EQ(headline_of(scene.view(engine)).text, text);
  }
}

}  // namespace
}  // namespace etcdmon::alert

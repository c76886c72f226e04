// Random faults that overlap. Each message must be true, and people must learn of each change.
// ETCDMON_SEQUENCES is the number of sequences, ETCDMON_FIRST_SEED the seed of the first one.
// ETCDMON_SHRINK=0 prints a failing sequence as it is, which is faster.
#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <map>
#include <set>
#include <string>

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "week/generator.hpp"
#include "week/known_failures.hpp"

namespace etcdmon::week {
namespace {

struct Played {
  explicit Played(const Steps& steps) {
    week.settings.email.enabled = false;
    week.settings.webhook.enabled = false;
    week.reload();
    play(steps, week);
    mistakes = week.mistakes();
    for (const auto& open : week.inbox().services().still_open())
      mistakes.push_back({"an incident that stays open", open});
    unknown = without_known_failures(mistakes, steps);
  }
  bool has(const std::string& kind) const {
    return std::ranges::find(unknown, kind, &Mistake::kind) != unknown.end();
  }

  Simulation week{"shop", 1};
  std::vector<Mistake> mistakes;
  std::vector<Mistake> unknown;  ///< of these, the ones that are not known failures
};

// As people read it.
std::string describe(const Steps& steps, const std::string& kind) {
  const Played played(steps);
  auto text = "  " + to_code(steps) + "\n";
  const bool is_paged = std::ranges::all_of(played.mistakes, [&](const Mistake& mistake) {
    return mistake.kind != kind || mistake.text.find("pagerduty") != std::string::npos;
  });
  for (const auto& line : played.week.inbox().timeline(is_paged ? "pagerduty" : "slack"))
    text += "  " + line + "\n";
  for (const auto& mistake : played.mistakes) {
    if (mistake.kind == kind) text += "! " + mistake.text + "\n";
  }
  return text;
}

unsigned from_environment(const char* name, unsigned otherwise) {
  const char* given = std::getenv(name);
  return given == nullptr ? otherwise : static_cast<unsigned>(std::stoul(given));
}

struct Found {
  Steps steps;        ///< the shortest
  unsigned seed = 0;  ///< of `steps`
  std::vector<unsigned> seeds;
};

// Removes the rare failures of this seed from `kinds`, and fails for those that are gone.
void expect_rare_failures(unsigned seed, std::set<std::string>& kinds) {
  for (const auto& failure : rare_failures()) {
    if (std::ranges::count(failure.seeds, seed) == 0) continue;
    EXPECT_EQ(kinds.erase(std::string(failure.kind)), 1U)
        << "seed " << seed << " no longer causes \"" << failure.kind
        << "\": remove it from rare_failures.cpp";
  }
}

TEST(KnownFailures, StillFail) {
  for (const auto& failure : known_failures()) {
    const Played played(failure.steps);
    for (const auto kind : failure.kinds) {
      EXPECT_GT(std::ranges::count(played.mistakes, kind, &Mistake::kind), 0)
          << failure.name << " no longer causes \"" << kind
          << "\": remove that kind, and move a case without kinds to cases_test.cpp";
    }
  }
}

TEST(Recoveries, AreNeitherFalseNorMissing) {
  using enum Action;
  const Steps table[] = {
      // Another alarm refuses writes.
      {{293s, kCorrupt, 3}, {1506s, kFill, 100}, {1693s, kFreeSpace, 0}, {1695s, kRaiseCorrupt, 0}},
      // Only one of the two members that respond knows the alarm.
      {{600s, kCorrupt, 1},
       {1800s, kIsolate, 3},
       {1800s, kRaiseCorrupt, 0},
       {2220s, kStop, 1},
       {2820s, kRestart, 0}},
      // A member returns behind a link that is still cut.
      {{194s, kCutLink, 2}, {309s, kHang, 2}, {389s, kStart, 2}},
      // The link between the two remaining members is repaired.
      {{600s, kCutLink, 2},
       {780s, kSilence, 51},
       {1380s, kStop, 1},
       {2580s, kHealNetwork, 0},
       {4020s, kStart, 1}},
      // The last outage is final.
      {{600s, kStop, 2}, {613s, kStart, 2}, {614s, kStop, 2}},
      {{600s, kStop, 1},
       {607s, kStart, 1},
       {1087s, kHang, 1},
       {1118s, kStart, 1},
       {1358s, kStop, 1}},
      // A member stops before the end of its lag is sent, and then the leader keeps changing.
      {{1200s, kCutLink, 3},
       {1800s, kElect, 2},
       {2073s, kElect, 1},
       {2145s, kStop, 3},
       {2340s, kElect, 2},
       {2356s, kElect, 1},
       {2454s, kElect, 2}}};
  for (const auto& steps : table) {
    const Played played(steps);
    for (const auto& mistake : played.unknown) ADD_FAILURE() << describe(steps, mistake.kind);
  }
}

TEST(RandomFaults, CauseTrueMessages) {
  std::map<std::string, Found> found;  // by kind
  int excused = 0;
  const auto begin = std::clock();
  // The gate and `make nightly` set more for the release build, fewer for sanitizers.
  const auto count = from_environment("ETCDMON_SEQUENCES", 1'500);
  const auto first = from_environment("ETCDMON_FIRST_SEED", 1);
  const bool shows_rare = from_environment("ETCDMON_SHOW_RARE", 0) != 0;
  for (unsigned seed = first; seed - first < count; ++seed) {
    const auto steps = random_steps(seed);
    std::set<std::string> kinds;
    const Played played(steps);
    for (const auto& mistake : played.unknown) kinds.insert(mistake.kind);
    excused += played.unknown.size() < played.mistakes.size() ? 1 : 0;
    if (!shows_rare) expect_rare_failures(seed, kinds);
    for (const auto& kind : kinds) {
      auto& example = found[kind];
      example.seeds.push_back(seed);
      if (example.seeds.size() > 1 && steps.size() >= example.steps.size()) continue;
      example.steps = steps;
      example.seed = seed;
    }
  }
  RecordProperty("cpu_seconds", static_cast<int>((std::clock() - begin) / CLOCKS_PER_SEC));
  RecordProperty("sequences_with_known_failures", excused);
  const bool shrinks = from_environment("ETCDMON_SHRINK", 1) != 0;
  for (const auto& [kind, example] : found) {
    const auto fails = [&](const Steps& fewer) { return Played(fewer).has(kind); };
    const auto steps = shrinks ? shrink(example.steps, fails) : example.steps;
    ADD_FAILURE() << fmt::format("{}, with the seeds {}. The smallest, from seed {}:\n", kind,
                                 fmt::join(example.seeds, ", "), example.seed)
                  << describe(steps, kind);
  }
}

}  // namespace
}  // namespace etcdmon::week

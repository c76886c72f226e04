// Random faults that overlap. Each message must be true, and people must learn of each change.
// ETCDMON_SEQUENCES is the number of sequences, ETCDMON_FIRST_SEED the seed of the first one.
// ETCDMON_SHRINK=0 prints a failing sequence as it is, which is faster.
// ETCDMON_SHOW_KNOWN=1 also prints the failures that tests/known_faults.yaml lists.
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
#include "week/last_word.hpp"
#include "week/page_check.hpp"

namespace etcdmon::week {
namespace {

unsigned from_environment(const char* name, unsigned otherwise) {
  const char* given = std::getenv(name);
  return given == nullptr ? otherwise : static_cast<unsigned>(std::stoul(given));
}

bool shows_known() {
  return from_environment("ETCDMON_SHOW_KNOWN", 0) != 0;
}

struct Played {
  explicit Played(const Steps& steps) {
    week.settings.email.enabled = false;
    week.settings.webhook.enabled = false;
    week.reload();
    play(steps, week);
    mistakes = week.mistakes();
    for (auto& mistake : page_mistakes(week)) mistakes.push_back(std::move(mistake));
    for (const auto* const channel : {"slack", "pagerduty"})
      std::ranges::move(untrue_last_words(week, channel), std::back_inserter(mistakes));
    unknown = shows_known() ? mistakes : without_known_failures(mistakes, steps);
  }
  bool has(const std::string& kind) const {
    return std::ranges::find(unknown, kind, &Mistake::kind) != unknown.end();
  }

  Simulation week{"shop", 1};
  std::vector<Mistake> mistakes;
  std::vector<Mistake> unknown;  ///< of these, the ones that are not known failures
};

// As people read it.
std::string describe(const Steps& steps, const Played& played, const std::string& kind) {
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

struct Found {
  Steps steps;        ///< the shortest
  unsigned seed = 0;  ///< of `steps`
  std::vector<unsigned> seeds;
};

bool is_listed(unsigned seed, const std::string& kind) {
  return std::ranges::any_of(known_failures(), [&](const KnownFailure& failure) {
    return failure.kind == kind && std::ranges::count(failure.seeds, seed) > 0;
  });
}

// `seed`: that of the steps, or 0.
void expect_to_fail(const KnownFailure& failure, const Steps& steps, unsigned seed) {
  SCOPED_TRACE(seed == 0 ? to_code(steps) : fmt::format("seed {}", seed));
  const Played played(steps);
  auto kinds = failure.also;
  kinds.push_back(failure.kind);
  for (const auto& kind : kinds) {
    EXPECT_GT(std::ranges::count(played.mistakes, kind, &Mistake::kind), 0)
        << "no longer causes \"" << kind
        << "\": remove it from tests/known_faults.yaml, and add it to FixedFailures";
  }
  for (const auto& mistake : played.unknown) {
    const bool is_known =
        std::ranges::count(kinds, mistake.kind) > 0 || is_listed(seed, mistake.kind);
    if (shows_known() || !is_known) ADD_FAILURE() << describe(steps, played, mistake.kind);
  }
}

TEST(KnownFailures, StillFail) {
  for (const auto& failure : known_failures()) {
    if (!failure.steps.empty()) expect_to_fail(failure, failure.steps, 0);
    for (const auto seed : failure.seeds) expect_to_fail(failure, random_steps(seed), seed);
  }
}

TEST(FixedFailures, StayFixed) {
  using enum Action;
  const Steps table[] = {
      // "Not resolved" or "still works", although that was not so at the previous message.
      {{600s, kFailRequests, 31}, {1080s, kSlowDisk, 2}, {1380s, kFailRequests, 0}},
      {{600s, kSlowDisk, 3}, {1185s, kRepairDisk, 3}, {1425s, kIsolate, 1}, {1485s, kSlowDisk, 3}},
      {{3000s, kIsolate, 3}, {3540s, kStop, 1}, {3540s, kCorrupt, 2}, {7740s, kHealNetwork, 0}},
      random_steps(1622),
      random_steps(2500),
      random_steps(13097),
      random_steps(21000),
      random_steps(29882),
      // Another disk is slow now.
      random_steps(23137),
      random_steps(19491),
      // Failing requests are notified once.
      random_steps(2550),
      // A member that stays down is notified once.
      random_steps(19645),
      // The duration of failing requests beside another fault.
      random_steps(10387),
      // The duration of a problem whose member has left.
      {{3000s, kFill, 80},
       {3095s, kCorrupt, 2},
       {3695s, kFill, 100},
       {4295s, kRaiseCorrupt, 0},
       {4304s, kRepairData, 0}},
      {{3000s, kCorrupt, 3}, {3360s, kRestart, 0}},
      {{1800s, kSlowDisk, 1}, {2400s, kRepairDisk, 1}, {2492s, kStop, 1}, {3092s, kReplace, 1}},
      // The duration of a problem that moves to the alert of another member.
      random_steps(3868),
      random_steps(10983),
      random_steps(28702),
      // A repaired link is seen to work while a third member is down.
      random_steps(1614),
      // Requests fail because of a cut link, not because another member begins to defragment.
      {{3000s, kCutLink, 1}, {3307s, kFreeSpace, 0}},
      // Redundancy does not return while a link is cut.
      random_steps(27095),
      random_steps(27835),
      // A member is not known to be fast when it returns, and a defragmentation hides nothing.
      random_steps(12407),
      random_steps(3645),
      random_steps(1019),
      // Good news keeps a muted problem open, so its end has a start.
      random_steps(3909),
      random_steps(12744),
      // The lost redundancy belongs to the member that is down, not to a partition that it hides.
      random_steps(4617),
      random_steps(9744),
      // Failing requests are no news when those of another member can no longer be seen.
      random_steps(7501),
      // One duration for the databases of all members.
      random_steps(1492),
      random_steps(21304),
      {{3000s, kCorrupt, 1},
       {3000s, kFill, 100},
       {3000s, kRaiseCorrupt, 0},
       {3060s, kRepairData, 0}},
      // What the status shows as ended is not listed.
      random_steps(16678),
      random_steps(24861),
      // One network fault turns into another.
      random_steps(4638),
      // A message that waits for the pager keeps the page of a hidden problem.
      random_steps(15905),
      // Problems with different causes are different incidents.
      {{1200s, kSlowDisk, 3}, {1560s, kIsolate, 2}, {2100s, kHealNetwork, 0}},
      random_steps(7804),
      random_steps(11088),
      random_steps(17302),
      random_steps(19307),
      random_steps(22524),
      random_steps(27124),
      random_steps(27744),
      random_steps(29154),
      // A queued message is not replaced by its own end.
      random_steps(16273),
      // A returned outage, and a disk that is slow again, are news.
      random_steps(16853),
      random_steps(14007),
      // The duration leaves out the time in which a member was away, or the quorum was back.
      random_steps(23852),
      random_steps(29898),
      random_steps(100868),
      random_steps(14690),
      random_steps(100965),
      // A partition that has given the quorum back is not listed.
      random_steps(25727),
      random_steps(101173),
      // An outage ends during a silence.
      random_steps(12868),
      // A member that is cut off hangs for a moment.
      random_steps(3559),
      random_steps(16685),
      random_steps(20326),
      random_steps(27841),
      // A second cut link causes an election.
      random_steps(4915),
      random_steps(12555),
      // A silence ends between two elections.
      random_steps(400949),
      random_steps(401882),
      random_steps(500549),
      random_steps(502319),
      random_steps(503051),
      random_steps(504040),
      // A defragmentation begins while requests are failing.
      random_steps(502070),
      random_steps(504028),
      random_steps(505924),
      // The link between the two members that run is repaired.
      {{0s, kCutLink, 2}, {600s, kStop, 1}, {600s, kHealNetwork, 0}, {760s, kIsolate, 3}}};
  for (const auto& steps : table) {
    const Played played(steps);
    for (const auto& mistake : played.mistakes)
      ADD_FAILURE() << describe(steps, played, mistake.kind);
  }
}

TEST(Relapses, DoNotHideASlowDisk) {
  // 274: the end of the outage waits, and a message leaves it out. 389: the member that kept
  // failing stays slow.
  for (const unsigned seed : {274U, 389U}) {
    const auto steps = relapsing_steps(seed);
    const Played played(steps);
    for (const auto& mistake : untrue_last_words(played.week, "slack"))
      ADD_FAILURE() << describe(steps, played, mistake.kind);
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
    for (const auto& mistake : played.unknown)
      ADD_FAILURE() << describe(steps, played, mistake.kind);
  }
}

TEST(RandomFaults, CauseTrueMessages) {
  std::map<std::string, Found> found;  // by kind
  int excused = 0;
  const auto begin = std::clock();
  // The gate and `make nightly` set more for the release build, fewer for sanitizers.
  const auto count = from_environment("ETCDMON_SEQUENCES", 1'500);
  const auto first = from_environment("ETCDMON_FIRST_SEED", 1);
  for (unsigned seed = first; seed - first < count; ++seed) {
    const auto steps = random_steps(seed);
    std::set<std::string> kinds;
    const Played played(steps);
    for (const auto& mistake : played.unknown) {
      if (shows_known() || !is_listed(seed, mistake.kind)) kinds.insert(mistake.kind);
    }
    excused += played.unknown.size() < played.mistakes.size() ? 1 : 0;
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
                  << describe(steps, Played(steps), kind);
  }
}

// The texts of such sequences are not checked: members that are stopped so often seem to crash.
TEST(RandomRelapses, KeepTheLastWordTrue) {
  const auto count = from_environment("ETCDMON_SEQUENCES", 1'500) / 4;
  const auto first = from_environment("ETCDMON_FIRST_SEED", 1);
  std::set<std::string> shown;
  for (unsigned seed = first; seed - first < count; ++seed) {
    auto steps = relapsing_steps(seed);
    for (const auto& mistake : Played(steps).mistakes) {
      const auto& kind = mistake.kind;
      if (!kind.starts_with("the last word") && !kind.starts_with("no page rings")) continue;
      if (shown.insert(kind).second && from_environment("ETCDMON_SHRINK", 1) != 0)
        steps = shrink(steps, [&](const Steps& fewer) { return Played(fewer).has(kind); });
      ADD_FAILURE() << fmt::format("seed {}:\n", seed) << describe(steps, Played(steps), kind);
      break;
    }
  }
}

// What is wrong with the pages. Every second pager takes only critical alerts, as the guide
// advises.
std::string describe_pages(const Steps& steps, unsigned seed) {
  Simulation week{"shop", 1};
  auto& settings = week.settings;
  settings.email.enabled = settings.webhook.enabled = settings.slack.enabled = false;
  if (seed % 2 == 0) settings.pagerduty.min_severity = model::Severity::kCritical;
  week.reload();
  week.check().set_teams({});
  play(steps, week);
  std::string text;
  for (const auto& mistake : page_mistakes(week)) text += "! " + mistake.text + "\n";
  return text.empty() ? text : text + week.inbox().summary();
}

TEST(Disturbances, ARepairedOutageRingsAgainAfterAnotherOne) {
  using enum Action;
  const Steps table[] = {
      // The database is repaired just before the quorum is lost, and is full when that returns.
      {{2400s, kFill, 100},
       {3600s, kStop, 3},
       {3600s, kFreeSpace, 0},
       {3614s, kStop, 2},
       {3631s, kStart, 3}},
      disturbed_steps(1420),
      disturbed_steps(1563)};
  for (const auto& steps : table) {
    for (const unsigned pager : {0U, 1U})
      EXPECT_EQ(describe_pages(steps, pager), "") << to_code(steps);
  }
}

TEST(Disturbances, AnOutageThatKeepsReturningRingsOnceInEachWindow) {
  using enum Action;
  // The first repair lasts only a few seconds.
  const Steps steps{{1800s, kFill, 100},
                    {2400s, kFreeSpace, 0},
                    {2427s, kFill, 100},
                    {2454s, kFreeSpace, 0},
                    {2484s, kFill, 100}};
  EXPECT_EQ(describe_pages(steps, 0), "");
}

TEST(RandomDisturbances, LoseNoPage) {
  constexpr int kMostShown = 5;
  const auto count = from_environment("ETCDMON_SEQUENCES", 1'500) / 2;
  const auto first = from_environment("ETCDMON_FIRST_SEED", 1);
  int failures = 0;
  for (unsigned seed = first; seed - first < count; ++seed) {
    auto steps = disturbed_steps(seed);
    const auto fails = [seed](const Steps& some) { return !describe_pages(some, seed).empty(); };
    if (!fails(steps)) continue;
    if (++failures <= kMostShown && from_environment("ETCDMON_SHRINK", 1) != 0)
      steps = shrink(std::move(steps), fails);
    ADD_FAILURE() << fmt::format("seed {}: {}\n", seed, to_code(steps))
                  << describe_pages(steps, seed);
  }
}

}  // namespace
}  // namespace etcdmon::week

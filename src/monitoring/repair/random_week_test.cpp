// A week of random faults with `mode: auto`, compared with the same week without the monitor.
#include <algorithm>
#include <cstdlib>

#include <gtest/gtest.h>

#include "repair/testing/simulated_week.hpp"

namespace etcdmon::repair {
namespace {

using test::SimulatedWeek;

// Clients repeat requests during an election.
constexpr std::size_t kLongestElection = 3;  ///< ticks

struct Comparison {
  std::size_t missing_voters = 0;  ///< ticks with fewer voters than without the monitor
  std::size_t outages = 0;         ///< ticks of write outages that only the monitor causes
  std::size_t blocked = 0;         ///< the same, because the leader failed during a defragmentation
  std::size_t gained = 0;          ///< ticks in which only the repaired cluster accepts writes
};

Comparison compare(const std::vector<SimulatedWeek::Tick>& repaired,
                   const std::vector<SimulatedWeek::Tick>& alone) {
  Comparison result;
  std::size_t refused_for = 0;
  for (std::size_t i = 0; i < std::min(repaired.size(), alone.size()); ++i) {
    const auto& [with, without] = std::pair(repaired[i], alone[i]);
    if (with.voters_up < without.voters_up) ++result.missing_voters;
    if (with.accepts_writes && !without.accepts_writes) ++result.gained;
    refused_for = with.accepts_writes ? 0 : refused_for + 1;
    if (refused_for <= kLongestElection || !without.accepts_writes) continue;
    ++(with.has_blocked_leader ? result.blocked : result.outages);
  }
  return result;
}

// `make nightly` simulates more.
unsigned weeks() {
  const auto* const given = std::getenv("ETCDMON_SEEDS");
  return given == nullptr ? 3 : 3 + static_cast<unsigned>(std::atoi(given)) / 10;
}

TEST(RandomWeek, IsNeverWorseWithRepairs) {
  std::size_t steps = 0;
  std::size_t gained = 0;
  std::size_t blocked = 0;
  for (unsigned seed = 0; seed < weeks(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    SimulatedWeek repaired(seed, Mode::kAuto);
    SimulatedWeek alone(seed, Mode::kOff);
    const auto result = compare(repaired.run(), alone.run());
    EXPECT_EQ(result.missing_voters, 0U);
    EXPECT_EQ(result.outages, 0U);
    steps += repaired.steps();
    gained += result.gained;
    blocked += result.blocked;
  }
  EXPECT_GT(steps, 10U * weeks()) << "nothing was repaired, which proves nothing";
  EXPECT_GT(gained, 0U);
  // One defragmentation of this database takes less than a minute.
  EXPECT_LE(blocked, 4U * weeks());
}

}  // namespace
}  // namespace etcdmon::repair

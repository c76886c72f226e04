#include <gtest/gtest.h>

#include "collect/schedule.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

struct CountedHandshakes {
  int of_first_member = 0;
  int in_last_check = 0;
};

// Of twenty health checks, after one in which the members are counted.
CountedHandshakes count_handshakes(int count, void (*disturb_first)(model::MemberFacts&)) {
  HandshakeTurns turns;
  CountedHandshakes counted;
  std::vector<model::MemberFacts> members(static_cast<std::size_t>(count));
  for (int check = 0; check <= 20; ++check) {
    counted.in_last_check = 0;
    disturb_first(members[0]);
    for (int i = 0; i < count; ++i) {
      auto& member = members[static_cast<std::size_t>(i)];
      member.entry.id = MemberId{static_cast<std::uint64_t>(i)};
      Now now{};
      now.steady += 1h + check * 30s + i * 30'000ms / count;
      if (!turns.is_turn_of(member, 30s, now)) continue;
      member.new_connection = {now.steady, now.steady, std::nullopt};
      ++counted.in_last_check;
      if (i == 0 && check > 0) ++counted.of_first_member;
    }
  }
  return counted;
}

TEST(HandshakeTurns, BeginWithHundredsOfMembers) {
  const struct {
    int members;
    int of_each;
    int in_one_check;
  } table[] = {{3, 20, 3}, {199, 20, 199}, {200, 10, 100}, {1'000, 2, 100}, {3'000, 2, 300}};
  for (const auto& [members, of_each, in_one_check] : table) {
    const auto counted = count_handshakes(members, [](model::MemberFacts&) {});
    EXPECT_EQ(counted.of_first_member, of_each) << members;
    EXPECT_EQ(counted.in_last_check, in_one_check) << members;
  }
}

TEST(HandshakeTurns, BeginInTheFirstHealthCheck) {
  HandshakeTurns turns;
  model::MemberFacts member;
  member.connection.since = SteadyTime(1h);
  int handshakes = 0;
  for (member.entry.id.value = 0; member.entry.id.value < 1'000; ++member.entry.id.value)
    handshakes += turns.is_turn_of(member, 30s, {.steady = SteadyTime(1h + 30s)}) ? 1 : 0;
  EXPECT_LT(handshakes, 400);
}

TEST(HandshakeTurns, DoNotDelayAMemberInDoubt) {
  using Facts = model::MemberFacts;
  const struct {
    const char* name;
    void (*disturb)(Facts&);
    int handshakes;
  } table[] = {
      {"valid", [](Facts& m) { m.certificates = {{.not_after = WallTime(1h)}}; }, 2},
      {"expires", [](Facts& m) { m.certificates = {{.not_after = WallTime(4min)}}; }, 20},
      {"expired", [](Facts& m) { m.certificates = {{.not_after = WallTime(-1h)}}; }, 20},
      {"not valid yet",
       [](Facts& m) { m.certificates = {{.not_before = WallTime(1h), .not_after = WallTime(2h)}}; },
       20},
      {"scrape timed out",
       [](Facts& m) { m.scrape.emplace().error = Error{.cause = Cause::kTimeout}; }, 20},
      {"failed", [](Facts& m) { m.new_connection = {SteadyTime(2h), {}, Error()}; }, 20},
      {"overdue", [](Facts& m) { m.new_connection.reset(); }, 20}};
  for (const auto& [name, disturb, handshakes] : table)
    EXPECT_EQ(count_handshakes(1'000, disturb).of_first_member, handshakes) << name;
}

}  // namespace
}  // namespace etcdmon::collect

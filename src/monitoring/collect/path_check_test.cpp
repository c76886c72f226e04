#include "collect/path_check.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(PathCheck, IsMadeOnlyWhileAMemberIsSlow) {
  struct Case {
    const char* name;
    Duration answer;
    std::optional<Duration> since_last;
    std::optional<Duration> round_trip;
    bool is_needed;
  };
  const SteadyTime now{24h};
  for (const auto& c : std::vector<Case>{{"fast", 2ms, {}, {}, false},
                                         {"slow", 400ms, {}, {}, true},
                                         {"just checked", 400ms, 9s, 1ms, false},
                                         {"still slow", 400ms, 10s, 1ms, true},
                                         {"far away", 400ms, 9min, 150ms, false},
                                         {"far away for long", 400ms, 10min, 150ms, true}}) {
    model::MemberFacts facts;
    facts.pulse = {now - c.answer, now, {}};
    facts.path.round_trip = c.round_trip;
    if (c.since_last) facts.path.tried_at = now - *c.since_last;
    EXPECT_EQ(needs_path_check(facts, now), c.is_needed) << c.name;
    facts.pulse = {now, now + 1ms, {}};
    EXPECT_FALSE(needs_path_check(facts, now + 2min));
    EXPECT_FALSE(facts.path.round_trip) << c.name;
  }
}

TEST(LossCounter, CountsOnlyLossesOfALinkThatWorks) {
  const SteadyTime now{24h};
  model::MemberFacts facts;
  LossCounter counter;
  const auto pulse = [&](std::optional<std::uint32_t> lost, Duration after) {
    const auto packets = lost ? std::optional(os::PacketCounts{.lost = *lost}) : std::nullopt;
    counter.add_pulse(packets, now + after, now + after + 1ms, facts);
    return facts.path.losses;
  };
  EXPECT_EQ(pulse(2, 0s), 0U) << "they were lost before";
  EXPECT_EQ(pulse(4, 1s), 1U);
  EXPECT_EQ(pulse(std::nullopt, 2s), 1U);
  EXPECT_EQ(pulse(4, 3s), 1U);
  facts.missed = 3;
  EXPECT_EQ(pulse(9, 8s), 1U) << "an outage";
  facts.missed = 0;
  EXPECT_EQ(pulse(9, 4min), 0U);
}

TEST(LossCounter, CountsALateAnswerOnlyAfterAGapInTheReceivedPackets) {
  const struct {
    const char* name;
    std::uint32_t out_of_order;
    std::uint32_t missed;
    Duration answer_after;
    Duration took;
    std::uint32_t losses;
  } table[] = {{"a lost answer", 1, 0, 5s, 210ms, 1},
               {"a slow member", 0, 0, 5s, 900ms, 0},
               {"a link that reorders packets", 50, 0, 5s, 2ms, 0},
               {"a slow member, long after a gap", 1, 0, 40s, 900ms, 0},
               {"a slow member after an outage", 1, 3, 5s, 900ms, 0}};
  const SteadyTime now{24h};
  for (const auto& row : table) {
    model::MemberFacts facts;
    LossCounter counter;
    const os::PacketCounts packets{.out_of_order = 7 + row.out_of_order};
    counter.add_pulse(os::PacketCounts{.out_of_order = 7}, now - 1s, now - 1s, facts);
    facts.missed = row.missed;
    counter.add_pulse(packets, now, now, facts);
    facts.missed = 0;
    counter.add_pulse(packets, now + row.answer_after, now + row.answer_after + row.took, facts);
    EXPECT_EQ(facts.path.losses, row.losses) << row.name;
  }
}

TEST(OwnLink, IsLossyIfAllMembersAreAlike) {
  const struct {
    const char* name;
    std::vector<std::uint32_t> losses;
    Duration round_trip;
    bool expected;
  } table[] = {{"no losses", {0, 0, 0}, 160ms, false},
               {"to all members", {1, 2, 1}, 1ms, true},
               {"the network of two members", {5, 5, 0}, 1ms, false},
               {"on a long link to all", {1, 0, 0}, 160ms, true},
               {"nothing to compare with", {5}, 160ms, false}};
  for (const auto& row : table) {
    model::Observation seen;
    for (const auto losses : row.losses) {
      auto& member = seen.members.emplace_back();
      member.connection.state = model::ConnectionFacts::State::kUp;
      member.path = {.round_trip = row.round_trip, .losses = losses, .lost_at = seen.at.steady};
    }
    EXPECT_EQ(is_own_link_lossy(seen), row.expected) << row.name;
    seen.at.steady += 4min;
    EXPECT_FALSE(is_own_link_lossy(seen)) << row.name;
  }
}

TEST(PathCheck, IsMadeWhenConnectionsTimeOut) {
  for (const auto cause : {Cause::kTimeout, Cause::kRefused}) {
    model::MemberFacts facts;
    facts.connection.failures = 1;
    facts.connection.last_error = Error{ErrorCode::kUnavailable, "it failed", cause};
    EXPECT_EQ(needs_path_check(facts, SteadyTime{24h}), cause == Cause::kTimeout);
  }
}

TEST(PathCheck, AHandshakeFromBeforeASilenceDoesNotCount) {
  const SteadyTime now{24h};
  for (const std::uint32_t missed : {1U, 2U}) {
    model::MemberFacts facts;
    facts.path = {.round_trip = 1ms, .tried_at = now - 1s, .silent_at = {}};
    facts.missed = missed;
    facts.pulse = {now - 900ms, now, Error{ErrorCode::kDeadlineExceeded, "late", Cause::kTimeout}};
    EXPECT_EQ(needs_path_check(facts, now), missed == 1);
    EXPECT_EQ(facts.path.round_trip.has_value(), missed == 2);
  }
}

}  // namespace
}  // namespace etcdmon::collect

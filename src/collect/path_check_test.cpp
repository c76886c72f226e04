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

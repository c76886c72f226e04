#include "collect/handshake_turns.hpp"

#include <algorithm>

namespace etcdmon::collect {

namespace {

constexpr std::chrono::seconds kCountingPeriod{30};
constexpr std::uint64_t kHandshakesInPeriod = 100;
constexpr std::uint64_t kMostChecksPerTurn = 10;

std::uint64_t checks_per_turn(std::uint64_t requests) {
  return std::clamp<std::uint64_t>(requests / kHandshakesInPeriod, 1, kMostChecksPerTurn);
}

// Only a handshake shows whether a certificate was renewed in time.
bool needs_every_handshake(const model::MemberFacts& member, WallTime now) {
  const auto is_doubtful = [now](const model::CertificateFacts& each) {
    return now < each.not_before || each.not_after <= now + HandshakeTurns::kLongestPause;
  };
  const bool scrape_timed_out =
      member.scrape && member.scrape->error && member.scrape->error->cause == Cause::kTimeout;
  return scrape_timed_out || (member.new_connection && !member.new_connection->ok()) ||
         std::ranges::any_of(member.certificates, is_doubtful);
}

}  // namespace

SteadyTime last_new_connection(const model::MemberFacts& member) {
  return member.new_connection ? member.new_connection->sent : member.connection.since;
}

bool HandshakeTurns::is_turn_of(const model::MemberFacts& member, Duration interval, Now now) {
  if (now.steady - period_began_ >= kCountingPeriod) {
    checks_per_turn_ = checks_per_turn(requests_);
    period_began_ = now.steady;
    requests_ = 0;
  }
  // The first period has no count to go by.
  checks_per_turn_ = std::max(checks_per_turn_, checks_per_turn(++requests_));
  const auto check = static_cast<std::uint64_t>(now.steady.time_since_epoch() / interval);
  return (check + member.entry.id.value) % checks_per_turn_ == 0 ||
         now.steady - last_new_connection(member) >= kLongestPause ||
         needs_every_handshake(member, now.wall);
}

}  // namespace etcdmon::collect

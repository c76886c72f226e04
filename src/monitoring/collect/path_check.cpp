#include "collect/path_check.hpp"

#include <algorithm>
#include <utility>

#include "net/endpoint.hpp"
#include "net/stream.hpp"

namespace etcdmon::collect {

namespace {

using namespace std::chrono_literals;

constexpr auto kSlowAnswer = 100ms;
constexpr auto kBetweenHandshakes = 10s;
// A member that is far away is always slow, and etcd logs each connection without a TLS handshake.
constexpr auto kBetweenHandshakesIfExplained = 10min;
// The kernel repeats a lost SYN after one second.
constexpr auto kHandshakeTimeout = 2500ms;
// A page of metrics needs several round trips.
constexpr int kRoundTripsOfAnswer = 4;
// Longer than a link that loses one packet in a hundred usually goes without a loss.
constexpr auto kLossCounts = 3min;
// TCP waits at least this long before it repeats the last packet of an answer.
constexpr auto kRetransmission = 200ms;
// How long a gap between received packets shows that the link loses answers.
constexpr auto kGapCounts = 30s;
// Of a round trip. Members that are all this far away share the monitor's long link.
constexpr auto kLongLink = 20ms;

}  // namespace

bool needs_path_check(model::MemberFacts& facts, SteadyTime now) {
  auto& path = facts.path;
  // The network may have failed since the last handshake.
  const auto& pulse = facts.pulse;
  if (facts.missed == 1 && pulse && pulse->error && pulse->error->cause == Cause::kTimeout &&
      path.tried_at < pulse->finished) {
    path.round_trip.reset();
    return true;
  }
  Duration slowest{0};
  for (const auto* const request : {&facts.pulse, &facts.scrape}) {
    if (*request) slowest = std::max(slowest, (*request)->rtt());
  }
  // A shorter distance may still be what makes its reads look slow.
  const auto& read = facts.linearizable_read;
  if (read && read->ok() && read->rtt() >= kSlowAnswer && pulse &&
      kRoundTripsOfAnswer * pulse->rtt() >= kSlowAnswer)
    slowest = std::max<Duration>(slowest, kSlowAnswer);
  const auto& connection = facts.connection;
  if (connection.failures > 0 && connection.last_error &&
      connection.last_error->cause == Cause::kTimeout)
    slowest = std::max<Duration>(slowest, kHandshakeTimeout);
  const auto since = now - path.tried_at.value_or(now - kBetweenHandshakesIfExplained);
  if (slowest < kSlowAnswer) {
    if (since > 1min) path.round_trip.reset();
    return false;
  }
  const bool is_explained = path.round_trip && kRoundTripsOfAnswer * *path.round_trip >= slowest;
  return since >= (is_explained ? Duration(kBetweenHandshakesIfExplained) : kBetweenHandshakes);
}

Task<> check_path(net::Resolver& resolver, model::MemberFacts& facts) {
  const auto began = std::chrono::steady_clock::now();
  facts.path.tried_at = began;
  auto endpoint = net::parse_endpoint(facts.endpoint);
  if (!endpoint) co_return;
  endpoint->tls = false;
  net::ConnectOptions options{.endpoint = *std::move(endpoint)};
  const auto stream =
      co_await net::Stream::connect(resolver, std::move(options), began + kHandshakeTimeout);
  // Directly after the handshake, the kernel's estimate is the time of that handshake.
  facts.path.round_trip = stream ? os::round_trip_time((*stream)->native_handle()) : std::nullopt;
  const auto cause = stream ? Cause::kNone : stream.error().cause;
  if (cause == Cause::kTimeout || cause == Cause::kUnreachable) facts.path.silent_at = began;
}

void LossCounter::add_pulse(std::optional<os::PacketCounts> packets, SteadyTime sent,
                            SteadyTime now, model::MemberFacts& facts) {
  auto& path = facts.path;
  if (std::exchange(connects_, facts.connection.connects) != facts.connection.connects)
    packets_.reset();
  if (path.lost_at && now - *path.lost_at > kLossCounts) path.losses = 0;
  if (!packets) return;
  // A retransmission may turn out to be a duplicate.
  if (packets_) packets->lost = std::max(packets->lost, packets_->lost);
  const auto before = std::exchange(packets_, packets);
  // What is lost during an outage says nothing about a link that works again.
  if (!before || facts.missed > 0) return;
  // Only the sender counts lost packets. The receiver sees gaps, but so it does on a link that
  // reorders packets without delaying any answer.
  if (packets->out_of_order > before->out_of_order) gap_at_ = now;
  const bool lost_answer = now - sent >= kRetransmission && gap_at_ >= now - kGapCounts;
  if (packets->lost > before->lost || lost_answer) {
    ++path.losses;
    path.lost_at = now;
  }
}

bool is_own_link_lossy(const model::Observation& seen) {
  int members = 0;
  int lossy = 0;
  int far = 0;
  for (const auto& member : seen.members) {
    if (member.connection.state != model::ConnectionFacts::State::kUp) continue;
    ++members;
    lossy += member.path.losses > 0 && member.path.lost_at >= seen.at.steady - kLossCounts ? 1 : 0;
    far += member.path.round_trip >= kLongLink ? 1 : 0;
  }
  return members > 1 && lossy > 0 && (lossy == members || far == members);
}

}  // namespace etcdmon::collect

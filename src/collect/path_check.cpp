#include "collect/path_check.hpp"

#include <utility>

#include "net/endpoint.hpp"
#include "net/stream.hpp"
#include "os/socket.hpp"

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

}  // namespace etcdmon::collect

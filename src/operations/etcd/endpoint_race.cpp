#include "etcd/endpoint_race.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "async/event.hpp"

namespace etcdmon::etcd {

namespace {

// Shared with the attempts, which may outlive the race.
struct RaceState {
  EndpointRace race;
  async::Event changed{};

  void on_end(std::size_t endpoint, const Result<void>& connected) {
    if (connected)
      race.winner = std::min(endpoint, race.winner.value_or(endpoint));
    else
      race.errors[endpoint] = connected.error();
    changed.set();
  }
  bool is_decided() const {
    return race.winner ||
           std::ranges::all_of(race.errors, [](const auto& error) { return error.has_value(); });
  }
};

}  // namespace

Task<EndpointRace> race_endpoints(std::vector<Dial> dials, Duration head_start, Deadline deadline) {
  const auto state = std::make_shared<RaceState>();
  state->race.errors.resize(dials.size());
  std::size_t begun = 0;
  SteadyTime next_begins = SteadyTime::min();
  while (!state->is_decided()) {
    const auto now = std::chrono::steady_clock::now();
    if (now >= deadline) break;
    const auto waiting = static_cast<Duration::rep>(dials.size() - begun);
    if (waiting > 0 && (now >= next_begins || state->race.errors[begun - 1])) {
      // Each endpoint gets its turn before the deadline.
      next_begins = now + std::min<Duration>(head_start, (deadline - now) / waiting);
      const auto endpoint = begun++;
      dials[endpoint](
          [state, endpoint](const Result<void>& connected) { state->on_end(endpoint, connected); });
      continue;
    }
    state->changed.reset();
    const auto until = waiting > 0 ? next_begins : deadline;
    co_await state->changed.wait_until(until);
  }
  co_return state->race;
}

}  // namespace etcdmon::etcd

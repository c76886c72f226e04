#include "api/metrics/loop_delay.hpp"

#include <random>

namespace etcdmon::api {

namespace {

// Each sample wakes the process, which is most of what an idle monitor costs. The gaps are random,
// so that the samples do not fall into step with the pulses.
constexpr std::chrono::milliseconds kLongestGap{1'000};

}  // namespace

Task<Duration> next_loop_delay(std::chrono::milliseconds after) {
  const auto due = std::chrono::steady_clock::now() + after;
  co_await async::sleep_for(after);
  co_return std::chrono::steady_clock::now() - due;
}

Task<> measure_loop_delay(metrics::Registry& registry) {
  auto& delays = registry.histogram(
      "etcdmon_loop_delay_seconds",
      "How long ready tasks wait for the event loop while it is busy with other tasks.",
      {0.001, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 5});
  std::minstd_rand random(std::random_device{}());
  std::uniform_int_distribution<std::chrono::milliseconds::rep> gaps(1, kLongestGap.count());
  while (true) {
    const std::chrono::milliseconds gap(gaps(random));
    const auto delay = co_await next_loop_delay(gap);
    delays.observe(std::chrono::duration<double>(delay).count());
  }
}

}  // namespace etcdmon::api

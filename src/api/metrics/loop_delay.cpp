#include "api/metrics/loop_delay.hpp"

namespace etcdmon::api {

namespace {

constexpr std::chrono::milliseconds kMeasureEvery{50};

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
  while (true) {
    const auto delay = co_await next_loop_delay(kMeasureEvery);
    delays.observe(std::chrono::duration<double>(delay).count());
  }
}

}  // namespace etcdmon::api

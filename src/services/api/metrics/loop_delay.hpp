// api/metrics/loop_delay.hpp: how long the event loop is busy in one piece.
#pragma once

#include <chrono>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/metrics.hpp"

namespace etcdmon::api {

/// How late the loop runs a task that is due `after` this time: it was busy with others.
Task<Duration> next_loop_delay(std::chrono::milliseconds after);

/// Samples it about twice a second, until it is cancelled.
Task<> measure_loop_delay(metrics::Registry& registry);

}  // namespace etcdmon::api

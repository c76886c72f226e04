// async/call_within.hpp: a time limit for a call that may hang, in code that has no loop.
#pragma once

#include <chrono>
#include <concepts>
#include <future>
#include <optional>
#include <thread>
#include <type_traits>
#include <utility>

namespace etcdmon::async {

/// Blocks for at most `limit`. nullopt: `job` has not returned, for example because a network share
/// does not answer. It continues on its own thread, so it must own all that it uses.
template <std::invocable Job>
std::optional<std::invoke_result_t<Job>> call_within(std::chrono::milliseconds limit, Job job) {
  std::packaged_task<std::invoke_result_t<Job>()> task(std::move(job));
  auto result = task.get_future();
  std::thread(std::move(task)).detach();
  if (result.wait_for(limit) != std::future_status::ready) return std::nullopt;
  return result.get();
}

}  // namespace etcdmon::async

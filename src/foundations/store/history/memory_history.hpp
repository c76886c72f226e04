// store/history/memory_history.hpp: keeps history in a limited amount of memory.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>

#include "store/history/history.hpp"

namespace etcdmon::store {

/// The history of a monitor without a state directory. The sizes add up to 32 MB.
struct MemoryHistoryLimits {
  std::chrono::hours age{24};  ///< of metrics
  std::size_t metrics_bytes = 24'000'000;
  std::size_t events_bytes = 3'000'000;
  std::size_t waiting_bytes = 5'000'000;  ///< of the rows in the queue of HistoryStore
};

/// Keeps raw values for HistoryRetention::raw, without summaries, and events for
/// HistoryRetention::events. At a size limit, the oldest are deleted, for all members at once.
/// Writing does not fail, and does not replace rows that were written before.
std::unique_ptr<HistoryBackend> make_memory_history(const MemoryHistoryLimits& limits);

}  // namespace etcdmon::store

// prefixes/writes/memory_budget.hpp: limits the memory of the histories of writes of all clusters
// together. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "prefixes/writes/period.hpp"
#include "prefixes/writes/write_source.hpp"

namespace etcdmon::prefixes {

/// The share of each cluster. With many clusters, a minute keeps fewer rows, and a monitor without
/// a state directory fewer hours.
class MemoryBudget {
 public:
  /// Without a file, state.db is in memory too.
  explicit MemoryBudget(bool has_state_file = true) : has_state_file_(has_state_file) {}

  void set_clusters(std::size_t count) { clusters_ = std::max<std::size_t>(count, 1); }

  /// For the groups of a complete minute.
  std::size_t minute_bytes() const {
    return std::max(kGroupBytes / (kMinutesInMemory * clusters_), kLeastMinuteBytes);
  }
  /// The age of the oldest records in state.db. 0: none are saved.
  std::chrono::hours saved_for() const {
    if (has_state_file_) return kWriteHoursKept;
    const auto fitting = std::chrono::hours(kRecordBytes / (clusters_ * kMaxWriteRecord));
    // Neither the current hour nor the one that has just expired counts for the age.
    const auto age = std::min(fitting - std::chrono::hours(2), std::chrono::hours(24));
    // The last two hours are in memory anyway.
    return age < std::chrono::hours(2) ? std::chrono::hours(0) : age;
  }

 private:
  static constexpr std::size_t kGroupBytes = 8'000'000;
  static constexpr std::size_t kRecordBytes = 8'000'000;
  static constexpr std::size_t kMinutesInMemory = 120;
  /// Enough for the largest groups and their writers.
  static constexpr std::size_t kLeastMinuteBytes = 320;

  bool has_state_file_;
  std::size_t clusters_ = 1;
};

}  // namespace etcdmon::prefixes

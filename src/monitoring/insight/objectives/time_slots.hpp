// insight/objectives/time_slots.hpp: counts seconds and reads by minute, hour or day.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "base/clock.hpp"

namespace etcdmon::insight {

/// Seconds without either are unknown: the monitor did not run, or could not judge the cluster.
struct LevelCounts {
  std::int64_t good = 0;             ///< seconds with quorum, which reads have proven
  std::int64_t bad = 0;              ///< seconds without quorum
  std::int64_t reads = 0;            ///< successful linearizable reads of the monitor
  std::int64_t slow = 0;             ///< … that took longer than the objective allows
  std::int64_t unreported_bad = 0;   ///< part of `bad` that no alert reported
  std::int64_t unreported_slow = 0;  ///< part of `slow` that no alert reported
  std::int64_t read_only = 0;        ///< part of `good` in which an alarm made etcd refuse writes

  std::int64_t without_writes() const { return bad + read_only; }
  /// Of the seconds that are known; nullopt: none is.
  std::optional<double> quorum_percent() const;
  std::optional<double> writes_percent() const;
  /// Of the reads; nullopt: there were none.
  std::optional<double> fast_percent() const;

  LevelCounts& operator+=(const LevelCounts& more);
  bool operator==(const LevelCounts&) const = default;
};

class TimeSlots {
 public:
  /// Keeps the `most` slots of this width that are the nearest to the last change.
  TimeSlots(std::chrono::seconds width, std::size_t most) : width_(width), most_(most) {}

  void add(WallTime at, const LevelCounts& counts);
  /// Of all slots that overlap [from, to).
  LevelCounts sum(WallTime from, WallTime to) const;
  /// By the start of the slot.
  std::map<WallTime, LevelCounts> between(WallTime from, WallTime to) const;

  std::chrono::seconds width() const { return width_; }
  /// The time that the slots cover at most.
  std::chrono::seconds reach() const { return width_ * static_cast<std::int64_t>(most_); }

  /// By the number of widths since 1970.
  using Slots = std::map<std::int64_t, LevelCounts>;
  const Slots& slots() const { return slots_; }
  void restore(Slots saved) { slots_ = std::move(saved); }

 private:
  std::int64_t index_of(WallTime at) const;

  std::chrono::seconds width_;
  std::size_t most_;
  Slots slots_;
};

}  // namespace etcdmon::insight

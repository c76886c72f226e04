// collect/pace.hpp: how much less often an overloaded monitor sends its requests.
#pragma once

#include <cstddef>
#include <optional>

#include "base/clock.hpp"
#include "collect/monitoring_options.hpp"

namespace etcdmon::collect {

/// The factors by which the configured intervals are multiplied.
struct Slowdown {
  int pulse = 1;
  int others = 1;  ///< scrapes, probes and health checks

  bool operator==(const Slowdown&) const = default;
};

/// One pace for all clusters of the process. While jobs keep starting late, it goes down a ladder
/// of slowdowns, which thins out the scrapes and probes before the pulse. After a calm time it
/// tries the next faster step, and it waits longer after each try that fails. Pure.
class Pace {
 public:
  /// The loop has woken up for `jobs` jobs, of which the oldest was due `lag` ago. True: a period
  /// has ended, so the results below may have changed.
  bool on_wake_up(std::size_t jobs, Duration lag, SteadyTime now);

  /// For the requests.
  Slowdown requests() const;
  /// For windows and the age of facts. After a speed-up, it keeps the slower step until the facts
  /// from that step have been replaced.
  Slowdown windows() const;
  /// The intervals by windows(). A round of pulses may also take the slack longer.
  MonitoringOptions achieved(MonitoringOptions configured) const;
  /// Added to timeouts: how long requests have lately waited inside the monitor. 0 at full pace.
  Duration slack() const { return slack_; }
  /// Also while it is not yet known whether the monitor can keep the full pace again.
  bool is_overloaded() const { return is_overloaded_; }

 private:
  struct Period {
    std::optional<SteadyTime> began{};
    std::size_t wake_ups = 0;
    std::size_t late_wake_ups = 0;
    std::size_t jobs = 0;
    std::size_t late_jobs = 0;
    Duration longest_lag{0};
  };

  struct FailedTries {
    std::size_t step = 0;  ///< of the last one
    std::size_t count = 0;
  };

  void choose_step(bool was_late, SteadyTime now);

  Period period_{};
  std::size_t step_ = 0;
  std::size_t step_of_windows_ = 0;
  SteadyTime changed_at_{};
  std::optional<SteadyTime> sped_up_at_{};  ///< nullopt: it has slowed down since then
  FailedTries failed_{};
  Duration slack_{0};
  bool is_overloaded_ = false;
};

}  // namespace etcdmon::collect

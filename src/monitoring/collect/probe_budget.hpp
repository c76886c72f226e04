// collect/probe_budget.hpp: how many additional latency probes the monitor may send.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/clock.hpp"

namespace etcdmon::collect {

/// Shares one rate of additional reads equally among the members of all clusters. Pure.
class ProbeBudget {
 public:
  /// A cluster that had `before` members now has `after`.
  void resize(std::size_t before, std::size_t after) { members_ = members_ - before + after; }

  /// Per second and member. 0 if there are so many members that the share would not be enough for
  /// any percentile.
  double rate() const;

 private:
  std::size_t members_ = 0;
};

/// Limits additional writes to a share of the clients' writes. The monitor's own writes create no
/// revision, so they do not count. Pure.
class WriteAllowance {
 public:
  /// The revision in the answer to a linearizable read. A stall has no answers, so the allowance
  /// lasts through it.
  void on_read(std::int64_t revision, SteadyTime at);

  /// Whether the clients write enough for any additional write.
  bool is_open() const { return allowed_rate_ > 0; }

  /// Called `turns_per_second` times a second: whether a write may be sent this time.
  bool take_turn(double turns_per_second);

 private:
  std::optional<SteadyTime> period_start_;
  std::int64_t first_revision_ = 0;  ///< of the period
  double last_rate_ = 0;             ///< of revisions, in the last period
  double allowed_rate_ = 0;
  double credit_ = 0;
};

}  // namespace etcdmon::collect

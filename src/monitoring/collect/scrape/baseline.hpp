// collect/scrape/baseline.hpp: what is usual for a member, and what has risen far above that.
#pragma once

#include <array>
#include <memory>
#include <optional>

#include "base/clock.hpp"
#include "model/trends.hpp"

namespace etcdmon::collect {

/// In the order of model::Indicator.
using IndicatorValues = std::array<std::optional<double>, model::kIndicators.size()>;

/// One moving average for each indicator. An average stands still while its value is far above it,
/// so that an incident does not become the baseline that it is compared with.
///
/// Threads: one owner.
class Baseline {
 public:
  Baseline();

  void add(SteadyTime at, const IndicatorValues& values);
  /// Call it before the first values of a new process.
  void on_restart();
  /// nullptr: no values yet.
  const std::shared_ptr<const model::MemberTrends>& trends() const { return trends_; }

 private:
  std::array<float, model::kIndicators.size()> usual_{};  ///< NaN: no value yet
  std::optional<float> first_memory_;                     ///< of the current process
  SteadyTime first_at_;
  SteadyTime last_at_;
  std::shared_ptr<const model::MemberTrends> trends_;
};

}  // namespace etcdmon::collect

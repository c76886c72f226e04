// bench/load/pacer.hpp: when operations of an open loop are due.
#pragma once

#include <cstdint>

#include "base/clock.hpp"
#include "bench/spec.hpp"
#include "bench/workload/random.hpp"

namespace etcdmon::bench {

struct PacerOptions {
  double rate = 0;        ///< operations a second; above 0
  double ramp_to = 0;     ///< rate at the end of the ramp; 0: no ramp
  Duration ramp{0};       ///< length of the ramp
  Duration ramp_from{0};  ///< start of the ramp
  Load::Arrivals arrivals = Load::Arrivals::kEven;
  std::uint64_t seed = 1;
  double phase = 0;  ///< offset in intervals, 0 to 1, so that several pacers alternate
};

/// The schedule is independent of the responses: an operation that cannot be sent in time keeps its
/// due time. Late operations are not stored; they are those due between next() and now.
class Pacer {
 public:
  Pacer(const PacerOptions& options, SteadyTime start);

  /// When the next operation is due.
  SteadyTime next() const { return next_; }
  /// To be called when that operation was sent or dropped.
  void advance();
  /// The approximate number of operations that are due and not sent.
  double backlog(SteadyTime now) const;
  double rate_at(SteadyTime when) const;

 private:
  PacerOptions options_;
  SteadyTime start_;
  double at_ = 0;  // next_ in seconds since start_; as a double it accumulates no rounding error
  SteadyTime next_;
  Random random_;
};

}  // namespace etcdmon::bench

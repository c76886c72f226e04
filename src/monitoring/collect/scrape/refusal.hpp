// collect/scrape/refusal.hpp: whether etcd refuses a kind of probe.
#pragma once

#include <optional>

#include "base/clock.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// A refused request is sent once an hour, and logged once.
class Refusal {
 public:
  static constexpr Duration kRetryAfter = std::chrono::hours(1);

  enum class Change { kNone, kBegins, kEnds };
  Change note(const model::ProbeOutcome& outcome);
  bool allows(SteadyTime now) const { return !retry_at_ || now >= *retry_at_; }

 private:
  int in_a_row_ = 0;
  std::optional<SteadyTime> retry_at_;
};

}  // namespace etcdmon::collect

// alert/cause/cause_events.hpp: records diagnoses as events, so that `explain` names the same
// cause later.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "alert/cause/diagnosis.hpp"
#include "model/event.hpp"

namespace etcdmon::alert {

/// Threads: one owner.
class CauseEvents {
 public:
  /// A cause must hold for this long. It is recorded again after it was absent for kForgotten.
  static constexpr std::chrono::seconds kHolds{10};
  static constexpr std::chrono::minutes kForgotten{5};

  /// Call it with each view. Possible causes have no event, and neither have elections or a
  /// defragmentation, which have their own.
  std::optional<model::Event> note(const std::string& cluster, const model::Diagnosis& cause,
                                   Now now);

 private:
  std::string found_;  ///< the text of the last diagnosis
  Now found_since_;
  std::string recorded_;
  SteadyTime recorded_found_at_;
};

}  // namespace etcdmon::alert

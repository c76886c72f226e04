// alert/problem/problem_change.hpp: the part of the ProblemBook that incidents read: the start, the
// end and the cause of the problem of each alert that fires. Pure but for its state.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "alert/engine/engine_state.hpp"
#include "alert/problem/problem.hpp"
#include "model/alert.hpp"

namespace etcdmon::alert {

/// A change in the problem of one alert.
struct ProblemChange {
  enum class Kind : std::uint8_t {
    kFires,      ///< its alert has begun to fire, or has another severity or text
    kContinues,  ///< its alert had no event, and usually has only a new value
    kResolves,
    kIsReplaced,  ///< it has ended, and the next ProblemChange is another fault that has the same
                  ///< alert
  };

  Kind kind = Kind::kFires;
  /// For its labels and texts. It is valid until the engine or its events change.
  const model::Alert* alert = nullptr;
  /// It has `until` as soon as its rule no longer finds it. It keeps its first cause.
  Problem problem{};
  bool has_later_cause = false;  ///< another fault keeps its alert firing, without a pause
  /// When writes last began to fail; nullopt: this problem does not stop them.
  std::optional<WallTime> outage_since{};
};

class FiringProblems {
 public:
  /// See ProblemBook::follow().
  std::vector<ProblemChange> follow(std::span<const model::AlertEvent> events,
                                    const EngineState& alerts, Now now);
  /// See ProblemBook::resume().
  std::vector<ProblemChange> resume(const EngineState& alerts, Now now);

 private:
  struct Firing {
    Problem problem;
    std::optional<WallTime> fired_at;
  };

  void note_firing(ProblemChange::Kind kind, const model::Alert& alert, Now now,
                   std::vector<ProblemChange>& changes);
  ProblemChange end(ProblemChange::Kind kind, const model::Alert& alert, WallTime until);

  /// By alert id. Users' alerts have no causes, and thousands may fire, so they are not kept.
  std::map<std::string, Firing> firing_;
};

}  // namespace etcdmon::alert

// replay/replay.hpp: plays a recording through the judge, the rules and the headline.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/circumstances.hpp"
#include "alert/engine.hpp"
#include "app/recording.hpp"
#include "collect/judge/judge.hpp"

namespace etcdmon::replay {

/// Takes the place of app::ClusterMonitor, with recorded steps instead of a collector.
class ReplayedMonitor {
 public:
  explicit ReplayedMonitor(const alert::Thresholds& thresholds = {}) : thresholds_(thresholds) {}

  /// "starts" or "reloads" if the monitor did so before this step; otherwise empty.
  std::string_view step(const app::RecordedStep& step);
  const model::ClusterView& view() const { return view_; }
  /// Of the last step.
  const std::vector<model::AlertEvent>& events() const { return events_; }
  /// After the first step.
  alert::Engine& engine() { return *engine_; }

 private:
  std::string_view start(const app::RecordedStep& step);

  alert::Thresholds thresholds_;
  int process_ = 0;
  SteadyTime started_;
  collect::JudgeStatePtr judged_;
  std::optional<alert::Engine> engine_;
  alert::Circumstances circumstances_;
  model::ClusterView view_;
  std::vector<model::AlertEvent> events_;
};

/// Calls `on_step` for each step. `note`: of the story; if it is not empty, the step is not new.
///
/// Errors: throws std::runtime_error for an invalid line.
void play(std::string_view recording,
          const std::function<void(const app::RecordedStep& step, std::string_view note)>& on_step);

/// With the default rules. Errors: as play().
std::string timeline_of(std::string_view recording);

}  // namespace etcdmon::replay

// replay/replay.hpp: plays a recording through the evaluation.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "app/evaluator.hpp"
#include "app/recording.hpp"

namespace etcdmon::replay {

/// Feeds recorded inputs to the evaluation, and restarts or reloads where the monitor did.
class ReplayedMonitor {
 public:
  /// A `notifier` gets the alerts and the incidents.
  explicit ReplayedMonitor(const alert::Thresholds& thresholds = {},
                           notify::AlertNotifier* notifier = nullptr)
      : evaluator_{
            .state = evaluation::State({}, {}), .thresholds = thresholds, .notifier = notifier} {}

  /// "starts" or "reloads" if the monitor did so before this step; otherwise empty.
  std::string_view step(const app::RecordedStep& step);
  /// Of the last step.
  const evaluation::Output& output() const { return output_; }
  const model::ClusterView& view() const { return *output_.view; }
  evaluation::State& state() { return evaluator_.state; }

 private:
  std::string_view start(const app::RecordedStep& step);

  app::Evaluator evaluator_;
  int process_ = 0;
  evaluation::Output output_;
};

/// Calls `on_step` for each step. `note`: of the story; if it is not empty, the step is not new.
///
/// Errors: throws std::runtime_error for an invalid line.
void play(std::string_view recording,
          const std::function<void(const app::RecordedStep& step, std::string_view note)>& on_step);

/// With the default rules. Errors: as play().
std::string timeline_of(std::string_view recording);

}  // namespace etcdmon::replay

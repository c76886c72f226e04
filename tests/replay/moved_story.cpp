#include "replay/moved_story.hpp"

#include <algorithm>
#include <type_traits>

#include "app/recorded_fields.hpp"
#include "model/counters.hpp"
#include "replay/replay.hpp"
#include "replay/stories.hpp"

namespace etcdmon::replay {

namespace {

using namespace std::chrono_literals;

constexpr Now kSeam{SteadyTime(100h), WallTime(1'800'000'000s)};
constexpr auto kBetweenInputs = 2s;

/// Adds the same amounts to all times of a step.
struct TimeShift {
  Duration steady;
  Duration wall;

  // The default value stands for "never".
  void apply(SteadyTime& at) const {
    if (at != SteadyTime{}) at += steady;
  }
  void apply(WallTime& at) const {
    if (at != WallTime{}) at += wall;
  }
  template <class T>
  void apply(std::optional<T>& value) const {
    if (value) apply(*value);
  }
  template <class T>
  void apply(std::vector<T>& list) const {
    for (auto& each : list) apply(each);
  }
  template <class T>
  void apply(SharedList<T>& list) const {
    std::vector<T> changed = list;
    apply(changed);
    list = std::move(changed);
  }
  template <class T>
  void apply(std::shared_ptr<const T>& value) const {
    if (!value) return;
    T changed = *value;
    apply(changed);
    value = std::make_shared<const T>(std::move(changed));
  }
  template <class T>
  void apply(T& value) const {
    const auto visit = [this](const char*, auto& field) { this->apply(field); };
    if constexpr (requires { app::StepFormat::fields(value, visit); })
      app::StepFormat::fields(value, visit);
    if constexpr (std::is_same_v<T, model::MetricsFacts>) {
      if (value.process_start_time)
        *value.process_start_time += std::chrono::duration<double>(wall).count();
    }
  }
};

MovedStory move_story(const std::string& story, Duration rest, bool ends_at_seam) {
  std::vector<app::RecordedStep> steps;
  std::optional<Now> fault_ends;
  play(recording_of(story), [&](const app::RecordedStep& step, std::string_view note) {
    if (note.starts_with("fault ends")) fault_ends = steps.back().input.seen.at;
    if (note.empty() && (!fault_ends || step.input.seen.at.steady - fault_ends->steady < rest))
      steps.push_back(step);
  });
  const auto anchor = (ends_at_seam ? steps.back() : steps.front()).input.seen.at;
  const TimeShift shift{kSeam.steady - anchor.steady, kSeam.wall - anchor.wall};
  MovedStory moved;
  for (auto& step : steps) {
    shift.apply(step);
    const auto at = step.input.seen.at;
    if (!moved.inputs.empty() && at.steady - moved.inputs.back().seen.at.steady < kBetweenInputs)
      continue;
    moved.inputs.push_back(std::move(step.input));
    if (at.wall < fault_ends.value().wall + shift.wall) moved.fault_ends = at.wall;
  }
  return moved;
}

}  // namespace

MovedStory story_before_seam(const std::string& story, Duration rest) {
  return move_story(story, rest, true);
}

MovedStory story_after_seam(const std::string& story, Duration rest) {
  return move_story(story, rest, false);
}

}  // namespace etcdmon::replay

#include "replay/replay.hpp"

#include <algorithm>
#include <utility>

#include "replay/reader.hpp"
#include "replay/timeline.hpp"

namespace etcdmon::replay {

std::string_view ReplayedMonitor::step(const app::RecordedStep& step) {
  const auto change =
      !output_.view || step.started != state().started ? start(step) : std::string_view();
  output_ = evaluator_.step(step.input);
  return change;
}

std::string_view ReplayedMonitor::start(const app::RecordedStep& step) {
  const Now now{step.started, step.input.seen.at.wall - (step.input.seen.at.steady - step.started)};
  const bool is_reload = output_.view && step.process == process_;
  process_ = step.process;
  auto before = std::exchange(
      state(),
      evaluation::State(step.input.seen.cluster, alert::default_rules(evaluator_.thresholds)));
  state().started = step.started;
  if (is_reload) {
    state().continue_from(std::move(before), true, now);
    return "reloads";
  }
  // What the monitor reads from state.db.
  if (before.incidents && !before.engine.state().empty()) {
    alert::RestoredAlerts restored{.alerts = before.engine.state()};
    restored.continue_incidents(before.incidents->open_incidents(), now);
    state().restore_alerts(std::move(restored), now);
  }
  if (const auto& causes = before.causes.current()) state().causes.restore(*causes, now);
  if (!step.known.members.empty()) collect::restore_known_cluster(*state().judged, step.known);
  collect::restore_leader_changes(*state().judged, before.published->assessment.leader.history,
                                  now);
  return "starts";
}

void play(
    std::string_view recording,
    const std::function<void(const app::RecordedStep& step, std::string_view note)>& on_step) {
  app::RecordedStep step;
  while (!recording.empty()) {
    const auto line = recording.substr(0, recording.find('\n'));
    recording.remove_prefix(std::min(line.size() + 1, recording.size()));
    if (line.empty())
      on_step(step, {});
    else if (line.front() == '#')
      on_step(step, line.substr(2));
    else
      apply_line(line, step);
  }
}

std::string timeline_of(std::string_view recording) {
  Timeline timeline;
  ReplayedMonitor monitor;
  play(recording, [&](const app::RecordedStep& step, std::string_view note) {
    if (!note.empty()) return timeline.add_line(step.input.seen.at.wall, "STORY", note);
    if (const auto change = monitor.step(step); !change.empty())
      timeline.add_line(step.input.seen.at.wall, "monitor", change);
    timeline.add(monitor.output());
  });
  return timeline.text();
}

}  // namespace etcdmon::replay

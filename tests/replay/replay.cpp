#include "replay/replay.hpp"

#include <algorithm>
#include <utility>

#include "alert/cause/diagnosis.hpp"
#include "app/cluster_step.hpp"
#include "model/service.hpp"
#include "replay/reader.hpp"
#include "replay/timeline.hpp"

namespace etcdmon::replay {

std::string_view ReplayedMonitor::step(const app::RecordedStep& step) {
  const auto change = !engine_ || step.started != started_ ? start(step) : std::string_view();
  view_.observation = step.seen;
  view_.members = step.views;
  view_.maintenance = step.maintenance;
  auto judgement = collect::judge(std::move(judged_), view_.observation, step.monitoring);
  judged_ = std::move(judgement.state);
  view_.assessment = std::move(judgement.assessment);
  model::copy_states(view_.assessment, view_.members);
  view_.circumstances = std::make_shared<const alert::Circumstances>(circumstances_);
  const auto cause = alert::diagnose(alert::symptoms_of(view_));
  circumstances_.had_slow_disk = alert::is_slow_disk(cause);
  alert::RuleInput input{view_.observation, view_.assessment, view_.members, thresholds_};
  input.circumstances = view_.circumstances.get();
  events_.clear();
  if (app::is_ready_for_rules(view_, started_)) events_ = engine_->step(step.seen.at, input);
  view_.alerts = engine_->active();
  view_.next = engine_->next_step(view_, input, cause);
  return change;
}

std::string_view ReplayedMonitor::start(const app::RecordedStep& step) {
  const auto now = step.seen.at;
  const bool is_reload = engine_ && step.process == process_;
  process_ = step.process;
  started_ = step.started;
  view_.cluster = step.seen.cluster;
  auto alerts = engine_ ? engine_->state() : alert::EngineState();
  if (!is_reload) {
    judged_ = app::judge_state_of(alerts, now);
    if (!step.known.members.empty()) collect::restore_known_cluster(*judged_, step.known);
    collect::restore_leader_changes(*judged_, view_.assessment.leader.history, now);
  }
  engine_.emplace(view_.cluster, alert::default_rules(thresholds_));
  if (is_reload || !alerts.empty())
    engine_->restore(std::move(alerts), started_ + app::kRestorePatience);
  return is_reload ? "reloads" : "starts";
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
    if (!note.empty()) return timeline.add_line(step.seen.at.wall, "STORY", note);
    if (const auto change = monitor.step(step); !change.empty())
      timeline.add_line(step.seen.at.wall, "monitor", change);
    timeline.add(monitor.view());
  });
  return timeline.text();
}

}  // namespace etcdmon::replay

#include "replay/replay.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "alert/engine.hpp"
#include "app/cluster_step.hpp"
#include "model/service.hpp"
#include "replay/reader.hpp"
#include "replay/timeline.hpp"

namespace etcdmon::replay {

namespace {

// Takes the place of app::ClusterMonitor, with recorded steps instead of a collector.
class ReplayedMonitor {
 public:
  explicit ReplayedMonitor(Timeline& timeline) : timeline_(timeline) {}

  void step(const app::RecordedStep& step) {
    if (!engine_ || step.started != started_) start(step);
    view_.observation = step.seen;
    view_.members = step.views;
    view_.maintenance = step.maintenance;
    auto judgement = collect::judge(std::move(judged_), view_.observation, step.monitoring);
    judged_ = std::move(judgement.state);
    view_.assessment = std::move(judgement.assessment);
    model::copy_states(view_.assessment, view_.members);
    if (app::is_ready_for_rules(view_, started_))
      engine_->step(step.seen.at,
                    {view_.observation, view_.assessment, view_.members, thresholds_});
    view_.alerts = engine_->active();
    timeline_.add(view_);
  }

 private:
  void start(const app::RecordedStep& step) {
    const auto now = step.seen.at;
    const bool is_reload = engine_ && step.process == process_;
    timeline_.add_line(now.wall, "monitor", is_reload ? "reloads" : "starts");
    process_ = step.process;
    started_ = step.started;
    view_.cluster = step.seen.cluster;
    auto alerts = engine_ ? engine_->state() : alert::EngineState();
    if (!is_reload) {
      judged_ = app::judge_state_of(alerts, now);
      if (!step.known.members.empty()) collect::restore_known_cluster(*judged_, step.known);
      collect::restore_leader_changes(*judged_, view_.assessment.leader.history, now);
    }
    engine_.emplace(view_.cluster);
    if (is_reload || !alerts.empty())
      engine_->restore(std::move(alerts), started_ + app::kRestorePatience);
  }

  Timeline& timeline_;
  alert::Thresholds thresholds_;
  int process_ = 0;
  SteadyTime started_;
  collect::JudgeStatePtr judged_;
  std::optional<alert::Engine> engine_;
  model::ClusterView view_;
};

}  // namespace

std::string timeline_of(std::string_view recording) {
  Timeline timeline;
  ReplayedMonitor monitor(timeline);
  app::RecordedStep step;
  while (!recording.empty()) {
    const auto line = recording.substr(0, recording.find('\n'));
    recording.remove_prefix(std::min(line.size() + 1, recording.size()));
    if (line.empty())
      monitor.step(step);
    else if (line.front() == '#')
      timeline.add_line(step.seen.at.wall, "STORY", line.substr(2));
    else
      apply_line(line, step);
  }
  return timeline.text();
}

}  // namespace etcdmon::replay

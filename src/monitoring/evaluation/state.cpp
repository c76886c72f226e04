#include "evaluation/state.hpp"

#include <memory>
#include <utility>

namespace etcdmon::evaluation {

State::State(const std::string& cluster, const std::vector<alert::ActiveRule>& rules,
             alert::EtcdAccess etcd_access,
             const SharedValue<std::map<std::string, std::string>>& cluster_labels)
    : engine(cluster, rules, *cluster_labels),
      access(std::move(etcd_access)),
      labels(cluster_labels),
      limits(alert::metric_limits(rules)) {
  auto empty = std::make_shared<model::ClusterView>();
  empty->cluster = cluster;
  empty->observation.cluster = cluster;
  published = std::move(empty);
}

void State::set_rules(const std::vector<alert::ActiveRule>& rules) {
  engine.set_rules(rules);
  limits = alert::metric_limits(rules);
  // It refers to the selectors of the old rules.
  series = {};
}

void State::restore_alerts(alert::RestoredAlerts restored, Now now) {
  std::vector<model::Alert> firing;
  for (const auto& [id, record] : restored.alerts) {
    if (record.alert.state == model::AlertState::kFiring) firing.push_back(record.alert);
  }
  judged = collect::make_judge_state(firing, now);
  for (const auto& [id, record] : restored.alerts)
    collect::restore_reported(*judged, record.alert, now);
  engine.restore(std::move(restored.alerts), now.steady + kRestorePatience);
  incidents = std::move(restored.incidents);
  problems = std::move(restored.problems);
}

void State::restore_problems(alert::SavedProblems saved, std::optional<WallTime> watched_until,
                             Now now) {
  // Its alert was dropped, because the cluster was not configured for some time.
  std::erase_if(saved.open, [this](const alert::Problem& record) {
    return !record.until && !engine.state().contains(record.alert_id);
  });
  problems.restore(std::move(saved), watched_until, now);
}

void State::continue_from(State predecessor, bool is_same_cluster, Now now) {
  restore_alerts({.alerts = predecessor.engine.state()}, now);
  incidents = std::move(predecessor.incidents);
  if (is_same_cluster) judged = std::move(predecessor.judged);
  causes = std::move(predecessor.causes);
  problems = std::move(predecessor.problems);
  had_slow_disk = predecessor.had_slow_disk;
  published = std::move(predecessor.published);
}

}  // namespace etcdmon::evaluation

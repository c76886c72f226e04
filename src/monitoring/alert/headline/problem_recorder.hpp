// alert/headline/problem_recorder.hpp: records the problems that the status shows, so that views of
// the past do not have to infer them from alerts. Pure except for its state.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "alert/headline/problem.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// A record is a Problem from the time when it became true until it stopped being true. One alert
/// has several records if its problem returns, or gets another cause, while the alert keeps firing.
/// A record keeps the summary that its alert had when it fired.
class ProblemRecorder {
 public:
  /// Call it with each view, once that has its alerts and its maintenance. Returns the records
  /// that are complete, for the event log.
  std::vector<Problem> note(const model::ClusterView& view);
  /// For ClusterView::problems. Also has the logged records of incidents that are still open, and
  /// those of planned work whose alerts still fire.
  std::shared_ptr<const std::vector<Problem>> current() const;

 private:
  std::vector<Problem> open_;              ///< they last, or have just ended and may continue
  std::set<std::string> ended_;            ///< ids of the alerts that still fire after their record
  std::map<std::string, Problem> logged_;  ///< the last record of each alert, by its id
};

}  // namespace etcdmon::alert

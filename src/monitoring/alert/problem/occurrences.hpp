// alert/problem/occurrences.hpp: the part of the ProblemBook that the status and the event log
// read: each time that a problem was true, also if no alert fired for it. Pure but for its state.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alert/problem/first_look.hpp"
#include "alert/problem/problem.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// How long the status names a problem after its end.
inline constexpr std::chrono::minutes kEndedIsShown{10};

/// An election, or one late check, is an event and not a problem. Precondition: it has ended.
bool is_worth_recording(const Problem& record);

/// The occurrences that a book needs after a restart of the monitor. Only built-in rules have any.
struct SavedProblems {
  std::vector<Problem> open{};    ///< not in the event log yet
  std::vector<Problem> logged{};  ///< they have just ended

  bool empty() const { return open.empty() && logged.empty(); }
};

/// An occurrence is a Problem from the time when it became true until it stopped being true. One
/// alert has several if its problem returns, or gets another cause, while the alert keeps firing.
/// Each keeps the summary that its alert had when it fired.
class Occurrences {
 public:
  /// The open ones must be expected by the FirstLook.
  void restore(SavedProblems saved);
  /// `reported`: what the view reports. It marks those that have ended as planned. `look`: nullptr
  /// if nothing was restored. Returns the occurrences that are complete, for the event log.
  std::vector<Problem> note(std::vector<Problem>& reported, const model::ClusterView& view,
                            FirstLook* look);
  /// For ClusterView::problems. Also has the logged ones that have ended within kEndedIsShown,
  /// those of incidents that are still open, and those of planned work whose alerts still fire.
  std::shared_ptr<const std::vector<Problem>> current() const;
  /// See ProblemBook::take_unsaved().
  std::optional<SavedProblems> take_unsaved(Now now);

 private:
  void add(Problem problem, WallTime now, std::vector<Problem>& complete);
  void end_missing(Problem& record, WallTime now, FirstLook* look);
  void forget_logged(const model::ClusterView& view);
  bool was_planned(const std::string& alert_id) const;

  std::vector<Problem> open_;              ///< they last, or have just ended and may continue
  std::set<std::string> ended_;            ///< ids of the alerts that still fire after their record
  std::map<std::string, Problem> logged_;  ///< the last record of each alert, by its id
  bool is_unsaved_ = false;
  SteadyTime saved_at_{};
};

}  // namespace etcdmon::alert

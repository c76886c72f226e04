// alert/headline/problem_recorder.hpp: records the problems that the status shows, and the times in
// which the monitor was not watching, so that no output has to infer them. Pure except for its
// state.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alert/headline/problem.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// How long the status names a problem after its end.
inline constexpr std::chrono::minutes kEndedIsShown{10};

/// An election, or one late check, is an event and not a problem. Precondition: it has ended.
bool is_worth_recording(const Problem& record);

/// A time in which the monitor was not running.
struct BlindSpot {
  WallTime since{};  ///< the monitor was last known to run
  WallTime until{};  ///< it started again
  /// Changes that it found until this time may have happened during the blind spot.
  WallTime first_look_until{};

  /// A faster restart does not change the length of a problem noticeably.
  bool is_noticeable() const { return until - since >= std::chrono::seconds(5); }
  /// Whether something that is dated `at` may have happened earlier, unobserved.
  bool hides(WallTime at) const { return is_noticeable() && at > since && at <= first_look_until; }
};

/// What a recorder needs after a restart of the monitor. Only built-in rules have records in it.
struct SavedProblems {
  std::vector<Problem> open{};    ///< not in the event log yet
  std::vector<Problem> logged{};  ///< they have just ended

  bool empty() const { return open.empty() && logged.empty(); }
};

/// A record is a Problem from the time when it became true until it stopped being true. One alert
/// has several records if its problem returns, or gets another cause, while the alert keeps firing.
/// A record keeps the summary that its alert had when it fired.
///
/// After a start of the monitor, a saved record continues if the first look at the cluster finds
/// its problem again. Otherwise it ends when the monitor was last running. Any other problem that
/// this look finds has an unobserved start.
class ProblemRecorder {
 public:
  /// Begins the first look. `watched_until`: nullopt if the cluster was never watched before.
  void restore(SavedProblems saved, std::optional<WallTime> watched_until, Now now);

  /// Call it with each judgement, before the rules read it. Sets Assessment::first_look, and dates
  /// the verdicts that continue a saved record from its start. Returns the blind spot for the event
  /// log, once the first look is over.
  std::optional<BlindSpot> date(model::Assessment& assessment);
  /// Call it with each view, once that has its alerts and its maintenance. Returns the records
  /// that are complete, for the event log.
  std::vector<Problem> note(const model::ClusterView& view);
  /// For ClusterView::problems. Also has the logged records that have ended within kEndedIsShown,
  /// those of incidents that are still open, and those of planned work whose alerts still fire.
  std::shared_ptr<const std::vector<Problem>> current() const;

  /// For restore(); nullopt: the last result is still good enough. While a problem is young, this
  /// also returns a result every few seconds, so that a crash loses little of its length.
  std::optional<SavedProblems> take_unsaved(Now now);

 private:
  struct Look {
    model::FirstLook times;
    SteadyTime deadline;
    std::optional<BlindSpot> blind_spot;  ///< nullopt: the cluster was never watched before
    bool had_problems = false;            ///< before the blind spot
    bool is_over = false;

    bool has_missed_time() const { return !blind_spot || blind_spot->is_noticeable(); }
  };
  /// A problem from before the restart.
  struct Continued {
    std::string rule;
    std::string subject;
    SteadyTime since;
  };

  void backdate(model::Assessment& assessment);
  void end_missing(Problem& record, WallTime now);
  void forget_logged(const model::ClusterView& view);

  std::vector<Problem> open_;              ///< they last, or have just ended and may continue
  std::set<std::string> ended_;            ///< ids of the alerts that still fire after their record
  std::map<std::string, Problem> logged_;  ///< the last record of each alert, by its id
  std::optional<Look> look_;               ///< nullopt: restore() was not called
  std::vector<Continued> continued_;
  std::set<std::string> unconfirmed_;  ///< alert ids of the saved records that were not found again
  bool is_unsaved_ = false;
  SteadyTime saved_at_{};
};

}  // namespace etcdmon::alert

// alert/problem/first_look.hpp: what a start of the monitor means for the times of problems. Pure
// but for its state.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alert/problem/problem.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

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

/// A saved problem continues if the first look at the cluster finds it again. Otherwise it ends
/// when the monitor was last running. Any other problem that the look finds has an unobserved
/// start.
class FirstLook {
 public:
  /// `watched_until`: nullopt if the cluster was never watched before.
  FirstLook(std::optional<WallTime> watched_until, Now now);
  /// For a single check, which is over before it could have seen a problem begin.
  static FirstLook without_end(Now now);

  /// A problem that had not ended when it was saved. Precondition: the cluster was watched before.
  void expect(const Problem& saved, Now now);
  /// See ProblemBook::date().
  std::optional<BlindSpot> date(model::Assessment& assessment);

  void confirm(const std::string& alert_id) { unconfirmed_.erase(alert_id); }
  /// Whether this saved problem has not been found again.
  bool misses(const Problem& saved) const { return unconfirmed_.contains(saved.alert_id); }
  /// Ends a problem that it misses. False: the look is not over, so it may still be found.
  bool give_up_on(Problem& saved);

 private:
  struct Expected {
    std::string rule;
    std::string subject;
    SteadyTime since;
  };

  bool has_missed_time() const { return !blind_spot_ || blind_spot_->is_noticeable(); }
  void backdate(model::Assessment& assessment);

  model::FirstLook times_;
  std::optional<SteadyTime> deadline_;   ///< nullopt: the look does not end
  std::optional<BlindSpot> blind_spot_;  ///< nullopt: the cluster was never watched before
  std::vector<Expected> expected_;
  std::set<std::string> unconfirmed_;  ///< by alert id
  bool had_problems_ = false;          ///< before the blind spot
  bool is_over_ = false;
};

}  // namespace etcdmon::alert

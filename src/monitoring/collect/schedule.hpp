// collect/schedule.hpp: runs the periodic jobs of all clusters on one timer.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "collect/pace.hpp"
#include "collect/probe_budget.hpp"
#include "collect/stopwatch.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// The moments at which the requests of all clusters start.
/// Each wake-up begins with cold processor caches, so clusters share them. With a coarser grid,
/// requests would wait for each other, and that time would count as latency.
inline constexpr std::chrono::milliseconds kWakeGrid{20};

inline SteadyTime next_wake_up(SteadyTime earliest) {
  return earliest + kWakeGrid - earliest.time_since_epoch() % kWakeGrid;
}

/// Spreads the routine TLS handshakes of many members over time.
/// A full handshake costs as much as all other work for a member between two health checks. So if
/// there are hundreds of members, those without a sign of trouble take turns. Pure.
class HandshakeTurns {
 public:
  /// After this time, the member's next health check has a handshake in any case.
  static constexpr std::chrono::minutes kLongestPause{5};

  /// Called by each health check that would open a new TLS connection. `interval`: between them.
  bool is_turn_of(const model::MemberFacts& member, Duration interval, Now now);

 private:
  SteadyTime period_began_;
  std::uint64_t requests_ = 0;  ///< in this period
  std::uint64_t checks_per_turn_ = 1;
};

/// When the monitor last tried a new connection to the member.
SteadyTime last_new_connection(const model::MemberFacts& member);

/// Which factor of a Slowdown stretches the interval of a job.
enum class Paced : std::uint8_t { kNever, kAsPulse, kAsOthers };

/// Computes when jobs are due, without a clock of its own. Times are rounded up to slots of 10 ms,
/// so that jobs which are due at about the same time run together. A late job runs once and then
/// returns to its interval; the runs that it missed are counted.
class Timeline {
 public:
  static constexpr std::chrono::milliseconds kSlot{10};

  using JobId = std::uint64_t;
  struct Due {
    JobId id = 0;
    SteadyTime scheduled;      ///< when it should have run
    std::uint64_t missed = 0;  ///< runs that were skipped since the last one
  };

  /// Runs at all times t with t mod `interval` = `phase`, from `now` on.
  JobId add(Duration interval, Duration phase, SteadyTime now, Paced paced = Paced::kNever);
  void remove(JobId id);
  /// With a factor of n, a job keeps every nth of its runs. The jobs take turns, so that the load
  /// stays even. Runs that are already planned are not postponed.
  void slow_down(Slowdown slowdown, SteadyTime now);
  /// Moves the next run forward to `when`; later runs stay as they are.
  void bring_forward(JobId id, SteadyTime when);

  /// Moves the next run forward to `now`. Of many such jobs one starts every 2 ms, since the
  /// answers to all of them would not fit into memory at once.
  void run_soon(JobId id, SteadyTime now);

  /// Everything due at `now`, in order of time.
  std::vector<Due> pop_due(SteadyTime now);
  /// The time of the next run; SteadyTime::max(): there are no jobs.
  SteadyTime next() const;

 private:
  using Queue = std::multimap<SteadyTime, JobId>;
  struct Job {
    Duration interval;
    Duration phase;
    Paced paced;
    SteadyTime next;
    Queue::iterator position;
  };

  void enqueue(JobId id, Job& job, SteadyTime when);
  static SteadyTime to_slot(SteadyTime when);
  int factor_of(const Job& job) const;
  SteadyTime next_tick(JobId id, const Job& job, SteadyTime after) const;

  std::map<JobId, Job> jobs_;
  Queue queue_;
  Slowdown slowdown_;
  SteadyTime last_start_;
  JobId last_id_ = 0;
};

/// A phase in [0, interval) that only depends on `name`. Many names are distributed evenly.
Duration phase_of(std::string_view name, Duration interval);

/// Runs the jobs of a Timeline on a timer. It also knows how late the loop is: for each request
/// (OwnDelay), and in general (Pace).
///
/// Threads:  the loop only.
/// Lifetime: stop() before destruction. What a job refers to outlives the job.
class Schedule {
 public:
  using Job = std::function<void(const Timeline::Due&)>;

  explicit Schedule(Executor executor) : timer_(executor) {}
  Schedule(const Schedule&) = delete;
  Schedule& operator=(const Schedule&) = delete;

  Timeline::JobId every(Duration interval, Duration phase, Paced paced, Job job);
  void cancel(Timeline::JobId id);
  void bring_forward(Timeline::JobId id, SteadyTime when);
  void run_soon(Timeline::JobId id);
  /// Runs jobs until stop().
  Task<> run();
  void stop();

  /// Call it directly before a request is sent.
  Stopwatch time_request(Duration timeout);
  /// Saves the wake-up for the next beat if no request is timed any more.
  void rest_if_idle();
  const OwnDelay& own_delay() const { return *own_delay_; }
  const Pace& pace() const { return pace_; }
  /// `listener` is called when Pace::requests() or Pace::is_overloaded() has changed.
  void on_pace(std::function<void(const Pace&)> listener) { on_pace_ = std::move(listener); }

  HandshakeTurns& handshakes() { return handshakes_; }
  ProbeBudget& probe_budget() { return probe_budget_; }
  /// True at most every 2 s. Clusters may share hosts, and a starting monitor must not make all of
  /// them scan their databases at once.
  bool take_hash_turn(SteadyTime now);

 private:
  void plan_wake_up();
  void follow_pace(const std::vector<Timeline::Due>& due, SteadyTime now);

  std::shared_ptr<OwnDelay> own_delay_ = std::make_shared<OwnDelay>();  ///< with each Stopwatch
  Pace pace_;
  std::function<void(const Pace&)> on_pace_;
  HandshakeTurns handshakes_;
  ProbeBudget probe_budget_;
  SteadyTime next_hash_turn_;
  Timer timer_;
  Timeline timeline_;
  std::map<Timeline::JobId, std::shared_ptr<Job>> jobs_;
  bool stopped_ = false;
};

}  // namespace etcdmon::collect

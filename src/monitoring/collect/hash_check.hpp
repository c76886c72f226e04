// collect/hash_check.hpp: compares the data of the members.
#pragma once

#include <optional>
#include <vector>

#include "base/log.hpp"
#include "collect/hash_schedule.hpp"
#include "collect/member_watches.hpp"

namespace etcdmon::collect {

/// Asks every voter for HashKV at one revision. HashKV scans the database and may block clients, so
/// the check runs only while all voters are healthy and run the same version, and only on databases
/// of at most 2 GiB. Of all alarms, only CORRUPT does not prevent it.
///
/// Threads: the loop only.
class HashCheck {
 public:
  explicit HashCheck(const Logger& logger) : logger_(logger) {}

  bool running() const { return running_; }
  /// During a CORRUPT alarm: true once, and again after a voter was replaced or restarted. Only
  /// equal hashes show that the alarm may be disarmed.
  bool take_due_for_alarm(const std::vector<WatchPtr>& watches);
  /// Call it after each round of pulses. True: a comparison is due (see HashSchedule).
  bool update(const std::vector<WatchPtr>& watches, SteadyTime now);
  /// The watches keep the hashes. `is_due`: update() has asked for this run.
  Task<> run(std::vector<WatchPtr> watches, bool is_due);

 private:
  struct Process {
    MemberId member;
    std::optional<double> started;

    bool operator==(const Process&) const = default;
  };

  Task<> compare(std::vector<WatchPtr> voters, bool is_due);
  void on_error(const MemberWatch& watch, const Error& error);

  Logger logger_;
  HashSchedule schedule_;
  bool running_ = false;
  bool was_denied_ = false;  ///< in the last run
  std::vector<Process> compared_during_alarm_;
};

}  // namespace etcdmon::collect

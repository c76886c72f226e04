// collect/hash_check.hpp: compares the data of the members.
#pragma once

#include <optional>
#include <vector>

#include "base/log.hpp"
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
  /// The watches keep the hashes.
  Task<> run(std::vector<WatchPtr> watches);

 private:
  struct Process {
    MemberId member;
    std::optional<double> started;

    bool operator==(const Process&) const = default;
  };

  Task<> compare(std::vector<WatchPtr> voters);

  Logger logger_;
  bool running_ = false;
  std::vector<Process> compared_during_alarm_;
};

}  // namespace etcdmon::collect

// collect/alarm_check.hpp: asks etcd for its alarms.
#pragma once

#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "collect/member_watches.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// Whether an answer to Status names an alarm; nullopt: no member answers.
std::optional<bool> shows_alarm(const std::vector<const model::MemberFacts*>& cluster);

/// Whether a few writes may raise the alarm NOSPACE. True if the size or the quota is unknown.
bool may_reach_quota(const model::MemberView& member);

/// The Alarm RPC passes through raft, so it is called only if Status does not answer, or shows
/// other alarms than the last list; from then on every five minutes. If all members refuse Status,
/// it is called every ten seconds while there is an alarm, or a database is nearly full.
///
/// Threads: the loop only.
class AlarmCheck {
 public:
  bool is_due(const std::vector<WatchPtr>& watches) const;
  /// True if Status shows an alarm and the last list has none, or the reverse. Without Status: if
  /// an alarm may have begun or ended.
  bool is_outdated(const std::vector<WatchPtr>& watches) const;
  /// Asks one healthy voter. False: not asked, because a call is running or this version of etcd is
  /// harmed by it.
  Task<bool> run(std::vector<WatchPtr> watches);
  void forget();
  /// Writes the alarms into `observation`.
  void describe(model::Observation& observation) const;

 private:
  std::optional<std::vector<model::AlarmEntry>> alarms_;
  std::optional<SteadyTime> received_at_;
  std::optional<SteadyTime> asked_at_;
  bool not_authorised_ = false;
  bool running_ = false;
};

}  // namespace etcdmon::collect

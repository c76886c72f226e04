// collect/hash_schedule.hpp: when the hashes of the members are compared without waiting for the
// timer.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// Hashes are comparable at the same revision and compaction, computed by the same version of etcd.
bool is_same_state(const model::HashSample& a, const model::HashSample& b);

/// A comparison is due while the present voters have not been compared: when the monitor first sees
/// the cluster, after a restore, and after a member has joined. It is also due while a difference
/// waits for its confirmation at a second revision. Pure.
class HashSchedule {
 public:
  using Voters = std::vector<const model::MemberFacts*>;

  /// Clients reconnect and fill their caches after a start, and a scan must not add to that.
  static constexpr std::chrono::seconds kHealthyFor{15};
  /// Grows fourfold with each attempt that leaves the comparison due.
  static constexpr std::chrono::seconds kFirstRetry{30};

  /// Call it after each round of pulses. True: a voter has older data or another log than before,
  /// so the caller must forget all hashes.
  bool on_round(const Voters& voters, bool are_healthy, SteadyTime now);
  bool is_due(const Voters& voters, SteadyTime now) const;
  /// Also for the runs of the timer.
  void on_run_ended(SteadyTime now);
  /// etcd denied the request: only the timer and the next change of the voters try again.
  void on_denied() { next_attempt_ = SteadyTime::max(); }

 private:
  struct Position {
    MemberId member;
    std::uint64_t applied = 0;
    std::int64_t revision = 0;
  };

  std::vector<Position> positions_;
  std::optional<SteadyTime> healthy_since_;
  SteadyTime next_attempt_{};
  Duration retry_ = kFirstRetry;
};

/// The revision for a comparison that is due, given the lowest one of the voters. On an idle
/// cluster, a difference is confirmed at the revision before.
std::int64_t revision_to_compare(const HashSchedule::Voters& voters, std::int64_t lowest);

}  // namespace etcdmon::collect

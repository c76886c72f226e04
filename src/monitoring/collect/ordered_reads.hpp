// collect/ordered_reads.hpp: makes the revisions of a busy cluster comparable.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "collect/member_watches.hpp"

namespace etcdmon::collect {

/// Sends a linearizable read and then Status to one voter after the other. If they have the same
/// data, no response has a lower revision than the one before, whatever clients write meanwhile.
/// The order alternates, so that each voter is compared with each other in both directions.
///
/// The judge reads the result from the members' facts (judge/revisions.hpp).
///
/// Threads: the loop only.
class OrderedReads {
 public:
  static constexpr std::chrono::seconds kInterval{10};

  /// Call it after each round of pulses. False on an idle cluster, where the pulses are enough, and
  /// for as long as the pulses show equal revisions after two runs did.
  bool take_due(const std::vector<const model::MemberFacts*>& members, SteadyTime now);
  Task<> run(std::vector<WatchPtr> watches);
  /// Called by run().
  void on_run_ended(const std::vector<const model::MemberFacts*>& members);

 private:
  std::optional<SteadyTime> checked_at_;
  std::int64_t revision_ = 0;  ///< the highest at that time
  int equal_runs_ = 0;
  bool is_reversed_ = false;
  bool running_ = false;
};

}  // namespace etcdmon::collect

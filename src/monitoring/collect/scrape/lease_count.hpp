// collect/scrape/lease_count.hpp: how many leases a member has.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"

namespace etcdmon::collect {

/// etcd's counters of granted and revoked leases begin at 0 with each start, but its leases survive
/// it. So the leases are listed now and then, and the counters give the change since that list.
/// Lists are repeated because a snapshot from the leader replaces the leases without counting.
///
/// For one process of the member. Threads: one owner.
class LeaseCount {
 public:
  /// nullopt: there was no list yet, or the page has no counters.
  std::optional<double> add(const Digest& digest, std::span<const double> row);

  /// To be asked right after add(). True: the caller lists the leases, and reports the result.
  bool take_turn(SteadyTime now);
  /// nullopt: the call failed.
  void on_list(std::optional<std::int64_t> leases, SteadyTime now);

 private:
  enum class State : std::uint8_t {
    kFirstPage,  ///< a single check of the cluster needs no list
    kWaiting,
    kListing,
    kListed,    ///< and no page has followed yet
    kInDoubt,   ///< leases changed between the page and the list, or soon after
    kCanRepeat  ///< in doubt, and they have stopped changing
  };

  double granted_ = 0;
  double revoked_ = 0;
  double listed_at_balance_ = 0;  ///< granted minus revoked, when the list was requested
  std::optional<double> uncounted_;
  SteadyTime next_list_ = SteadyTime::min();
  State state_ = State::kFirstPage;
  bool has_counters_ = false;
  std::uint8_t failures_ = 0;  ///< in a row
  std::uint8_t repeats_ = 0;   ///< that are left until the next regular list
};

}  // namespace etcdmon::collect

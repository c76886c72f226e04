// collect/scrape/last_sync.hpp: what a member has done since it last synced its log.
#pragma once

#include <optional>
#include <span>

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::collect {

/// Threads: one owner.
class LastSync {
 public:
  /// Totals on a page of the member.
  struct Totals {
    double syncs = 0;
    double received_bytes = 0;
    double sent_bytes = 0;
    bool has_pending_proposals = false;
    std::size_t peers = 0;
    bool has_leader = true;
  };
  /// `row`: the values of a page. nullopt: it does not count syncs.
  static std::optional<Totals> totals_of(const Digest& digest, std::span<const double> row);

  /// Call it for each page. A member that sends raft messages, or finds or loses its leader, is not
  /// waiting for its disk, so the count also begins again then.
  model::SinceLastSync add(SteadyTime at, const std::optional<Totals>& totals);

 private:
  std::optional<Totals> first_;  ///< of the first page with the present number of syncs
  SteadyTime first_at_;
  std::optional<SteadyTime> pending_since_;
};

}  // namespace etcdmon::collect

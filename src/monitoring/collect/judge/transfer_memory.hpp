// collect/judge/transfer_memory.hpp: what the judge remembers about calls of MoveLeader.
#pragma once

#include "base/clock.hpp"
#include "base/ids.hpp"

namespace etcdmon::collect {

/// A member's MetricsFacts::leader_transfers on its last page.
struct TransferCounter {
  SteadyTime page_at;
  double value = 0;
};

/// Calls that a member counted between two pages, and that no leader change accounts for yet.
struct RequestedTransfers {
  MemberId from;
  SteadyTime after;
  SteadyTime before;
  double count = 0;
};

}  // namespace etcdmon::collect

// collect/judge/commit_memory.hpp: whether the cluster commits the writes of its clients
// (commits.cpp).
#pragma once

#include <cstdint>
#include <optional>

#include "base/clock.hpp"
#include "base/ids.hpp"

namespace etcdmon::collect {

/// Pages of the leader with pending writes, while the commit index has not changed.
struct WaitingWrites {
  SteadyTime since;  ///< when they began to wait
  SteadyTime first_page;
  SteadyTime last_page;
  bool are_stuck = false;  ///< the pages are at least two election timeouts apart
};

/// The highest commit index of any voter. Only a majority can raise it.
struct LogProgress {
  std::uint64_t index = 0;
  MemberId seen_by;
  bool is_witnessed = false;               ///< one voter has reported both it and the index before
  std::optional<SteadyTime> seen_at;       ///< when a voter last reported that index
  std::optional<SteadyTime> raised_after;  ///< it was still lower at this time
  SteadyTime rising_since;                 ///< without a pause of more than two pulses
};

struct CommitMemory {
  std::uint64_t index = 0;  ///< the commit index of the leader
  SteadyTime index_since;
  bool was_busy = false;      ///< the index before it lasted for a pulse or two only
  bool have_resumed = false;  ///< this judgement found the first commit after stuck writes
  std::optional<WaitingWrites> waiting;

  bool are_writes_stuck() const { return waiting && waiting->are_stuck; }
};

}  // namespace etcdmon::collect

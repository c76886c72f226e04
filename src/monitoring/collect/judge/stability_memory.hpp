// collect/judge/stability_memory.hpp: the starts, short outages and stalls of a member.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// How often a peer has lost its streams to a member.
struct LostStreams {
  MemberId peer;
  double at_first = 0;
  double now = 0;
};

/// Starts of the member's process.
struct StartMemory {
  std::optional<double> start_time;  ///< on the last page, unix seconds
  SteadyTime page_at;
  std::uint64_t connects_at_page = 0;
  std::optional<SteadyTime> ended_at_page;
  bool was_refused = false;
  std::uint32_t recoveries = 0;          ///< since that page: refused connections, then an answer
  std::uint32_t recoveries_counted = 0;  ///< of them, those already counted as starts
  /// Of a member that is down: starts that ended before it answered.
  struct Failed {
    std::uint32_t accepted = 0;  ///< connections that it accepted and closed, between refusals
    bool refuses = false;        ///< it refused the last connection
    std::vector<LostStreams> seen_by_peers;
    std::uint32_t counted = 0;  ///< those in `recent`

    /// The monitor sees only some of the starts that end at once.
    bool is_crash_loop() const { return counted >= 2; }
  } failed;
  std::uint64_t total = 0;
  std::optional<SteadyTime> counted_at;  ///< when `total` last rose
  std::vector<SteadyTime> recent;        ///< in the last 15 minutes
  std::optional<Duration> clock_step;    ///< of the member's host, found by this judgement

  /// By how many seconds the last page of the member moves `start_time`; 0 if only slightly.
  double shift_on(const model::MemberFacts& facts) const;
};

/// A time of less than a minute in which a member did not work.
struct ShortOutage {
  SteadyTime began;
  std::optional<SteadyTime> ended;
  bool refused = false;  ///< its host refused connections, so its process had ended
  bool silent = false;   ///< it did not close its connection, so its process had not ended
};

/// Failures that an alert had reported before the monitor restarted. Their number and times are not
/// known, so StartMemory::recent or the outages have placeholders with this time.
struct EarlierFailures {
  SteadyTime at;
  std::string summary;
};

/// Times of some seconds in which a member ran, but could not serve requests.
struct StallMemory {
  std::vector<SteadyTime> recent;  ///< when they were noticed, oldest first
  bool continues = false;          ///< the last one has not ended
  std::uint64_t applied = 0;
  std::optional<SteadyTime> behind_since;  ///< when another member had applied more than that
  std::optional<double> long_syncs_total;  ///< on its last page
  std::vector<SteadyTime> long_syncs;      ///< the pages that counted them, oldest first
  /// It was flapping before a restart of the monitor. Until this time, one stall continues that.
  SteadyTime flaps_until;
};

}  // namespace etcdmon::collect

// prefixes/count_schedule.hpp: when the keys of a cluster are counted, and whether the last count
// is outdated. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/database_size.hpp"
#include "prefixes/history.hpp"

namespace etcdmon::prefixes {

/// A count is due after the interval, on request, and when the size has changed much. The last kind
/// backs off, since the size of some databases changes all day.
class CountSchedule {
 public:
  CountSchedule() = default;
  /// `history`: of the time before `start`.
  CountSchedule(const UsageHistory& history, SteadyTime start);

  /// Takes each view of the cluster. True: next_at() may have become earlier.
  bool follow(const model::ClusterView& view);
  void request(SteadyTime now);
  void retry_at(SteadyTime time) { not_before_ = time; }
  bool is_retrying(SteadyTime now) const { return now < not_before_; }
  /// `history` has a new count.
  void counted(const UsageHistory& history, SteadyTime now);

  /// nullopt: `interval` is 0.
  std::optional<WallTime> next_at(Now now, Duration interval) const;
  /// "the database has grown from 1.2 MB to 64 MB"; empty: the count is current, or there is none.
  std::string why_outdated(WallTime now, Duration interval) const;
  /// The last known one.
  const DatabaseSize& size() const { return size_; }

 private:
  enum class Change : std::uint8_t { kNone, kKeys, kGrown, kShrunk, kFull };
  struct Count {
    WallTime begun{};
    Usage total{};
    DatabaseSize database{};
    /// So few keys have half of the data; nullopt: there is too little data to matter.
    std::optional<std::int64_t> heavy_keys{};
  };

  void take_last_count(const UsageHistory& history);
  Change find_change() const;
  Duration backoff() const;

  std::optional<Count> last_{};
  std::optional<SteadyTime> ended_{};  ///< of `last_`; nullopt: before the start
  DatabaseSize size_{};
  std::int64_t quota_ = 0;  ///< 0: unknown
  Change change_ = Change::kNone;
  bool is_requested_ = false;
  SteadyTime not_before_{};
  std::vector<SteadyTime> recounts_{};  ///< because of the size, in the day before `ended_`
};

}  // namespace etcdmon::prefixes

// insight/objectives/service_level.hpp: measures how well a cluster serves its users.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "insight/objectives/time_slots.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::insight {

/// Judges each second by the published views: with quorum, without, or unknown, and whether an
/// alarm refuses writes. Counts the monitor's linearizable reads too.
///
/// Pure but for its state. Threads: the loop only.
class ServiceLevel {
 public:
  /// Longer than any report or error budget needs.
  static constexpr std::size_t kDaysKept = 400;

  /// `slow_after`: reads that take longer are slow.
  void add(const model::ClusterView& view, std::chrono::milliseconds slow_after);

  /// In whole minutes, hours or days, depending on how long ago `from` is.
  LevelCounts counts(WallTime from, WallTime to, WallTime now) const;
  const TimeSlots& days() const { return days_; }

  std::string to_json() const;
  /// Errors: kDataLoss.
  static Result<ServiceLevel> parse(std::string_view saved);

 private:
  /// Seconds without quorum that no alert has reported yet: one may still do.
  struct Outage {
    std::vector<WallTime> waiting;
    bool is_reported;
  };

  void record(WallTime at, const LevelCounts& counts);
  void add_second(WallTime at, std::optional<bool> has_quorum, bool is_reported);
  void add_unreported(Outage& outage);
  /// Quorum is found to be lost only some seconds after the last successful read. `end`: the first
  /// second that is not counted yet.
  void correct_good_seconds(const model::ClusterView& view, WallTime end);
  void add_reads(const model::ClusterView& view, std::chrono::milliseconds slow_after,
                 bool is_reported);

  TimeSlots minutes_{std::chrono::minutes(1), 6 * 60 + 1};
  TimeSlots hours_{std::chrono::hours(1), 73};
  TimeSlots days_{std::chrono::days(1), kDaysKept};
  std::optional<Now> last_;             ///< time of the last view
  std::optional<WallTime> good_since_;  ///< start of the present seconds with quorum
  std::optional<Outage> outage_;
  std::map<MemberId, SteadyTime> reads_;  ///< when the last counted read of each member was sent
};

}  // namespace etcdmon::insight

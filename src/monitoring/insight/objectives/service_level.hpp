// insight/objectives/service_level.hpp: measures how well a cluster serves its users.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::insight {

/// Seconds without either are unknown: the monitor did not run, or could not judge the cluster.
struct LevelCounts {
  std::int64_t good = 0;             ///< seconds with quorum, which reads have proven
  std::int64_t bad = 0;              ///< seconds without quorum
  std::int64_t reads = 0;            ///< successful linearizable reads of the monitor
  std::int64_t slow = 0;             ///< … that took longer than the objective allows
  std::int64_t unreported_bad = 0;   ///< part of `bad` that no alert reported
  std::int64_t unreported_slow = 0;  ///< part of `slow` that no alert reported
  std::int64_t read_only = 0;        ///< part of `good` in which an alarm made etcd refuse writes

  std::int64_t without_writes() const { return bad + read_only; }
  /// Of the seconds that are known; nullopt: none is.
  std::optional<double> quorum_percent() const;
  std::optional<double> writes_percent() const;
  /// The number of reads in a period, at the rate of the known seconds.
  double reads_expected_in(std::chrono::duration<double> period) const;
  /// Of the reads; nullopt: there were none.
  std::optional<double> fast_percent() const;

  LevelCounts& operator+=(const LevelCounts& more);
  bool operator==(const LevelCounts&) const = default;
};

/// Counts seconds and reads by minute, hour or day.
class TimeSlots {
 public:
  /// Keeps the `most` slots of this width that are the nearest to the last change.
  TimeSlots(std::chrono::seconds width, std::size_t most) : width_(width), most_(most) {}

  void add(WallTime at, const LevelCounts& counts);
  /// Of all slots that overlap [from, to).
  LevelCounts sum(WallTime from, WallTime to) const;
  /// By the start of the slot.
  std::map<WallTime, LevelCounts> between(WallTime from, WallTime to) const;

  std::chrono::seconds width() const { return width_; }
  /// The time that the slots cover at most.
  std::chrono::seconds reach() const { return width_ * static_cast<std::int64_t>(most_); }

  /// By the number of widths since 1970.
  using Slots = std::map<std::int64_t, LevelCounts>;
  const Slots& slots() const { return slots_; }
  void restore(Slots saved) { slots_ = std::move(saved); }

 private:
  std::int64_t index_of(WallTime at) const;

  std::chrono::seconds width_;
  std::size_t most_;
  Slots slots_;
};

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

  /// In the last view, the cluster did not accept writes. Save it whenever this changes.
  bool is_in_outage() const { return outage_second_.without_writes() > 0; }
  /// After parse(): an outage that was saved has lasted until the monitor stopped or crashed.
  void continue_outage(WallTime running_until);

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
  LevelCounts outage_second_{};  ///< what a second of the present outage counts as
  WallTime counted_until_{};
  std::map<MemberId, SteadyTime> reads_;  ///< when the last counted read of each member was sent
};

}  // namespace etcdmon::insight

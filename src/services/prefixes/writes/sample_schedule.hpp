// prefixes/writes/sample_schedule.hpp: when a cluster's writes are sampled, and which revisions are
// read. Pure.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::prefixes {

using WallMinute = std::chrono::sys_time<std::chrono::minutes>;

/// One read, which stands for all revisions since the previous one.
struct ReadPlan {
  /// The time between two pulses, with its shares of what the read attributes to a minute.
  struct PulseShare {
    WallTime from{};
    WallTime to{};
    double writes = 0;
    double bytes = 0;
  };
  struct MinuteShare {
    WallMinute minute{};
    double share = 0;  ///< of the revisions
    std::int64_t last_revision = 0;
    /// A burst began after this minute, so the newest revisions do not stand for its revisions.
    bool precedes_burst = false;
    std::vector<PulseShare> pulses{};
  };

  WallTime from{};
  WallTime to{};
  std::int64_t pending = 0;  ///< revisions that the read stands for; 0: nothing was written
  std::int64_t first = 0;    ///< to read; after `last`: they are compacted, or too large
  std::int64_t last = 0;
  /// If large values have just arrived, a read revision of at least `large_from` bytes is weighted
  /// as if only `similar` revisions were pending: the others were much smaller. Otherwise `similar`
  /// is `pending`.
  double large_from = 0;
  std::int64_t similar = 0;
  std::vector<MinuteShare> minutes{};
};

/// Samples by revision and by bytes instead of by time: a steady cluster is read at a steady
/// interval, and a storm that begins is read at every pulse.
class SampleSchedule {
 public:
  static constexpr std::int64_t kMaxRevisions = 100;
  static constexpr double kMaxBytes = 1e6;
  static constexpr std::chrono::seconds kLongestPending{60};

  struct Pulse {
    Now at{};
    std::int64_t revision = 0;
    double in_use = 0;  ///< size of the database in bytes; 0: unknown
  };

  /// `pulse` must not have a lower revision than the previous one.
  void add(const Pulse& pulse);
  /// Gives up the pending revisions: the next read begins at the last pulse.
  void skip();
  /// nullopt: add() has not been called.
  const std::optional<Pulse>& last_pulse() const { return last_; }
  bool has_pending() const { return !steps_.empty(); }
  Duration pending_for() const { return last_ ? last_->at.steady - since_ : Duration(0); }

  /// `interval`: between the reads of a steady cluster.
  bool is_due(Duration interval) const;
  /// `revision_size`: average bytes according to etcd's metrics; 0: unknown.
  ReadPlan take(double revision_size, std::int64_t compacted);

 private:
  struct Progress {
    double revisions = 0;
    double bytes = 0;
  };
  /// A pulse that found new revisions.
  struct Step : Progress {
    WallTime from{};
    WallTime to{};
    std::int64_t revision = 0;
    bool has_shrunk = false;  ///< a compaction hides the size of the revisions
  };

  void count_recent(SteadyTime now, const Progress& progress);
  void choose_revisions(ReadPlan& plan, double revision_size) const;
  std::vector<ReadPlan::MinuteShare> minute_shares() const;

  std::optional<Pulse> last_{};
  SteadyTime started_{};
  SteadyTime since_{};  ///< of the pending revisions
  std::vector<Step> steps_{};
  Progress pending_{};
  std::array<Progress, 10> recent_{};  ///< a ring, by minutes since `started_`
  std::int64_t recent_minute_ = 0;
};

}  // namespace etcdmon::prefixes

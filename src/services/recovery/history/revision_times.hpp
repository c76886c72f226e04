// recovery/history/revision_times.hpp: when a revision was written, which etcd does not record.
// Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::recovery {

struct RevisionRange {
  std::int64_t first = 0;
  std::int64_t last = 0;  ///< inclusive

  bool operator==(const RevisionRange&) const = default;
};
inline constexpr RevisionRange kAllRevisions{0, std::numeric_limits<std::int64_t>::max()};

struct ChangeTime {
  WallTime earliest{};
  WallTime latest{};

  bool is_exact() const { return earliest == latest; }
};

/// A longer pause separates two deletions, or two bursts of changes.
inline constexpr std::chrono::seconds kMaxPauseInAccident{5};
/// Enough for the changes that the monitor has not stored yet.
inline constexpr std::chrono::seconds kMaxUncertainty{75};

/// False if a time is unknown, or less certain than kMaxUncertainty.
bool may_follow_within(const std::optional<ChangeTime>& before,
                       const std::optional<ChangeTime>& after, Duration pause);

/// "2026-03-02T15:00:00Z", or "2026-03-02T15:00:00Z ± 10 s".
std::string time_text(const ChangeTime& time);
/// The two parts of time_text().
std::string middle_of(const ChangeTime& time);
std::chrono::seconds margin_of(const ChangeTime& time);

/// The times at which changes arrived in the change log, and the revisions that the monitor has
/// observed.
class RevisionTimes {
 public:
  struct Interval {
    WallTime from{};
    WallTime to{};
    std::int64_t min = 0;
    std::int64_t max = 0;
  };

  explicit RevisionTimes(WallTime now = {}) : now_(now) {}

  /// Adds the observations in one resolution, oldest first.
  void add(std::vector<Interval> series);
  /// `time.earliest` is the epoch if the change arrived late, and nothing is known from before.
  void add_logged(std::int64_t revision, const ChangeTime& time) {
    logged_.emplace(revision, time);
  }
  /// Later revisions were written after `until`.
  void set_log_end(std::int64_t revision, WallTime until) { log_end_ = {revision, until}; }
  bool is_logged(std::int64_t revision) const { return logged_.contains(revision); }
  std::size_t logged() const { return logged_.size(); }

  /// nullopt: the revision is older than all observations.
  std::optional<ChangeTime> of(std::int64_t revision) const;
  /// Narrows what the change log says about `revision` by the observations.
  std::optional<ChangeTime> narrow(std::int64_t revision, ChangeTime logged) const;
  /// Those of `possible` at which the cluster may have been at `time`.
  RevisionRange revisions_at(WallTime time, RevisionRange possible) const;

 private:
  WallTime now_;
  std::vector<std::vector<Interval>> series_;
  std::map<std::int64_t, ChangeTime> logged_;
  std::pair<std::int64_t, WallTime> log_end_;
};

}  // namespace etcdmon::recovery

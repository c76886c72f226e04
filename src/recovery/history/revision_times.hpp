// recovery/history/revision_times.hpp: when a revision was written, which etcd does not record.
// Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::recovery {

struct ChangeTime {
  WallTime earliest{};
  WallTime latest{};
};

/// "2026-03-02T15:00:00Z", or "2026-03-02T15:00:00Z ± 10 s".
std::string time_text(const ChangeTime& time);
/// The two parts of time_text().
std::string middle_of(const ChangeTime& time);
std::chrono::seconds margin_of(const ChangeTime& time);

/// The revisions that the monitor has observed.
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
  /// nullopt: the revision is older than all observations.
  std::optional<ChangeTime> of(std::int64_t revision) const;

 private:
  WallTime now_;
  std::vector<std::vector<Interval>> series_;
};

}  // namespace etcdmon::recovery

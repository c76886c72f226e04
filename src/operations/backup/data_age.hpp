// backup/data_age.hpp: how old the data in the snapshots of other programs is. A snapshot has a
// revision but no time, and the time of its file is only that of the last copy. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::backup {

/// When the cluster was seen at which revision. Old samples are thinned out, so that the time
/// between two of them stays below a tenth of their age.
class RevisionHistory {
 public:
  /// Text that to_text() has not written gives an empty history.
  static RevisionHistory parse(std::string_view text);
  std::string to_text() const;

  /// A revision or a time that has gone back discards the samples that contradict it.
  void add(WallTime time, std::int64_t revision);

  /// 0: unknown.
  std::int64_t latest() const { return samples_.empty() ? 0 : samples_.back().revision; }
  /// The last time when the cluster had nothing newer than `revision`.
  std::optional<WallTime> last_at(std::int64_t revision) const;
  /// The first time when it had. nullopt: it has not moved on, as far as is known.
  std::optional<WallTime> first_beyond(std::int64_t revision) const;

 private:
  struct Sample {
    WallTime time{};
    std::int64_t revision = 0;
  };

  std::vector<Sample> samples_;  ///< both fields ascend
};

struct DatedSnapshot {
  std::string path{};
  WallTime written{};
  std::optional<std::int64_t> revision{};  ///< nullopt: unknown, so `written` is trusted
};

/// Finds the snapshot with the newest data. Its time is that of its file, with two exceptions:
///
/// - The cluster had moved on before the file was written. The time is then the last one at which
///   the cluster had that revision. If that is unknown, the snapshot does not count.
/// - The history does not tell, and an older file has the same data or newer. That one counts.
///
/// Lifetime: the history must outlive it.
class NewestSnapshot {
 public:
  struct Found {
    DatedSnapshot snapshot{};
    WallTime time{};  ///< of its data
    bool is_certain = true;
  };

  explicit NewestSnapshot(const RevisionHistory& history) : history_(history) {}

  /// Whether a file of this time can still change the result.
  bool needs(WallTime written) const;
  /// The most recently written first.
  void add(const DatedSnapshot& snapshot);

  const std::optional<Found>& found() const { return found_; }
  /// A clause about the newest file if its data is much older than the file. Otherwise empty.
  std::string trouble() const;
  /// If that file does not count: since when its data is known to be outdated.
  std::optional<WallTime> outdated_since() const;

 private:
  std::optional<Found> date(const DatedSnapshot& snapshot) const;
  void compare_with_older(const DatedSnapshot& older);

  const RevisionHistory& history_;
  std::optional<DatedSnapshot> newest_file_;
  std::optional<Found> found_;
  int compared_ = 0;
};

}  // namespace etcdmon::backup

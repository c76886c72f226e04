// prefixes/rapid_growth.hpp: databases that grow within minutes.
#pragma once

#include <deque>
#include <optional>
#include <span>

#include "alert/rules/prefix_growth.hpp"
#include "base/clock.hpp"
#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes {

/// The size of a database during the last twenty minutes.
class DatabaseSizes {
 public:
  void add(SteadyTime at, double bytes);
  /// Call it before add(). A defragmentation or a mass deletion ends the growth before it.
  /// `counted_at`: when etcd reported the number of `keys`.
  void add_content(SteadyTime at, double file_bytes, std::optional<double> keys,
                   SteadyTime counted_at);

  struct Growth {
    double bytes = 0;
    Duration within{0};
    double bytes_per_second = 0;       ///< the highest rate of any period that lasts until now
    std::optional<double> new_keys{};  ///< nullopt: the number of keys is not known
    double uncounted_bytes = 0;        ///< the part of `bytes` that is newer than that number
  };
  /// The growth within the last ten minutes, beyond the largest size of the ten minutes before: old
  /// revisions make a database grow until the next compaction, which is normal. None if the
  /// database has hardly grown for three minutes.
  Growth growth() const;

 private:
  struct Size {
    SteadyTime at{};
    double bytes = 0;
    std::optional<double> keys{};
  };
  std::deque<Size> sizes_{};
  Size last_{};
  double file_bytes_ = 0;
  std::optional<double> keys_{};
  Size counted_{};  ///< when `keys_` was new
  SteadyTime undone_at_{};
};

/// Whether `bytes` within ten minutes are worth an alert.
bool is_rapid(double bytes, double quota);

/// The keys that a rapid growth is blamed on. Other keys take over when they alone grow rapidly.
/// A growth is reported once the keys have been counted, which tells new keys from rewritten ones.
class GrowthCulprit {
 public:
  /// `minutes`: the sampled writes, oldest first.
  void update(const DatabaseSizes::Growth& growth, std::span<const WritePeriod> minutes,
              double quota, WallTime now);
  /// Without `in_use`. nullopt: the database is not growing rapidly, or no keys account for it.
  const std::optional<alert::RapidGrowth>& found() const { return found_; }

 private:
  std::optional<alert::RapidGrowth> found_{};
  WallTime took_over_at_{};  ///< earlier growth was that of other keys
};

}  // namespace etcdmon::prefixes

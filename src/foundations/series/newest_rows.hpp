// series/newest_rows.hpp: the last few rows of a member's series, before they are compressed.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::series {

/// Most counters stand still, so only the last row is complete. For the others, the next row keeps
/// the values that it has replaced.
///
/// Threads: one owner.
class NewestRows {
 public:
  bool empty() const { return times_.empty(); }
  std::size_t rows() const { return times_.size(); }
  std::span<const SteadyTime> times() const { return times_; }
  /// The number of columns of each row.
  std::size_t columns() const { return last_.size(); }

  /// All rows have as many columns as the first one.
  void append(SteadyTime at, std::span<const double> row);
  void clear();

  /// The value in the last row; NaN: none.
  double last(std::size_t column) const;
  /// Calls f(row, number of rows, value) for the rows from `first` to before `end`, those with the
  /// same value together. NaN: none.
  template <class F>
  void for_each_run(std::size_t column, std::size_t first, std::size_t end, const F& f) const {
    for (std::size_t row = first + 1; column < columns() && row < rows() && first < end; ++row) {
      const Group& group = groups_[row * groups() + column / kBits];
      if (!group.has_changed(column % kBits)) continue;
      f(first, std::min(row, end) - first, values_[group.index_of(column % kBits)]);
      first = row;
    }
    if (first < end) f(first, end - first, last(column));
  }

  std::size_t memory_bytes() const;

 private:
  static constexpr std::size_t kBits = 64;

  /// 64 columns of a row.
  struct Group {
    std::uint64_t changed = 0;  ///< a bit for each column
    std::size_t first = 0;      ///< their first value in values_

    bool has_changed(std::size_t column) const { return (changed >> column & 1U) != 0; }
    /// Of the previous value of a column that has changed.
    std::size_t index_of(std::size_t column) const {
      const std::uint64_t before = changed & ((std::uint64_t{1} << column) - 1);
      return first + static_cast<std::size_t>(std::popcount(before));
    }
  };
  std::size_t groups() const { return (columns() + kBits - 1) / kBits; }

  std::vector<SteadyTime> times_;
  std::vector<Group> groups_;   ///< groups() for each row
  std::vector<double> values_;  ///< that were replaced, by row and column
  std::vector<double> last_;    ///< the whole last row
};

}  // namespace etcdmon::series

// series/member_series.hpp: the recent values of one member, compressed in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/clock.hpp"
#include "series/chunk.hpp"
#include "series/newest_rows.hpp"
#include "series/windows.hpp"

namespace etcdmon::series {

/// A column: 0, 1, 2, … in the order of MemberSeries::add_column().
using SeriesId = std::uint16_t;

/// Consecutive rows: a chunk for their times, and one for each series with a value in them.
class Block {
 public:
  std::size_t rows() const { return rows_; }
  SteadyTime first_at() const { return first_at_; }
  SteadyTime last_at() const { return last_at_; }

  /// A chunk with the steady times since first_at() in microseconds.
  std::span<const std::uint8_t> times() const { return {bytes_.data(), offsets_.front()}; }
  /// Empty if the series has no value in this block.
  std::span<const std::uint8_t> chunk(SeriesId series) const;
  std::size_t memory_bytes() const;

 private:
  friend class MemberSeries;

  std::size_t rows_ = 0;
  SteadyTime first_at_;
  SteadyTime last_at_;
  std::vector<std::uint32_t> offsets_;  ///< of the chunk of each series, then of the end
  std::vector<std::uint8_t> bytes_;
};

class SeriesWindow;

/// Rows of values with the times at which they were read. Rows older than the retention are
/// dropped.
///
/// New rows are not compressed. Every `tail_rows` of them are added to the last block, which is
/// encoded again until it has `block_rows`. A full block does not change any more.
///
/// Threads: one owner.
class MemberSeries {
 public:
  struct Options {
    Duration retention = std::chrono::hours(1);
    std::size_t block_rows = 120;
    std::size_t tail_rows = 20;
    std::size_t max_columns = 2048;
  };
  explicit MemberSeries(Options options);
  MemberSeries() : MemberSeries(Options{}) {}

  /// Adds a column, or reuses a dropped one whose values have expired. nullopt if there are already
  /// max_columns.
  std::optional<SeriesId> add_column();
  /// Releases a column. It is reused after its values have expired.
  void drop_column(SeriesId series);
  std::size_t columns() const { return columns_; }

  /// Takes effect with the next append().
  void set_retention(Duration retention) { options_.retention = retention; }

  /// Takes one value for each column; NaN: none. False, without effect, unless `at` is after the
  /// last row. Times are rounded down to microseconds.
  bool append(SteadyTime at, std::span<const double> row);
  /// The member was restarted before the next row: its counters began at 0.
  void note_restart() { restart_pending_ = true; }
  /// Time of the first row after the last known restart.
  std::optional<SteadyTime> last_restart() const;

  bool empty() const { return tail_.empty() && blocks_.empty(); }
  /// Of the oldest row that is still kept.
  std::optional<SteadyTime> first_at() const;
  std::optional<SteadyTime> last_at() const;
  /// The value in the last row; NaN: none.
  double last(SeriesId series) const;
  std::size_t rows() const;
  std::size_t memory_bytes() const;
  const std::vector<Block>& blocks() const { return blocks_; }

 private:
  friend class SeriesWindow;
  struct Dropped {
    SeriesId series;
    SteadyTime at;
  };

  void spill();
  void expire(SteadyTime now);

  Options options_;
  std::size_t columns_ = 0;
  std::vector<Dropped> dropped_;
  std::vector<Block> blocks_;  ///< all but the last one are full
  NewestRows tail_;
  std::vector<SteadyTime> restarts_;
  bool restart_pending_ = false;
};

/// The rows with from <= time <= to. Finds them once for any number of series.
/// Lifetime: the series outlive the window, and do not change before its end.
class SeriesWindow {
 public:
  SeriesWindow(const MemberSeries& series, SteadyTime from, SteadyTime to);

  std::size_t rows() const { return at_.size(); }
  SteadyTime at(std::size_t row) const { return at_[row]; }

  /// Calls f(row, value) for each row that has one, oldest first.
  template <class F>
  void for_each_row(SeriesId series, const F& f) const {
    for_each_run(series, [&](std::size_t row, std::size_t rows, double value) {
      for (; rows != 0; --rows, ++row) f(row, value);
    });
  }
  /// As for_each_row(), with the row's time.
  template <class F>
  void for_each(SeriesId series, const F& f) const {
    for_each_row(series, [&](std::size_t row, double value) { f(at_[row], value); });
  }

  CounterWindow counter(SeriesId series) const;
  GaugeWindow gauge(SeriesId series) const;

 private:
  struct Part {
    const Block* block;
    std::size_t skip;
    std::size_t take;
  };

  /// Calls f(first row, number of rows, value). Rows with equal values may come together.
  template <class F>
  void for_each_run(SeriesId series, const F& f) const {
    std::size_t row = 0;
    double value = 0;
    for (const auto& part : parts_) {
      const std::size_t end = row + part.take;
      ChunkReader reader(part.block->chunk(series));
      if (reader.skip(part.skip)) {
        std::size_t rows = 0;
        for (; row != end && (rows = reader.next_run(value, end - row)) != 0; row += rows) {
          if (value == value) f(row, rows, value);
        }
      }
      row = end;
    }
    const auto tail_run = [&](std::size_t tail_row, std::size_t rows, double found) {
      if (found == found) f(row + (tail_row - tail_from_), rows, found);
    };
    series_->tail_.for_each_run(series, tail_from_, tail_from_ + (at_.size() - row), tail_run);
  }

  const MemberSeries* series_;
  std::vector<SteadyTime> at_;
  std::vector<Part> parts_;
  std::size_t tail_from_ = 0;
};

}  // namespace etcdmon::series

// collect/scrape/digest.hpp: turns the lines of a page into a row of series, and into the facts
// that the judgement needs.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "base/clock.hpp"
#include "collect/scrape/dictionary.hpp"
#include "collect/scrape/page_reader.hpp"
#include "model/member.hpp"
#include "series/member_series.hpp"

namespace etcdmon::collect {

/// What each column of a member's series means.
/// An immutable list of at most 65 536 meanings. A member has hundreds of them, but few different
/// peers and bounds, so these are stored once.
class ColumnMeanings {
 public:
  ColumnMeanings() = default;
  explicit ColumnMeanings(std::span<const Meaning> meanings);

  std::size_t size() const { return columns_.size(); }
  bool empty() const { return columns_.empty(); }
  Meaning operator[](std::size_t index) const {
    const Column& column = columns_[index];
    return {.family = column.family,
            .part = column.part,
            .group = column.group,
            .peer = peers_[column.peer],
            .bound = bounds_[column.bound]};
  }
  std::size_t memory_bytes() const;

 private:
  struct Column {
    Family family;
    Part part;
    Group group;
    std::uint16_t peer;   ///< index in peers_
    std::uint16_t bound;  ///< index in bounds_
  };

  std::vector<Column> columns_;
  std::vector<std::uint64_t> peers_;
  std::vector<double> bounds_;
};

/// The columns of one histogram. A bucket's series is not cumulative: most buckets then stay
/// constant, which takes almost no memory.
struct HistogramColumns {
  Family family = Family::kCount;
  Group group = Group::kAll;
  std::uint64_t peer = 0;
  std::vector<series::SeriesId> buckets;  ///< by bound, increasing
  std::optional<series::SeriesId> sum;    ///< kept to the microsecond
  std::optional<series::SeriesId> count;
};

/// Maps the slots of a member's pages to columns of its series.
///
/// Lines of equal meaning share a column. A column is released when no page has had its lines for
/// an hour. Threads: one owner.
class Digest {
 public:
  /// To be called after each page whose lines changed (PageReader::Outcome::relearned).
  void bind(const PageReader& reader, series::MemberSeries& series, SteadyTime now);

  /// A value for each column of `series`, NaN where the page has none.
  void fill(std::span<const double> slots, std::vector<double>& row) const;

  std::optional<series::SeriesId> column(Family family, Group group = Group::kAll,
                                         std::uint64_t peer = 0) const;
  /// `row` is what fill() gave. NaN: the page has no such value.
  double value(std::span<const double> row, Family family, Group group = Group::kAll,
               std::uint64_t peer = 0) const;
  /// Of the last page.
  std::span<const HistogramColumns> histograms() const { return histograms_; }
  double bound_of(series::SeriesId bucket) const { return columns_[bucket].bound; }
  /// The member whose page was read last; none(): the page does not say.
  MemberId server_id() const { return MemberId{server_id_}; }
  /// The peers that the last page names, sorted.
  std::span<const std::uint64_t> peers() const { return peers_; }

  /// `row` is what fill() gave.
  model::MetricsFacts facts(SteadyTime at, std::span<const double> row) const;

  std::size_t memory_bytes() const;

 private:
  static constexpr series::SeriesId kNone = UINT16_MAX;

  /// For Meaning::also.
  struct SecondColumn {
    std::uint32_t slot;
    series::SeriesId column;
  };

  bool is_in_use(series::SeriesId series) const {
    return columns_[series].family != Family::kCount;
  }
  void release_columns(std::span<Meaning> meanings, const std::vector<bool>& present,
                       series::MemberSeries& series, SteadyTime now);
  void group_columns();

  ColumnMeanings columns_;                         ///< by SeriesId; family kCount: not in use
  std::map<series::SeriesId, SteadyTime> absent_;  ///< columns in use without a line, since when
  std::vector<series::SeriesId> slots_;  ///< column of each slot; kNone: not kept as a series
  std::vector<SecondColumn> second_columns_;
  std::array<series::SeriesId, kFamilyCount> plain_{};  ///< column of a family's only value
  std::vector<series::SeriesId> by_meaning_;  ///< the page's other values, sorted by meaning
  std::vector<HistogramColumns> histograms_;
  std::vector<std::uint64_t> peers_;
  std::uint64_t server_id_ = 0;
};

}  // namespace etcdmon::collect

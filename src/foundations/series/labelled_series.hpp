// series/labelled_series.hpp: the series of one member, with the names and labels of its pages.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "series/member_series.hpp"

namespace etcdmon::series {

/// A MemberSeries whose columns have names and labels. Every series also has the labels of the
/// member. If a page uses the same label name, its label is renamed to exported_<name>, as in
/// Prometheus.
///
/// A NaN counts as no value.
///
/// Threads: one owner.
class LabelledSeries {
 public:
  using Labels = std::map<std::string, std::string>;
  using LabelsPtr = std::shared_ptr<const Labels>;

  explicit LabelledSeries(MemberSeries::Options options) : rows_(options) {}

  /// Sets the labels of the member. Existing series keep their values.
  void set_own_labels(Labels own);
  /// Adds a series; no other one of the metric may have the same labels. nullopt if there are too
  /// many.
  std::optional<SeriesId> add_column(std::string_view metric, const Labels& labels);
  void drop_column(SeriesId column);
  void set_retention(Duration retention) { rows_.set_retention(retention); }
  /// Takes one value for each column; NaN: none.
  bool append(SteadyTime at, std::span<const double> row);

  std::span<const SeriesId> columns_of(std::string_view metric) const;
  std::size_t columns() const { return rows_.columns(); }
  const LabelsPtr& labels(SeriesId column) const { return columns_[column].labels; }
  const MemberSeries& rows() const { return rows_; }
  /// Grows whenever columns or labels change.
  std::uint64_t layout() const { return layout_; }
  /// Grows with every row.
  std::uint64_t version() const { return version_; }
  std::size_t memory_bytes() const;

 private:
  struct Column {
    std::string metric;  ///< empty: not in use
    Labels from_page;
    LabelsPtr labels;
  };

  LabelsPtr with_own(const Labels& labels) const;

  MemberSeries rows_;
  Labels own_;
  std::vector<Column> columns_;
  std::map<std::string, std::vector<SeriesId>, std::less<>> by_metric_;
  std::uint64_t layout_ = 0;
  std::uint64_t version_ = 0;
};

}  // namespace etcdmon::series

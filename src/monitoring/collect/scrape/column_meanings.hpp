// collect/scrape/column_meanings.hpp: what each column of a member's series means.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "collect/scrape/dictionary.hpp"

namespace etcdmon::collect {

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

}  // namespace etcdmon::collect

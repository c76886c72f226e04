#include "series/newest_rows.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"

namespace etcdmon::series {

void NewestRows::append(SteadyTime at, std::span<const double> row) {
  if (times_.empty()) last_.assign(row.begin(), row.end());
  ETCDMON_ASSERT(row.size() == columns());
  std::size_t values = values_.size();
  for (std::size_t begin = 0; begin < row.size(); begin += kBits) {
    Group group{.changed = 0, .first = values};
    for (std::size_t i = 0; i < std::min(kBits, row.size() - begin); ++i) {
      // Compared bit by bit, since NaN differs from itself.
      const bool differs = std::bit_cast<std::uint64_t>(row[begin + i]) !=
                           std::bit_cast<std::uint64_t>(last_[begin + i]);
      group.changed |= std::uint64_t{differs} << i;
    }
    values += static_cast<std::size_t>(std::popcount(group.changed));
    groups_.push_back(group);
  }
  // No more than needed: the memory is used again for the next rows, which need about as much.
  if (values_.capacity() < values) values_.reserve(values);
  const Group* group = groups_.data() + times_.size() * groups();
  for (std::size_t column = 0; column < row.size(); ++column) {
    if (group[column / kBits].has_changed(column % kBits)) values_.push_back(last_[column]);
  }
  last_.assign(row.begin(), row.end());
  times_.push_back(at);
}

void NewestRows::clear() {
  times_.clear();
  groups_.clear();
  values_.clear();
}

double NewestRows::last(std::size_t column) const {
  return column < columns() ? last_[column] : std::numeric_limits<double>::quiet_NaN();
}

std::size_t NewestRows::memory_bytes() const {
  return times_.capacity() * sizeof(SteadyTime) + groups_.capacity() * sizeof(Group) +
         (values_.capacity() + last_.capacity()) * sizeof(double);
}

}  // namespace etcdmon::series

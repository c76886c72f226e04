#include "collect/scrape/column_meanings.hpp"

#include <algorithm>

namespace etcdmon::collect {

namespace {

template <class T>
std::uint16_t find_or_append(std::vector<T>& values, T value) {
  auto found = std::ranges::find(values, value);
  if (found == values.end()) found = values.insert(found, value);
  return static_cast<std::uint16_t>(found - values.begin());
}

}  // namespace

ColumnMeanings::ColumnMeanings(std::span<const Meaning> meanings) {
  columns_.reserve(meanings.size());
  for (const auto& meaning : meanings) {
    columns_.push_back({meaning.family, meaning.part, meaning.group,
                        find_or_append(peers_, meaning.peer),
                        find_or_append(bounds_, meaning.bound)});
  }
  bounds_.shrink_to_fit();
}

std::size_t ColumnMeanings::memory_bytes() const {
  return columns_.capacity() * sizeof(Column) + peers_.capacity() * sizeof(std::uint64_t) +
         bounds_.capacity() * sizeof(double);
}

}  // namespace etcdmon::collect

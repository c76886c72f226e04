// ctl/analysis/prefix_groups.hpp: groups keys by their path prefix.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/key_grouping.hpp"
#include "base/key_prefix.hpp"

namespace etcdmon::ctl {

/// One `Row` per prefix; `Row` has a member `prefix`. The number of rows is limited: further
/// prefixes share one row.
template <class Row>
class PrefixGroups {
 public:
  explicit PrefixGroups(KeyGrouping grouping) : grouping_(std::move(grouping)) {}

  /// The row for `key`, created if necessary.
  Row& at(std::string_view key) {
    auto group = grouping_.group_of(key);
    auto found = groups_.find(group);
    if (found == groups_.end()) {
      if (groups_.size() >= kMaxGroups) group = "(all others)";
      found = groups_.try_emplace(std::string(group)).first;
      found->second.prefix = group;
    }
    return found->second;
  }

  /// The `top` rows with the highest value of `field`; 0: all rows.
  template <class Field>
  std::vector<Row> rows(Field field, std::size_t top) const {
    std::vector<Row> rows;
    for (const auto& [prefix, row] : groups_) rows.push_back(row);
    std::ranges::stable_sort(rows, std::greater{}, field);
    if (top > 0 && rows.size() > top) rows.resize(top);
    return rows;
  }

 private:
  static constexpr std::size_t kMaxGroups = 100'000;

  KeyGrouping grouping_;
  std::map<std::string, Row, std::less<>> groups_;
};

/// For people: a resource as kubectl names it, or the prefix in quotes.
std::string title_of(std::string_view prefix);

}  // namespace etcdmon::ctl

// alert/routing/due_groups.hpp: when each notification group needs its next step.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/clock.hpp"

namespace etcdmon::alert {

/// A queue of group keys by time, with at most one entry for each group.
class DueGroups {
 public:
  /// An earlier time of the same group stays.
  void add(const std::string& key, SteadyTime at) {
    auto [entry, is_new] = by_key_.try_emplace(key, at);
    if (!is_new) {
      if (entry->second <= at) return;
      by_time_.erase({entry->second, key});
      entry->second = at;
    }
    by_time_.emplace(at, key);
  }

  std::optional<SteadyTime> next() const {
    if (by_time_.empty()) return std::nullopt;
    return by_time_.begin()->first;
  }

  /// Removes the earliest group. nullopt: none is due.
  std::optional<std::string> take(SteadyTime now) {
    if (by_time_.empty() || by_time_.begin()->first > now) return std::nullopt;
    auto key = by_time_.begin()->second;
    by_time_.erase(by_time_.begin());
    by_key_.erase(key);
    return key;
  }

 private:
  std::set<std::pair<SteadyTime, std::string>> by_time_;
  std::map<std::string, SteadyTime> by_key_;
};

}  // namespace etcdmon::alert

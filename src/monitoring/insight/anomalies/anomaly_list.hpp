// insight/anomalies/anomaly_list.hpp: joins unusual values into anomalies, and keeps the recent
// ones.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "insight/anomalies/anomaly.hpp"

namespace etcdmon::insight {

/// What one step has changed.
struct AnomalyChanges {
  std::vector<Anomaly> changed{};      ///< new ones too
  std::vector<Anomaly> alerts{};       ///< those that became alerts
  std::vector<std::string> removed{};  ///< ids of old ones

  bool empty() const { return changed.empty() && removed.empty(); }
};

/// Joins unusual values of one cluster that begin together.
class AnomalyList {
 public:
  explicit AnomalyList(std::string cluster) : cluster_(std::move(cluster)) {}

  /// The unusual values at one time; also to be called if there are none.
  AnomalyChanges add(WallTime at, std::vector<UnusualValue> values, std::size_t members);
  /// A saved one, in any order.
  void restore(Anomaly anomaly);

  /// Oldest first: at most 30 days and 200.
  const std::deque<Anomaly>& all() const { return all_; }

 private:
  Anomaly* find_open(const UnusualValue& value);
  Anomaly& place_for(WallTime at, std::size_t members);
  /// If the clock was set back, what still lasts began now at the latest.
  void correct_times(WallTime now);
  std::vector<std::string> remove_old(WallTime now);

  std::string cluster_;
  std::deque<Anomaly> all_;
};

}  // namespace etcdmon::insight

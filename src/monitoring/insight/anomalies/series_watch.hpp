// insight/anomalies/series_watch.hpp: decides when the detector of a series may report something.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "insight/anomalies/watched_metric.hpp"
#include "series/anomaly/detector.hpp"

namespace etcdmon::insight {

class SeriesWatch {
 public:
  /// Values that only teach: two days.
  static constexpr std::uint64_t kFirstValues = 600;

  enum class State : std::uint8_t {
    kLearning,  ///< the first values
    kAfterGap,  ///< the day after a long gap, when a daily cycle looks unusual
    kWatching,
  };

  /// `member` is a name; empty: the series is of the whole cluster.
  SeriesWatch(const WatchedMetric& metric, std::string member, double alert_score);

  /// Learns the value. nullopt: it is usual, or the series reports nothing now.
  std::optional<series::anomaly::Reading> add(WallTime at, double value);

  State state(WallTime now) const;
  std::uint64_t values() const { return detector_.values(); }
  std::optional<WallTime> last_at() const { return last_at_; }
  const std::string& member() const { return member_; }
  void set_member(std::string name) { member_ = std::move(name); }
  void set_alert_score(double score);

  /// About 6 KB. Errors: kDataLoss.
  std::string save() const;
  static Result<SeriesWatch> restore(const WatchedMetric& metric, double alert_score,
                                     std::string_view saved);

 private:
  const WatchedMetric* metric_;
  std::string member_;
  series::anomaly::Detector detector_;
  std::optional<WallTime> last_at_;
  std::optional<WallTime> silent_until_;  ///< after a gap
};
std::string_view name_of(SeriesWatch::State state);  ///< "learning"

}  // namespace etcdmon::insight

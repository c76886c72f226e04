// insight/anomalies/anomaly.hpp: unusual values of one or more series that began together.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "alert/rules/rule.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "insight/anomalies/watched_metric.hpp"
#include "series/anomaly/detector.hpp"

namespace etcdmon::insight {

/// A value of a series for which its detector has an explanation.
struct UnusualValue {
  const WatchedMetric* metric = nullptr;
  MemberId member_id;    ///< none(): of the whole cluster
  std::string member{};  ///< its name
  double value = 0;
  series::anomaly::Reading reading{};
};

/// A series during an anomaly.
struct UnusualSeries {
  const WatchedMetric* metric = nullptr;  ///< never nullptr
  MemberId member_id;                     ///< none(): of the whole cluster
  std::string member{};                   ///< its name
  WallTime began;
  WallTime last;  ///< the last unusual value
  // Of the value with the highest score.
  double value = 0;
  double score = 0;
  series::anomaly::Deviation deviation{};

  bool is_same(const WatchedMetric* other, MemberId of) const {
    return metric == other && member_id == of;
  }
  bool operator==(const UnusualSeries&) const = default;
};

/// Threads: a value.
struct Anomaly {
  std::string id{};  ///< unique in its cluster
  std::string cluster{};
  std::vector<UnusualSeries> series{};  ///< the first one first
  std::size_t members = 0;              ///< of the cluster
  bool is_alert = false;                ///< one of its values reached `alert_score`
  std::optional<WallTime> ended{};

  WallTime began() const { return series.front().began; }
  double score() const;
  bool operator==(const Anomaly&) const = default;
};

/// "WAL fsync of m2"
std::string name_of(const UnusualSeries& series);
/// "48 ms, usually 1.9 ms to 6.1 ms"
std::string describe(const UnusualSeries& series);
/// The first and the strongest: "WAL fsync of m2, then read latency of all members".
std::string headline(const Anomaly& anomaly);
/// "Unusual values in prod: WAL fsync of m2 (48 ms, usually …), then read latency of all members."
std::string summary(const Anomaly& anomaly);
/// For the rule Anomaly.
alert::Finding finding_of(const Anomaly& anomaly);

}  // namespace etcdmon::insight

// insight/anomalies/cluster_anomalies.hpp: watches the series of one cluster.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "insight/anomalies/anomaly_list.hpp"
#include "insight/anomalies/series_watch.hpp"
#include "insight/anomalies/watched_metric.hpp"
#include "model/cluster_view.hpp"
#include "store/state_store.hpp"

namespace etcdmon::insight {

/// Times in which the values of a cluster prove nothing.
/// Restarts, defragmentations and benchmarks change the values of all members. Rates and quantiles
/// cover up to ten minutes, so they are disturbed for as long afterwards.
class Disturbances {
 public:
  /// Each published view. The first one after the start of the monitor counts as a disturbance,
  /// because there are no rates yet.
  void add(const model::ClusterView& view, bool is_benchmarked);

  /// `member` none(): the values of the whole cluster.
  bool affect(MemberId member, SteadyTime now) const;

 private:
  struct Member {
    std::optional<double> process_start{};  ///< unix seconds
    bool is_up = true;
    SteadyTime until{};
  };

  std::optional<SteadyTime> until_;  ///< of the whole cluster
  std::map<MemberId, Member> members_;
};

/// Takes a value of each series every five minutes, and none while the cluster is disturbed.
class ClusterAnomalies {
 public:
  /// Between two values.
  static constexpr std::chrono::minutes kInterval{5};

  /// By metric and member; none(): of the whole cluster.
  using SeriesMap = std::map<std::pair<const WatchedMetric*, MemberId>, SeriesWatch>;

  /// A muted series is still learned.
  struct Mute {
    const WatchedMetric* metric = nullptr;
    std::string member{};             ///< its name; empty: all series of the metric
    std::optional<WallTime> until{};  ///< nullopt: without an end

    bool operator==(const Mute&) const = default;
  };

  ClusterAnomalies(std::string cluster, const AnomalySettings& settings);
  void set_settings(const AnomalySettings& settings);

  /// Each published view.
  AnomalyChanges add(const model::ClusterView& view, bool is_benchmarked);
  /// An earlier value of a series that has none, for example from the history.
  void learn(const WatchedMetric& metric, MemberId member, const std::string& name, WallTime at,
             double value);

  /// Replaces the entry for the same series.
  void mute(Mute mute);
  /// False: there is no such entry.
  bool unmute(const WatchedMetric& metric, std::string_view member);
  /// Why a series is muted; nullptr: it is not.
  const Mute* find_mute(const WatchedMetric& metric, std::string_view member, WallTime now) const;

  /// What must survive a restart: one record for each series, about 6 KB, and the small ones below.
  std::vector<store::Record> series_records() const;
  store::Record mutes_record() const;
  store::Record record_of(const Anomaly& anomaly) const;
  store::RecordKey key_of(const std::string& anomaly_id) const;
  /// The keys of all its records begin with it.
  std::string folder() const;
  /// Ignores records of other clusters and of metrics that are not watched any more. Errors:
  /// kDataLoss: a damaged one, which is as if it were missing.
  Result<void> restore(const store::Record& record);

  const std::string& cluster() const { return cluster_; }
  const std::vector<const WatchedMetric*>& metrics() const { return metrics_; }
  const SeriesMap& series() const { return series_; }
  const std::vector<Mute>& mutes() const { return mutes_; }
  const std::deque<Anomaly>& anomalies() const { return anomalies_.all(); }

 private:
  Result<void> restore_mutes(std::string_view saved);
  SeriesWatch& series_of(const WatchedMetric& metric, MemberId member, const std::string& name);
  void forget_old_series(WallTime now);
  void watch(const WatchedMetric& metric, MemberId member, const std::string& name,
             std::optional<double> value, const Now& now, std::vector<UnusualValue>& unusual);

  std::string cluster_;
  std::vector<const WatchedMetric*> metrics_;
  double alert_score_;
  SeriesMap series_;
  std::vector<Mute> mutes_;
  AnomalyList anomalies_;
  Disturbances disturbances_;
  std::optional<std::int64_t> last_interval_;  ///< since 1970
};

/// For the API: the anomalies that were open at some time from `from` until `to`, and all series
/// with their state, as JSON.
std::string make_page(const ClusterAnomalies& anomalies, std::optional<WallTime> from,
                      std::optional<WallTime> to, WallTime now);

}  // namespace etcdmon::insight

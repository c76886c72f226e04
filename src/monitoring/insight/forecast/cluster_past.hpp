// insight/forecast/cluster_past.hpp: predicts when the members of a cluster reach their limits.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/cluster_view.hpp"
#include "model/forecast.hpp"
#include "series/forecast/past_values.hpp"
#include "store/history/history.hpp"

namespace etcdmon::insight {

/// Stored values from before the first view, one an hour.
struct StoredPast {
  store::MetricsResult db_size;
  store::MetricsResult db_size_in_use;
  store::MetricsResult disk_free;
  store::MetricsResult open_fds;
  store::MetricsResult start_time;
};

/// The past values of all members of a cluster.
class ClusterPast {
 public:
  /// Forgets members that are no longer in the view.
  void add(const model::ClusterView& view);
  /// Once, after the first view. Ignores members that are not in it, and sizes from before the
  /// repair of a full database.
  void add_older(const StoredPast& stored);
  /// Each view. When a full database has been repaired, forgets the sizes that led to it, and
  /// returns true: earlier forecasts of the database and its disk no longer hold.
  bool forget_if_repaired(const model::ClusterView& view);

  std::vector<MemberId> members() const;
  model::Forecasts forecast(MemberId id) const;

 private:
  struct MemberPast {
    std::string name;
    model::MetricValues latest;  ///< for the limits
    series::forecast::PastValues db_size;
    series::forecast::PastValues db_size_in_use;
    series::forecast::PastValues disk_used;  ///< minus the free space, so that the limit is 0
    series::forecast::PastValues open_fds;
  };

  /// Not if the member has stopped answering, or if the clock was set back: the dates would be
  /// too early or too late.
  bool is_current(const series::forecast::PastValues& past) const;
  /// The last stored hour in which a database was at its quota.
  std::optional<WallTime> last_full(const store::MetricsResult& sizes) const;

  std::map<MemberId, MemberPast> members_;
  WallTime at_{};  ///< of the last view
  bool is_full_ = false;
};

/// The size of a cluster's largest database during the last half minute. A forecast is made once a
/// minute from ten minutes or more, so a storm can fill the database before it shows there.
class RecentGrowth {
 public:
  /// Each view.
  void add(const model::ClusterView& view);
  /// `forecasts`, unless the present growth fills the database within minutes, and sooner than they
  /// allow.
  model::Forecasts correct(model::Forecasts forecasts) const;

 private:
  std::vector<series::forecast::Point> sizes_;
  double quota_ = 0;
};

/// For each limit, the forecast of the member that reaches it first.
model::Forecasts first_of(model::Forecasts a, model::Forecasts b);

}  // namespace etcdmon::insight

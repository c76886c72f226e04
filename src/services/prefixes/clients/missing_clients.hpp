// prefixes/clients/missing_clients.hpp: finds the clients that have not come back after an outage
// or a restore. Pure.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "alert/rules/rule_input.hpp"
#include "base/clock.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes {

/// etcd does not say who its clients are. They show in three traces: renewals of leases, watches,
/// and prefixes that are written. A trace counts if it was there in nearly every measured minute of
/// the half hour before the break, and in the last one. So a job that runs now and then, or a
/// client that had been retired, is not expected back.
///
/// Threads: one owner.
class MissingClients {
 public:
  /// Takes each view. `minutes`: the sampled writes, oldest first. True: finding() has changed.
  bool add(const model::ClusterView& view, std::span<const WritePeriod> minutes);
  /// The keys that went with expired leases: "3 keys under /service/". They show whose those were.
  void note_expired_keys(std::string keys);

  /// For the rule ClientsMissing. Its value is the number of missing traces. With 0, its summary
  /// says how the wait has ended. nullopt: there is nothing to say.
  const std::optional<alert::Finding>& finding() const { return finding_; }

 private:
  /// What clients did between some scrapes of the leader.
  struct Activity {
    double seconds = 0;
    double renewals = 0;
    std::optional<double> watches{};  ///< at the end
  };
  struct LeaderPage {
    MemberId member{};
    SteadyTime at{};
    double renewals = 0;
  };
  struct Trace {
    std::string prefix{};  ///< only of writes
    double usual = 0;      ///< watches, or else per second; 0: it is not expected
    bool is_missing = false;
  };
  struct Wait {
    Trace renewals{};
    Trace watches{};
    std::vector<Trace> writes{};
    Now since{};               ///< the cluster works again
    Duration reconnecting{0};  ///< how long clients may pause between their attempts
    bool follows_restore = false;
    std::string expired_keys{};
  };

  /// False: the cluster does not work, or that is unknown.
  bool follow_breaks(const model::ClusterView& view, std::span<const WritePeriod> minutes);
  Wait expect_clients(std::span<const WritePeriod> minutes, WallTime broke_at) const;
  /// False: the leader has no new page that continues the last one.
  bool measure(const model::ClusterView& view);
  Activity activity_of_last(double seconds) const;
  void learn();
  void compare(Wait& wait, std::span<const WritePeriod> minutes) const;
  std::vector<std::string> describe(const Wait& wait) const;
  void conclude(Wait& wait, const model::ClusterView& view);

  ClusterId cluster_{};
  std::optional<Now> broke_at_{};
  std::optional<LeaderPage> page_{};
  std::deque<Activity> recent_{};  ///< the last minute, by scrape
  std::deque<Activity> usual_{};   ///< by minute
  std::optional<Wait> wait_{};
  std::optional<alert::Finding> finding_{};
};

}  // namespace etcdmon::prefixes

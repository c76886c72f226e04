// collect/collector.hpp: observes one cluster: finds its members and sends them requests.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "async/task_scope.hpp"
#include "collect/alarm_check.hpp"
#include "collect/cluster_survey.hpp"
#include "collect/distribution_check.hpp"
#include "collect/hash_check.hpp"
#include "collect/latency_probes.hpp"
#include "collect/member_list_check.hpp"
#include "collect/member_watches.hpp"
#include "collect/membership_tracker.hpp"
#include "collect/options.hpp"
#include "collect/ordered_reads.hpp"
#include "collect/pause_watch.hpp"
#include "collect/peer_certificates.hpp"
#include "collect/peer_check.hpp"
#include "collect/port_check.hpp"
#include "collect/rival_check.hpp"
#include "collect/schedule.hpp"
#include "etcd/watch_observer.hpp"
#include "model/cluster_view.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// Runs pulses, health checks, scrapes and hash checks at their intervals, for all members in
/// parallel. It collects facts; judge() decides what they mean.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction. Resolver and schedule outlive it.
// lint: allow(members): one for each request that it schedules
class Collector {
 public:
  Collector(Executor executor, net::Resolver& resolver, Schedule& schedule, CollectOptions options,
            const Logger& logger);
  Collector(const Collector&) = delete;
  Collector& operator=(const Collector&) = delete;

  /// Continues from the last observation of an earlier collector. Only before start().
  void restore(const model::Observation& observation);
  /// `on_change` says that the cluster should be judged again, and how soon.
  void start(std::function<void(Urgency)> on_change);
  /// May be cancelled and run again.
  Task<> stop();

  /// All facts at `now`. Members are sorted by id, unidentified endpoints come last.
  model::Observation observe(Now now) const;
  /// The intervals that observe() achieves: longer than configured if the monitor is overloaded.
  MonitoringOptions monitoring() const { return context_.paced_monitoring(); }
  /// In the order of observe().members.
  std::vector<model::MemberView> member_views(Now now) const;

  /// The series that users' rules need, one entry for each watched member.
  std::vector<std::shared_ptr<const series::LabelledSeries>> wanted_series() const;
  /// Series that were dropped because a member has too many, over all members.
  std::size_t dropped_wanted_series() const;
  void set_wanted(const WantedPtr& wanted);

  /// Keeps what it is told about out of the member's metrics. Null: the member is not watched.
  std::shared_ptr<etcd::WatchObserver> own_load_observer(MemberId member);

  /// While `needed`, the members are scraped every 2 s, and each page is judged at once.
  void set_metrics_needed_soon(bool needed);

  /// Call it after each judgement. Up to this many rounds are only reported if they bring news.
  void set_skippable_rounds(int rounds) { context_.skipped_rounds.on_judged(rounds); }

  /// While planned work runs, Observation::longest_pause is measured.
  void measure_pauses(bool is_on);

 private:
  struct PulseRounds {
    std::uint64_t completed = 0;
    std::uint64_t voided = 0;  ///< of them, those that prove nothing because this process was late
    bool last_void = false;
    Duration last_lag{0};
    bool running = false;
    bool in_doubt = false;        ///< the last one left doubts about quorum
    bool repeat_planned = false;  ///< because a member's view of the leader changed
  };
  struct HealthChecks {
    std::optional<SteadyTime> last_start;
    std::optional<Now> last_end;
    bool running = false;
  };

  void changed(Urgency urgency);
  void update_watches();
  Task<> discover();

  void follow_pace();
  void on_pulse_due(const Timeline::Due& due);
  Task<> pulse(Duration lag);
  Task<> pulse_new_member(WatchPtr watch);
  void follow_up();
  Task<> repeat_pulse();
  bool is_quorum_in_doubt() const;

  void on_health_check_due(const Timeline::Due& due);
  Task<> check_health();
  /// With linearizable reads since `since`.
  Task<> check_members(SteadyTime since);
  void check_health_soon();
  /// Without permission to read the member list, /metrics shows who the members are.
  Task<> identify_by_metrics();
  Task<> check_alarms();

  void on_latency_probe_due(const Timeline::Due& due);

  void on_pause_watch_due(const Timeline::Due& due);

  void on_hash_check_due(const Timeline::Due& due);
  void compare_data_if_due();
  Task<> check_hashes(bool is_due);
  Task<> read_in_order();

  void check_for_successor();
  void check_peer_ports_if_due();
  Task<> check_peer_ports();
  void read_peer_certificates();
  void check_for_other_clusters();
  Task<> survey_clusters(WatchPtr watch, std::map<ClusterId, std::string> addresses);

  Schedule& schedule_;
  Logger logger_;
  async::TaskScope scope_;
  WatchContext context_;
  std::function<void(Urgency)> on_change_;
  MembershipTracker membership_;
  MemberWatches watches_;
  MemberListCheck member_list_{membership_};
  RivalCheck rivals_;
  ClusterSurvey clusters_;
  PortCheck ports_;
  PeerCheck peers_;
  PeerCertificates peer_certificates_;
  AlarmCheck alarms_;
  DistributionCheck distribution_;
  HashCheck hashes_;
  OrderedReads ordered_reads_;
  LatencyProbes latencies_;
  Slowdown windows_;  ///< that the members' metrics use
  PulseRounds pulses_;
  HealthChecks health_checks_;
  std::vector<Timeline::JobId> jobs_;
  std::uint64_t missed_ticks_ = 0;  ///< see model::Observation
  Timeline::JobId health_check_job_ = 0;
  PauseWatch pauses_;
  std::optional<Timeline::JobId> pause_job_;  ///< nullopt: no maintenance runs
};

}  // namespace etcdmon::collect

// week/cluster.hpp: a simulated cluster with a database, disks and a network, and its alerts.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "app/evaluator.hpp"
#include "collect/scrape/size_trend.hpp"
#include "collect/testing/test_cluster.hpp"
#include "series/forecast/past_values.hpp"

namespace etcdmon::week {

using namespace std::chrono_literals;

/// Each simulation starts on a Monday at midnight.
inline constexpr WallTime kMonday{std::chrono::sys_days(std::chrono::year(2026) / 12 / 21)};
inline constexpr Now kBegin{SteadyTime(1'000s), kMonday};

/// Of each database, in bytes.
inline constexpr double kQuota = 2'147'483'648;

/// What a slow disk causes, in seconds, and the heartbeats that its leader sends late in a second.
inline constexpr double kSlowFsync = 1.88;
inline constexpr double kSlowCommit = 0.94;
inline constexpr double kSlowRequest = 1.03;
inline constexpr double kSlowMedianRead = 0.18;
inline constexpr double kLateHeartbeats = 0.2;

/// `monitoring.hash_check_interval`: shorter than its default, so that it fits into a sequence.
inline constexpr std::chrono::minutes kHashInterval{5};

/// What all members store.
struct Database {
  double in_use = 300e6;     ///< bytes
  double growth = 0;         ///< bytes a second, until it is compacted
  double revisions = 20;     ///< new ones a second
  bool is_compacted = true;  ///< every five minutes
};

/// What applications send. Half of it is writes.
struct Requests {
  double rate = 50;    ///< a second, to each member
  double failing = 0;  ///< share, while the cluster accepts writes
};

/// Three voters, named after the cluster: "shop" has s1, s2 and s3, and s1 leads. Requests to
/// members are answered as by etcd 3.5; values of /metrics that are rates or quantiles lag behind,
/// as windows of five minutes do.
class Cluster {
 public:
  explicit Cluster(const std::string& name);

  /// Ends the process. If it led, another member takes over, if enough are left.
  void stop(const std::string& member);
  /// Ends a hang, too.
  void start(const std::string& member);
  /// SIGSTOP: connections stay open, nothing answers.
  void hang(const std::string& member);
  void elect(const std::string& leader);
  void remove(const std::string& member);
  /// It starts later, by start().
  void add(const std::string& member);
  /// Both at once.
  void replace(const std::string& member, const std::string& by);
  /// Every write takes about two seconds.
  void slow_disk(const std::string& member);
  void repair_disk(const std::string& member);
  /// Removes old revisions: `in_use` bytes remain. The files keep their size.
  void compact(double in_use);
  /// The member does not answer for this long, and its file shrinks.
  void defragment(const std::string& member);
  void finish_defragmentation(const std::string& member);
  /// Removes all alarms. A full database raises NOSPACE.
  void disarm();
  /// Drops all packets between two members. The monitor reaches both.
  void cut(const std::string& one, const std::string& other);
  void heal_network();
  /// Its keys differ from those of the others until it is replaced. Only its hash shows it.
  void corrupt(const std::string& member);
  /// etcd's own check finds the member: all members name the alarm CORRUPT, and refuse writes.
  void raise_corrupt_alarm(const std::string& member);
  /// All members show a new certificate.
  void use_certificate(WallTime expires_at);

  Database database;
  Requests requests;
  /// After a change of these two; the functions above do it themselves.
  void note_change() { is_changed_ = true; }

  // What is true, whatever the monitor knows.
  collect::test::Mode mode_of(const std::string& member) { return sim_[member].mode; }
  bool is_running(const std::string& member) { return mode_of(member) == collect::test::Mode::kUp; }
  /// False also if it is no member.
  bool runs(const std::string& member) { return hosts_.contains(member) && is_running(member); }
  bool is_slow(const std::string& member) const { return hosts_.at(member).slow; }
  /// Of its process.
  int recent_starts(const std::string& member, Duration within) const;
  bool has_wrong_data(const std::string& member) const { return hosts_.at(member).is_corrupt; }
  bool is_linked(const std::string& one, const std::string& other) const {
    return cuts_.empty() || !cuts_.contains({one, other});
  }
  /// It has working links to a majority.
  bool can_lead(const std::string& member);
  /// It runs and has a working link to the leader, so linearizable requests to it succeed.
  bool serves(const std::string& member);
  bool has_quorum() const { return !leader_.empty(); }
  const std::string& leader() const { return leader_; }
  /// Terms of raft so far.
  std::uint64_t term() const { return term_; }
  /// Of the requests: those that need a quorum fail without one, and an alarm refuses writes.
  double share_failing() const;
  /// The same for one member. All requests fail while it is cut off from the leader.
  double share_failing(const std::string& member);
  /// Of the quota, by the largest file of a member that runs.
  double share_in_use();
  /// The file of one member, of the quota.
  double share_of_file(const std::string& member) const {
    return hosts_.at(member).file_size / kQuota;
  }
  bool is_full() const { return has_alarm("NOSPACE"); }
  bool has_corrupt_alarm() const { return has_alarm("CORRUPT"); }
  bool accepts_writes() const { return has_quorum() && alarms_.empty(); }
  WallTime certificate_expires_at() const { return certificate_expires_at_; }
  std::vector<std::string> members() const;

  /// Runs the cluster until `at`, and returns what the monitor collects then.
  evaluation::Input observe(SteadyTime at);
  /// Runs the monitor's evaluator, which may send notifications through `notifier`.
  std::vector<model::AlertEvent> evaluate(evaluation::Input input, notify::AlertNotifier& notifier);
  /// Short after a change, long in quiet hours.
  SteadyTime next_observation() const;
  const std::string& name() const { return sim_.observation.cluster; }
  /// As after a restart of the monitor, which saved these alerts.
  void restore(alert::RestoredAlerts alerts, Now now);

 private:
  /// Requests until a moment.
  struct RequestCount {
    SteadyTime at;
    double all = 0;
    double failed = 0;
  };

  struct Host {
    bool slow = false;
    SteadyTime slowed_at{};
    SteadyTime repaired_at{};
    double file_size = 400e6;  ///< bytes
    collect::SizeTrend trend{};
    std::deque<std::pair<SteadyTime, double>> last_hour{};  ///< sizes
    series::forecast::PastValues past{};                    ///< sizes
    bool is_corrupt = false;
    std::vector<SteadyTime> starts{};
    std::deque<RequestCount> requests{{.at = kBegin.steady}};  ///< of five minutes
  };

  std::vector<std::string> running();
  bool takes_part(const std::string& member);
  bool has_alarm(std::string_view type) const;
  void raise_alarm(const std::string& member, std::string_view type);
  /// Keeps the leader if it has a majority. Otherwise `candidate` wins if it can, or another one.
  void settle_leader(const std::string& candidate = {});
  void announce_leader();
  void compare_hashes(SteadyTime at);
  void leave(const std::string& member, collect::test::Mode mode);
  void write(Duration interval);
  void count_requests(const std::string& member, SteadyTime at, Duration interval);
  void measure(const std::string& member, Host& host, SteadyTime at);
  model::Forecasts forecast() const;

  collect::test::TestCluster sim_;
  app::Evaluator evaluator_;
  std::map<std::string, Host> hosts_;                   ///< by member
  std::set<std::pair<std::string, std::string>> cuts_;  ///< each in both orders
  SteadyTime next_hashes_ = SteadyTime::max();
  std::string leader_;  ///< empty: none
  std::uint64_t term_ = 5;
  double revision_ = 1'000'000;
  std::vector<std::string> alarms_;  ///< as Status names them
  WallTime certificate_expires_at_ = WallTime::max();
  SteadyTime observed_at_;
  bool is_changed_ = false;  ///< since the last observation
  SteadyTime changed_at_;
};

}  // namespace etcdmon::week

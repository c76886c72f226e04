// collect/testing/test_cluster.hpp: for tests: a simulated cluster with faults, observed and judged
// as the collector does it.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "collect/judge/judge.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::collect::test {

using namespace std::chrono_literals;

enum class Mode : std::uint8_t {
  kUp,
  kDead,        ///< the process has ended: connections are refused
  kStopped,     ///< SIGSTOP: connections stay open, nothing answers
  kBlackHoled,  ///< packets from the monitor are dropped
  kRefusing,    ///< it works with its peers, but refuses the connections of clients
  kBusy,        ///< Status waits for the backend, /metrics answers
  kNotAllowed,  ///< every RPC ends with PermissionDenied
  kNoToken,     ///< every RPC ends with "invalid auth token"
  kUnstarted,
};

// lint: allow(members): each is something that a test can set alone
struct SimMember {
  model::MemberEntry entry;
  Mode mode = Mode::kUp;
  MemberId leader;
  std::uint64_t term = 0;
  std::uint64_t applied = 0;
  std::int64_t revision = 0;
  std::string version = "3.5.16";
  std::vector<std::string> errors;
  std::optional<bool> reads;  ///< linearizable reads succeed; nullopt: if its leader has a majority
  double start_time = 1'000;
  bool defragmenting = false;
  std::pair<MemberId, ClusterId> other_member;  ///< answers at its address instead
  std::optional<ClusterId> cluster;  ///< it has its id, but belongs to this other cluster
  bool metrics = true;               ///< /metrics can be read
  bool receives_snapshot = false;
  double watchers = 0;
  std::optional<double> leader_transfers{};
  std::optional<double> put_bytes{};  ///< counter
  double leases = 0;
  double connections = 0;
  double pending_writes = 0;
  double long_syncs = 0;
  std::shared_ptr<const model::Rejections> rejections{};
  bool disk_stuck = false;          ///< it receives raft messages, but answers none
  MemberId counted_inactive{};      ///< a peer that its /metrics always shows as inactive
  Cause refusal = Cause::kRefused;  ///< why connections fail with kDead and kRefusing
  int silent_steps = 0;
  bool loses_handshakes = false;  ///< while it is silent, the monitor's TCP handshakes time out
  Duration answer_time = 2ms;     ///< of Status
  Duration read_time = 3ms;       ///< of a linearizable read that succeeds
  double round_trip = 0.0005;     ///< of the probes from its peers, in seconds
  model::MetricValues values = healthy_values();  ///< what its metrics and the probes measure
  /// The median of the monitor's linearizable reads: MemberView::read_probe_median_1m_ms.
  double read_median_ms = 2;
  std::shared_ptr<const model::Durations> durations{};  ///< of the last minute
  model::RecentRates recent{};                          ///< of the last minute

  /// Of a small, idle database on a good disk.
  static model::MetricValues healthy_values();
};

/// Members "a", "b", "c", … with ids 1, 2, 3, …, led by the first one in term 5. Every step is a
/// pulse and takes a second.
// lint: allow(members): the public ones are settings of a test
class TestCluster {
 public:
  explicit TestCluster(int voters, int learners = 0);
  /// A cluster with a name and voters such as "s1", "s2", "s3".
  TestCluster(const std::string& cluster, const std::vector<std::string>& voters);

  SimMember& operator[](const std::string& name);
  /// "c" and "s3" are 3.
  static MemberId id(const std::string& name);

  /// `followers` name `leader` (empty: none) in `term`.
  void follow(const std::vector<std::string>& followers, const std::string& leader,
              std::uint64_t term);
  /// Neither reaches the other.
  void cut(const std::string& a, const std::string& b);
  void cut_one_way(const std::string& from, const std::string& to);
  void heal();
  /// Ends the process: its connection ends, and the next attempt is refused. Judged within the same
  /// second.
  void kill(const std::string& name);
  /// Starts a new process with the raft state of the old one. A member that never started reports
  /// its name and URLs to the others.
  void start(const std::string& name);
  void add(const std::string& name, bool learner, bool started);
  void remove(const std::string& name);
  /// As an upgraded member lists those that still run etcd 3.5.
  void hide_url(const std::string& name);

  /// Pulses, each followed by a judgement.
  void run(int steps);
  /// One pulse, `interval` after the last one: for hours in which nothing changes.
  void advance(std::chrono::milliseconds interval);
  /// A judgement without a pulse.
  void judge_again();
  /// Suspends the monitor.
  void stall(std::chrono::seconds duration);
  /// From now on, the caller judges each observation. It reports the results with set_judgement().
  void stop_judging() { judges_ = false; }
  void set_judgement(const model::Assessment& judged, bool needs_metrics_soon);
  /// Continues from this state, as after a restart of the monitor.
  void restore(JudgeStatePtr state) { state_ = std::move(state); }
  JudgeState& state() { return *state_; }
  void step_wall_clock(std::chrono::seconds by) { wall_offset_ += by; }

  /// The members' metrics, as the rules of alerts receive them.
  std::vector<model::MemberView> member_views() const;
  bool has(model::Check check, const std::string& subject = "") const;
  const model::Verdict& verdict(model::Check check, const std::string& subject = "") const;
  /// The verdicts of severity warning or critical: "QuorumLost() MemberUnreachable(b)", most severe
  /// first.
  std::string problems() const;
  model::Reach reach(const std::string& name) const;
  std::vector<model::EventKind> events() const;
  /// Those since the last call.
  std::vector<model::Event> take_events() { return std::exchange(events_, {}); }
  std::string event_texts() const;

  model::Observation observation;
  model::Assessment assessment;
  MonitoringOptions options;
  /// As in etcd 3.5: a peer counts as active although its packets are dropped.
  bool counts_cut_peers_active = false;
  /// What the heartbeats on both streams from one peer add to a member's counter, in bytes.
  double heartbeat_size = 60;
  /// Of any judgement so far, such as two verdicts with the same check and subject. Tests expect
  /// "".
  std::string broken_invariants;

 private:
  void pulse(SimMember& member, model::MemberFacts& facts);
  void miss(SimMember& member, model::MemberFacts& facts);
  void answer(SimMember& member, model::MemberFacts& facts);
  void scrape(SimMember& member, model::MemberFacts& facts);
  /// Counts what the members sent each other until `now_`.
  void count_traffic();
  void count_probes(MemberId from, MemberId to, bool answers);
  void read(SimMember& member, model::MemberFacts& facts);
  bool reads_succeed(const SimMember& member);
  bool in_doubt();
  void step(std::chrono::milliseconds interval);
  void judge_now(std::chrono::milliseconds after);
  void check_invariants();
  void check_verdict(const model::Verdict& verdict);
  model::MemberFacts& facts_of(const SimMember& member);
  void set_connected(model::MemberFacts& facts);

  std::vector<SimMember> members_;
  std::set<std::pair<MemberId, MemberId>> cuts_;
  std::map<std::pair<MemberId, MemberId>, model::MetricsFacts::Peer> peers_;
  std::map<MemberId, double> heartbeat_bytes_;
  std::map<std::pair<MemberId, MemberId>, SteadyTime> probes_due_;
  SteadyTime traffic_counted_at_{1'000s};
  bool metrics_needed_ = false;
  bool judges_ = true;
  JudgeStatePtr state_;
  std::vector<model::Event> events_;
  SteadyTime now_{1'000s};
  Duration wall_offset_{std::chrono::hours(500'000)};
  int steps_ = 0;
};

/// No finding above info, quorum, a leader, and no sign of a partition.
void expect_healthy(const TestCluster& cluster);

}  // namespace etcdmon::collect::test

// collect/judge/state.hpp: what the judgement remembers from one observation to the next.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "collect/judge/changes.hpp"
#include "collect/judge/commit_memory.hpp"
#include "collect/judge/divergence_memory.hpp"
#include "collect/judge/identity.hpp"
#include "collect/judge/judge.hpp"
#include "collect/judge/leak_memory.hpp"
#include "collect/judge/link_memory.hpp"
#include "collect/judge/pending_verdicts.hpp"
#include "collect/judge/reach_memory.hpp"
#include "collect/judge/rejection_memory.hpp"
#include "collect/judge/stability_memory.hpp"
#include "collect/judge/transfer_memory.hpp"
#include "collect/judge/watch_memory.hpp"
#include "model/event.hpp"
#include "model/observation.hpp"
#include "model/verdict.hpp"

namespace etcdmon::collect {

/// The revision of a member at an applied index that several answers in a row had.
struct SettledRevision {
  std::uint64_t applied = 0;
  std::int64_t revision = 0;
  SteadyTime at;  ///< of the last of these answers
};

/// The last answers of a member to Status.
struct AnswerMemory {
  std::uint64_t answers = 0;
  MemberId leader;
  std::uint64_t applied = 0;
  SteadyTime leader_since;               ///< when it first named this leader
  std::uint32_t agreeing = 0;            ///< consecutive answers that name the same leader
  std::uint32_t idle_answers = 0;        ///< consecutive answers with the same applied index
  std::vector<SettledRevision> settled;  ///< the last few, newest first
};

/// One kind of request to a member.
struct ReadMemory {
  SteadyTime sent;
  std::optional<SteadyTime> ok_sent;  ///< of the last one that succeeded
  std::uint32_t failures = 0;         ///< consecutive
  SteadyTime failing_since;
  SteadyTime counts_from;      ///< the member was down or busy until then, which explains failures
  std::uint32_t refusals = 0;  ///< consecutive, for lack of permission
};

/// etcd_server_leader_changes_seen_total, to find changes between two pulses. A member also counts
/// when it finds the same leader again, so only as many changes count as there were new terms.
struct ElectionCounter {
  SteadyTime page_at;
  double value = 0;
  std::uint64_t term = 0;       ///< of the leader when that page was judged
  double unexplained = 0;       ///< changes on the last page without a new term so far
  double elections = 0;         ///< since the first page
  double elections_before = 0;  ///< the same on the page before the last
  std::uint64_t changes_at_first = 0;
  std::uint32_t pages = 0;
};

/// Progress of a learner.
struct LearnerMemory {
  std::optional<SteadyTime> caught_up_since;
  std::optional<std::uint64_t> best_lag;
  SteadyTime progress_at;
};

/// What events last reported about a member (events.cpp).
struct ReportedMember {
  bool down = false;
  bool peers_see_it = false;  ///< only the monitor's path to it is cut
  std::uint64_t connects = 0;
  std::uint64_t starts = 0;
  std::string version;
  bool defragmenting = false;
};

struct MemberMemory {
  MemberId id;
  std::string endpoint;  ///< identifies an endpoint whose member is unknown
  model::MemberState state;
  ReachMemory reach;
  AnswerMemory answer;
  ReadMemory linearizable;
  ReadMemory serializable;
  ReadMemory scrape;
  PageMemory page;
  StartMemory starts;
  std::vector<ShortOutage> outages;  ///< of the last 15 minutes, oldest first (stability.cpp)
  std::optional<EarlierFailures> earlier_failures;
  StallMemory stalls;
  ElectionCounter elections;
  std::optional<TransferCounter> transfers;
  LearnerMemory learner;
  DivergenceMemory divergence;
  ReportedMember reported;
};

/// Silence of all members at once (reach.cpp), and delays of this process (monitor.cpp).
struct MonitorMemory {
  std::optional<SteadyTime> silent_since;
  std::uint64_t silent_round = 0;
  bool held_back = false;  ///< members are not judged yet: the monitor's own network may be down
  std::uint64_t suspended_until_round = 0;
  std::optional<std::uint64_t> stalled_round;
  Duration lag{0};
};

struct QuorumMemory {
  std::optional<SteadyTime> doubt_since;
  std::optional<bool> has_quorum;
  std::optional<SteadyTime> slow_since;  ///< during an outage: reads succeed again, but slowly
  SteadyTime unavailable_at;             ///< until then, there was no quorum or no leader
  CommitMemory commits;
  LogProgress progress;
};

struct LeaderMemory {
  MemberId current;  ///< none(): there is no leader
  MemberId last;     ///< the last leader that was known
  std::uint64_t term = 0;
  SteadyTime since;
  std::optional<WallTime> since_wall;
  std::optional<SteadyTime> leaderless_since;
  std::optional<SteadyTime> outage_at;  ///< the last moment of an outage that was not brief
  std::string loss_reason;
  bool reported_leaderless = false;  ///< the last answer of some voter names no leader
  std::uint64_t changes = 0;
  std::vector<model::LeaderChange> history;
  std::vector<RequestedTransfers> transfers;
  /// Changes in the last hour before the monitor's restart.
  std::vector<SteadyTime> before_restart;
  std::optional<SteadyTime> claims_since;  ///< since then two members claim leadership
  std::pair<MemberId, MemberId> claimants;
  /// When each of them first completed a linearizable read after `claims_since`.
  std::pair<std::optional<SteadyTime>, std::optional<SteadyTime>> served_at;
};

struct AlarmMemory {
  std::vector<model::AlarmEntry> present;  ///< sorted
  std::optional<SteadyTime> listed_at;     ///< of the last answer of the Alarm RPC that was used
};

/// The newest state of the leader. In one cluster, neither number ever decreases.
struct LogPosition {
  ClusterId cluster;
  std::uint64_t raft_index = 0;
  std::int64_t revision = 0;
};

/// What events last reported about the cluster, and the last judgement's verdicts (events.cpp).
struct EventMemory {
  std::optional<Now> at;
  std::vector<model::Verdict> verdicts;
  std::vector<model::Verdict> before_restart;  ///< not found again yet; `since` is the restart
  std::vector<model::MemberEntry> members;
  std::uint64_t leader_changes = 0;
  bool leader_lost = false;
  bool auth_required = false;
  std::optional<double> compact_revision;  ///< nullopt: not known yet
  std::optional<SteadyTime> compaction;    ///< the last one that was reported
  std::optional<LogPosition> position;
  std::optional<SteadyTime> restored_since;  ///< the leader is far behind `position` since then
};

/// A change of the whole cluster that no client can make unnoticed. It is reported for a day.
struct ReportedChange {
  SteadyTime since;
  std::string summary;
  std::string detail;
  std::optional<double> revision{};         ///< if it has dropped
  std::optional<double> revision_before{};  ///< if it is proven that data is missing
};

/// The state of the voter with the newest data. Zero: unknown.
struct DataPosition {
  ClusterId cluster{};
  std::uint64_t term = 0;
  std::uint64_t applied = 0;
  std::int64_t revision = 0;
  SteadyTime at{};
};

/// Why the cluster has other data than before, if that was not a restore.
enum class DataChange : std::uint8_t { kNone, kLost, kReturned };

/// What the cluster was like before (changes.cpp).
struct ClusterMemory {
  int voters = 0;             ///< in the last list that quorum confirmed
  ClusterId voters_of;        ///< the cluster of that list
  int safe_voters = 0;        ///< in the last one with enough voters to survive a failure
  std::int64_t revision = 0;  ///< that a majority of the voters has had
  std::optional<ReportedChange> majority_removed;
  std::optional<ReportedChange> rolled_back;
  std::optional<SteadyTime> unwatched_since;  ///< during `rolled_back`: no client watches keys
  std::optional<DataLoss> loss;               ///< `rolled_back` reports an empty cluster
  std::optional<DataPosition> seen;
  std::optional<DataPosition> first_lower;     ///< while a lower revision waits for confirmation
  std::optional<DataPosition> replaced;        ///< the data before a restore or a loss
  std::optional<DataPosition> before_restart;  ///< of the monitor, until a majority has answered
  std::int64_t lost_revision = 0;              ///< see note_lost_revision(), until it is reported
  std::string accepted_loss;                   ///< see note_accepted_loss()
  bool is_loss_suspected = false;              ///< see is_loss_suspected()
  std::optional<SteadyTime> new_id_at;         ///< when the cluster ID last changed
  bool is_interrupted = false;  ///< a majority has not answered at some time after `seen`
  DataChange unreported = DataChange::kNone;  ///< until events.cpp has read it
};

using MemberLabels = std::map<MemberId, std::string>;

struct JudgeState {
  std::vector<MemberMemory> members;  ///< in the order of the last Observation
  MemberLabels labels;                ///< also of members that have left the cluster
  MonitorMemory monitor;
  QuorumMemory quorum;
  LeaderMemory leader;
  LinkMemory links;
  AlarmMemory alarms;
  std::optional<SteadyTime> mixed_versions_since;
  PendingVerdicts pending;
  ClusterMemory cluster;
  ClusterIdentityMemory identity;
  WatchMemory watches;
  LeakMemory leaks;
  RejectionMemory rejections;
  model::Service service;
  EventMemory reported;
};

}  // namespace etcdmon::collect

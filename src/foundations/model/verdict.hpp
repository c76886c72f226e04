// model/verdict.hpp: what is wrong with a cluster or member, how severe it is, and why.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "model/alarm.hpp"
#include "model/check.hpp"
#include "model/state.hpp"

namespace etcdmon::model {

enum class Severity : std::uint8_t { kInfo, kWarning, kCritical };
std::string_view name_of(Severity severity);  ///< "info", "warning", "critical"

/// One finding. In two assessments, verdicts with the same check and subject are the same finding.
struct Verdict {
  Check check{};
  Severity severity = Severity::kWarning;
  MemberId member;      ///< none(): it concerns no single member
  std::string subject;  ///< what it is about, by the check's CheckSubject
  std::string summary;  ///< what is wrong and how bad it is, with the member and the cluster
  std::string detail;   ///< evidence and numbers; may be empty
  SteadyTime since;     ///< when the condition began
  /// Only the monitor's path to the member is known to be cut.
  bool monitor_only = false;
  /// Figures that its alert saves, so that the finding can continue after a restart of the monitor.
  std::optional<double> value{};
  std::optional<double> threshold{};
  /// The cluster has lost data that a member may still have, and nobody has accepted the loss.
  bool is_data_at_risk = false;
  std::string summary_after_outage{};  ///< as in Alert

  bool operator==(const Verdict&) const = default;
};
/// True if the verdict makes the cluster, and the member it names, unhealthy.
bool counts_against_health(const Verdict& verdict);
/// The rule that reports it. That has the name of its check, except for DataLost.
std::string_view rule_of(const Verdict& verdict);

/// How a member answers the monitor. Outside the judge it only words details: State says whether
/// the member works.
enum class Reach : std::uint8_t {
  kUnknown,        ///< not asked yet
  kReachable,      ///< answers Status
  kSuspect,        ///< a connection ended or a pulse is late: not decided yet
  kUnreachable,    ///< no connection to it can be opened
  kHung,           ///< its connection is open, but neither Status nor /metrics answers
  kBackendBusy,    ///< /metrics answers, Status does not: the database is locked
  kDefragmenting,  ///< the same, and etcd reports a defragmentation
  kNotAuthorised,  ///< alive, but the monitor's user lacks the permission
  kMisAddressed,   ///< another member answers at its URL
  kUnstarted,      ///< in the member list, but its etcd was never started
};
std::string_view name_of(Reach reach);  ///< "reachable", "backend_busy", …

/// A member that lacks at most this many entries of the log has caught up.
inline constexpr std::uint64_t kCaughtUp = 1'000;

struct MemberAssessment {
  MemberId id;
  std::string name;
  Reach reach = Reach::kUnknown;
  MemberState state{};
  Cause cause = Cause::kNone;
  std::string reason;  ///< "connection refused by 10.0.0.1:2379"
  SteadyTime since;    ///< of `reach`
  bool voter = true;
  bool leader = false;
  /// No finding counts against it, such as an alarm or different data. `state` says whether it
  /// works. nullopt: not known yet.
  std::optional<bool> healthy;
  std::uint64_t restarts_15m = 0;
  std::optional<std::uint64_t> lag;  ///< leader's applied index − this one's, entries
  /// The network's round trip from the monitor, which is part of each probe. 0: too short to
  /// matter.
  Duration distance{0};
  bool receives_snapshot = false;  ///< a peer reports that it is sending one
  /// The monitor's own link to it loses packets, so slow probes say nothing about etcd.
  bool has_lossy_link = false;
  ErrorReason error_reason = ErrorReason::kNone;  ///< of the error that `reason` quotes
};

struct QuorumAssessment {
  int voters = 0;  ///< voting members, unstarted ones too
  int learners = 0;
  int quorum_size = 0;                      ///< voters / 2 + 1; 0 when the members are unknown
  int available = 0;                        ///< voters that are alive
  int failures_tolerated = 0;               ///< how many more voters may fail; never negative
  std::optional<bool> has_quorum;           ///< nullopt: not known yet
  std::optional<Duration> member_list_age;  ///< since quorum last confirmed the list
  int unknown = 0;                          ///< voters that are not available, but may work

  /// `number` for publication: nullopt while the members are unknown.
  std::optional<int> if_known(int number) const {
    return quorum_size > 0 ? std::optional(number) : std::nullopt;
  }
};

/// One change of leadership.
struct LeaderChange {
  MemberId from;  ///< none(): there was no leader, or it was not seen
  MemberId to;    ///< never none()
  std::uint64_t term = 0;
  WallTime at;
  SteadyTime at_steady;
  std::string reason;        ///< "old leader infra1 unreachable (refused)"; empty: unknown
  bool ends_outage = false;  ///< a leader or quorum was missing for longer than an election takes
  /// A client asked for it with MoveLeader. nullopt: the old leader's next metrics will tell.
  std::optional<bool> is_requested = false;
};

struct LeaderAssessment {
  std::optional<MemberId> leader;  ///< nullopt: none, or disputed
  std::string name;
  std::uint64_t term = 0;
  /// When this leader was first seen; nullopt: it already led when the monitor started.
  std::optional<WallTime> since;
  bool disputed = false;
  bool split_brain = false;
  std::uint64_t changes = 0;  ///< since the monitor started
  std::uint64_t changes_1h = 0;
  std::vector<LeaderChange> history;  ///< newest last, at most 1000
};

/// The state of the network link from one member to another.
enum class LinkState : std::uint8_t {
  kUnknown,  ///< no metrics from either end
  kUp,       ///< messages arrive
  kSuspect,  ///< first signs: a member that knows no leader, a growing number of failures
  kCut,      ///< no messages arrive
};
std::string_view name_of(LinkState state);

/// The links between all members: `at(i, j)` is the link from i to j, as member i reports it.
struct PeerMatrix {
  std::vector<MemberId> members;  ///< rows and columns, sorted by id
  std::vector<std::string> names;
  std::vector<LinkState> cells;               ///< row-major
  std::vector<std::optional<double>> rtt_ms;  ///< row-major; mean since the last page but one

  LinkState at(std::size_t from, std::size_t to) const { return cells[from * members.size() + to]; }
};

enum class PartitionKind : std::uint8_t {
  kNone,
  kUnreachableFromUs,  ///< only the monitor's own path is cut: its peers still reach the member
  kIsolatedMember,     ///< cut off from all its peers
  kPairwise,           ///< A and B do not reach each other, other members reach both
  kOneWay,             ///< only one direction is cut
  kSplit,              ///< two or more groups
};
std::string_view name_of(PartitionKind kind);  ///< "none", "unreachable_from_us", …

struct PartitionAssessment {
  PartitionKind kind = PartitionKind::kNone;
  bool suspected = false;  ///< first signs only: the cut links are not known yet
  std::vector<std::pair<MemberId, MemberId>> cut_links;  ///< directed, sorted
  /// Of a split: members that reach each other, the largest group first.
  std::vector<std::vector<MemberId>> groups;
  std::string text;  ///< "infra1 is cut off from infra2 and infra3"
  /// Names of the members that have lost contact with the leader, so requests through them fail.
  std::vector<std::string> cut_off{};
};
/// True if links between members are cut, not only the monitor's path to one of them.
bool is_cut(const PartitionAssessment& partition);

/// The time in which the monitor finds out the state of a cluster that it has not been watching.
struct FirstLook {
  SteadyTime since;
  SteadyTime until;
};

/// The result of judging one Observation.
struct Assessment {
  Now at;
  std::optional<bool> healthy;            ///< nullopt: not known yet; see counts_against_health()
  std::vector<Verdict> verdicts;          ///< sorted: most severe first, then check, then subject
  std::vector<MemberAssessment> members;  ///< same order as Observation::members
  QuorumAssessment quorum;
  LeaderAssessment leader;
  PeerMatrix peers;
  PartitionAssessment partition;
  /// When the current outage began. It is known a few seconds before QuorumLost or NoLeader.
  std::optional<WallTime> outage_since;
  Service service{};
  /// `healthy` is unknown because a single check has not measured the read latency of these
  /// members.
  std::vector<std::string> without_latency{};
  std::optional<std::vector<AlarmEntry>> alarms{};  ///< the active ones; nullopt: not known
  std::optional<FirstLook> first_look{};            ///< nullopt: the monitor has missed nothing

  /// Whether something that is dated `since` was already there at the first look, so that it may
  /// have begun earlier.
  bool is_start_unobserved(SteadyTime since) const;
  /// nullptr: no member has this name.
  const MemberAssessment* find_member(std::string_view name) const;
  /// `member`: none() for a verdict about any subject.
  bool has_verdict(Check check, MemberId member = {}) const;
  /// See Verdict::is_data_at_risk.
  bool is_data_at_risk() const;
};

}  // namespace etcdmon::model

// model/observation.hpp: all facts about a cluster at one moment: the input of the judgement.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "model/alarm.hpp"
#include "model/maintenance.hpp"
#include "model/member.hpp"
#include "model/probe_latencies.hpp"

namespace etcdmon::model {

/// A configured endpoint, and which members answered there.
struct EndpointFacts {
  std::string url;
  std::vector<MemberId>
      answered;  ///< all members that answered here, in the order of their answers
  std::optional<ClusterId> cluster_id;  ///< of the last answer
  std::optional<Error> last_error;      ///< of the last attempt, if it failed
  bool tried = false;                   ///< it has answered or failed
  /// What the server advertises, if `url` is its peer port; empty: unknown.
  std::string client_url{};
};

/// The member list of the quorum.
struct MembershipFacts {
  std::vector<MemberEntry> members;  ///< empty: unknown
  /// When quorum last confirmed it; nullopt: it is the list of a single member.
  std::optional<SteadyTime> confirmed_at;
  /// When members or their roles last changed in it. Lists that members returned before are
  /// outdated.
  std::optional<SteadyTime> changed_at;
  std::optional<ClusterId> cluster_id;
  /// Only another cluster with the data of this one answers, at the addresses of most members or
  /// since a short time: this one was restored from a backup, and will be watched in a few seconds.
  std::optional<ClusterId> restored_as;
};

/// A server that has the id of the cluster and serves linearizable reads, but is not in the member
/// list: it belongs to a second cluster.
struct RivalServer {
  std::string url;
  std::string name;    ///< its id if it has none
  std::string leader;  ///< of its cluster, named in the same way
  std::int64_t revision = 0;
};

/// One of several clusters with different ids that answer at the addresses of this one.
struct AnsweringCluster {
  ClusterId id;
  std::string url;                         ///< where it was asked
  std::vector<std::string> members{};      ///< the names of those that have started; empty: unknown
  std::optional<std::int64_t> revision{};  ///< nullopt: unknown
  std::optional<std::int64_t> keys{};      ///< nullopt: unknown

  bool operator==(const AnsweringCluster&) const = default;
};

/// A member that rejects the auth tokens of another one. Both are host and port.
struct TokenRejection {
  std::string member;
  std::string issuer;
};

struct PeerFinding;  // model/peer_finding.hpp
using PeerFindingsPtr = std::shared_ptr<const std::vector<PeerFinding>>;

/// Lists are sorted by member id; unidentified endpoints come last.
struct Observation {
  std::string cluster;  ///< the configured name
  Now at;

  std::vector<MemberFacts> members;
  MembershipFacts membership;
  std::vector<EndpointFacts> endpoints;
  std::vector<RivalServer> rivals{};  ///< as of the last health check

  std::optional<std::vector<AlarmEntry>> alarms;  ///< from the Alarm RPC; nullopt: never answered
  std::optional<SteadyTime> alarms_at;
  bool alarms_not_authorised = false;

  std::uint64_t pulse_rounds = 0;  ///< completed pulses to all members
  bool pulse_on = true;
  /// The last round proves nothing, because this process was late.
  bool round_void = false;
  Duration loop_lag{0};  ///< delay of the last round
  std::uint64_t voided_rounds = 0;
  /// Rounds, health checks and scrapes that were skipped because the previous one was still
  /// running.
  std::uint64_t missed_ticks = 0;

  std::optional<SteadyTime> last_health_check;
  std::optional<WallTime> last_health_check_wall;
  bool auth_required = false;        ///< a member refused a request without login or permission
  std::optional<Error> login_error;  ///< Authenticate failed
  ProbeLatencies probes;
  /// The longest one since the start of the maintenance, or of the monitor. nullopt: none, or no
  /// maintenance runs.
  std::optional<WritePause> longest_pause{};
  std::string distribution{};  ///< how etcd is run: "kubeadm"; empty: unknown
  std::vector<TokenRejection> token_rejections{};
  /// Sorted by id, and including the one in `membership`. Empty while only one cluster answers.
  std::vector<AnsweringCluster> clusters{};
  /// About the members that are in trouble; null: none. A change replaces the pointer.
  PeerFindingsPtr peer_findings{};
  bool awaits_peer_ports = false;  ///< a member is in trouble, and has no finding yet
};

}  // namespace etcdmon::model

// model/member.hpp: facts about an etcd member, as they were observed.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/shared_list.hpp"

namespace etcdmon::model {

/// An entry of the member list.
struct MemberEntry {
  MemberId id;
  std::string name;  ///< empty: it never started, or the list lacks it
  SharedList<std::string> peer_urls;
  SharedList<std::string> client_urls;
  bool learner = false;

  bool operator==(const MemberEntry&) const = default;
};
using MemberListPtr = std::shared_ptr<const std::vector<MemberEntry>>;

/// An answer to Maintenance.Status. Fields that this version of etcd does not send are nullopt.
struct StatusSample {
  SteadyTime sent;      ///< time of the request
  SteadyTime received;  ///< time of the complete answer
  ClusterId cluster_id;
  MemberId member_id;   ///< of the member that answered
  std::string version;  ///< "3.5.16"
  MemberId leader;      ///< none(): this member knows no leader
  std::uint64_t raft_term =
      0;  ///< of the last *applied* entry: during an election older than `leader`
  std::uint64_t raft_index = 0;
  std::uint64_t raft_applied_index = 0;
  std::int64_t revision = 0;
  std::uint64_t db_size = 0;                    ///< bytes
  std::optional<std::uint64_t> db_size_in_use;  ///< bytes
  std::optional<std::uint64_t> db_size_quota;   ///< bytes; 3.6+
  std::optional<std::string> storage_version;   ///< 3.6+
  bool learner = false;
  std::vector<std::string> errors;  ///< "etcdserver: no leader", "memberID:123 alarm:NOSPACE "

  Duration rtt() const { return received - sent; }
  bool is_leader() const { return !leader.none() && leader == member_id; }
};

/// The result of a request.
struct ProbeOutcome {
  SteadyTime sent;
  SteadyTime finished;
  std::optional<Error> error;  ///< nullopt: success

  bool ok() const { return !error; }
  Duration rtt() const { return finished - sent; }
};

/// The gRPC connection to a member.
struct ConnectionFacts {
  enum class State : std::uint8_t {
    kNever,       ///< no attempt yet
    kConnecting,  ///< an attempt runs
    kUp,
    kDown,  ///< the last attempt failed, or the connection ended
  };

  State state = State::kNever;
  SteadyTime since;                   ///< of `state`
  std::optional<Error> last_error;    ///< why the last attempt or connection ended
  std::optional<SteadyTime> last_up;  ///< when it was last established
  /// When an established connection last ended (EOF, RST, GOAWAY).
  std::optional<SteadyTime> last_ended;
  std::uint64_t connects = 0;  ///< established connections so far
  std::uint64_t failures = 0;  ///< failed attempts since the last success
};

struct Rejections;  // model/rejections.hpp

/// The values of `/metrics` that the judgement needs. nullopt: this version of etcd has none.
struct MetricsFacts {
  SteadyTime at;                             ///< time of the complete page
  std::optional<double> process_start_time;  ///< unix seconds; a change means a restart
  std::optional<bool> has_leader;
  std::optional<bool> is_leader;
  std::optional<bool> is_learner;
  std::optional<bool> defrag_inflight;
  std::optional<bool> snapshot_apply_inflight;
  std::optional<double> leader_changes_seen;  ///< counter since the member's start
  std::optional<MemberId> server_id;
  std::optional<std::uint64_t> quota;  ///< bytes
  std::optional<double> compact_revision;
  std::optional<double> auth_revision;
  std::optional<double> watchers;
  std::optional<double> leases;              ///< as Metric::kLeases
  std::optional<double> client_connections;  ///< as Metric::kClientConnections
  std::optional<double> proposals_pending;   ///< writes of its own clients that wait for raft
  std::optional<double> commit_index;
  std::optional<double> long_syncs;  ///< counter of fsyncs of the log that took over two seconds

  /// A peer, as this member reports it.
  struct Peer {
    MemberId id;
    std::optional<double> active;    ///< etcd_network_active_peers
    std::optional<double> known;     ///< etcd_network_known_peers, 3.6+
    double disconnected_total = 0;   ///< etcd_network_disconnected_peers_total, 0 when absent
    double sent_failures_total = 0;  ///< etcd_network_peer_sent_failures_total, summed over types
    double received_failures_total = 0;
    /// etcd_network_peer_received_bytes_total: raft messages.
    double received_bytes_total = 0;
    std::optional<double> rtt_count;  ///< etcd_network_peer_round_trip_time_seconds_count
    std::optional<double> rtt_sum_seconds;
    bool receives_snapshot = false;  ///< etcd_network_snapshot_send_inflights_total
  };
  SharedList<Peer> peers;
  /// etcd_network_peer_received_bytes_total{From="0"}: the heartbeats on the streams of all peers,
  /// which are sent also without raft messages.
  std::optional<double> link_heartbeat_bytes;
  std::optional<double> revision{};
  std::optional<double> put_bytes{};  ///< counter of the bytes of all keys and values that were put
  /// Counters that grow only while the member is the leader.
  std::optional<double> leases_expired{};
  std::optional<double> leases_renewed{};
  std::shared_ptr<const Rejections> rejections{};  ///< nullptr: they were not counted
  std::optional<double> leader_transfers{};  ///< counter of the calls of MoveLeader that succeeded
};

/// HashKV of one member at one revision.
struct HashSample {
  SteadyTime at;
  std::int64_t revision = 0;
  std::int64_t compact_revision = 0;
  std::uint32_t hash = 0;
  std::string version{};  ///< of the member when it computed the hash
};

/// A certificate that is used on connections to a member.
struct CertificateFacts {
  static constexpr std::string_view kClientUrl = "client url";
  static constexpr std::string_view kMetricsUrl = "metrics url";
  static constexpr std::string_view kPeerUrl = "peer url";
  static constexpr std::string_view kOwn = "our client certificate";
  /// The CA that the member's certificate is verified with.
  static constexpr std::string_view kAuthority = "certificate authority";

  std::string where;  ///< one of these constants
  std::string subject;
  std::string issuer;
  WallTime not_before;
  WallTime not_after;
};

/// The network between the monitor and a member, as the two kernels see it without any help from
/// etcd. TCP handshakes are made only while the member answers slowly or not at all.
struct PathFacts {
  std::optional<Duration> round_trip;   ///< of the last handshake; nullopt: failed, or outdated
  std::optional<SteadyTime> tried_at;   ///< the last handshake
  std::optional<SteadyTime> silent_at;  ///< the last handshake that had no answer
  /// Pulses that succeeded only after a retransmission, since there were none for a while.
  std::uint32_t losses = 0;
  std::optional<SteadyTime> lost_at{};  ///< the last of these
};

/// Everything observed of one member.
///
/// Threads: a value; owned by the loop, copied into views.
struct MemberFacts {
  MemberEntry entry;     ///< from the last known member list; id none(): not identified yet
  std::string endpoint;  ///< "https://10.0.0.1:2379": where the monitor sends its requests
  /// `endpoint` is another URL, because the advertised client URLs cannot be reached.
  bool fallback = false;
  std::string fallback_reason;

  ConnectionFacts connection;
  PathFacts path;

  // Pulse: a Status call every `pulse_interval`.
  std::optional<StatusSample> status;     ///< the last successful answer
  std::uint64_t answers = 0;              ///< number of successful answers
  std::uint32_t missed = 0;               ///< consecutive pulses without an answer
  std::optional<ProbeOutcome> pulse;      ///< the last finished pulse
  std::optional<SteadyTime> asked_since;  ///< start of the running pulse
  /// A Status call on a new connection, after a pulse had no answer for 900 ms.
  std::optional<ProbeOutcome> second_probe;

  // Health check.
  std::optional<ProbeOutcome> linearizable_read;
  std::optional<ProbeOutcome> serializable_read;
  std::optional<ProbeOutcome> write_probe;  ///< only if it is enabled
  /// The last attempt to use a new connection. Reset when `connection` is established again.
  std::optional<ProbeOutcome> new_connection;
  MemberListPtr local_members;  ///< the member list that this member returned last; may be nullptr
  SteadyTime local_members_at;
  std::optional<HashSample> hash;
  SharedList<HashSample> hash_history;  ///< the last few, newest last
  std::vector<CertificateFacts> certificates;
  /// Why `certificates` lacks that of the peer URL. Empty: it does not, or peers do not verify any.
  std::string peer_certificate_error;

  // Metrics.
  std::optional<MetricsFacts> metrics;  ///< of the last successful scrape
  std::optional<ProbeOutcome> scrape;   ///< the last finished scrape
  std::string metrics_url;

  /// Another member that answers at `endpoint`, for instance because of a load balancer or of
  /// `localhost` as the advertised URL. Both none(): the right one answers.
  MemberId answered_by;
  ClusterId answered_cluster;
  /// etcd's gRPC proxy answers at `endpoint`: its member list names only proxies, without ids.
  bool grpc_proxy = false;
  std::optional<bool> has_gateway;  ///< it serves /v3/ over HTTP; nullopt: unknown
};

}  // namespace etcdmon::model

// collect/judge/link_memory.hpp: what the judgement remembers about the links between members.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "model/member.hpp"

namespace etcdmon::collect {

/// A peer that a member reports as inactive on /metrics.
struct InactivePeer {
  MemberId id;
  SteadyTime since;  ///< the first page that reports it
};

/// Bytes of raft messages that a member received from one peer.
struct ReceivedBytes {
  MemberId id;
  double bytes = 0;
  SteadyTime unchanged_since;  ///< the first page with this count
};

/// MetricsFacts::Peer::rtt_count and rtt_sum_seconds.
struct RoundTrips {
  MemberId id;
  double count = 0;
  double seconds = 0;
};

/// Counters of a page that show whether a member's links carry data. etcd read them between `sent`
/// and `at`.
struct LinkSample {
  SteadyTime sent;
  SteadyTime at;
  std::optional<double> heartbeat_bytes;  ///< MetricsFacts::link_heartbeat_bytes
  std::vector<RoundTrips> round_trips;
};

/// What the last pages of /metrics report about a member's peers.
struct PageMemory {
  SteadyTime at;
  SharedList<model::MetricsFacts::Peer> peers;
  std::optional<SteadyTime> previous_at;
  SharedList<model::MetricsFacts::Peer> previous_peers;
  std::vector<InactivePeer> inactive;
  std::vector<ReceivedBytes> received;  ///< empty where this version does not count bytes
  std::vector<LinkSample> samples;      ///< of the last 35 s, newest last
};

/// A link that the peer matrix shows as cut.
struct CutLink {
  MemberId from;
  MemberId to;
  SteadyTime since;
};

/// A link that is cut according to the heartbeats or the probes of its ends (heartbeats.cpp).
struct SilentLink {
  MemberId a;
  MemberId b;
  SteadyTime since;
  SteadyTime proven;   ///< when pages last proved it
  MemberId lost_from;  ///< only packets of this end are lost; none(): not known, or both
};

/// Bytes of a stream heartbeat, which depend on the version of etcd.
struct HeartbeatSize {
  std::string version;  ///< without the patch number
  double bytes = 0;     ///< 0: not measured yet
  int votes = 0;        ///< pages that show this size, less those that show another one
  SteadyTime page_at;   ///< of the leader's last page that was used
  /// It was measured while the leader exchanged raft messages with all members.
  bool is_of_all_links = false;
};

struct LinkMemory {
  std::vector<CutLink> cuts;
  std::vector<CutLink> recent_cuts;  ///< `since` is the last time that each was cut
  std::vector<SilentLink> silent;
  std::vector<MemberId> members;  ///< between which there are links
  HeartbeatSize heartbeat_size;
  std::optional<SteadyTime> silence_since;  ///< since then a member misses heartbeats
  std::vector<MemberId> silent_ends;        ///< that missed heartbeats since then
  /// The ends of several cut links, while it is not known which of them belong together.
  std::vector<MemberId> ends_of_several;
  /// Older samples count heartbeats of former members, or cover a silence that has ended.
  SteadyTime samples_from;
  std::optional<SteadyTime> recovered_at;  ///< when a silent link last carried data again
  bool suspected = false;  ///< a link may be cut, but has not been silent for long enough
  std::optional<SteadyTime> metrics_needed_since;
  std::vector<MemberId> cut_off;  ///< from the leader, by the last judgement
};

}  // namespace etcdmon::collect

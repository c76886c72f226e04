// collect/judge/durations.hpp: the waits and windows of the judgement.
#pragma once

#include "base/clock.hpp"

namespace etcdmon::collect {

// The state of a member.

/// Added to an interval before its last result counts as stale.
inline constexpr std::chrono::seconds kRequestSlack{5};
inline constexpr std::chrono::milliseconds kPulseSlack{500};  ///< the same for a pulse
/// An answer that takes longer is late.
inline constexpr std::chrono::milliseconds kLateAnswer{900};
/// Proving a fault takes this long. A member that was suspect for longer was not down all the time.
inline constexpr std::chrono::seconds kProofTakes{5};
/// How long a new member may still be found at a configured endpoint: the default --dial-timeout.
inline constexpr std::chrono::seconds kEndpointPatience{5};
/// After a member accepts connections again, it may need this long to answer.
inline constexpr std::chrono::seconds kStartTakes{10};
/// Members that are stopped together are all down after this long.
inline constexpr std::chrono::seconds kStopTakes{10};
/// TCP doubles the pause between two retransmissions up to this time.
inline constexpr std::chrono::seconds kLongestBackoff{120};
/// A published port always accepts connections, so that indicates a start for this long at most.
inline constexpr std::chrono::seconds kSlowStart{30};
/// A start usually takes less than this, plus kStartPerGigabyte for reading the database. For a
/// small one it ends before MemberUnreachable fires, whose message then does not advise waiting.
inline constexpr std::chrono::seconds kUsualStart{45};
inline constexpr std::chrono::seconds kStartPerGigabyte{30};
/// A new monitor has no earlier state to keep while it confirms a fault, which may be hours old.
inline constexpr std::chrono::seconds kFirstProofTakes{20};
/// Unlike a pulse, a read includes round trips between members, which may be far apart.
inline constexpr std::chrono::seconds kSlowRead{1};
inline constexpr std::chrono::seconds kSlowCounts{20};  ///< how long a slow answer is remembered
/// A probe or a peer may see that a member works this long before the monitor has reconnected.
inline constexpr std::chrono::seconds kReconnectTakes{15};
/// After this long, BackendBusy is a warning.
inline constexpr std::chrono::seconds kBusyTooLong{10};
/// A silent member gets a TCP handshake more often than this.
inline constexpr std::chrono::seconds kHandshakeCounts{15};
inline constexpr std::chrono::seconds kReadsFailFor{3};  ///< beyond an election, for ReadFailing
/// If all members hang at once, the monitor's network may be down. In that case TCP closes the
/// connections after twenty seconds; if they are still open after this time, the members hang.
inline constexpr std::chrono::seconds kAllHung{30};
/// A round that was later than this proves nothing: a quarter of the pulse's deadline.
inline constexpr std::chrono::milliseconds kMaxRoundLag{225};
/// Every pulse is followed by a judgement. If one comes later than two intervals and this, the
/// process was suspended.
inline constexpr std::chrono::milliseconds kMaxJudgementLag{1'500};

// Restarts, stalls and new members.

inline constexpr std::chrono::minutes kFailureWindow{15};  ///< how long a restart counts
/// MemberUnreachable and MemberHung report longer outages.
inline constexpr std::chrono::minutes kShortOutage{1};
/// Two short outages, at most kShortOutage apart, are enough if they last this long together.
inline constexpr std::chrono::seconds kTwoOutages{45};
inline constexpr std::chrono::seconds kLongestCalm{30};  ///< between the stalls of one series
/// A member that lacks changes and applies none of them for this long has stalled: two pulses.
inline constexpr std::chrono::milliseconds kNoProgress{1'500};
/// process_start_time is computed from the host's wall clock, whose corrections move it
/// slightly without a restart.
inline constexpr std::chrono::seconds kSameStart{2};
/// A learner must reduce its distance from the leader within this time.
inline constexpr std::chrono::minutes kLearnerProgress{10};
/// Usually an operator, or a program, promotes a new learner sooner.
inline constexpr std::chrono::minutes kTimeToPromote{5};
/// How long a stall counts.
inline constexpr std::chrono::minutes kStallWindow{2};
/// Time that an operator needs to start an added member.
inline constexpr std::chrono::minutes kTimeToStart{5};

// Links between members.

inline constexpr Duration kLeastSilence = std::chrono::seconds(4);  ///< of a cut link
inline constexpr Duration kSampleGap = std::chrono::seconds(2);
inline constexpr Duration kSamplesKept = std::chrono::seconds(35);
/// Heartbeats cannot be counted over less: new members are scraped often until they have this much.
inline constexpr Duration kFirstWindow = std::chrono::seconds(5);
/// Pages are read every 2 s after a member became silent, and two of them decide.
inline constexpr Duration kPeersDecideWithin = std::chrono::seconds(6);
/// A page that arrives this soon after a process ended may still count its last messages.
inline constexpr Duration kLastMessages = std::chrono::seconds(1);
/// During a shutdown, etcd refuses its clients, and then sends messages for up to this long.
inline constexpr Duration kShutdownTakes = std::chrono::seconds(10);
/// A process that ends right after its start shows on the pages of its peers for less than this.
inline constexpr Duration kRunsAgainAfter = std::chrono::seconds(30);
/// If the pages of this time do not decide, more pages do not help.
inline constexpr Duration kMetricsNeededFor = std::chrono::seconds(20);
/// After a member starts, or a connection to it ends, its links need this long to show their state.
inline constexpr std::chrono::seconds kLinksSettle{10};
/// Lost packets stop a connection for some seconds, which is no cut.
inline constexpr Duration kProvenSilence = std::chrono::seconds(4);
/// The two directions of a link may recover at different times. Meanwhile, heartbeats name no link.
inline constexpr Duration kLinkRecovers = std::chrono::seconds(30);
/// If several links were cut at once, one end may show it so much earlier than the others.
inline constexpr Duration kSilenceShows = std::chrono::seconds(3);
/// If all heartbeats of the last pages arrived, the link carries data although probes fail.
inline constexpr Duration kRecentHeartbeats = std::chrono::seconds(10);
/// After about 15 minutes, probes fail at both ends of a link, also if only one direction is cut.
inline constexpr Duration kDirectionShows = std::chrono::minutes(5);
inline constexpr Duration kProbeInterval = std::chrono::seconds(4);
/// Shorter than the interval of a successful prober, which counts at most once in it.
inline constexpr Duration kProbeWindow = std::chrono::seconds(29);
/// In shorter windows, two successful probers may look like a failing one.
inline constexpr Duration kShortestProbeWindow = std::chrono::seconds(12);
/// A failing prober counts at least once in this time.
inline constexpr Duration kFailingGap = std::chrono::seconds(6);

// The cluster.

inline constexpr std::chrono::hours kExpiresVerySoon{7 * 24};
/// After this time, the new state counts as accepted.
inline constexpr std::chrono::hours kAcceptedAfter{24};
/// gRPC clients try to connect again at least this often.
inline constexpr std::chrono::seconds kClientsReturnWithin{120};
/// After a start, members apply their log before they have their last revision again.
inline constexpr std::chrono::seconds kRevisionLowerFor{5};
/// etcd gives up on a write after this time and two election timeouts.
inline constexpr std::chrono::seconds kRequestTimeout{5};
/// Changes reach all members within milliseconds: a longer difference is a fault.
inline constexpr std::chrono::seconds kNormalDelay{5};
inline constexpr std::chrono::seconds kDivergedFor{30};
/// If wall time and steady time differ by more between two judgements, the clock was set.
inline constexpr std::chrono::seconds kClockStep{2};
/// Kubernetes compacts every five minutes, which would hide all other events.
inline constexpr std::chrono::hours kBetweenCompactions{1};
/// A new leader may not know yet what the last one has committed.
inline constexpr std::chrono::seconds kNewLeaderLags{5};
/// A cluster without a leader or without quorum for this long has an alert of its own.
inline constexpr std::chrono::seconds kLongOutage{20};
/// Enough to make each verdict hold, whatever its limit.
inline constexpr std::chrono::hours kLongAgo{24};
/// Mixed versions are normal during an upgrade, which takes no longer than this.
inline constexpr std::chrono::hours kUpgradeTakes{1};
/// Longer than the restart of the only API server of a cluster.
inline constexpr std::chrono::seconds kWatchesGoneFor{60};
/// After this time, a smaller number is normal.
inline constexpr std::chrono::minutes kWatchesUsualFor{10};
/// Further watches become usual when they have lasted this long. Those of a benchmark do not.
inline constexpr std::chrono::minutes kWatchesUsualAfter{5};
/// An API server renews its leases every 10 s, each time with a put.
inline constexpr std::chrono::seconds kLeasesRenewedWithin{20};

// Leaks of clients.

/// Longer than the default metrics interval, so that each count has new pages.
inline constexpr std::chrono::seconds kBetweenLeakCounts{20};
/// Growth has ended after a pause between these two, depending on its pace.
inline constexpr std::chrono::minutes kLeakPause{10};
inline constexpr std::chrono::hours kLongestLeakPause{2};

}  // namespace etcdmon::collect

// collect/judge/steps.hpp: the steps of a judgement before its checks, in the order in which they
// build on each other.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "collect/judge/input.hpp"
#include "collect/judge/state.hpp"

namespace etcdmon::collect {

using MemberMemories = std::span<const MemberMemory>;

// Each is a pure function of the input, of the results of earlier steps and of its own memory.

void remember_requests(const JudgeInput& input, std::span<MemberMemory> members);
/// Reads what the others report about members that have no client URL.
void remember_witnesses(const JudgeInput& input, std::span<MemberMemory> members);
void judge_reach(const JudgeInput& input, std::span<MemberMemory> members, MonitorMemory& monitor);
void judge_starts(const JudgeInput& input, std::span<MemberMemory> members);
void remember_pages(const JudgeInput& input, std::span<MemberMemory> members);

/// Marks members that are silent for the monitor, until their peers have reported about them.
void find_undecided(const JudgeInput& input, const MonitorMemory& monitor,
                    std::span<MemberMemory> members);
/// Sets WitnessMemory::is_heard.
void find_heard(const JudgeInput& input, std::span<MemberMemory> members);
/// Sets WitnessMemory::waits.
void find_waiting(const JudgeInput& input, std::span<MemberMemory> members);
/// Completes judge_reach(), which the witnesses have needed: a member that waits is starting.
void add_peer_ports(const JudgeInput& input, std::span<MemberMemory> members);
/// nullptr: the member's requests do not time out, or its peer port was not asked.
const model::PeerFinding* peer_port_of_silent(const JudgeInput& input, const MemberMemory& member);
/// Of a member that waits, as the end of a sentence: "is waiting for m2 and m3".
std::string describe_waiting(const model::PeerFinding& finding);
/// Sentences for the detail of a verdict.
const std::string& evidence_of(const model::PeerFinding& finding);
/// One of the last handshakes got no response. If the network has returned since, TCP may not have
/// retransmitted the monitor's requests yet.
bool was_just_silent(const model::PathFacts& path);
/// The kernel completes a TCP handshake also for a process that is starved or accepts no
/// connections.
bool only_host_answers(const JudgeInput& input, const model::MemberFacts& facts, Cause cause);
/// `url` is in the DNS of Kubernetes, which has just led to the host of a silent member. That DNS
/// lists the existing pods, so a name that it lacks is no fault of the monitor.
bool has_working_cluster_dns(const JudgeInput& input, const std::string& url);
/// Then the member itself is slow, whatever the path from the monitor to it does.
bool is_slow_for_all_peers(const JudgeInput& input, MemberMemories members, MemberId id);
/// True if a member that has a leader reports that it has no contact with this one.
bool is_lost_by_peers(const JudgeInput& input, MemberMemories members, MemberId id);
/// Of a member that has never responded to this monitor: its host completes TCP handshakes, its
/// peer port shows no running process, and the leader has not heard from it for an election
/// timeout. That proves a hang without waiting for further pulses and pages.
bool is_silent_everywhere(const JudgeInput& input, MemberMemories members, std::size_t subject);
bool is_proven_down(const JudgeInput& input, MemberMemories members, const MemberMemory& member);
bool receives_snapshot(const JudgeInput& input, MemberMemories members, MemberId id);

model::LeaderAssessment judge_leader(const JudgeInput& input, std::span<MemberMemory> members,
                                     const QuorumMemory& quorum, LeaderMemory& memory);
/// Decides LeaderChange::is_requested for the history.
void find_requested_changes(const JudgeInput& input, std::span<MemberMemory> members,
                            LeaderMemory& memory);
void remember_commits(const JudgeInput& input, MemberMemories members, const LeaderMemory& leader,
                      CommitMemory& memory);
void remember_log_progress(const JudgeInput& input, MemberMemories members, LogProgress& progress);
/// Of a linearizable read. Other errors, such as "too many requests" or the end of a connection,
/// say nothing about the quorum.
bool is_lack_of_quorum(const Error& error);
model::QuorumAssessment judge_quorum(const JudgeInput& input, MemberMemories members,
                                     const MonitorMemory& monitor, const LeaderMemory& leader,
                                     QuorumMemory& memory);

/// After judge_quorum().
void count_slow_reads(const JudgeInput& input, const QuorumMemory& quorum,
                      std::span<MemberMemory> members);

model::PeerMatrix peer_matrix(const JudgeInput& input, MemberMemories members,
                              const LeaderMemory& leader, LinkMemory& memory);
/// Also marks suspected links in `peers`.
model::PartitionAssessment judge_partition(const JudgeInput& input, MemberMemories members,
                                           const LeaderMemory& leader, model::PeerMatrix& peers,
                                           LinkMemory& memory);
/// Lowers `failures_tolerated`: voters that the leader cannot reach do not help it.
void discount_cut_off_voters(const JudgeInput& input, MemberId leader,
                             const model::PartitionAssessment& partition,
                             model::QuorumAssessment& quorum);
/// True while the next pages of /metrics decide whether links are cut, and which.
bool needs_metrics_soon(const JudgeInput& input, MemberMemories members,
                        const model::PartitionAssessment& partition, LinkMemory& links);

/// A load balancer through which members respond, although the monitor has never connected to any
/// of them at its own address. nullptr: there is none.
const Subject* find_only_load_balancer(const JudgeInput& input);
/// The reason of a member whose own address fails in that case.
inline constexpr std::string_view kBehindLoadBalancer = "only a load balancer leads to it";

/// If none of the members belongs to this cluster any more, but each to one of several others: the
/// names of their members. Each was restored or created on its own.
std::vector<std::vector<std::string>> separate_clusters(const JudgeInput& input);

/// What happened since the last judgement, oldest first.
std::vector<model::Event> find_events(const JudgeInput& input, const model::Assessment& assessment,
                                      JudgeState& state);

}  // namespace etcdmon::collect

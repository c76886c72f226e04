// Quorum: whether a majority of the voters can agree, and how many more may fail.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/steps.hpp"
#include "etcd/client.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Reach;
using model::Severity;

namespace {

struct Count {
  int alive = 0;
  int unknown = 0;  ///< may be alive: never asked, or cut off from the monitor only
  int dead = 0;
  int unstarted = 0;
  int undecided = 0;    ///< of the unknown ones: their peers have yet to report
  int not_serving = 0;  ///< dead, or silent although the path to them works

  /// No majority can be alive. While a voter answers, its reads decide about unstarted ones: only
  /// the member list says that they never started.
  bool lacks_majority(int quorum) const {
    return alive + unknown + (alive > 0 ? unstarted : 0) < quorum;
  }
};

Count count_voters(const JudgeInput& input, MemberMemories members) {
  Count count;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (!input.subjects[i].voter) continue;
    const auto& reach = members[i].reach;
    count.not_serving +=
        reach.is_own_silence ||
        (is_proven_dead(reach) && !reach.witness.undecided && !reach.witness.is_heard);
    if (reach.takes_part()) {
      ++count.alive;
    } else if (reach.reach == Reach::kUnstarted) {
      ++count.unstarted;
    } else if (is_proven_dead(reach) && !reach.witness.undecided) {
      ++count.dead;
    } else {
      ++count.unknown;
      count.undecided += reach.witness.undecided;
    }
  }
  // Voters of the list that are not watched yet.
  count.unknown +=
      std::max(0, input.voters - count.alive - count.dead - count.unstarted - count.unknown);
  return count;
}

// Results of linearizable reads from the voters.
struct Reads {
  std::optional<SteadyTime> ok_sent;    ///< when the last successful one was sent
  std::optional<SteadyTime> fast_sent;  ///< the same, within an election timeout
  std::optional<SteadyTime> fail_sent;  ///< when the last failed one was sent
  int asked = 0;
  int failing = 0;      ///< voters whose last read failed for lack of quorum
  int not_allowed = 0;  ///< voters that refuse reads to the monitor's user
};

Reads read_outcomes(const JudgeInput& input, MemberMemories members) {
  Reads reads;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& subject = input.subjects[i];
    const auto& read = subject.facts->linearizable_read;
    if (!subject.voter || !is_alive(members[i].reach.reach)) continue;
    if (members[i].reach.reach == Reach::kNotAuthorised && !read) ++reads.not_allowed;
    if (!read) continue;
    if (read->error && etcd::is_not_authorised(*read->error)) {
      ++reads.not_allowed;
      continue;
    }
    if (!read->ok() && !is_lack_of_quorum(*read->error)) {
      reads.ok_sent = std::max(reads.ok_sent, members[i].linearizable.ok_sent);
      continue;
    }
    ++reads.asked;
    auto& latest = read->ok() ? reads.ok_sent : reads.fail_sent;
    latest = std::max(latest.value_or(read->sent), read->sent);
    if (!read->ok()) ++reads.failing;
    if (read->ok() && read->rtt() < input.options.election_timeout)
      reads.fast_sent = std::max(reads.fast_sent, std::optional(read->sent));
  }
  return reads;
}

// Where reads are not allowed: whether any voter reports a leader on /metrics.
std::optional<bool> leader_by_metrics(const JudgeInput& input, MemberMemories members,
                                      SteadyTime since) {
  std::optional<bool> found;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& page = input.subjects[i].facts->metrics;
    if (!input.subjects[i].voter || !is_alive(members[i].reach.reach)) continue;
    if (!page || !page->has_leader || page->at < since ||
        input.now - page->at > input.max_page_age())
      continue;
    found = found.value_or(false) || *page->has_leader;
  }
  return found;
}

std::optional<bool> all_silent_verdict(const JudgeInput& input, MemberMemories members,
                                       const MonitorMemory& monitor, std::optional<bool> before) {
  if (monitor.held_back) return before;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& reach = members[i].reach;
    if (input.subjects[i].voter && (reach.reach != Reach::kHung || reach.requests.is_forwarded))
      return std::nullopt;
  }
  if (input.now - *monitor.silent_since < kAllHung) return std::nullopt;
  return false;
}

// How long reads may fail before quorum counts as lost. With too few live voters no election can
// succeed: two election timeouts, as long as a read may take. A majority may split its votes once
// and elect a leader in the second round, which the next pulse proves.
Duration patience(const JudgeInput& input, const Count& count) {
  if (count.alive < input.quorum) return input.two_election_timeouts();
  return 2 * input.two_election_timeouts() + input.pulse_interval();
}

// An overloaded cluster completes a read now and then, so slow ones must continue for a while.
bool ends_outage(const JudgeInput& input, const Reads& reads, SteadyTime oldest,
                 QuorumMemory& memory) {
  if (!memory.slow_since) memory.slow_since = input.now;
  return reads.fast_sent >= oldest ||
         reads.ok_sent >= *memory.slow_since + input.two_election_timeouts();
}

// Each commit shows that a quorum continues. As with reads, a single one does not end an outage.
// Nor does it prevent one while no majority serves requests: starved members commit now and then.
bool commits_prove_quorum(const JudgeInput& input, const Count& count, SteadyTime oldest,
                          const QuorumMemory& memory) {
  const auto& progress = memory.progress;
  if (progress.raised_after < oldest) return false;
  // The index also rises when a new monitor first reaches a member that is ahead.
  const bool one_suffices = memory.has_quorum.value_or(progress.is_witnessed) &&
                            input.voters - count.not_serving >= input.quorum;
  return one_suffices ||
         *progress.raised_after - progress.rising_since >= 2 * input.two_election_timeouts();
}

// What reads and commits since `doubt_since` prove; the last known state while they prove nothing.
std::optional<bool> resolve_doubt(const JudgeInput& input, const Count& count, const Reads& reads,
                                  QuorumMemory& memory) {
  const SteadyTime since = *memory.doubt_since;
  // While in doubt, reads are repeated with every pulse, so that an older success proves nothing.
  const SteadyTime oldest = std::max(since, input.now - input.two_election_timeouts() -
                                                2 * input.pulse_interval() - 2 * kPulseSlack);
  if (commits_prove_quorum(input, count, oldest, memory)) {
    memory.doubt_since = memory.progress.raised_after;
    return true;
  }
  if (reads.ok_sent && *reads.ok_sent >= oldest) {
    if (memory.has_quorum == false && !ends_outage(input, reads, oldest, memory)) return false;
    // The doubt may last for hours, while the monitor reaches only a minority.
    memory.doubt_since = reads.ok_sent;
    return true;
  }
  if (input.now - since < patience(input, count)) return memory.has_quorum;
  const bool failed = reads.fail_sent && *reads.fail_sent >= since;
  if (failed || count.lacks_majority(input.quorum)) return false;
  // Too few voters can be reached, and nothing is known about the others.
  return count.alive < input.quorum ? std::nullopt : memory.has_quorum;
}

std::optional<bool> find_quorum(const JudgeInput& input, MemberMemories members, const Count& count,
                                const LeaderMemory& leader, QuorumMemory& memory) {
  if (const auto& commits = memory.commits; commits.are_writes_stuck() || commits.have_resumed) {
    memory.doubt_since = commits.waiting ? std::optional(commits.waiting->since) : std::nullopt;
    return commits.have_resumed;
  }
  const Reads reads = read_outcomes(input, members);
  const bool too_few = count.alive + count.unknown < input.quorum ||
                       (count.unknown > 0 && memory.has_quorum && count.alive < input.quorum);
  const bool all_fail = reads.asked > 0 && reads.failing == reads.asked;
  if (all_fail || memory.has_quorum != false) memory.slow_since.reset();
  // Lost quorum counts as restored only after a successful read.
  const bool doubt = too_few || all_fail || leader.leaderless_since || memory.has_quorum == false;
  if (!doubt) {
    memory.doubt_since.reset();
    const auto valid = 2 * Duration(input.options.health_check_interval) + 2 * kRequestSlack;
    if (reads.ok_sent && input.now - *reads.ok_sent <= valid) return true;
    if (count.alive < input.quorum) return std::nullopt;
    if (reads.not_allowed > 0 && reads.asked == 0) {
      const auto has_leader = leader_by_metrics(input, members, SteadyTime{});
      if (!has_leader) return leader.current.none() ? std::nullopt : std::optional(true);
      if (*has_leader) return true;
    }
    return std::nullopt;
  }
  if (!memory.doubt_since) memory.doubt_since = input.now;
  const bool may_have_majority = count.alive + count.unknown >= input.quorum;
  if (reads.not_allowed > 0 && reads.asked == 0 && may_have_majority) {
    const auto has_leader = leader_by_metrics(input, members, *memory.doubt_since);
    const bool long_enough = input.now - *memory.doubt_since >= patience(input, count);
    return has_leader && (*has_leader || long_enough) ? has_leader : memory.has_quorum;
  }
  return resolve_doubt(input, count, reads, memory);
}

// Clients may already use a restored cluster, although the members of the old one are down.
bool is_replaced(const model::Observation& seen) {
  const auto& restored = seen.membership.restored_as;
  return restored &&
         2 * std::ranges::count(seen.endpoints, restored, &model::EndpointFacts::cluster_id) >
             std::ssize(seen.endpoints);
}

std::vector<std::string> missing_voters(const CheckContext& context) {
  std::vector<std::string> missing;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& reach = context.memory.members[i].reach;
    if (!subject.voter || reach.takes_part()) continue;
    // The names of those peers would be a list within this list.
    const bool waits = reach.is_starting && !reach.shown_by_peer_port.empty();
    missing.push_back(
        fmt::format("{} {}", subject.label, waits ? "is waiting for its peers" : describe(reach)));
  }
  return missing;
}

// Doubt arises only when a silent member is judged. Reads through the others fail seconds earlier.
SteadyTime start_of_outage(const CheckContext& context) {
  const auto doubted = context.memory.quorum.doubt_since.value_or(context.input.now);
  std::optional<SteadyTime> all_fail;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& member = context.memory.members[i];
    if (!context.input.subjects[i].voter || member.reach.reach != Reach::kReachable) continue;
    if (member.linearizable.failures == 0) return doubted;
    all_fail = std::max(all_fail, std::optional(member.linearizable.failing_since));
  }
  // A member that is cut off has failed them for longer.
  return std::clamp<SteadyTime>(all_fail.value_or(doubted), doubted - kProofTakes, doubted);
}

// Since when nothing is committed, and every majority has a voter that is down or whose reads fail.
// That may be an election or a stalled disk, so it is too early to say that quorum is lost.
std::optional<SteadyTime> start_of_standstill(const CheckContext& context) {
  const auto& input = context.input;
  std::optional<SteadyTime> since;
  int may_work = input.voters;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    if (!input.subjects[i].voter) continue;
    const auto& member = context.memory.members[i];
    const auto& reach = member.reach;
    const auto& read = input.subjects[i].facts->linearizable_read;
    // The next read begins a pulse later, and may wait twice as long.
    const bool fails =
        reach.reach == Reach::kReachable && member.linearizable.failures > 0 && read &&
        read->error && is_lack_of_quorum(*read->error) &&
        input.now - read->finished <= 2 * input.two_election_timeouts() + 2 * kPulseSlack;
    if (fails) since = std::max(since, std::optional(member.linearizable.failing_since));
    const bool is_lost =
        is_unresponsive(reach.reach) && !reach.witness.undecided && !reach.takes_part();
    may_work -= fails || is_lost;
  }
  if (!since || may_work >= input.quorum) return std::nullopt;
  for (const auto& member : context.memory.members)
    since = std::max(since, member.linearizable.ok_sent);
  if (const auto raised = context.memory.quorum.progress.raised_after)
    since = std::max(*since, *raised + input.pulse_interval());
  return input.now - *since >= input.two_election_timeouts() ? since : std::nullopt;
}

}  // namespace

bool is_lack_of_quorum(const Error& error) {
  if (error.cause != Cause::kNone) return error.cause == Cause::kTimeout;
  return error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kDeadlineExceeded ||
         etcd::is_no_leader(error);
}

model::QuorumAssessment judge_quorum(const JudgeInput& input, MemberMemories members,
                                     const MonitorMemory& monitor, const LeaderMemory& leader,
                                     QuorumMemory& memory) {
  model::QuorumAssessment found;
  found.voters = input.voters;
  found.learners = input.learners;
  found.quorum_size = input.quorum;
  if (input.observation.membership.confirmed_at) {
    found.member_list_age =
        std::max(Duration(0), input.now - *input.observation.membership.confirmed_at);
  }
  const Count count = count_voters(input, members);
  found.available = count.alive;
  if (input.voters == 0 || is_replaced(input.observation)) {
    memory = QuorumMemory{};
    return found;
  }
  const bool was_lost = memory.has_quorum == false;
  if (monitor.silent_since) {
    memory.has_quorum = all_silent_verdict(input, members, monitor, memory.has_quorum);
    if (memory.has_quorum == false && !memory.doubt_since)
      memory.doubt_since = monitor.silent_since;
  } else if (!input.monitor_lagged) {
    memory.has_quorum = find_quorum(input, members, count, leader, memory);
  }
  if (was_lost || memory.has_quorum == false || leader.leaderless_since)
    memory.unavailable_at = input.now;
  found.has_quorum = memory.has_quorum;
  if (found.has_quorum == true) found.available += count.undecided;
  if (found.has_quorum != false)
    found.failures_tolerated = std::max(0, found.available - input.quorum);
  return found;
}

void discount_cut_off_voters(const JudgeInput& input, MemberId leader,
                             const model::PartitionAssessment& partition,
                             model::QuorumAssessment& quorum) {
  if (leader.none()) return;
  std::set<MemberId> cut_off;
  for (const auto& [from, to] : partition.cut_links) {
    if (from != leader && to != leader) continue;
    const auto other = from == leader ? to : from;
    const auto subject = input.index_of(other);
    if (subject && input.subjects[*subject].voter) cut_off.insert(other);
  }
  quorum.failures_tolerated =
      std::max(0, quorum.failures_tolerated - static_cast<int>(cut_off.size()));
}

std::optional<WallTime> find_outage(const CheckContext& context,
                                    const std::vector<model::Verdict>& verdicts) {
  if (context.input.monitor_lagged) return std::nullopt;
  std::optional<SteadyTime> since;
  for (const auto& verdict : verdicts) {
    if (verdict.check == Check::kQuorumLost || verdict.check == Check::kNoLeader)
      since = std::min(verdict.since, since.value_or(verdict.since));
  }
  if (!since) since = start_of_standstill(context);
  if (!since) return std::nullopt;
  return context.input.observation.at.wall - (context.input.now - *since);
}

void report_quorum(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& quorum = context.quorum;
  if (quorum.has_quorum != false) return;
  const auto missing = missing_voters(context);
  const auto& cluster = context.input.cluster();
  auto summary = model::describe_lost_quorum(cluster, quorum);
  if (quorum.available >= quorum.quorum_size) {
    summary = fmt::format(
        "The cluster {} is not accepting writes, although {} of its {} members are running.",
        cluster, quorum.available, quorum.voters);
  }
  const auto& commits = context.memory.quorum.commits;
  std::string detail = commits.are_writes_stuck()
                           ? "Quorum is lost: writes are pending, but none is committed."
                           : "Quorum is lost: writes and linearizable reads fail.";
  if (!missing.empty()) detail += fmt::format(" Missing: {}.", join_names(missing));
  auto since = start_of_outage(context);
  if (commits.waiting) since = std::min(since, commits.waiting->since);
  // NoLeader reports the same outage, and must not state another duration.
  since = std::min(since, context.memory.leader.leaderless_since.value_or(since));
  verdicts.add(Check::kQuorumLost, Severity::kCritical, std::move(summary), std::move(detail),
               since);
}

}  // namespace etcdmon::collect

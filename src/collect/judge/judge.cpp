#include "collect/judge/judge.hpp"

#include <algorithm>

#include "collect/first_read.hpp"
#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"
#include "collect/judge/steps.hpp"
#include "etcd/client.hpp"

namespace etcdmon::collect {

using model::Reach;
using model::Severity;

namespace {

std::optional<bool> member_health(const Subject& subject, const MemberMemory& memory,
                                  bool reachable_by_peers, WallTime now,
                                  const std::vector<model::Verdict>& verdicts) {
  const bool unhealthy = std::ranges::any_of(verdicts, [&](const model::Verdict& verdict) {
    return subject.identified && verdict.member == subject.facts->entry.id &&
           counts_against_health(verdict);
  });
  if (unhealthy || has_expired_certificate(subject, now)) return false;
  // Its peers know that it runs, but not how it is.
  if (reachable_by_peers || memory.reach.undecided) return std::nullopt;
  switch (memory.reach.reach) {
    case Reach::kUnknown:
    case Reach::kMisAddressed:
    case Reach::kUnstarted:
      return std::nullopt;
    case Reach::kUnreachable:
    case Reach::kHung:
      return false;
    case Reach::kNotAuthorised:
      return subject.facts->metrics ? subject.facts->metrics->has_leader : std::nullopt;
    default:
      return true;
  }
}

model::MemberState member_state(const CheckContext& context, std::size_t i) {
  using model::Contact;
  using model::State;
  const auto& reach = context.memory.members[i].reach;
  if (is_alive(reach.reach)) {
    return {reach.slow_pulses.are_frequent(context.input.now) ? State::kSlow : State::kServing,
            reach.reach == Reach::kReachable ? Contact::kFull : Contact::kPartial,
            reach.reach != Reach::kSuspect, reach.since};
  }
  const auto presence =
      judge_presence(context.input, context.memory.members, i, context.reachable_by_peers[i]);
  const auto kind = presence == model::Presence::kDown    ? State::kDown
                    : presence == model::Presence::kWorks ? State::kOutOfReach
                                                          : State::kUnknown;
  const bool is_lost = is_down(reach.reach) || kind == State::kDown;
  return {kind, is_lost ? Contact::kLost : Contact::kUntried, !reach.undecided, reach.since};
}

std::vector<model::MemberAssessment> assess_members(const CheckContext& context,
                                                    const std::vector<model::Verdict>& verdicts) {
  const auto leader = context.input.index_of(context.leader.leader.value_or(MemberId{}));
  const model::StatusSample* lead = nullptr;
  if (leader && context.input.subjects[*leader].facts->status)
    lead = &*context.input.subjects[*leader].facts->status;
  std::vector<model::MemberAssessment> found;
  found.reserve(context.memory.members.size());
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& memory = context.memory.members[i];
    auto& member = found.emplace_back();
    member.id = subject.facts->entry.id;
    member.name = subject.label;
    member.reach = memory.reach.reach;
    member.cause = memory.reach.cause;
    member.reason = memory.reach.reason;
    member.since = memory.reach.since;
    member.voter = subject.voter;
    member.leader = context.leader.leader && *context.leader.leader == member.id;
    member.healthy = member_health(subject, memory, context.reachable_by_peers[i],
                                   context.input.observation.at.wall, verdicts);
    member.state = member_state(context, i);
    member.restarts_15m = memory.starts.recent.size();
    const auto& status = subject.facts->status;
    if (lead && status) {
      member.lag = lead->raft_applied_index > status->raft_applied_index
                       ? lead->raft_applied_index - status->raft_applied_index
                       : 0;
    }
  }
  return found;
}

int count_unknown_voters(const CheckContext& context) {
  int not_down = 0;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto presence =
        judge_presence(context.input, context.memory.members, i, context.reachable_by_peers[i]);
    not_down += context.input.subjects[i].voter && presence != model::Presence::kDown;
  }
  return std::max(0, not_down - context.quorum.available);
}

// A read that ends with its connection, for example, does not undo an earlier success.
bool has_failed(const model::ProbeOutcome& read, const ReadMemory& memory) {
  if (read.ok() || etcd::is_not_authorised(*read.error)) return false;
  return !memory.ok_sent || is_lack_of_quorum(*read.error);
}

// An overloaded member answers now and then.
bool may_stall_again(const model::MemberFacts& facts, const MemberMemory& member) {
  constexpr std::uint64_t kAnswersAsProof = 5;
  return !member.outages.empty() && member.outages.back().silent && facts.answers > 0 &&
         facts.answers - member.reach.answers_at_miss < kAnswersAsProof;
}

// It takes some seconds to confirm a fault, and the cluster usually keeps its last state meanwhile.
// Just after the monitor has started there is no such state, and the fault may be hours old.
bool awaits_first_proof(const CheckContext& context) {
  constexpr std::chrono::seconds kProofTakes{20};
  const auto& input = context.input;
  const auto& members = context.memory.members;
  const auto is_new = [&](const MemberMemory& member) {
    return input.now - *member.reach.first_judged < kProofTakes;
  };
  if (!std::ranges::all_of(members, is_new)) return false;
  const bool has_probes =
      std::ranges::any_of(members, can_show_failing_probes, &MemberMemory::page);
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& reach = members[i].reach;
    const auto& read = input.subjects[i].facts->linearizable_read;
    if (!input.subjects[i].voter) continue;
    if (may_stall_again(*input.subjects[i].facts, members[i])) return true;
    if (context.reachable_by_peers[i]) continue;
    if ((reach.undecided && !has_probes) || reach.reach == Reach::kBackendBusy) return true;
    const bool is_late = reach.reach == Reach::kSuspect && reach.cause == Cause::kTimeout;
    if (is_late && !members[i].linearizable.ok_sent) return true;
    const bool has_not_served =
        read ? has_failed(*read, members[i].linearizable)
             : !input.observation.last_health_check || awaits_first_read(*input.subjects[i].facts);
    if (reach.reach == Reach::kReachable && has_not_served) return true;
  }
  return false;
}

// nullopt until quorum, leader and every voter are known; false as soon as one verdict counts
// against health.
std::optional<bool> cluster_health(const CheckContext& context,
                                   const std::vector<model::Verdict>& verdicts) {
  // No member answers or refuses: the monitor itself may be cut off.
  if (context.memory.monitor.silent_since && !context.quorum.has_quorum) return std::nullopt;
  if (std::ranges::any_of(verdicts, model::counts_against_health)) return false;
  const auto has_expired = [&context](const Subject& subject) {
    return subject.listed && has_expired_certificate(subject, context.input.observation.at.wall);
  };
  if (std::ranges::any_of(context.input.subjects, has_expired)) return false;
  if (context.quorum.has_quorum != true || !context.leader.leader) return std::nullopt;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto reach = context.memory.members[i].reach.reach;
    if (context.input.subjects[i].voter && !context.memory.members[i].reach.runs_by_peers &&
        (reach == Reach::kUnknown || reach == Reach::kMisAddressed))
      return std::nullopt;
  }
  return awaits_first_proof(context) ? std::nullopt : std::optional(true);
}

}  // namespace

void JudgeStateDeleter::operator()(JudgeState* state) const {
  delete state;
}

JudgeStatePtr make_judge_state() {
  return JudgeStatePtr(new JudgeState);
}

Judgement judge(JudgeStatePtr state, const model::Observation& observation,
                const MonitoringOptions& options) {
  if (!state) state = make_judge_state();
  JudgeInput input = make_input(observation, options);
  detect_own_suspension(input, state->reported, state->monitor);
  align_memory(input, *state);
  remember_labels(input, state->labels);
  remember_answers(input, state->members);
  remember_pages(input, state->members);
  judge_reach(input, state->members, state->monitor);
  judge_starts(input, state->members);

  Judgement result;
  auto& assessment = result.assessment;
  assessment.at = observation.at;
  find_undecided(input, state->monitor, state->members);
  const auto reachable = find_reachable_by_peers(input, state->members);
  assessment.leader = judge_leader(input, state->members, state->quorum, state->leader);
  auto& commits = state->quorum.commits;
  remember_commits(input, state->members, state->leader, commits);
  remember_log_progress(input, state->members, state->quorum.progress);
  assessment.quorum =
      judge_quorum(input, state->members, reachable, state->monitor, state->leader, state->quorum);
  assessment.peers = peer_matrix(input, state->members, reachable, state->leader, state->links);
  assessment.partition = judge_partition(input, state->members, reachable, state->leader,
                                         assessment.peers, state->links);
  if (!separate_clusters(input).empty()) {
    // Their members have no links to each other.
    assessment.partition = {};
    std::ranges::fill(assessment.peers.cells, model::LinkState::kUnknown);
  }
  discount_cut_off_voters(input, assessment.leader.leader.value_or(MemberId{}),
                          assessment.partition, assessment.quorum);
  result.needs_metrics_soon =
      needs_metrics_soon(input, state->members, reachable, assessment.partition, state->links) ||
      commits.waiting;

  const CheckContext context{
      input, reachable, assessment.quorum, assessment.leader, assessment.partition, *state};
  assessment.quorum.unknown = count_unknown_voters(context);
  assessment.verdicts = find_verdicts(context);
  assessment.outage_since = find_outage(context, assessment.verdicts);
  assessment.members = assess_members(context, assessment.verdicts);
  assessment.healthy = cluster_health(context, assessment.verdicts);
  result.events = find_events(input, reachable, assessment, *state);
  result.state = std::move(state);
  return result;
}

}  // namespace etcdmon::collect

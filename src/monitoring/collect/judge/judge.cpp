#include "collect/judge/judge.hpp"

#include <algorithm>

#include "collect/judge/checks.hpp"
#include "collect/judge/steps.hpp"
#include "collect/path_check.hpp"
#include "model/service.hpp"

namespace etcdmon::collect {

using model::Reach;
using model::State;

namespace {

std::optional<bool> member_health(const Subject& subject, const MemberMemory& memory, WallTime now,
                                  const std::vector<model::Verdict>& verdicts) {
  const bool unhealthy = std::ranges::any_of(verdicts, [&](const model::Verdict& verdict) {
    return subject.identified && verdict.member == subject.facts->entry.id &&
           counts_against_health(verdict);
  });
  if (unhealthy || has_expired_certificate(subject, now)) return false;
  // Its peers know that it runs, but not how it is.
  const auto& reach = memory.reach;
  if (reach.witness.is_heard || reach.witness.undecided) return std::nullopt;
  if (reach.reach == Reach::kNotAuthorised)
    return subject.facts->metrics ? subject.facts->metrics->has_leader : std::nullopt;
  if (is_unresponsive(reach.reach)) return false;
  return is_alive(reach.reach) ? std::optional(true) : std::nullopt;
}

std::vector<model::MemberAssessment> assess_members(const CheckContext& context,
                                                    const std::vector<model::Verdict>& verdicts) {
  const auto leader = context.input.index_of(context.leader.leader.value_or(MemberId{}));
  const model::StatusSample* lead = nullptr;
  if (leader && context.input.subjects[*leader].facts->status)
    lead = &*context.input.subjects[*leader].facts->status;
  std::vector<model::MemberAssessment> found;
  found.reserve(context.memory.members.size());
  const bool has_lossy_link = is_own_link_lossy(context.input.observation);
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& memory = context.memory.members[i];
    auto& member = found.emplace_back();
    member.id = subject.facts->entry.id;
    member.name = subject.label;
    member.reach = memory.reach.reach;
    member.cause = memory.reach.cause;
    member.reason = memory.reach.reason;
    if (memory.reach.error) member.error_reason = memory.reach.error->reason;
    member.since = memory.reach.since;
    member.voter = subject.voter;
    member.leader = context.leader.leader && *context.leader.leader == member.id;
    member.healthy = member_health(subject, memory, context.input.observation.at.wall, verdicts);
    member.state = judge_member(context, i, verdicts);
    member.distance = memory.reach.requests.distance;
    member.receives_snapshot = receives_snapshot(context.input, context.memory.members, member.id);
    member.has_lossy_link = has_lossy_link;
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
  const auto& members = context.memory.members;
  int not_down = 0;
  for (std::size_t i = 0; i < members.size(); ++i)
    not_down +=
        context.input.subjects[i].voter && !is_proven_down(context.input, members, members[i]);
  return std::max(0, not_down - context.quorum.available);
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
  const auto& members = context.memory.members;
  const bool is_new = std::ranges::all_of(members, [&context](const MemberMemory& member) {
    return member.reach.requests.first_judged > context.input.now - kFirstProofTakes;
  });
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& state = members[i].state;
    if (context.input.subjects[i].voter && state == State::kUnknown &&
        (state.contact == model::Contact::kUntried || (is_new && !state.settled)))
      return std::nullopt;
  }
  return true;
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
  remember_requests(input, state->members);
  remember_witnesses(input, state->members);
  judge_reach(input, state->members, state->monitor);
  judge_starts(input, state->members);

  Judgement result;
  auto& assessment = result.assessment;
  assessment.at = observation.at;
  find_undecided(input, state->monitor, state->members);
  find_heard(input, state->members);
  find_waiting(input, state->members);
  add_peer_ports(input, state->members);
  assessment.leader = judge_leader(input, state->members, state->quorum, state->leader);
  auto& commits = state->quorum.commits;
  remember_commits(input, state->members, state->leader, commits);
  remember_log_progress(input, state->members, state->quorum.progress);
  assessment.quorum =
      judge_quorum(input, state->members, state->monitor, state->leader, state->quorum);
  count_slow_reads(input, state->quorum, state->members);
  assessment.peers = peer_matrix(input, state->members, state->leader, state->links);
  assessment.partition =
      judge_partition(input, state->members, state->leader, assessment.peers, state->links);
  if (!separate_clusters(input).empty()) {
    // Their members have no links to each other.
    assessment.partition = {};
    std::ranges::fill(assessment.peers.cells, model::LinkState::kUnknown);
  }
  discount_cut_off_voters(input, assessment.leader.leader.value_or(MemberId{}),
                          assessment.partition, assessment.quorum);
  result.needs_metrics_soon =
      needs_metrics_soon(input, state->members, assessment.partition, state->links) ||
      commits.waiting;

  const CheckContext context{input, assessment.quorum, assessment.leader, assessment.partition,
                             *state};
  assessment.quorum.unknown = count_unknown_voters(context);
  assessment.verdicts = find_verdicts(context);
  assessment.alarms = known_alarms(context);
  assessment.outage_since = find_outage(context, assessment.verdicts);
  assessment.members = assess_members(context, assessment.verdicts);
  assessment.healthy = cluster_health(context, assessment.verdicts);
  assessment.service = state->service =
      model::service_of(observation, assessment, state->service, is_electing(context));
  result.events = find_events(input, assessment, *state);
  result.state = std::move(state);
  return result;
}

}  // namespace etcdmon::collect

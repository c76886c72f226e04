// Rules on a lost quorum, and on how many members may still fail.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Severity;

namespace {

// Compares with the quorum of the member list: learners and removed members do not count.
void available_voters(const RuleInput& input, RuleMemory& /*memory*/,
                      std::vector<Reading>& readings) {
  const auto& quorum = input.assessment.quorum;
  if (quorum.voters == 0) return;
  // A voter in an unknown state may work, unless failed reads have proven the loss of quorum.
  const int may_work = quorum.available + (quorum.has_quorum == false ? 0 : quorum.unknown);
  readings.push_back(
      {.value = static_cast<double>(may_work), .limit = static_cast<double>(quorum.quorum_size)});
}

void say_too_few_voters(const Breach& breach, Finding& out) {
  out.summary = model::describe_lost_quorum(breach.cluster(), breach.input.assessment.quorum);
  out.detail = "Learners do not count.";
}

// Its peers cannot reach it, although the monitor may.
bool is_cut_off(const RuleInput& input, MemberId id) {
  const auto& matrix = input.assessment.peers;
  const auto at = std::ranges::find(matrix.members, id);
  if (at == matrix.members.end() || matrix.members.size() < 2) return false;
  const auto column = static_cast<std::size_t>(at - matrix.members.begin());
  for (std::size_t row = 0; row < matrix.members.size(); ++row) {
    if (row != column && matrix.at(row, column) != model::LinkState::kCut) return false;
  }
  return true;
}

// As in etcd's own etcdMembersDown, a member also counts while it starts or is cut off.
bool is_lost_to_peers(const RuleInput& input, std::size_t i) {
  const auto& member = input.assessment.members[i];
  // MemberUnstarted reports a member that was added and has never started.
  if (member.id.none() || input.assessment.has_verdict(model::Check::kMemberUnstarted, member.id))
    return false;
  return member.state == model::State::kDown || member.state == model::State::kStarting ||
         is_cut_off(input, member.id);
}

void members_down(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  if (input.assessment.members.empty()) return;
  double down = 0;
  for (std::size_t i = 0; i < input.assessment.members.size(); ++i)
    down += is_lost_to_peers(input, i);
  readings.push_back({.value = down});
}

void say_members_down(const Breach& breach, Finding& out) {
  const auto& input = breach.input;
  std::vector<std::string> names;
  bool runs = false;  // only its peers cannot reach it
  for (std::size_t i = 0; i < input.assessment.members.size(); ++i) {
    if (!is_lost_to_peers(input, i)) continue;
    names.push_back(subject_of(input.seen.members[i]));
    runs = runs || input.assessment.members[i].state.responds();
  }
  out.summary = fmt::format("{} of {} {} down{}.", model::join_names(names), breach.cluster(),
                            names.size() > 1 ? "are" : "is",
                            runs ? " or cut off from the other members" : "");
}

// Voters that may work, compared with min(voters, max(--min-available-nodes, quorum)).
void required_voters(const RuleInput& input, RuleMemory& /*memory*/,
                     std::vector<Reading>& readings) {
  const auto& quorum = input.assessment.quorum;
  if (quorum.voters == 0) return;
  const int wanted =
      std::min(quorum.voters, std::max(input.thresholds.min_available_nodes, quorum.quorum_size));
  readings.push_back({.value = static_cast<double>(quorum.available + quorum.unknown),
                      .limit = static_cast<double>(wanted)});
}

void say_fewer_than_required(const Breach& breach, Finding& out) {
  auto quorum = breach.input.assessment.quorum;
  quorum.available += quorum.unknown;
  if (quorum.available < quorum.quorum_size) {
    out.summary = model::describe_lost_quorum(breach.cluster(), quorum);
    return;
  }
  out.summary =
      fmt::format("Only {} of the {} members of {} are up, fewer than the required {}.",
                  quorum.available, quorum.voters, breach.cluster(), human_number(breach.limit));
  out.detail = fmt::format("The cluster itself needs {}. {}", quorum.quorum_size,
                           model::describe_margin(quorum));
}

// Why no further voter may fail.
std::string describe_loss(const RuleInput& input) {
  const auto& quorum = input.assessment.quorum;
  const auto missing = quorum.voters - quorum.available;
  if (missing == 0)
    return fmt::format("Some members of {} cannot reach the leader.", input.seen.cluster);
  std::vector<std::string> down;
  for (const auto& member : input.assessment.members) {
    if (member.voter && member.state.is_silent() && !member.state.is_up() &&
        member.state != model::State::kStarting &&
        !input.assessment.has_verdict(model::Check::kMemberUnstarted, member.id))
      down.push_back(member.name);
  }
  // Others are starting, or were never started.
  if (std::ssize(down) != missing)
    return fmt::format("Only {} of the {} members of {} are {}.", quorum.available, quorum.voters,
                       input.seen.cluster, quorum.unknown > 0 ? "known to be up" : "up");
  return fmt::format("{} of {} {} {}.", model::join_names(down), input.seen.cluster,
                     missing > 1 ? "are" : "is", quorum.unknown > 0 ? "not responding" : "down");
}

std::string describe_risk(const RuleInput& input, std::string_view works) {
  const auto& quorum = input.assessment.quorum;
  if (input.assessment.service.writes == true) return model::describe_margin(quorum, works);
  return fmt::format("One more failure {} the cluster.", quorum.unknown > 0 ? "may stop" : "stops");
}

// It would tolerate no failure even if all voters in an unknown state work.
bool is_risk_proven(const model::Assessment& assessment) {
  const auto& quorum = assessment.quorum;
  if (quorum.failures_tolerated > 0) return false;
  const auto cut_off = std::ssize(assessment.partition.cut_off);
  return quorum.unknown == 0 || quorum.available + quorum.unknown - cut_off <= quorum.quorum_size;
}

void quorum_at_risk(const RuleInput& input, std::vector<Finding>& findings) {
  const auto& quorum = input.assessment.quorum;
  const auto& cluster = input.seen.cluster;
  if (quorum.voters == 0) return;
  // Such a cluster always has this risk, so the return of a member is no event.
  if (quorum.voters <= 2) {
    findings.push_back(
        {.severity = Severity::kInfo,
         .summary =
             quorum.voters == 1
                 ? fmt::format("The cluster {} has a single member, and stops if it fails.",
                               cluster)
                 : fmt::format("The cluster {} has two members, and stops if one fails.", cluster),
         .detail = "A three-member cluster tolerates the loss of one.",
         .value = 0.0});
    return;
  }
  const int full = quorum.voters - quorum.quorum_size;
  if (quorum.has_quorum == false || quorum.available < quorum.quorum_size ||
      !is_risk_proven(input.assessment))
    return;
  const auto loss = describe_loss(input) + ' ';
  findings.push_back(
      {.severity = Severity::kCritical,
       .summary = loss + describe_risk(input, model::kStillWorks),
       .detail = fmt::format("With all members up, it tolerates the loss of {}.", full),
       .value = quorum.failures_tolerated,
       .threshold = full,
       .summary_after_outage = loss + describe_risk(input, model::kWorksAgain)});
}

}  // namespace

std::vector<Rule> quorum_rules() {
  const Ended works_again{Condition::kWritesWork,
                          "The cluster {cluster} is available again. It was down for {duration}."};
  return {
      {.check = model::Check::kQuorumLost,
       .help = "A majority of the voters cannot agree: the cluster is not accepting writes.",
       .tuning = after(5s, 10s),
       .problem = ProblemKind::kNoQuorum,
       .meaning = {.kind = HeadlineKind::kQuorumLost},
       .ended = works_again,
       .next = {Procedure::kStartMissingVoters},
       .chart = only(model::Metric::kUp),
       .relations = {.mutes = Muted::kWithoutQuorum, .cause = CauseKind::kMember}},
      {.name = "etcdInsufficientMembers",
       .help = "Fewer voters are alive than quorum requires.",
       .tuning = beyond({kOff, kOff, 1.0}, 3min),
       .measure = &available_voters,
       .say = &say_too_few_voters,
       .beyond = Rule::Beyond::kBelow,
       .values = {.limit_follows = true},
       .problem = ProblemKind::kNoQuorum,
       .meaning = {.kind = HeadlineKind::kQuorumLost},
       .ended = works_again,
       .next = {Procedure::kStartMissingVoters},
       .chart = Chart{model::Metric::kUp},
       .relations = {.yields_to = {"QuorumLost"},
                     .mutes = Muted::kWithoutQuorum,
                     .cause = CauseKind::kMember}},
  };
}

std::vector<Rule> spare_member_rules() {
  return {
      {.name = "etcdMembersDown",
       .help = "Members are down, or their peers cannot reach them.",
       .tuning = beyond({kOff, 0.0, kOff}, 20min),
       .measure = &members_down,
       .say = &say_members_down,
       .problem = ProblemKind::kFewerMembers,
       .meaning = {.headline = "Some members are down.", .past = {"Some members were down."}},
       .ended = {Condition::kLinksWork,
                 "All members of {cluster} are up again. Some were down for {duration}."},
       .next = {Procedure::kStartMissingVoters},
       .chart = only(model::Metric::kUp),
       .relations = {.yields_to = {"MemberUnreachable", "MemberHung", "Partition"},
                     .muted_by = Muted::kWithoutQuorum | Muted::kWhileMonitorIsInTrouble,
                     .caused_by_maintenance = true,
                     .cause = CauseKind::kMember}},
      {.name = "AvailableNodes",
       .help = "Fewer voters are alive than `monitoring.thresholds.min_available_nodes` requires.",
       .tuning = beyond({kOff, kOff, 2.0}, 60s),
       .measure = &required_voters,
       .say = &say_fewer_than_required,
       .beyond = Rule::Beyond::kBelow,
       .values = {.limit_follows = true},
       .problem = ProblemKind::kFewerMembers,
       .meaning = {.headline = "Fewer members are available than required.",
                   .past = {"Fewer members were available than required."}},
       .ended = {Condition::kClusterWorks,
                 "Enough members of {cluster} are up again. Too few were up for {duration}."},
       .next = {Procedure::kStartMissingVoters},
       .chart = Chart{model::Metric::kUp},
       .relations = {.yields_to = {"QuorumLost"},
                     .muted_by = Muted::kWithoutQuorum | Muted::kWhileMonitorIsInTrouble,
                     .caused_by_maintenance = true,
                     .cause = CauseKind::kMember}},
      {.name = "QuorumAtRisk",
       .help = "One more failure stops the cluster.",
       .tuning = after({5min, 5min, 1h}, 30s),
       .find = &quorum_at_risk,
       .problem = ProblemKind::kFewerMembers,
       .meaning = {.kind = HeadlineKind::kOneMoreFailure},
       .ended =
           {Condition::kClusterWorks,
            "The cluster {cluster} can tolerate a member failure again. It had no redundancy for "
            "{duration}."},
       .next = {Procedure::kStartMissingVoters},
       .chart = only(model::Metric::kUp),
       .relations = {.yields_to = {"QuorumLost", "AvailableNodes"},
                     .muted_by = Muted::kWithoutQuorum,
                     .caused_by_maintenance = true,
                     .cause = CauseKind::kMember}},
  };
}

}  // namespace etcdmon::alert

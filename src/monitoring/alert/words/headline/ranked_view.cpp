#include "alert/words/headline/ranked_view.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/present_problems.hpp"
#include "alert/words/headline/headline.hpp"
#include "alert/words/maintenance/texts.hpp"
#include "model/peer_finding.hpp"
#include "model/service.hpp"
#include "model/texts.hpp"

namespace etcdmon::alert {

namespace {

using model::ClusterView;
using model::Headline;
using model::Impact;
using model::Tone;

// `from` shares its headline with `problem`.
void merge(const Problem& from, Problem& problem) {
  problem.kind = std::min(problem.kind, from.kind);
  problem.severity = std::max(problem.severity, from.severity);
  problem.is_unproven |= from.is_unproven;
  if (from.members.empty() && !problem.members.empty()) return;
  // "infra1 and infra2 have been down since …": since the later one is. Where requests fail, the
  // first failure counts.
  const bool is_later = from.since > problem.since;
  const bool is_first = problem.members.empty() && !from.members.empty();
  problem.start = is_first || from.start == problem.start ? from.start : StartProgress::kNone;
  if (is_first || is_later == (level_of(problem) == Impact::kNone)) {
    problem.since = from.since;
    problem.is_start_unobserved = from.is_start_unobserved;
  }
  for (const auto& name : from.members) {
    if (std::ranges::find(problem.members, name) == problem.members.end())
      problem.members.push_back(name);
  }
}

// nullptr: there is no problem, present or ended.
const Problem* first_of(const Problems& problems) {
  if (!problems.present.empty()) return &problems.present.front();
  const auto& ended = problems.ended;
  // Only a newer problem takes the place of a loss, whatever its rank.
  const auto loss = std::ranges::find_if(ended, [&ended](const Problem& one) {
    return is_loss(one) && std::ranges::none_of(ended, [&one](const Problem& other) {
             return other.since > one.since;
           });
  });
  if (loss != ended.end()) return &*loss;
  return ended.empty() ? nullptr : &ended.front();
}

Headline not_known(const ClusterView& cluster) {
  Headline out{.text = "Status unknown.", .impact = {}};
  const auto& seen = cluster.observation;
  if (seen.membership.restored_as) {
    out.impact = "A restored cluster is responding, but is not monitored yet.";
    return out;
  }
  if (const auto& names = cluster.assessment.without_latency; !names.empty()) {
    out.impact = fmt::format("The read latency of {} could not be measured in time.",
                             model::join_names(names));
    return out;
  }
  const bool responds = std::ranges::any_of(
      cluster.assessment.members, &model::MemberState::responds, &model::MemberAssessment::state);
  const bool has_tried = std::ranges::any_of(seen.endpoints, &model::EndpointFacts::tried);
  if (responds || !has_tried) {
    const bool has_members = cluster.assessment.quorum.voters > 0;
    const bool works = cluster.assessment.service.reads == true && cluster.assessment.leader.leader;
    const auto& judged = cluster.assessment;
    const bool reaches_member = std::ranges::any_of(judged.members, [](const auto& member) {
      return !member.id.none() && member.state.responds();
    });
    if (has_members && !reaches_member && judged.has_verdict(model::Check::kEndpointUnusable)) {
      out.impact = "An endpoint responds, but the monitor cannot reach the members themselves.";
      return out;
    }
    out.impact = !seen.last_health_check ? "The first health check has not finished."
                 : works                 ? "The state of some members is not known yet."
                 : has_members           ? "It is not known yet whether writes work."
                                         : "None of the monitor's endpoints lists the members.";
    return out;
  }
  if (model::find_peer_finding(seen.peer_findings, &model::PeerFinding::waits) != nullptr) {
    out.impact = "etcd is running, but does not serve clients until it has joined a quorum.";
    return out;
  }
  const auto now = cluster.assessment.at;
  std::optional<SteadyTime> last;
  for (const auto& member : seen.members) {
    if (member.status) last = std::max(last, std::optional(member.status->received));
  }
  if (last) out.since = std::chrono::floor<std::chrono::seconds>(now.wall - (now.steady - *last));
  out.impact = last ? "No member has responded since {since}. Applications may still work."
                    : "No member has responded yet. Applications may still work.";
  return out;
}

Headline healthy(const ClusterView& cluster) {
  // No verdict reports an election that has only just begun.
  if (const auto& judged = cluster.assessment; model::requests_wait(judged)) {
    return describe(Problem{.kind = HeadlineKind::kElection,
                            .since = judged.at.wall - (judged.at.steady - judged.service.since)});
  }
  if (cluster.assessment.service.impact == Impact::kSlow)
    return {.text = "A member is slow.",
            .impact = std::string(text_of(OtherEffect::kSlow)),
            .tone = Tone::kNotice};
  const int spare = cluster.assessment.quorum.failures_tolerated;
  return {.text = "Healthy.",
          .impact = spare == 0   ? "It cannot survive the loss of a member."
                    : spare == 1 ? "Tolerates the loss of 1 member."
                                 : fmt::format("Tolerates the loss of {} members.", spare),
          .tone = Tone::kOk};
}

bool leads_with(const Problems& problems, HeadlineKind mildest) {
  if (problems.present.empty()) return false;
  return problems.present.front().kind <= mildest || problems.present.front().is_data_at_risk;
}

// Of a maintenance, unless a problem has another cause, or requests fail.
std::optional<Headline> planned_headline(const ClusterView& cluster, const Problems& problems) {
  using model::StopObstacle;
  if (!cluster.maintenance) return std::nullopt;
  const auto& maintenance = *cluster.maintenance;
  const auto& next = maintenance.next;
  const bool is_planned_loss = (next.obstacle == StopObstacle::kMemberStopped ||
                                next.obstacle == StopObstacle::kMemberCatchesUp) &&
                               !maintenance.has_unplanned_loss;
  // A member that has just been restarted is slow or catches up, which only a diagnosis shows.
  const bool has_no_other_problem = std::ranges::all_of(
      problems.present, [](const Problem& problem) { return problem.cause != nullptr; });
  const bool decides = has_no_other_problem ||
                       (is_planned_loss && !leads_with(problems, HeadlineKind::kMemberNotServing));
  return decides ? headline_of(next) : std::nullopt;
}

// nullopt: the first of the problems is the headline.
std::optional<Headline> headline_without_problem(const ClusterView& cluster,
                                                 const Problems& problems) {
  const auto& assessment = cluster.assessment;
  // The alerts about a cluster that was replaced say nothing about its successor.
  const bool is_replaced = cluster.observation.membership.restored_as && !assessment.service.reads;
  // These problems prove that applications are affected, also if the quorum is not known.
  const bool is_proven = assessment.service.reads || model::requests_wait(assessment) ||
                         leads_with(problems, HeadlineKind::kNoLeader);
  if (!assessment.healthy || is_replaced || !is_proven) return not_known(cluster);
  if (auto planned = planned_headline(cluster, problems)) return planned;
  // No measurement shows that what was lost is back.
  if (const auto* const first = first_of(problems);
      first != nullptr && (!problems.present.empty() || is_loss(*first) || !*assessment.healthy))
    return std::nullopt;
  return *assessment.healthy ? healthy(cluster) : not_known(cluster);
}

}  // namespace

Headline describe_first(const Problems& problems) {
  auto first = *first_of(problems);
  if (problems.present.empty()) return describe_recovery(first);
  for (const auto& other : std::span(problems.present).subspan(1)) {
    if (share_headline(other, first)) merge(other, first);
  }
  auto out = describe(first);
  for (const auto& problem : problems.present) {
    out.level = std::max(out.level, level_of(problem));
    if (tone_of(problem) == Tone::kCritical) out.tone = Tone::kCritical;
  }
  return out;
}

RankedView rank_view(const ClusterView& cluster, std::vector<Problem> reported,
                     model::Diagnosis diagnosis) {
  auto problems = problems_of(cluster, std::move(reported), diagnosis);
  RankedView ranked{.diagnosis = std::move(diagnosis), .problems = std::move(problems)};
  if (auto other = headline_without_problem(cluster, ranked.problems)) {
    ranked.headline = *std::move(other);
  } else {
    ranked.headline = describe_first(ranked.problems);
    ranked.named = *first_of(ranked.problems);
  }
  return ranked;
}

}  // namespace etcdmon::alert

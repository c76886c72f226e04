#include "alert/headline/headline.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/engine_state.hpp"
#include "alert/headline/present_problems.hpp"
#include "alert/maintenance/texts.hpp"
#include "alert/rule.hpp"
#include "model/peer_finding.hpp"

namespace etcdmon::alert {

namespace {

using model::ClusterView;
using model::Headline;
using model::Impact;
using model::Tone;

Problem leading_problem(const model::Incident& incident) {
  const auto& effect = incident.effect;
  const bool is_known = !effect.rule.empty();
  auto problem = problem_of(effect.rule, effect.subject, incident.severity,
                            is_known ? effect.since : incident.started_at);
  problem.limit = effect.threshold;
  problem.paused = effect.paused;
  problem.worst_of_incident = effect.level;
  problem.summary = incident.title;
  add_past_state(effect.member_state, problem);
  if (!incident.analysis || ref_of(problem).kind != ProblemKind::kFlapping) return problem;
  for (const auto& member : incident.analysis->cause.members) {
    if (member != effect.subject &&
        std::ranges::count(incident.alerts, fingerprint(incident.cluster, effect.rule, member)) > 0)
      problem.members.push_back(member);
  }
  return problem;
}

// Whether requests failed during the incident because of one of the others.
bool was_affected_by(const model::Incident& incident,
                     std::span<const model::Incident* const> others) {
  const auto start_of = [](const model::Incident& one) {
    return one.effect.rule.empty() ? one.started_at : one.effect.since;
  };
  const auto end_of = [](const model::Incident& one) {
    return one.effect.until.value_or(one.ended_at.value_or(WallTime::max()));
  };
  return std::ranges::any_of(others, [&](const model::Incident* other) {
    return start_of(*other) < end_of(incident) && start_of(incident) < end_of(*other) &&
           other->id != incident.id && other->cluster == incident.cluster;
  });
}

// `from` has the same text as `problem`.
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
  if (is_first || is_later == (level_of(problem) == Impact::kNone)) problem.since = from.since;
  for (const auto& name : from.members) {
    if (std::ranges::find(problem.members, name) == problem.members.end())
      problem.members.push_back(name);
  }
}

// nullptr: there is no problem, present or ended.
const Problem* first_of(const Problems& problems) {
  const auto& list = problems.present.empty() ? problems.ended : problems.present;
  return list.empty() ? nullptr : &list.front();
}

// The first problem decides the texts, and all present ones the level and the tone.
Headline describe_first(const Problems& problems) {
  auto first = *first_of(problems);
  if (problems.present.empty()) return describe_recovery(first);
  for (const auto& other : std::span(problems.present).subspan(1)) {
    if (have_same_text(other, first)) merge(other, first);
  }
  auto out = describe(first);
  for (const auto& problem : problems.present) {
    out.level = std::max(out.level, level_of(problem));
    if (tone_of(problem) == Tone::kCritical) out.tone = Tone::kCritical;
  }
  return out;
}

Headline not_known(const ClusterView& cluster) {
  Headline out{.text = "Status unknown.", .impact = {}};
  const auto& seen = cluster.observation;
  if (seen.membership.restored_as) {
    out.impact = "A restored cluster is responding, but is not monitored yet.";
    return out;
  }
  const bool responds = std::ranges::any_of(
      cluster.assessment.members, &model::MemberState::responds, &model::MemberAssessment::state);
  const bool has_tried = std::ranges::any_of(seen.endpoints, &model::EndpointFacts::tried);
  if (responds || !has_tried) {
    const bool has_members = cluster.assessment.quorum.voters > 0;
    const bool works = cluster.assessment.service.reads == true && cluster.assessment.leader.leader;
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
  if (cluster.assessment.service.impact == Impact::kSlow)
    return {
        .text = "A member is slow.", .impact = std::string(kSomeAreSlow), .tone = Tone::kNotice};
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
  const bool is_proven = assessment.service.reads || leads_with(problems, HeadlineKind::kNoLeader);
  if (!assessment.healthy || is_replaced || !is_proven) return not_known(cluster);
  if (auto planned = planned_headline(cluster, problems)) return planned;
  // No measurement shows that what was lost is back.
  if (const auto* const first = first_of(problems);
      first != nullptr && (!problems.present.empty() || is_loss(*first) || !*assessment.healthy))
    return std::nullopt;
  return *assessment.healthy ? healthy(cluster) : not_known(cluster);
}

// The problem that decides the headline of an incident exists again.
void continue_effect(WallTime since, model::IncidentEffect& effect) {
  if (effect.until) effect.paused += std::max<Duration>(since - *effect.until, Duration(0));
  effect.until.reset();
}

}  // namespace

Headline headline_of(const ClusterView& cluster) {
  const auto problems = problems_of(cluster);
  auto other = headline_without_problem(cluster, problems);
  return other ? *std::move(other) : describe_first(problems);
}

std::optional<Problem> headline_problem(const ClusterView& cluster, const model::Diagnosis& cause) {
  const auto problems = problems_of(cluster, cause);
  if (headline_without_problem(cluster, problems)) return std::nullopt;
  return *first_of(problems);
}

Headline headline_of(const model::Alert& alert, const ClusterView* cluster) {
  auto problem = problem_of(alert, alert.resolved_at ? nullptr : cluster);
  if (!alert.resolved_at) return problem.until ? describe_recovery(problem) : describe(problem);
  add_past_state(alert.member_state, problem);
  problem.otherwise = {};
  return describe_end(problem,
                      alert.cleared_at.value_or(estimated_end(alert.rule, *alert.resolved_at)));
}

Headline headline_of(const model::Incident& incident, std::span<const model::AlertPtr> firing,
                     const ClusterView* cluster, std::span<const model::Incident* const> others) {
  if (incident.ended_at) {
    auto problem = leading_problem(incident);
    if (incident.outages) problem.without_writes = incident.outages->total(*incident.ended_at);
    if (was_affected_by(incident, others)) problem.otherwise = kOthersAffect;
    auto out = describe_end(problem, incident.effect.until.value_or(*incident.ended_at));
    out.level = incident.effect.level;
    return with_expired_leases(std::move(out), incident.expired_leases);
  }
  std::vector<Problem> problems;
  for (const auto& alert : firing) problems.push_back(problem_of(*alert, cluster));
  auto leading = leading_problem(incident);
  if (!problems.empty()) leading.otherwise = problems.front().otherwise;
  leading.until = incident.effect.until;
  // What an outage leaves behind, such as a database that has grown, does not rename it.
  if (!is_standing(leading)) std::erase_if(problems, is_standing);
  if (problems.empty() || leading.until) problems.push_back(std::move(leading));
  const auto now = cluster == nullptr ? incident.started_at : cluster->assessment.at.wall;
  return with_expired_leases(describe_first(rank_problems(std::move(problems), now)),
                             incident.expired_leases);
}

Impact impact_of(std::string_view rule, std::string_view subject) {
  const auto* const built_in = find_rule(rule);
  return level_of({.kind = kind_of(rule, subject),
                   .meaning = built_in == nullptr ? nullptr : &built_in->meaning});
}

bool stops_writes(std::string_view rule) {
  return impact_of(rule, {}) == Impact::kWritesFail ||
         kind_of(rule, {}) == HeadlineKind::kCorruptAlarm;
}

void add_effect(const model::Alert& alert, model::IncidentEffect& effect) {
  const auto problem = problem_of(alert, nullptr);
  effect.level = std::max(effect.level, level_of(problem));
  const auto before = problem_of(effect.rule, effect.subject, alert.severity, effect.since);
  if (!effect.rule.empty() && !is_worse_kind(problem, before)) {
    if (effect.rule == alert.rule) continue_effect(alert.pending_since, effect);
    return;
  }
  effect.rule = alert.rule;
  effect.until.reset();
  // The member that is down is why the cluster is at risk.
  if (problem.kind == HeadlineKind::kOneMoreFailure && before.kind == HeadlineKind::kMemberDown)
    return;
  effect.subject = alert.subject;
  effect.threshold = alert.threshold;
  effect.since = alert.pending_since;
  effect.paused = {};
  effect.member_state = alert.member_state;
}

void end_effect(std::string_view rule, WallTime cleared_at, model::IncidentEffect& effect) {
  // Alerts of one rule need not resolve in the order in which their problems ended.
  if (effect.rule == rule) effect.until = std::max(effect.until.value_or(effect.since), cleared_at);
}

}  // namespace etcdmon::alert

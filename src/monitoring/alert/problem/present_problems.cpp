#include "alert/problem/present_problems.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "alert/cause/diagnosis.hpp"
#include "alert/engine/end_evidence.hpp"
#include "alert/engine/engine_state.hpp"
#include "alert/problem/cause_problem.hpp"
#include "alert/problem/failed_requests.hpp"
#include "alert/problem/maintenance/expected_alerts.hpp"
#include "model/equal_hashes.hpp"
#include "model/peer_finding.hpp"
#include "model/recorded_cause.hpp"
#include "model/service.hpp"

namespace etcdmon::alert {

namespace {

using model::AlertState;
using model::ClusterView;
using model::Evidence;
using model::Impact;
using model::Severity;

// Elections take less time.
constexpr std::chrono::seconds kLongElection{5};

const Meaning kOverQuota{.headline = "The database is over its quota.",
                         .impact = "etcd refuses writes while it is this large.",
                         .past = {"The database was over its quota."}};

// One or two voters can never lose one, so that it is no problem of theirs.
bool is_at_risk(const ClusterView& cluster) {
  const auto& quorum = cluster.assessment.quorum;
  const bool has_majority =
      cluster.assessment.service.reads == true || model::requests_wait(cluster.assessment);
  return has_majority && quorum.voters >= 3 && quorum.failures_tolerated == 0;
}

// The other members reached it before the monitor lost them too, and have not reported again yet.
bool was_reached_by_others(std::string_view name, const ClusterView& cluster) {
  return std::ranges::any_of(cluster.assessment.verdicts, [&name](const model::Verdict& verdict) {
    return verdict.monitor_only && verdict.subject == name;
  });
}

bool are_only_followers_apart(const ClusterView& cluster) {
  const auto& assessment = cluster.assessment;
  return assessment.quorum.has_quorum == true && assessment.leader.leader &&
         !assessment.partition.cut_links.empty() && assessment.partition.cut_off.empty();
}

// A member that has never joined may be running.
void add_wait(MemberId member, const ClusterView& cluster, Problem& problem) {
  const auto* const finding = model::peer_finding_of(cluster.observation.peer_findings, member);
  if (finding == nullptr || !finding->waits()) return;
  problem.kind = HeadlineKind::kMemberDown;
  problem.start = finding->fault.empty() ? StartProgress::kStarting : StartProgress::kCannotJoin;
}

// What the name of the rule does not tell.
void add_state(std::string_view subject, const ClusterView& cluster, Problem& problem) {
  using enum HeadlineKind;
  const auto* const member = cluster.assessment.find_member(subject);
  const auto state = member == nullptr ? model::MemberState{model::State::kDown} : member->state;
  switch (problem.kind) {
    case kMemberDown:
      if (state == model::State::kOutOfReach || was_reached_by_others(subject, cluster))
        problem.kind = kMonitorCutOff;
      else if (is_at_risk(cluster))
        problem.kind = kOneMoreFailure;
      problem.is_unproven = state == model::State::kUnknown;
      if (state == model::State::kStarting)
        problem.start = state.cannot_join ? StartProgress::kCannotJoin : StartProgress::kStarting;
      return;
    case kMemberNotServing:
      // Applications wait longer than a pulse does.
      problem.is_unproven = state != model::State::kDown && !state.has_status();
      return;
    case kMemberUnstarted:
      if (member != nullptr) add_wait(member->id, cluster, problem);
      if (is_at_risk(cluster)) problem.kind = kOneMoreFailure;
      return;
    case kNoLeader:
      if (problem.since && cluster.assessment.at.wall - *problem.since < kLongElection) {
        problem.kind = kElection;
        problem.severity = Severity::kWarning;
      }
      return;
    case kCorruptAlarm:
      problem.is_repaired = model::is_corruption_repaired(cluster.observation, cluster.assessment);
      return;
    case kCertificateExpired:
      if (const auto* const expired = find_certificate(cluster.observation, subject)) {
        problem.since = expired->not_after;
        problem.is_start_unobserved = false;
      }
      return;
    case kOther:
      problem.is_data_at_risk =
          std::ranges::any_of(cluster.assessment.verdicts, [&problem](const auto& verdict) {
            return verdict.is_data_at_risk && rule_of(verdict) == problem.rule;
          });
      if (problem.rule == error_ratio_rule()) problem.method = cluster.metrics.failing_method;
      if (ref_of(problem).kind == ProblemKind::kPartition) {
        problem.members = cluster.assessment.partition.cut_off;
        if (!problem.members.empty())
          problem.kind = kNetworkSplit;
        else if (are_only_followers_apart(cluster))
          problem.kind = kFollowersApart;
      } else if (ref_of(problem).kind == ProblemKind::kExpiringCertificate) {
        // Applications cannot use one that is not valid yet, so the text of the alert is shown.
        const auto* const found = find_certificate(cluster.observation, subject);
        if (found != nullptr && found->not_before <= cluster.assessment.at.wall)
          problem.expires = found->not_after;
      }
      return;
    default:
      return;
  }
}

// After a start of the monitor, a silent member may be down, or may hang with its clients.
bool has_unseen_voter(const ClusterView& cluster) {
  const auto& judged = cluster.assessment.members;
  const auto& observed = cluster.observation.members;
  for (std::size_t i = 0; i < std::min(judged.size(), observed.size()); ++i) {
    if (judged[i].voter && !judged[i].state.responds() &&
        judged[i].state == model::State::kUnknown && observed[i].answers == 0)
      return true;
  }
  return false;
}

// Applications may use another address than the monitor does.
bool concerns_published_port(const model::Verdict& verdict, const ClusterView& cluster) {
  return verdict.check == model::Check::kNewConnectionsFailing &&
         std::ranges::any_of(cluster.observation.members, [&](const model::MemberFacts& member) {
           return member.fallback && subject_of(member) == verdict.subject;
         });
}

// What applications notice although a problem does not affect them.
OtherEffect effect_of_others(const ClusterView& cluster) {
  using enum OtherEffect;
  const auto& assessment = cluster.assessment;
  const auto& service = assessment.service;
  const auto is_certain = [&cluster](const model::Verdict& verdict) {
    return model::fails_requests(verdict) && !concerns_published_port(verdict, cluster);
  };
  if (model::requests_wait(assessment)) return kElection;
  if (service.impact == Impact::kSomeFail && assessment.partition.cut_off.empty() &&
      std::ranges::none_of(assessment.verdicts, is_certain))
    return kPossibleFailure;
  if (service.impact >= Impact::kSomeFail) return kFailure;
  if (any_requests_fail_now(cluster)) return kFailingRequests;
  if (!service.writes && service.reads == true) return kUnreadAlarms;
  if (!service.writes || has_unseen_voter(cluster)) return kUnproven;
  return service.impact == Impact::kSlow ? kSlow : kNone;
}

// The position of the verdict that an alert reports; the number of verdicts if there is none.
std::size_t verdict_of(const model::Alert& alert, const ClusterView& cluster) {
  const auto& verdicts = cluster.assessment.verdicts;
  const auto found = std::ranges::find_if(verdicts, [&alert](const model::Verdict& verdict) {
    return rule_of(verdict) == alert.rule && verdict.subject == alert.subject;
  });
  return static_cast<std::size_t>(found - verdicts.begin());
}

bool is_planned(const ClusterView& cluster, std::string_view rule, std::string_view subject) {
  return cluster.maintenance &&
         is_expected(*cluster.maintenance, rule, subject, cluster.assessment.at.wall);
}

// Marks the verdicts that they report.
void add_alerts(const ClusterView& cluster, std::vector<bool>& reported,
                std::vector<Problem>& problems) {
  const model::Alert* last_of_user = nullptr;
  for (const auto& alert : *cluster.alerts) {
    const bool counts =
        alert->state == AlertState::kFiring ||
        requests_fail_now(*alert, cluster.observation, cluster.members, cluster.alerts);
    if (!counts || alert->severity == Severity::kInfo || is_proposal(alert->rule)) continue;
    // Thousands of them may fire, and the first one says enough.
    if (last_of_user != nullptr && last_of_user->rule == alert->rule) continue;
    last_of_user = find_rule(alert->rule) == nullptr ? alert.get() : nullptr;
    auto& problem = problems.emplace_back(problem_of(*alert, &cluster));
    problem.is_planned = is_planned(cluster, alert->rule, alert->subject);
    if (const auto verdict = verdict_of(*alert, cluster); verdict < reported.size())
      reported[verdict] = true;
  }
}

// Problems whose alerts do not fire yet.
void add_verdicts(const ClusterView& cluster, const std::vector<bool>& reported,
                  std::vector<Problem>& problems) {
  const auto now = cluster.assessment.at;
  for (std::size_t i = 0; i < reported.size(); ++i) {
    const auto& verdict = cluster.assessment.verdicts[i];
    const auto rule = rule_of(verdict);
    if (reported[i] || !counts_against_health(verdict)) continue;
    auto& problem = problems.emplace_back(problem_of(rule, verdict.subject, verdict.severity,
                                                     now.wall - (now.steady - verdict.since)));
    problem.alert_id = fingerprint(cluster.cluster, rule, verdict.subject);
    problem.summary = verdict.summary;
    problem.fires = false;
    problem.is_planned = is_planned(cluster, rule, verdict.subject);
    problem.is_start_unobserved = cluster.assessment.is_start_unobserved(verdict.since);
    const auto pending = std::ranges::find(*cluster.alerts, problem.alert_id, &model::Alert::id);
    if (pending != cluster.alerts->end()) {
      problem.is_start_unobserved |= (*pending)->is_start_unobserved;
      problem.member_state = (*pending)->member_state;
    } else if (const auto* const member = cluster.assessment.find_member(verdict.subject)) {
      problem.member_state = member->state.kind;
    }
    add_state(verdict.subject, cluster, problem);
    problem.otherwise = effect_of_others(cluster);
  }
}

// No verdict states it, so its start is not known.
void add_risk(const ClusterView& cluster, std::vector<Problem>& problems) {
  static const auto kRule = rule_for(HeadlineKind::kOneMoreFailure);
  if (!is_at_risk(cluster) || is_planned(cluster, kRule, {})) return;
  problems.push_back({.kind = HeadlineKind::kOneMoreFailure,
                      .rule = std::string(kRule),
                      .alert_id = fingerprint(cluster.cluster, kRule, {}),
                      .fires = false,
                      .otherwise = effect_of_others(cluster)});
}

// When the diagnosis was first found.
WallTime start_of(const model::Diagnosis& cause, const ClusterView& cluster) {
  if (cluster.causes) {
    for (const auto& record : *cluster.causes) {
      if (!record.until && record.diagnosis.key().agrees_with(cause.key())) return record.since;
    }
  }
  return cluster.assessment.at.wall;
}

// What the alert says by itself.
Problem stated_problem_of(const model::Alert& alert) {
  auto problem = problem_of(alert.rule, alert.subject, alert.severity, alert.pending_since);
  problem.alert_id = alert.id;
  problem.incident = alert.incident;
  problem.limit = alert.threshold;
  problem.paused = alert.paused;
  problem.returned_at = alert.returned_at;
  problem.member_state = alert.member_state;
  problem.is_start_unobserved = alert.is_start_unobserved;
  problem.is_end_unobserved = alert.is_end_unobserved;
  problem.summary = alert.summary;
  if (alert.value > 100 &&
      chart_of(alert.rule).value_or(Chart{}).whole == model::Metric::kDbQuota &&
      ref_of(problem).kind == ProblemKind::kLittleSpace)
    problem.meaning = &kOverQuota;
  problem.fires = alert.state != AlertState::kPending;
  problem.is_hidden = alert.evidence == Evidence::kHidden;
  const auto kind = ref_of(problem).kind;
  // The diagnosis of too few members lists all that are missing, which may have several causes.
  if (alert.cause && alert.cause->is_confident() && kind != ProblemKind::kFewerMembers)
    problem.confirmed_cause = alert.cause->key();
  // Two disks that stall in turn stop both members, whichever of them has the alert.
  if (kind == ProblemKind::kFlapping && alert.cause && alert.cause->blocks &&
      std::ranges::count(alert.cause->members, alert.subject) > 0)
    problem.members = alert.cause->members;
  return problem;
}

}  // namespace

std::vector<Problem> reported_problems(const ClusterView& cluster) {
  std::vector<Problem> problems;
  std::vector<bool> reported(cluster.assessment.verdicts.size());
  add_alerts(cluster, reported, problems);
  add_verdicts(cluster, reported, problems);
  return problems;
}

Problems problems_of(const ClusterView& cluster, std::vector<Problem> problems,
                     const model::Diagnosis& cause) {
  std::erase_if(problems, [](const Problem& problem) { return problem.is_planned; });
  add_risk(cluster, problems);
  if (cause.is_known() && cluster.assessment.healthy == true)
    problems.emplace_back(problem_of(cause)).since = start_of(cause, cluster);
  return rank_problems(std::move(problems), cluster.assessment.at.wall);
}

Problem problem_of(const model::Alert& alert, const ClusterView* cluster) {
  auto problem = stated_problem_of(alert);
  if (cluster == nullptr) return problem;
  problem.otherwise = effect_of_others(*cluster);
  add_state(alert.subject, *cluster, problem);
  const auto evidence = end_evidence(alert, facts_of(*cluster));
  if (evidence.proof < Proof::kAbsent) return problem;
  // The present state of the cluster says nothing about a problem that is over.
  const auto otherwise = problem.otherwise;
  problem = stated_problem_of(alert);
  problem.otherwise = otherwise;
  problem.until = evidence.ended_at;
  add_past_state(alert.member_state, problem);
  return problem;
}

}  // namespace etcdmon::alert

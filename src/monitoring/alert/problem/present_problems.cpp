#include "alert/problem/present_problems.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/cause/diagnosis.hpp"
#include "alert/engine_state.hpp"
#include "alert/headline/cause_problem.hpp"
#include "alert/headline/failed_requests.hpp"
#include "alert/maintenance/expected_alerts.hpp"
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

// The certificate that a finding names; nullptr if it is not known.
const model::CertificateFacts* certificate_of(std::string_view subject,
                                              const ClusterView& cluster) {
  const model::CertificateFacts* first = nullptr;
  for (const auto& member : cluster.observation.members) {
    for (const auto& certificate : member.certificates) {
      const bool is_named = subject == certificate.where ||
                            subject == fmt::format("{} {}", subject_of(member), certificate.where);
      // While the CA is being replaced, the members have different ones.
      if (is_named && (first == nullptr || certificate.not_after < first->not_after))
        first = &certificate;
    }
  }
  return first;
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
      if (const auto* const expired = certificate_of(subject, cluster)) {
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
        const auto* const found = certificate_of(subject, cluster);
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
std::string_view effect_of_others(const ClusterView& cluster) {
  const auto& assessment = cluster.assessment;
  const auto& service = assessment.service;
  const auto is_certain = [&cluster](const model::Verdict& verdict) {
    return model::fails_requests(verdict) && !concerns_published_port(verdict, cluster);
  };
  if (model::requests_wait(assessment)) return "Writes wait for a new leader.";
  if (service.impact == Impact::kSomeFail && assessment.partition.cut_off.empty() &&
      std::ranges::none_of(assessment.verdicts, is_certain))
    return "Another problem may be affecting applications.";
  if (service.impact >= Impact::kSomeFail) return kOthersAffect;
  if (any_requests_fail_now(cluster)) return "Some requests are failing.";
  if (!service.writes && service.reads == true)
    return "It is unknown whether writes work, because etcd's alarms cannot be read.";
  if (!service.writes || has_unseen_voter(cluster)) return "Applications may not be working.";
  return service.impact == Impact::kSlow ? kSomeAreSlow : kApplicationsWork;
}

// The position of the verdict that an alert reports; the number of verdicts if there is none.
std::size_t verdict_of(const model::Alert& alert, const ClusterView& cluster) {
  const auto& verdicts = cluster.assessment.verdicts;
  const auto found = std::ranges::find_if(verdicts, [&alert](const model::Verdict& verdict) {
    return rule_of(verdict) == alert.rule && verdict.subject == alert.subject;
  });
  return static_cast<std::size_t>(found - verdicts.begin());
}

// Whether the share of a member that the rule measures, such as that of its quota, is within the
// limit now.
bool is_within_limit(const model::Alert& alert, const ClusterView& cluster) {
  const auto* const rule = find_rule(alert.rule);
  const bool has_share =
      rule != nullptr && rule->chart && rule->chart->whole != model::Metric::kCount;
  if (!has_share || !alert.threshold) return false;
  const auto& members = cluster.observation.members;
  const auto found = std::ranges::find(members, alert.subject, &subject_of);
  const auto member = static_cast<std::size_t>(found - members.begin());
  if (member >= cluster.members.size()) return false;
  const auto& values = cluster.members[member].values;
  const auto value = values.get(rule->chart->metric);
  const auto limit = rule->chart->threshold(*alert.threshold, values);
  return value && limit && !rule->passes(*value, *limit);
}

// The same rule finds another member, whose alert is still waiting to fire.
bool has_moved(const model::Alert& alert, const ClusterView& cluster) {
  return std::ranges::any_of(*cluster.alerts, [&alert](const model::AlertPtr& other) {
    return other->state == AlertState::kPending && other->evidence == model::Evidence::kFound &&
           other->rule == alert.rule;
  });
}

// Without a quorum, nothing proves that the problem of a member has ended, unless it was seen to
// end before.
bool can_prove_end(const model::Alert& alert, const model::Assessment& assessment) {
  if (assessment.quorum.has_quorum != false)
    return assessment.quorum.has_quorum == true && assessment.healthy.has_value();
  const auto lost_at = assessment.at.wall - (assessment.at.steady - assessment.service.since);
  return alert.cleared_at && *alert.cleared_at + kHiddenWithin < lost_at;
}

bool is_over(const model::Alert& alert, const Problem& problem, const ClusterView& cluster) {
  const auto& assessment = cluster.assessment;
  const auto check = model::parse_check(alert.rule);
  const auto is_judged_over = [&] {
    return check && verdict_of(alert, cluster) == assessment.verdicts.size();
  };
  const bool is_symptom = (kinds::kSymptoms | kinds::kSlowWatchers).has(ref_of(problem).kind);
  if (is_symptom && (alert.evidence == Evidence::kEnding || alert.evidence == Evidence::kHidden))
    return assessment.quorum.has_quorum == true && !has_moved(alert, cluster);
  if (ref_of(problem).kind == ProblemKind::kExpiringCertificate)
    return alert.evidence == Evidence::kEnding &&
           certificate_of(alert.subject, cluster) != nullptr && is_judged_over();
  const bool is_about_health =
      check == model::Check::kMonitorIsolated ||
      (check && definition_of(*check).effect == model::CheckEffect::kUnhealthy);
  // In a healthy cluster, nothing hides a problem any more.
  const bool is_gone = alert.evidence == Evidence::kEnding ||
                       (alert.evidence == Evidence::kHidden && assessment.healthy == true);
  if (problem.kind == HeadlineKind::kOther && !is_about_health)
    return (is_gone && alert.cleared_at) || is_within_limit(alert, cluster);
  if (!can_prove_end(alert, assessment)) return false;
  if (kind_of(alert.rule, {}) == HeadlineKind::kOneMoreFailure)
    return assessment.quorum.failures_tolerated > 0;
  if (problem.kind == HeadlineKind::kCertificateExpired) return problem.since > assessment.at.wall;
  return is_judged_over();
}

// An alert fires for some time after its problem has ended. nullopt: the problem lasts.
std::optional<WallTime> end_of(const model::Alert& alert, const Problem& problem,
                               const ClusterView& cluster) {
  const auto now = cluster.assessment.at.wall;
  const auto& elections = cluster.assessment.leader.history;
  if (ref_of(problem).kind == ProblemKind::kElections && !elections.empty() &&
      elections.back().at + kElectionsLast <= now)
    return elections.back().at + kElectionsLast;
  if (!is_over(alert, problem, cluster)) return std::nullopt;
  return std::min(alert.cleared_at.value_or(now), now);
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
  const auto until = end_of(alert, problem, *cluster);
  if (!until) return problem;
  // The present state of the cluster says nothing about a problem that is over.
  const auto otherwise = problem.otherwise;
  problem = stated_problem_of(alert);
  problem.otherwise = otherwise;
  problem.until = until;
  add_past_state(alert.member_state, problem);
  return problem;
}

}  // namespace etcdmon::alert

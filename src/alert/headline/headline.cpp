#include "alert/headline/headline.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/cause/diagnosis.hpp"
#include "alert/headline/cause_problem.hpp"
#include "alert/headline/failed_requests.hpp"
#include "alert/headline/problem.hpp"
#include "alert/maintenance/expected_alerts.hpp"
#include "alert/maintenance/texts.hpp"
#include "alert/rule.hpp"
#include "model/peer_finding.hpp"
#include "model/service.hpp"

namespace etcdmon::alert {

namespace {

using model::AlertState;
using model::ClusterView;
using model::Headline;
using model::Impact;
using model::Severity;
using model::Tone;

// Elections take less time.
constexpr std::chrono::seconds kLongElection{5};
constexpr std::string_view kSomeAreSlow = "Some requests are slow.";

WallTime wall_time_of(const ClusterView& cluster, SteadyTime time) {
  const auto& at = cluster.assessment.at;
  return at.wall - (at.steady - time);
}

// One or two voters can never lose one, so that it is no problem of theirs.
bool is_at_risk(const ClusterView& cluster) {
  const auto& quorum = cluster.assessment.quorum;
  return cluster.assessment.service.reads == true && quorum.voters >= 3 &&
         quorum.failures_tolerated == 0;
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
  problem.kind = ProblemKind::kMemberDown;
  problem.start = finding->fault.empty() ? StartProgress::kStarting : StartProgress::kCannotJoin;
}

// What the name of the rule does not tell.
void add_state(std::string_view subject, const ClusterView& cluster, Problem& problem) {
  using enum ProblemKind;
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
    case kCertificateExpired:
      if (const auto* const expired = certificate_of(subject, cluster))
        problem.since = expired->not_after;
      return;
    case kOther:
      if (problem.rule == kFailedRequests) problem.method = cluster.metrics.failing_method;
      if (problem.rule == name_of(model::Check::kPartition)) {
        problem.members = cluster.assessment.partition.cut_off;
        if (!problem.members.empty())
          problem.kind = kNetworkSplit;
        else if (are_only_followers_apart(cluster))
          problem.kind = kFollowersApart;
      } else if (problem.rule == name_of(model::Check::kCertificateExpiry)) {
        // Applications cannot use one that is not valid yet, so the text of the alert is shown.
        const auto* const found = certificate_of(subject, cluster);
        if (found != nullptr && found->not_before <= cluster.assessment.at.wall)
          problem.until = found->not_after;
      }
      return;
    default:
      return;
  }
}

// The same for a problem that is over.
void add_past_state(model::State state, Problem& problem) {
  using enum ProblemKind;
  if (problem.kind != kMemberDown && problem.kind != kOneMoreFailure) return;
  if (state == model::State::kOutOfReach) problem.kind = kMonitorCutOff;
  problem.is_unproven = state == model::State::kUnknown;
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
  if (service.impact == Impact::kSomeFail && assessment.partition.cut_off.empty() &&
      std::ranges::none_of(assessment.verdicts, is_certain))
    return "Another problem may be affecting applications.";
  if (service.impact >= Impact::kSomeFail) return kOthersAffect;
  if (any_requests_fail_now(cluster)) return "Some requests are failing.";
  if (!service.writes || has_unseen_voter(cluster)) return "Applications may not be working.";
  return service.impact == Impact::kSlow ? kSomeAreSlow : kApplicationsWork;
}

Problem problem_of(std::string_view rule, std::string_view subject, Severity severity,
                   WallTime since) {
  const auto* const built_in = find_rule(rule);
  Problem problem{.kind = kind_of(rule, subject),
                  .rule = rule,
                  .meaning = built_in == nullptr ? nullptr : &built_in->meaning,
                  .severity = severity,
                  .since = since};
  if (!subject.empty()) problem.members.push_back(member_in(subject));
  return problem;
}

Problem problem_of(const model::Alert& alert, const ClusterView* cluster) {
  auto problem = problem_of(alert.rule, alert.subject, alert.severity, alert.pending_since);
  problem.limit = alert.threshold;
  problem.paused = alert.paused;
  problem.summary = alert.summary;
  problem.fires = alert.state != AlertState::kPending;
  if (cluster != nullptr) {
    add_state(alert.subject, *cluster, problem);
    problem.otherwise = effect_of_others(*cluster);
  }
  return problem;
}

// Of an alert that still fires: the state of the cluster no longer adds to it.
Problem recovered_problem(const model::Alert& alert, const ClusterView& cluster) {
  auto problem = problem_of(alert, nullptr);
  add_past_state(alert.member_state, problem);
  problem.otherwise = effect_of_others(cluster);
  return problem;
}

Problem problem_of(const model::Incident& incident) {
  const auto& effect = incident.effect;
  const bool is_known = !effect.rule.empty();
  auto problem = problem_of(effect.rule, effect.subject, incident.severity,
                            is_known ? effect.since : incident.started_at);
  problem.limit = effect.threshold;
  problem.paused = effect.paused;
  problem.worst_of_incident = effect.level;
  problem.summary = incident.title;
  add_past_state(effect.member_state, problem);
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

// The position of the verdict that an alert reports; the number of verdicts if there is none.
std::size_t verdict_of(const model::Alert& alert, const ClusterView& cluster) {
  const auto& verdicts = cluster.assessment.verdicts;
  const auto found = std::ranges::find_if(verdicts, [&alert](const model::Verdict& verdict) {
    return name_of(verdict.check) == alert.rule && verdict.subject == alert.subject;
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
  const auto found = std::ranges::find_if(members, [&alert](const model::MemberFacts& member) {
    return subject_of(member) == alert.subject;
  });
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

// An alert fires for some time after its problem has ended. Without a quorum, nothing proves that
// it has.
bool is_over(const model::Alert& alert, const Problem& problem, const ClusterView* cluster) {
  if (cluster == nullptr) return false;
  const auto check = model::parse_check(alert.rule);
  const bool is_about_health =
      check == model::Check::kMonitorIsolated ||
      (check && definition_of(*check).effect == model::CheckEffect::kUnhealthy);
  const auto* const rule = find_rule(alert.rule);
  const bool is_symptom = !check && (level_of(problem) == Impact::kSlow ||
                                     (rule != nullptr && rule->topic == Topic::kSymptom));
  const bool is_not_found =
      alert.evidence == model::Evidence::kEnding || alert.evidence == model::Evidence::kHidden;
  if (is_symptom && is_not_found)
    return cluster->assessment.quorum.has_quorum == true && !has_moved(alert, *cluster);
  if (check == model::Check::kCertificateExpiry)
    return alert.evidence == model::Evidence::kEnding &&
           certificate_of(alert.subject, *cluster) != nullptr &&
           verdict_of(alert, *cluster) == cluster->assessment.verdicts.size();
  if (problem.kind == ProblemKind::kOther && !is_about_health)
    return is_within_limit(alert, *cluster);
  const auto& assessment = cluster->assessment;
  if (assessment.quorum.has_quorum != true || !assessment.healthy) return false;
  if (kind_of(alert.rule, {}) == ProblemKind::kOneMoreFailure)
    return assessment.quorum.failures_tolerated > 0;
  if (problem.kind == ProblemKind::kCertificateExpired) return problem.since > assessment.at.wall;
  return check && verdict_of(alert, *cluster) == assessment.verdicts.size();
}

// All problems of a cluster or an incident. The first one in the table decides the texts, and the
// worst one the level.
class Problems {
 public:
  void add(Problem problem);
  void add(const model::Alert& alert, const ClusterView* cluster);

  bool empty() const { return !first_ && !recovered_; }
  /// Whether the first one proves that applications are affected, also if quorum is not known.
  bool is_proven() const { return first_ && first_->kind <= ProblemKind::kNoLeader; }
  /// Whether requests fail because of the first one.
  bool is_urgent() const { return first_ && first_->kind <= ProblemKind::kMemberNotServing; }
  bool yield_to(const model::Diagnosis& cause) const {
    return first_ ? outranks(cause, first_->rule, first_->severity)
                  : cause.is_known() && !recovered_;
  }
  Headline headline() const;

 private:
  std::optional<Problem> first_;
  std::optional<Problem> recovered_;  ///< is over, but its alert still fires
  Impact level_ = Impact::kNone;
  bool is_critical_ = false;
};

// The lowest one decides a headline.
auto place_of(ProblemKind kind, Impact level) {
  return std::tuple(std::min(kind, ProblemKind::kFollowersApart), level <= Impact::kSlow, kind);
}

bool comes_before(const Problem& a, const Problem& b) {
  const auto place = [](const Problem& one) {
    // Two clusters are as bad as two leaders, and the other problems may concern the empty one.
    const bool has_two_clusters = one.rule == name_of(model::Check::kClusterIdMismatch);
    return place_of(has_two_clusters ? ProblemKind::kTwoLeaders : one.kind, level_of(one));
  };
  if (place(a) != place(b)) return place(a) < place(b);
  const auto rank = [](const Problem& problem) {
    const auto until = problem.until.value_or(WallTime::max());
    return std::tuple(problem.severity, level_of(problem), problem.fires,
                      -until.time_since_epoch());
  };
  return rank(a) > rank(b);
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

void Problems::add(Problem problem) {
  level_ = std::max(level_, level_of(problem));
  is_critical_ = is_critical_ || tone_of(problem) == Tone::kCritical;
  if (first_ && have_same_text(problem.kind, first_->kind))
    merge(problem, *first_);
  else if (!first_ || comes_before(problem, *first_))
    first_ = std::move(problem);
}

void Problems::add(const model::Alert& alert, const ClusterView* cluster) {
  auto problem = problem_of(alert, cluster);
  if (!is_over(alert, problem, cluster)) return add(std::move(problem));
  problem = recovered_problem(alert, *cluster);
  if (!recovered_ || problem.kind < recovered_->kind) recovered_ = std::move(problem);
}

Headline Problems::headline() const {
  if (!first_) return describe_recovery(*recovered_);
  auto out = describe(*first_);
  out.level = level_;
  if (is_critical_) out.tone = Tone::kCritical;
  return out;
}

bool is_planned(const ClusterView& cluster, std::string_view rule, std::string_view subject) {
  return cluster.maintenance &&
         is_expected(*cluster.maintenance, rule, subject, cluster.assessment.at.wall);
}

// Alerts that fire with a severity above info, most severe first, then by rule.
void add_alerts(const ClusterView& cluster, std::vector<bool>& reported, Problems& problems) {
  const model::Alert* last_of_user = nullptr;
  for (const auto& alert : *cluster.alerts) {
    // A diagnosis says more than failed requests whose alert is still pending.
    const bool counts =
        alert->state == AlertState::kFiring ||
        (requests_fail_now(*alert, cluster.observation, cluster.members, cluster.alerts) &&
         !diagnose(symptoms_of(cluster)).is_known());
    if (!counts || alert->severity == Severity::kInfo) continue;
    // Thousands of them may fire, and the first one says enough.
    if (last_of_user != nullptr && last_of_user->rule == alert->rule) continue;
    if (is_planned(cluster, alert->rule, alert->subject)) continue;
    last_of_user = find_rule(alert->rule) == nullptr ? alert.get() : nullptr;
    problems.add(*alert, &cluster);
    if (const auto verdict = verdict_of(*alert, cluster); verdict < reported.size())
      reported[verdict] = true;
  }
}

// Problems whose alerts do not fire yet.
void add_verdicts(const ClusterView& cluster, const std::vector<bool>& reported,
                  Problems& problems) {
  for (std::size_t i = 0; i < reported.size(); ++i) {
    const auto& verdict = cluster.assessment.verdicts[i];
    if (reported[i] || !counts_against_health(verdict)) continue;
    if (is_planned(cluster, name_of(verdict.check), verdict.subject)) continue;
    auto problem = problem_of(name_of(verdict.check), verdict.subject, verdict.severity,
                              wall_time_of(cluster, verdict.since));
    problem.summary = verdict.summary;
    problem.fires = false;
    add_state(verdict.subject, cluster, problem);
    problem.otherwise = effect_of_others(cluster);
    problems.add(std::move(problem));
  }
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
  std::optional<SteadyTime> last;
  for (const auto& member : seen.members) {
    if (member.status) last = std::max(last, std::optional(member.status->received));
  }
  if (last) out.since = std::chrono::floor<std::chrono::seconds>(wall_time_of(cluster, *last));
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

// Of a maintenance, unless a problem has another cause, or requests fail.
std::optional<Headline> planned_headline(const ClusterView& cluster, const Problems& problems) {
  using model::StopObstacle;
  if (!cluster.maintenance) return std::nullopt;
  const auto& maintenance = *cluster.maintenance;
  const auto& next = maintenance.next;
  const bool is_planned_loss = (next.obstacle == StopObstacle::kMemberStopped ||
                                next.obstacle == StopObstacle::kMemberCatchesUp) &&
                               !maintenance.has_unplanned_loss;
  const bool decides = problems.empty() || (is_planned_loss && !problems.is_urgent());
  return decides ? headline_of(next) : std::nullopt;
}

// The problem that decides the headline of an incident exists again.
void continue_effect(WallTime since, model::IncidentEffect& effect) {
  if (effect.until) effect.paused += std::max<Duration>(since - *effect.until, Duration(0));
  effect.until.reset();
}

// Releases up to 0.3.0 did not save it. Their alerts resolved `keep` after the end of the problem.
WallTime end_of_problem(const model::Alert& resolved) {
  const auto* const built_in = find_rule(resolved.rule);
  const auto keep = built_in == nullptr ? std::chrono::seconds(0) : built_in->tuning.keep;
  return resolved.cleared_at.value_or(*resolved.resolved_at - keep);
}

}  // namespace

Headline headline_of(const ClusterView& cluster) {
  const auto& assessment = cluster.assessment;
  // The alerts about a cluster that was replaced say nothing about its successor.
  const bool is_replaced = cluster.observation.membership.restored_as && !assessment.service.reads;
  if (!assessment.healthy || is_replaced) return not_known(cluster);
  Problems problems;
  std::vector<bool> reported(assessment.verdicts.size());
  add_alerts(cluster, reported, problems);
  add_verdicts(cluster, reported, problems);
  if (is_at_risk(cluster) && !is_planned(cluster, "QuorumAtRisk", {}))
    problems.add(
        Problem{.kind = ProblemKind::kOneMoreFailure, .otherwise = effect_of_others(cluster)});
  if (!assessment.service.reads && !problems.is_proven()) return not_known(cluster);
  if (const auto planned = planned_headline(cluster, problems)) return *planned;
  if (*assessment.healthy) {
    const auto cause = diagnose(symptoms_of(cluster));
    if (problems.yield_to(cause)) return describe_cause(cause);
  }
  if (!problems.empty()) return problems.headline();
  return *assessment.healthy ? healthy(cluster) : not_known(cluster);
}

Headline headline_of(const model::Alert& alert, const ClusterView* cluster) {
  auto problem = problem_of(alert, alert.resolved_at ? nullptr : cluster);
  if (alert.resolved_at) {
    add_past_state(alert.member_state, problem);
    problem.otherwise = {};
    return describe_end(problem, end_of_problem(alert));
  }
  return is_over(alert, problem, cluster) ? describe_recovery(recovered_problem(alert, *cluster))
                                          : describe(problem);
}

Headline headline_of(const model::Incident& incident, std::span<const model::AlertPtr> firing,
                     const ClusterView* cluster, std::span<const model::Incident* const> others) {
  if (incident.ended_at) {
    auto problem = problem_of(incident);
    if (incident.outages) problem.without_writes = incident.outages->total(*incident.ended_at);
    if (was_affected_by(incident, others)) problem.otherwise = kOthersAffect;
    auto out = describe_end(problem, incident.effect.until.value_or(*incident.ended_at));
    out.level = incident.effect.level;
    return with_expired_leases(std::move(out), incident.expired_leases);
  }
  Problems problems;
  for (const auto& alert : firing) problems.add(*alert, cluster);
  return with_expired_leases(
      problems.empty() ? describe(problem_of(incident)) : problems.headline(),
      incident.expired_leases);
}

Impact impact_of(std::string_view rule, std::string_view subject) {
  const auto* const built_in = find_rule(rule);
  return level_of({.kind = kind_of(rule, subject),
                   .meaning = built_in == nullptr ? nullptr : &built_in->meaning});
}

bool stops_writes(std::string_view rule) {
  return impact_of(rule, {}) == Impact::kWritesFail ||
         kind_of(rule, {}) == ProblemKind::kCorruptAlarm;
}

void add_effect(const model::Alert& alert, model::IncidentEffect& effect) {
  const auto problem = problem_of(alert, nullptr);
  effect.level = std::max(effect.level, level_of(problem));
  const auto before = kind_of(effect.rule, effect.subject);
  if (!effect.rule.empty() && place_of(problem.kind, level_of(problem)) >=
                                  place_of(before, impact_of(effect.rule, effect.subject))) {
    if (effect.rule == alert.rule) continue_effect(alert.pending_since, effect);
    return;
  }
  effect.rule = alert.rule;
  effect.until.reset();
  // The member that is down is why the cluster is at risk.
  if (problem.kind == ProblemKind::kOneMoreFailure && before == ProblemKind::kMemberDown) return;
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

#include "alert/engine/end_evidence.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

#include "alert/rules/explains.hpp"
#include "alert/rules/impact.hpp"
#include "alert/rules/rule.hpp"
#include "model/diagnosis.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::alert {

namespace {

using model::Assessment;
using model::MemberAssessment;

// Until then, nothing shows whether a member that has returned is fast.
constexpr std::chrono::seconds kFirstMeasurement{15};
// After a repair, the streams between two followers take this long to recover.
constexpr std::chrono::seconds kLinksRecover{30};
// The metrics of a member show its cut links within this time.
constexpr std::chrono::minutes kLinksShow{1};
// If nobody has added a member for this long after a removal, the cluster is meant to be smaller.
constexpr std::chrono::hours kReplacedWithin{1};

// nullptr: the alert concerns no member, or one that has left.
const MemberAssessment* assessed_member(const model::Alert& alert, const Assessment& assessment) {
  const auto id = alert.labels->find("member_id");
  if (id == alert.labels->end()) return nullptr;
  const auto found = std::ranges::find(assessment.members, id->second,
                                       [](const auto& member) { return to_hex(member.id); });
  return found == assessment.members.end() ? nullptr : &*found;
}

bool has_locked_database(const Assessment& assessment, const MemberAssessment& member) {
  return assessment.has_verdict(model::Check::kBackendBusy, member.id) ||
         assessment.has_verdict(model::Check::kDefragmenting, member.id);
}

bool answers(const Assessment& assessment, const MemberAssessment& member) {
  return member.state.responds() && !has_locked_database(assessment, member);
}

bool any_member_answers(const Assessment& assessment) {
  return std::ranges::any_of(assessment.members,
                             [&](const auto& member) { return answers(assessment, member); });
}

bool concerns_member(Condition needs) {
  return needs == Condition::kMemberWorks || needs == Condition::kMemberHasLoad;
}

Obstacle unless_seen(bool is_seen) {
  return is_seen ? Obstacle::kNone : Obstacle::kUnobserved;
}

// What makes the text of the end untrue.
Obstacle fault_of_member(const Assessment& assessment, const MemberAssessment& member,
                         Condition needs) {
  if (!answers(assessment, member)) return Obstacle::kMemberSilent;
  // A member that is cut off writes nothing, so nothing is slow on it.
  const bool is_cut_off = std::ranges::count(assessment.partition.cut_off, member.name) > 0;
  return needs == Condition::kMemberHasLoad && is_cut_off ? Obstacle::kMemberCutOff
                                                          : Obstacle::kNone;
}

// The same for the cluster.
Obstacle fault_of_cluster(const Assessment& assessment, const Rule& rule) {
  using enum Condition;
  const auto needs = rule.ended.needs;
  const auto& quorum = assessment.quorum;
  if (quorum.has_quorum == false) return Obstacle::kNoQuorum;
  // Reads prove only seconds later that quorum is lost.
  if (quorum.available < quorum.quorum_size && assessment.service.reads != true)
    return Obstacle::kTooFewMembers;
  if (assessment.leader.disputed) return Obstacle::kTwoLeaders;
  if ((needs == kMemberHasLoad || needs == kWritesWork) && assessment.service.writes == false)
    return Obstacle::kWritesRefused;
  // That no voter has settled is the first sign that an outage returns.
  const auto is_settled_voter = [](const MemberAssessment& member) {
    return member.voter && member.state.responds() && member.state.settled;
  };
  if (needs == kWritesWork && std::ranges::none_of(assessment.members, is_settled_voter))
    return Obstacle::kReadsTimeOut;
  // Two members with a cut link cannot form a quorum, also if both work with the present leader.
  if (model::is_cut(assessment.partition) &&
      (needs == kLinksWork || rule.meaning.kind == HeadlineKind::kOneMoreFailure))
    return Obstacle::kLinksCut;
  return Obstacle::kNone;
}

// A member that was down has not returned just because its peers no longer report about it.
bool may_be_at_risk(const Assessment& assessment) {
  return assessment.quorum.failures_tolerated == 0 &&
         std::ranges::any_of(assessment.members, [](const MemberAssessment& member) {
           return member.voter && member.state == model::State::kUnknown &&
                  member.state.is_silent();
         });
}

// The alert's cause is one cut link, and messages pass it again in both directions.
bool is_cut_link_up(const model::Alert& alert, const model::PeerMatrix& peers) {
  if (!alert.cause || alert.cause->culprit != model::culprits::kCut) return false;
  std::vector<std::size_t> ends;
  for (std::size_t i = 0; i < peers.names.size(); ++i) {
    if (std::ranges::count(alert.cause->members, peers.names[i]) > 0) ends.push_back(i);
  }
  return ends.size() == 2 && peers.at(ends[0], ends[1]) == model::LinkState::kUp &&
         peers.at(ends[1], ends[0]) == model::LinkState::kUp;
}

// The links of a member are not known to work while it is down, or has only just returned. But a
// partition that was still found long after a member went down was between the others.
Obstacle obstacle_of_links(const model::Alert& alert, const ClusterFacts& cluster) {
  const auto& assessment = cluster.assessment;
  const auto now = cluster.seen.at;
  if (is_cut_link_up(alert, assessment.peers)) return Obstacle::kNone;
  const auto last_found = now.steady - (now.wall - alert.cleared_at.value_or(now.wall));
  const bool are_all_up = assessment.quorum.available >= assessment.quorum.voters;
  const bool has_unknown_link =
      std::ranges::count(assessment.peers.cells, model::LinkState::kUnknown) > 0;
  for (const auto& member : assessment.members) {
    if (!are_all_up && member.voter && !member.state.is_up() &&
        last_found - member.since < kLinksShow)
      return Obstacle::kLinksOfAbsentMember;
    if (are_all_up && has_unknown_link && now.steady - member.state.since < kLinksShow)
      return Obstacle::kLinksUnmeasured;
  }
  return Obstacle::kNone;
}

bool has_voted(const MemberAssessment& member) {
  return member.voter && member.reach != model::Reach::kUnstarted;
}

// The alert's member has left. Members that are down have their own alerts, so only those that have
// never voted count as missing here.
bool awaits_replacement(const model::Alert& alert, const ClusterFacts& cluster) {
  const auto& assessment = cluster.assessment;
  const auto voting = std::ranges::count_if(assessment.members, &has_voted);
  if (voting - assessment.quorum.quorum_size >= (alert.voters - 1) / 2) return false;
  const auto now = cluster.seen.at.wall;
  return now - alert.cleared_at.value_or(now) < kReplacedWithin ||
         voting < assessment.quorum.voters;
}

Obstacle obstacle_of_member(const model::Alert& alert, Condition needs,
                            const ClusterFacts& cluster) {
  const auto& assessment = cluster.assessment;
  const auto* const member = assessed_member(alert, assessment);
  if (member == nullptr) {
    const bool waits =
        alert.voters > 0 && has_left(alert, cluster.seen) && awaits_replacement(alert, cluster);
    return waits ? Obstacle::kNotReplaced : Obstacle::kNone;
  }
  // A short defragmentation neither ends nor hides the slowness of its member.
  const bool is_busy_for_a_moment = needs == Condition::kMemberHasLoad &&
                                    has_locked_database(assessment, *member) &&
                                    assessment.at.steady - member->since < model::kLongestStall;
  if (member->state.contact == model::Contact::kUntried || is_busy_for_a_moment)
    return Obstacle::kUnobserved;
  return fault_of_member(assessment, *member, needs);
}

Obstacle obstacle_of_cluster(const model::Alert& alert, const Rule& rule,
                             const ClusterFacts& cluster) {
  const auto needs = rule.ended.needs;
  const auto& assessment = cluster.assessment;
  if (assessment.quorum.voters == 0) return Obstacle::kNone;
  // etcd serves clients only once it has a leader, so the time from now on is no outage.
  if (needs == Condition::kWritesWork && cluster.seen.membership.restored_as)
    return Obstacle::kRestored;
  // Metrics prove the end of a load problem also where the monitor may not read keys.
  if (!assessment.quorum.has_quorum && needs != Condition::kMemberHasLoad)
    return Obstacle::kUnobserved;
  if (const auto fault = fault_of_cluster(assessment, rule); fault != Obstacle::kNone) return fault;
  if (needs == Condition::kLinksWork) return obstacle_of_links(alert, cluster);
  return unless_seen(rule.meaning.kind != HeadlineKind::kOneMoreFailure ||
                     !may_be_at_risk(assessment));
}

Obstacle find_obstacle(const model::Alert& alert, const Rule& rule, const ClusterFacts& cluster) {
  using enum Condition;
  const auto needs = rule.ended.needs;
  const auto& assessment = cluster.assessment;
  if (needs == kNone) return Obstacle::kNone;
  // Disarming needs a quorum. Without one, the members that respond may not know of the alarm.
  if (rule.problem == ProblemKind::kCorruptAlarm && assessment.quorum.has_quorum == false)
    return Obstacle::kUnobserved;
  // After a restart of the monitor, it knows no member until one answers.
  const bool knows_members = std::ranges::any_of(
      cluster.seen.members, [](const model::MemberFacts& facts) { return !facts.entry.id.none(); });
  if (needs == kAnyMemberAnswers || !knows_members)
    return unless_seen(any_member_answers(assessment));
  const auto* const member = assessed_member(alert, assessment);
  if (needs == kMemberConnects)
    return unless_seen(member == nullptr ? any_member_answers(assessment)
                                         : answers(assessment, *member));
  if (concerns_member(needs)) {
    const auto obstacle = obstacle_of_member(alert, needs, cluster);
    if (obstacle != Obstacle::kNone || needs == kMemberWorks || member == nullptr) return obstacle;
  }
  return obstacle_of_cluster(alert, rule, cluster);
}

// The end was seen when the alert resolved, so only a fault takes it back, and not a blind spot.
bool is_settled(const model::Alert& resolved, const Rule& rule, const Assessment& assessment) {
  using enum Condition;
  const auto needs = rule.ended.needs;
  if (needs == kNone || needs == kAnyMemberAnswers || needs == kMemberConnects) return true;
  if (concerns_member(needs)) {
    const auto* const member = assessed_member(resolved, assessment);
    if (member == nullptr) return true;
    if (member->state.contact != model::Contact::kUntried &&
        fault_of_member(assessment, *member, needs) != Obstacle::kNone)
      return false;
    if (needs == kMemberWorks) return true;
    if (assessment.at.steady - member->since < kFirstMeasurement) return false;
  }
  return assessment.quorum.voters == 0 ||
         (!assessment.outage_since && assessment.service.reads != false &&
          fault_of_cluster(assessment, rule) == Obstacle::kNone);
}

// Whether the share of a member that the rule measures, such as that of its quota, is within the
// limit now.
bool is_within_limit(const model::Alert& alert, const Rule* rule, const ClusterFacts& cluster) {
  const bool has_share =
      rule != nullptr && rule->chart && rule->chart->whole != model::Metric::kCount;
  if (!has_share || !alert.threshold) return false;
  const auto& members = cluster.seen.members;
  const auto found = std::ranges::find_if(members, [&alert](const model::MemberFacts& one) {
    return subject_of(one) == alert.subject;
  });
  const auto member = static_cast<std::size_t>(found - members.begin());
  if (member >= cluster.members.size()) return false;
  const auto& values = cluster.members[member].values;
  const auto value = values.get(rule->chart->metric);
  const auto limit = rule->chart->threshold(*alert.threshold, values);
  return value && limit && !rule->passes(*value, *limit);
}

// The same rule finds another member, whose alert is still waiting to fire.
bool has_moved(const model::Alert& alert, const ClusterFacts& cluster) {
  return std::ranges::any_of(cluster.alerts, [&alert](const model::AlertPtr& other) {
    return other->state == model::AlertState::kPending &&
           other->evidence == model::Evidence::kFound && other->rule == alert.rule;
  });
}

// Without a quorum, nothing proves that the problem of a member has ended, unless it was seen to
// end before.
bool can_prove_end(const model::Alert& alert, const Assessment& assessment) {
  if (assessment.quorum.has_quorum != false)
    return assessment.quorum.has_quorum == true && assessment.healthy.has_value();
  const auto lost_at = assessment.at.wall - (assessment.at.steady - assessment.service.since);
  return alert.cleared_at && *alert.cleared_at + kHiddenWithin < lost_at;
}

bool is_absent(const model::Alert& alert, const Rule* rule, const ClusterFacts& cluster) {
  using model::Evidence;
  const auto& assessment = cluster.assessment;
  const auto problem = rule == nullptr ? ProblemKind::kOther : rule->problem;
  const auto check = model::parse_check(alert.rule);
  const auto has_no_verdict = [&] {
    return check && std::ranges::none_of(assessment.verdicts, [&alert](const auto& verdict) {
             return rule_of(verdict) == alert.rule && verdict.subject == alert.subject;
           });
  };
  if ((kinds::kSymptoms | kinds::kSlowWatchers).has(problem) &&
      (alert.evidence == Evidence::kEnding || alert.evidence == Evidence::kHidden))
    return assessment.quorum.has_quorum == true && !has_moved(alert, cluster);
  if (problem == ProblemKind::kExpiringCertificate)
    return alert.evidence == Evidence::kEnding &&
           find_certificate(cluster.seen, alert.subject) != nullptr && has_no_verdict();
  const auto kind = kind_of(alert.rule, alert.subject);
  const bool is_about_health =
      check == model::Check::kMonitorIsolated ||
      (check && definition_of(*check).effect == model::CheckEffect::kUnhealthy);
  // In a healthy cluster, nothing hides a problem any more.
  const bool is_gone = alert.evidence == Evidence::kEnding ||
                       (alert.evidence == Evidence::kHidden && assessment.healthy == true);
  if (kind == HeadlineKind::kOther && !is_about_health)
    return (is_gone && alert.cleared_at) || is_within_limit(alert, rule, cluster);
  if (!can_prove_end(alert, assessment)) return false;
  if (kind == HeadlineKind::kOneMoreFailure) return assessment.quorum.failures_tolerated > 0;
  if (kind != HeadlineKind::kCertificateExpired) return has_no_verdict();
  const auto* const certificate = find_certificate(cluster.seen, alert.subject);
  return certificate != nullptr && certificate->not_after > assessment.at.wall;
}

// A partition has just given the quorum back, and only links between followers are left.
bool is_healing_partition(const model::Alert& alert, WallTime severity_since,
                          const Assessment& assessment) {
  // A partition is critical only while the cluster has no quorum.
  const bool has_caused_outage =
      alert.severity < model::Severity::kCritical && severity_since > alert.firing_since;
  return has_caused_outage && assessment.at.wall - severity_since < kLinksRecover &&
         assessment.partition.cut_off.empty();
}

}  // namespace

EndEvidence end_evidence(const model::Alert& alert, const ClusterFacts& cluster,
                         std::optional<WallTime> severity_since) {
  const auto& assessment = cluster.assessment;
  const auto now = assessment.at.wall;
  const auto* const rule = find_rule(alert.rule);
  const auto problem = rule == nullptr ? ProblemKind::kOther : rule->problem;
  EndEvidence evidence{.ended_at = std::min(alert.cleared_at.value_or(now), now)};
  if (alert.state == model::AlertState::kResolved) {
    const bool holds = rule == nullptr || is_settled(alert, *rule, assessment);
    evidence.proof = holds ? Proof::kSettled : Proof::kAbsent;
    return evidence;
  }
  if (rule != nullptr && alert.evidence != model::Evidence::kFound)
    evidence.obstacle = find_obstacle(alert, *rule, cluster);
  if (const auto& elections = assessment.leader.history;
      problem == ProblemKind::kElections && !elections.empty() &&
      elections.back().at + kElectionsLast <= now) {
    evidence.proof = Proof::kAbsent;
    evidence.ended_at = elections.back().at + kElectionsLast;
  } else if (is_absent(alert, rule, cluster)) {
    evidence.proof = Proof::kAbsent;
  } else if (problem == ProblemKind::kPartition && severity_since &&
             is_healing_partition(alert, *severity_since, assessment)) {
    evidence.proof = Proof::kFading;
  }
  return evidence;
}

int cluster_size_with(std::string_view member, const Assessment& assessment) {
  const auto* const own = assessment.find_member(member);
  if (own == nullptr || !has_voted(*own)) return 0;
  return static_cast<int>(std::ranges::count_if(assessment.members, &has_voted));
}

bool has_left(const model::Alert& alert, const model::Observation& seen) {
  const auto id = alert.labels->find("member_id");
  const auto& listed = seen.membership.members;
  return id != alert.labels->end() && !listed.empty() &&
         std::ranges::none_of(listed,
                              [&id](const auto& one) { return to_hex(one.id) == id->second; });
}

}  // namespace etcdmon::alert

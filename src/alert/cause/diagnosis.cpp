#include "alert/cause/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "alert/cause/explains.hpp"
#include "alert/headline/cause_problem.hpp"
#include "alert/rule.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

namespace {

using model::Certainty;
using model::Diagnosis;

// A likely cause has at least this many points more than the next one.
constexpr int kClearLead = 2;

// Names keep their case.
std::string clause_of(const Diagnosis& cause) {
  auto text = cause.text.substr(0, cause.text.size() - 1);
  if (cause.member.empty() || !text.starts_with(cause.member + ' '))
    text.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(text.front())));
  return text;
}

Diagnosis as_only_cause(Candidate candidate) {
  for (const auto i : candidate.against)
    candidate.cause.evidence[i].text.insert(0, "Evidence against: ");
  candidate.cause.text += candidate.details;
  return std::move(candidate.cause);
}

Candidates candidates_for_requests(const Patient& patient) {
  Candidates candidates;
  add_stalled_disks(patient, candidates);
  // Without a majority, nothing is slow: it stands still.
  const auto& quorum = patient.assessment().quorum;
  if (!candidates.empty()) return candidates;
  if (quorum.has_quorum == false && quorum.available < quorum.quorum_size) {
    const auto is_up = [](const auto& member) { return member.state.is_up(); };
    if (std::ranges::all_of(patient.assessment().members, is_up))
      add_disk_pauses(patient, candidates);
    return candidates;
  }
  add_slow_resources(patient, candidates);
  add_sources_of_work(patient, candidates);
  add_slow_network(patient, candidates);
  const auto has_sign = [&candidates] {
    return std::ranges::any_of(candidates, [](const auto& one) { return one.points >= kSign; });
  };
  if (has_sign()) return candidates;
  add_disk_pauses(patient, candidates);
  if (!has_sign()) add_elections(patient, candidates);
  return candidates;
}

// The member of the subject; if that is the cluster, its only voter that does not work.
std::optional<std::size_t> member_of(const Patient& patient, std::string_view subject) {
  std::optional<std::size_t> missing;
  int count = 0;
  for (std::size_t i = 0; i < patient.size(); ++i) {
    if (subject_of(patient.facts(i)) == subject) return i;
    if (!patient.judged(i).voter || patient.judged(i).state.responds()) continue;
    missing = i;
    ++count;
  }
  return subject.empty() && count == 1 ? missing : std::nullopt;
}

// A member that is merely slow still responds, and only the one with the load is overwhelmed by it.
bool suffices(const Diagnosis& of_requests, const Patient& patient, Topic topic,
              std::optional<std::size_t> member) {
  if (of_requests.blocks || (topic != Topic::kLostMember && topic != Topic::kCutOffMember &&
                             topic != Topic::kFewerMembers))
    return true;
  return member && patient.judged(*member).state.is_up() &&
         (!of_requests.members.empty() || of_requests.member == patient.name(*member));
}

Candidates candidates_for_rule(const Patient& patient, const Rule& rule, std::string_view subject) {
  using enum Topic;
  const auto topic = rule.topic;
  Candidates candidates;
  if (topic != kLostMember && topic != kFewerMembers) add_cut_links(patient, candidates);
  if (const auto member = member_of(patient, subject)) {
    if (topic == kLostMember || topic == kFewerMembers)
      add_lost_member(patient, *member, candidates);
    add_clients(patient, *member, rule.relations.cause.value_or(kNoCause), candidates);
  }
  if (topic == kFullDatabase || topic == kLittleSpace) add_database_content(patient, candidates);
  if (topic == kGrowth) {
    add_database_growth(patient, rule.name == kPrefixGrowth ? std::optional(subject) : std::nullopt,
                        candidates);
  }
  for (std::size_t i = 0; topic == kCertificate && i < patient.size(); ++i) {
    if (subject.starts_with(subject_of(patient.facts(i)) + ' '))
      add_expired_certificate(patient, i, candidates);
  }
  std::erase_if(candidates, [&](const Candidate& each) {
    return !sustains(each.cause.key(), rule.name, subject);
  });
  return candidates;
}

}  // namespace

Diagnosis choose(Candidates candidates) {
  std::ranges::stable_sort(candidates, std::greater(), &Candidate::points);
  if (candidates.empty() || candidates.front().points < kSign) return {};
  auto best = std::move(candidates.front());
  if (best.points < kLikely) best.cause.certainty = Certainty::kPossible;
  const auto rival = std::find_if(candidates.begin() + 1, candidates.end(), [&](const auto& other) {
    return other.cause.kind != best.cause.kind;
  });
  // Without enough evidence for the first, the second needs less.
  const int least = best.points < kLikely ? best.points - kClearLead : best.points - kClearLead + 1;
  if (rival == candidates.end() || rival->points < std::max(least, kSign))
    return as_only_cause(std::move(best));
  auto& cause = best.cause;
  cause.text = fmt::format("Either {}, or {}.{}{}", clause_of(cause), clause_of(rival->cause),
                           best.details, rival->details);
  cause.certainty = Certainty::kPossible;
  cause.alternative = rival->cause.kind;
  // Without "against", which would not say against which of the two.
  for (const auto& evidence : rival->cause.evidence) {
    if (std::ranges::count(cause.evidence, evidence) == 0) cause.evidence.push_back(evidence);
  }
  return std::move(cause);
}

Diagnosis diagnose_requests(const Symptoms& symptoms) {
  return choose(candidates_for_requests(Patient(symptoms)));
}

Diagnosis diagnose(const Symptoms& symptoms) {
  auto cause = diagnose_requests(symptoms);
  auto stated = stated_causes(symptoms);
  if (!cause.blocks && !stated.empty()) return std::move(stated.front());
  if (cause.is_known()) return cause;
  const Patient patient(symptoms);
  Candidates rest;
  add_slow_member(patient, rest);
  if (rest.empty()) add_lossy_monitor_link(patient, rest);
  return choose(std::move(rest));
}

Diagnosis cause_of_status(const model::ClusterView& view) {
  auto found = diagnose(symptoms_of(view));
  const auto& problem = view.next;
  const auto* const rule = problem ? find_rule(problem->rule) : nullptr;
  const bool is_growth = rule != nullptr && rule->topic == Topic::kGrowth;
  if (!is_growth && (!found.is_known() || is_observation(found))) return {};
  if (!problem || (problem->rule == rule_for_cause(found) && problem->subject == found.member))
    return found;
  return diagnose(symptoms_of(view), problem->rule, problem->subject);
}

Diagnosis diagnose(const Symptoms& symptoms, std::string_view rule, std::string_view subject) {
  return RuleDiagnoses(symptoms).of(rule, subject);
}

Diagnosis RuleDiagnoses::of(std::string_view rule, std::string_view subject) {
  const auto* const known = find_rule(rule);
  // Healthy clusters have alerts too, for example about their release. These must cost nothing.
  if (known == nullptr || !has_causes(rule)) return {};
  const Patient patient(symptoms_);
  const auto topic = known->topic;
  const auto member = member_of(patient, subject);
  const auto about = member && topic != Topic::kNoQuorum ? subject_of(patient.facts(*member))
                                                         : std::string(subject);
  const auto fits = [&](const Diagnosis& cause) { return sustains(cause.key(), rule, about); };
  if (!shared_) shared_ = Shared{diagnose_requests(symptoms_), stated_causes(symptoms_)};
  const auto& of_requests = shared_->of_requests;
  if (of_requests.blocks && fits(of_requests)) return of_requests;
  const auto stated = std::ranges::find_if(shared_->stated, fits);
  if (stated != shared_->stated.end()) return *stated;
  auto cause = choose(candidates_for_rule(patient, *known, subject));
  // What was measured about a member or a link says more than slowness does, except about slowness.
  if ((!cause.is_confident() || topic == Topic::kSymptom) && fits(of_requests) &&
      suffices(of_requests, patient, topic, member))
    cause = of_requests;
  if (topic != Topic::kNoQuorum && topic != Topic::kFewerMembers) return cause;
  return with_missing_members(patient, std::move(cause), topic == Topic::kNoQuorum);
}

Diagnosis stated_by(const model::Alert& alert) {
  // The details of these only say what was observed, which request failed, or what is proposed.
  using enum Topic;
  constexpr std::array kObserved{kLostMember, kCutOffMember, kNetwork,  kMonitorIsolated,
                                 kGrowth,     kSymptom,      kNoQuorum, kFullDatabase};
  const auto* const rule = find_rule(alert.rule);
  // Such an alert is the only record of what has happened, and of how much was lost.
  if (rule != nullptr && rule->counts_past && rule->topic == kOwn &&
      alert.state == model::AlertState::kFiring) {
    return {.kind = CauseKind::kAlert,
            .text = alert.summary + ' ' + alert.detail,
            .certainty = Certainty::kCertain};
  }
  const bool only_observes = rule != nullptr && (rule->measures() || rule->needs_answer ||
                                                 rule->relations.chain == Chain::kLeadership ||
                                                 std::ranges::count(kObserved, rule->topic) > 0);
  if (only_observes || alert.detail.empty()) return {};
  return {.kind = CauseKind::kAlert, .text = alert.detail, .certainty = Certainty::kCertain};
}

}  // namespace etcdmon::alert

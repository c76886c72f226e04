#include "alert/cause/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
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
  if (!candidates.empty() || (quorum.has_quorum == false && quorum.available < quorum.quorum_size))
    return candidates;
  add_slow_resources(patient, candidates);
  add_sources_of_work(patient, candidates);
  add_slow_network(patient, candidates);
  const auto has_sign = [&candidates] {
    return std::ranges::any_of(candidates, [](const auto& one) { return one.points >= kSign; });
  };
  if (has_sign()) return candidates;
  for (std::size_t i = 0; i < patient.size(); ++i) add_disk_pause(patient, i, candidates);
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

constexpr std::string_view kCertificateExpired = "CertificateExpired";

// The other rules of the topic are about compactions and free space.
bool is_about_writes(const Rule& rule) {
  return rule.name == kPrefixGrowth || rule.name == "etcdExcessiveDatabaseGrowth";
}

// Healthy clusters have alerts too, for example about their release. These must cost nothing.
bool can_be_diagnosed(const Rule& rule) {
  using enum Topic;
  const auto points_to = rule.relations.cause;
  switch (rule.topic) {
    case kGrowth:
      return is_about_writes(rule);
    case kCertificate:
      return rule.name == kCertificateExpired;
    case kOwn:
    case kCorruptAlarm:
    case kDifferentData:
    case kMonitorIsolated:
    case kMonitorSlow:
      return points_to == CauseKind::kWatcher || points_to == CauseKind::kLoad ||
             points_to == CauseKind::kErrors;
    default:
      return true;
  }
}

bool concerns_raft(Topic topic) {
  using enum Topic;
  return topic == kNoQuorum || topic == kNetwork || topic == kSideEffect ||
         topic == kCutOffMember || topic == kSymptom;
}

// Whether the reason for slow requests also explains the problem of this rule.
bool explains_rule(const Diagnosis& of_requests, const Patient& patient, const Rule& rule,
                   std::optional<std::size_t> member) {
  using enum Topic;
  const auto topic = rule.topic;
  const auto kind = of_requests.kind;
  // A starved leader keeps its role, but commits nothing.
  if ((concerns_raft(topic) && of_requests.blocks) ||
      (topic == kNoQuorum && kind == CauseKind::kCpu))
    return true;
  const bool is_of_member = member && of_requests.member == patient.name(*member);
  if (!of_requests.is_known() || (topic != kDisk && topic != kSymptom && !is_of_member))
    return false;
  const auto points_to = rule.relations.cause;
  const bool is_starved = kind == CauseKind::kCpu || kind == CauseKind::kLoad ||
                          kind == CauseKind::kLargeReads || kind == CauseKind::kBenchmark ||
                          kind == CauseKind::kBackup;
  const bool is_effect = topic == kDisk || topic == kSymptom || topic == kLostMember ||
                         topic == kCutOffMember || points_to == CauseKind::kWatcher;
  // A slow member still answers.
  const bool suffices = of_requests.blocks || topic != kLostMember ||
                        (is_starved && member && patient.judged(*member).state.is_up()) ||
                        points_to == CauseKind::kDisk;
  const bool is_unrelated = topic == kDisk && (kind == CauseKind::kNetwork || is_symptom(kind));
  return is_effect && suffices && !is_unrelated;
}

Candidates candidates_for_rule(const Patient& patient, const Rule& rule, std::string_view subject) {
  using enum Topic;
  const auto topic = rule.topic;
  Candidates candidates;
  if (concerns_raft(topic)) add_cut_links(patient, candidates);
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
  if (cause.blocks || stated.empty()) return cause;
  return std::move(stated.front());
}

Diagnosis diagnose(const Symptoms& symptoms, std::string_view rule, std::string_view subject) {
  return RuleDiagnoses(symptoms).of(rule, subject);
}

Diagnosis RuleDiagnoses::of(std::string_view rule, std::string_view subject) {
  const auto* const known = find_rule(rule);
  if (known == nullptr || !can_be_diagnosed(*known)) return {};
  const Patient patient(symptoms_);
  const auto topic = known->topic;
  const auto member = member_of(patient, subject);
  if (!shared_) shared_ = Shared{diagnose_requests(symptoms_), stated_causes(symptoms_)};
  const auto& of_requests = shared_->of_requests;
  for (const auto& stated : shared_->stated) {
    if (!of_requests.blocks && explains_topic(stated, topic, member ? patient.name(*member) : ""))
      return stated;
  }
  auto cause = explains_rule(of_requests, patient, *known, member)
                   ? of_requests
                   : choose(candidates_for_rule(patient, *known, subject));
  if (cause.blocks || (topic != Topic::kNoQuorum && topic != Topic::kFewerMembers)) return cause;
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
  const bool is_observation = rule != nullptr && (rule->measures() || rule->needs_answer ||
                                                  rule->relations.chain == Chain::kLeadership ||
                                                  std::ranges::count(kObserved, rule->topic) > 0);
  if (is_observation || alert.detail.empty()) return {};
  return {.kind = CauseKind::kAlert, .text = alert.detail, .certainty = Certainty::kCertain};
}

}  // namespace etcdmon::alert

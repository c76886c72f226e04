#include "alert/cause/diagnosis.hpp"

#include <algorithm>
#include <cctype>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/candidates.hpp"
#include "alert/rule.hpp"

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
  return std::move(candidate.cause);
}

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
  cause.text = fmt::format("Either {}, or {}.", clause_of(cause), clause_of(rival->cause));
  cause.certainty = Certainty::kPossible;
  cause.alternative = rival->cause.kind;
  // Without "against", which would not say against which of the two.
  for (const auto& evidence : rival->cause.evidence) {
    if (std::ranges::count(cause.evidence, evidence) == 0) cause.evidence.push_back(evidence);
  }
  return std::move(cause);
}

Candidates candidates_for_requests(const Patient& patient) {
  Candidates candidates;
  add_stalled_disks(patient, candidates);
  // Without a majority, nothing is slow: it stands still.
  const auto& quorum = patient.assessment().quorum;
  if (!candidates.empty() || (quorum.has_quorum == false && quorum.available < quorum.quorum_size))
    return candidates;
  add_slow_resources(patient, candidates);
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

}  // namespace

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
  using enum Topic;
  const auto* const known = find_rule(rule);
  if (known == nullptr) return {};
  const Patient patient(symptoms);
  const auto topic = known->topic;
  const auto points_to = known->relations.cause.value_or(CauseKind::kUnknown);
  const auto member = member_of(patient, subject);
  auto of_requests = diagnose_requests(symptoms);
  for (auto& stated : stated_causes(symptoms)) {
    if (!of_requests.blocks && explains_topic(stated, topic, member ? patient.name(*member) : ""))
      return std::move(stated);
  }
  const bool is_starved = of_requests.kind == CauseKind::kCpu ||
                          of_requests.kind == CauseKind::kLoad ||
                          of_requests.kind == CauseKind::kLargeReads;
  const bool is_of_member = member && of_requests.member == patient.name(*member);
  if (topic == kDisk || topic == kSymptom || is_of_member) {
    const bool is_effect = topic == kDisk || topic == kSymptom || topic == kLostMember ||
                           topic == kCutOffMember || points_to == CauseKind::kWatcher;
    // A slow member still answers.
    const bool suffices = of_requests.blocks || topic != kLostMember ||
                          (is_starved && member && patient.judged(*member).state.is_up()) ||
                          points_to == CauseKind::kDisk;
    const bool is_unrelated =
        topic == kDisk && (of_requests.kind == CauseKind::kNetwork || is_symptom(of_requests.kind));
    if (is_effect && suffices && !is_unrelated && of_requests.is_known()) return of_requests;
  }
  const bool concerns_raft = topic == kNoQuorum || topic == kNetwork || topic == kSideEffect ||
                             topic == kCutOffMember || topic == kSymptom;
  if (concerns_raft && of_requests.blocks) return of_requests;
  // A starved leader keeps its role, but commits nothing.
  if (topic == kNoQuorum && of_requests.kind == CauseKind::kCpu) return of_requests;

  Candidates candidates;
  if (concerns_raft) add_cut_links(patient, candidates);
  if (member && (topic == kLostMember || topic == kFewerMembers))
    add_lost_member(patient, *member, candidates);
  if (member) add_clients(patient, *member, points_to, candidates);
  if (topic == kFullDatabase || topic == kLittleSpace) add_database_content(patient, candidates);
  auto cause = choose(std::move(candidates));
  if (!cause.is_known() && topic != kOwn && topic != kCertificate)
    cause.evidence = largest_changes(symptoms);
  return cause;
}

}  // namespace etcdmon::alert

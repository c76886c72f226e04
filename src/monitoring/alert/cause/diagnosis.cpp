#include "alert/cause/diagnosis.hpp"

#include <algorithm>
#include <utility>

#include "alert/cause/searches.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

namespace {

// The member of the subject; if that is the cluster, its only voter that does not work.
std::optional<std::size_t> member_of(const Measurements& cluster, std::string_view subject) {
  std::optional<std::size_t> missing;
  int count = 0;
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    if (subject_of(cluster.facts(i)) == subject) return i;
    if (!cluster.judged(i).voter || cluster.judged(i).state.responds()) continue;
    missing = i;
    ++count;
  }
  return subject.empty() && count == 1 ? missing : std::nullopt;
}

// A slow disk or process does not explain a member that is down.
bool suffices(const Diagnosis& of_requests, const Measurements& cluster, ProblemKind kind,
              std::optional<std::size_t> member) {
  if (of_requests.blocks ||
      !(kinds::kLostMember | kinds::kCutOffMember | kinds::kFewerMembers).has(kind))
    return true;
  return member && cluster.judged(*member).state.is_up() && !of_requests.members.empty();
}

// What was measured about the member, link or database that a rule reports.
Diagnosis find_cause_of_subject(const Measurements& cluster, const Rule& rule,
                                std::string_view subject) {
  using enum ProblemKind;
  const auto kind = rule.problem;
  const bool is_lost = (kinds::kLostMember | kFewerMembers).has(kind);
  std::vector<Diagnosis> found;
  if (!is_lost) found.push_back(find_cut_links(cluster));
  if (const auto member = member_of(cluster, subject)) {
    const auto points_to = rule.relations.cause;
    if (is_lost) found.push_back(find_why_member_is_lost(cluster, *member));
    if (points_to == CauseKind::kWatcher) found.push_back(find_slow_watchers(cluster, *member));
    if (points_to == CauseKind::kLoad || points_to == CauseKind::kErrors)
      found.push_back(find_excess_connections(cluster, *member));
  }
  if (kind == kFullDatabase || kind == kLittleSpace)
    found.push_back(find_database_content(cluster));
  // A rule that measures the size has no prefix as its subject.
  if (kind == kGrowth)
    found.push_back(
        find_database_growth(cluster, rule.measures() ? std::nullopt : std::optional(subject)));
  for (std::size_t i = 0; kind == kExpiredCertificate && i < cluster.size(); ++i) {
    if (subject.starts_with(subject_of(cluster.facts(i)) + ' '))
      found.push_back(find_expired_certificate(cluster, i));
  }
  std::erase_if(found,
                [&](const Diagnosis& each) { return !sustains(each.key(), rule.name, subject); });
  return most_certain(std::move(found));
}

}  // namespace

Diagnosis make_cause(model::CauseKey key, std::string text, std::vector<std::string> evidence,
                     model::Certainty certainty) {
  std::ranges::sort(key.members);
  Diagnosis cause{.kind = key.kind,
                  .text = std::move(text),
                  .certainty = certainty,
                  .member = key.members.size() == 1 ? key.members.front() : std::string(),
                  .members = std::move(key.members),
                  .culprit = std::move(key.culprit)};
  for (auto& each : evidence) cause.evidence.push_back({.text = std::move(each)});
  return cause;
}

Diagnosis most_certain(std::vector<Diagnosis> causes) {
  const auto best = std::ranges::max_element(
      causes, {}, [](const Diagnosis& one) { return std::pair(one.is_known(), one.certainty); });
  return best == causes.end() ? Diagnosis() : std::move(*best);
}

Diagnosis diagnose_requests(const Symptoms& symptoms) {
  const Measurements cluster(symptoms);
  if (auto stalled = find_stalled_disks(cluster); stalled.is_known()) return stalled;
  // Without a majority, nothing is slow: it stands still.
  const auto& quorum = cluster.assessment().quorum;
  if (quorum.has_quorum == false && quorum.available < quorum.quorum_size) {
    const auto is_up = [](const auto& member) { return member.state.is_up(); };
    return std::ranges::all_of(cluster.assessment().members, is_up) ? find_disk_pauses(cluster)
                                                                    : Diagnosis();
  }
  for (const auto find : {&find_slow_resource, &find_disk_pauses, &find_elections}) {
    if (auto cause = find(cluster); cause.is_known()) return cause;
  }
  return {};
}

Diagnosis diagnose(const Symptoms& symptoms) {
  auto cause = diagnose_requests(symptoms);
  auto stated = stated_causes(symptoms);
  if (!cause.blocks && !stated.empty()) return std::move(stated.front());
  if (cause.is_known()) return cause;
  const Measurements cluster(symptoms);
  auto slow = find_slow_member(cluster);
  return slow.is_known() ? slow : find_lossy_monitor_link(cluster);
}

Diagnosis diagnose(const Symptoms& symptoms, std::string_view rule, std::string_view subject) {
  return RuleDiagnoses(symptoms).of(rule, subject);
}

Diagnosis RuleDiagnoses::of(std::string_view rule, std::string_view subject) {
  const auto* const known = find_rule(rule);
  // Healthy clusters have alerts too, for example about their release. These must cost nothing.
  if (known == nullptr || !has_causes(rule)) return {};
  const Measurements cluster(symptoms_);
  const auto kind = known->problem;
  const auto member = member_of(cluster, subject);
  const auto about = member && kind != ProblemKind::kNoQuorum ? subject_of(cluster.facts(*member))
                                                              : std::string(subject);
  auto cause = find_cause_of_subject(cluster, *known, subject);
  // A fault of the member itself explains its problem better than that of another member.
  const auto is_own = [&about](const Diagnosis& found) {
    return found.is_confident() && std::ranges::count(found.members, about) > 0;
  };
  const auto fits = [&](const Diagnosis& other) {
    return sustains(other.key(), rule, about) && (is_own(other) || !is_own(cause));
  };
  if (!shared_) shared_ = Shared{diagnose_requests(symptoms_), stated_causes(symptoms_)};
  const auto& of_requests = shared_->of_requests;
  if (of_requests.blocks && fits(of_requests)) return of_requests;
  const auto stated = std::ranges::find_if(shared_->stated, fits);
  if (stated != shared_->stated.end()) return *stated;
  // What was measured about a member or a link says more than slowness does, except about slowness.
  if ((!cause.is_confident() || kinds::kSymptoms.has(kind)) && fits(of_requests) &&
      suffices(of_requests, cluster, kind, member))
    cause = of_requests;
  if (kind != ProblemKind::kNoQuorum && kind != ProblemKind::kFewerMembers) return cause;
  return with_missing_members(cluster, std::move(cause), kind == ProblemKind::kNoQuorum);
}

}  // namespace etcdmon::alert

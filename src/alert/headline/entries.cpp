#include "alert/headline/entries.hpp"

#include <algorithm>

#include "alert/cause/diagnosis.hpp"
#include "alert/headline/headline.hpp"
#include "alert/headline/present_problems.hpp"
#include "alert/maintenance/expected_alerts.hpp"

namespace etcdmon::alert {

namespace {

const model::Verdict* verdict_about(const Problem& problem, const model::ClusterView& cluster) {
  for (const auto& verdict : cluster.assessment.verdicts) {
    if (name_of(verdict.check) == problem.rule && verdict.subject == problem.subject)
      return &verdict;
  }
  return nullptr;
}

// Whether the summary of its verdict says the same as its headline.
bool is_told_by_headline(const Problem& problem) {
  using enum HeadlineKind;
  const bool is_down = problem.kind == kMemberDown || problem.kind == kOneMoreFailure;
  return problem.kind == kDatabaseFull || (is_down && problem.start == StartProgress::kNone);
}

// Verdicts that are no problem: notices, and those whose alerts are pending while all is healthy.
void add_other_verdicts(const model::ClusterView& cluster, const Problems& problems,
                        std::vector<Problem>& listed) {
  const auto now = cluster.assessment.at.wall;
  for (const auto& verdict : cluster.assessment.verdicts) {
    auto other = problem_of(name_of(verdict.check), verdict.subject, verdict.severity, now);
    const auto is_same = [&other](const Problem& known) {
      return known.rule == other.rule && known.subject == other.subject;
    };
    const bool is_minor =
        verdict.check == model::Check::kMemberRestarted ||
        (verdict.severity == model::Severity::kInfo && !problems.present.empty() &&
         cluster.assessment.healthy) ||
        (cluster.maintenance && is_expected(*cluster.maintenance, other.rule, other.subject, now));
    if (is_minor || std::ranges::any_of(problems.present, is_same) ||
        std::ranges::any_of(problems.aftermaths, is_same))
      continue;
    other.summary = verdict.summary;
    listed.push_back(std::move(other));
  }
}

bool are_related(const Problem& one, const Problem& other) {
  if (one.cause && other.cause && one.cause->key().agrees_with(other.cause->key())) return true;
  const auto a = ref_of(one);
  const auto b = ref_of(other);
  // Each lost member has a line, unless the line of a lost quorum names it.
  if (kinds::kLostMember.has(b.kind) && a.kind == kinds::kNoQuorum) return true;
  const bool are_alike =
      kinds::kLostMember.has(b.kind) ? is_same_problem(a, b) : is_same_kind(a, b);
  return b.kind != kinds::kOther && (are_alike || explains(a, b));
}

}  // namespace

std::vector<std::size_t> leaders_of(std::span<const Problem> ranked) {
  std::vector<std::size_t> leaders;
  for (std::size_t i = 0; i < ranked.size(); ++i) {
    std::size_t first = 0;
    while (first < i && !are_related(ranked[first], ranked[i])) ++first;
    leaders.push_back(first == i ? i : leaders[first]);
  }
  return leaders;
}

std::vector<StatusEntry> status_entries(const model::ClusterView& cluster) {
  const auto cause = diagnose(symptoms_of(cluster));
  const auto problems = problems_of(cluster, cause);
  const auto named = headline_problem(cluster, cause);
  auto listed = problems.present;
  add_other_verdicts(cluster, problems, listed);
  const auto leaders = leaders_of(listed);
  std::vector<StatusEntry> entries;
  for (std::size_t i = 0; i < listed.size(); ++i) {
    const auto& problem = listed[i];
    const auto* const verdict = verdict_about(problem, cluster);
    const auto detail = verdict == nullptr ? std::string() : verdict->detail;
    auto text = leaders[i] == i && !problem.cause ? problem.summary : std::string();
    if (named && have_same_text(problem, *named) && is_told_by_headline(problem))
      text = i == 0 || problem.kind != HeadlineKind::kDatabaseFull ? detail : std::string();
    else if (!text.empty() && !detail.empty() && problem.kind != HeadlineKind::kQuorumLost)
      text += " " + detail;
    const bool is_said = std::ranges::any_of(entries, [&](const StatusEntry& entry) {
      return entry.rule == problem.rule && entry.text.starts_with(problem.summary);
    });
    if (!text.empty() && !is_said)
      entries.push_back({problem.rule, problem.subject, problem.severity, std::move(text)});
  }
  return entries;
}

std::optional<EndedProblem> ended_problem(const model::ClusterView& cluster) {
  const auto [present, ended] = problems_of(cluster);
  // The headline names a loss, and a problem from which the cluster has not recovered.
  if (ended.empty() || cluster.assessment.healthy != true ||
      (present.empty() && is_loss(ended.front())) || !std::ranges::all_of(present, is_standing))
    return std::nullopt;
  return EndedProblem{ended.front().rule, describe_past(ended.front()), *ended.front().until};
}

std::map<std::string, AlertEntry> alert_entries(const model::ClusterView& cluster) {
  std::vector<Problem> all;
  for (const auto& alert : *cluster.alerts) {
    if (find_rule(alert->rule) == nullptr) continue;
    all.push_back(problem_of(*alert, &cluster));
    all.back().cause = alert->cause;
  }
  auto [ranked, ended] = rank_problems(std::move(all), cluster.assessment.at.wall);
  ranked.insert(ranked.end(), ended.begin(), ended.end());
  const auto leaders = leaders_of(ranked);
  std::map<std::string, AlertEntry> entries;
  for (std::size_t i = 0; i < ranked.size(); ++i) {
    auto& entry = entries[ranked[i].alert_id];
    if (!is_loss(ranked[i])) entry.problem_ended_at = ranked[i].until;
    if (leaders[i] == i) continue;
    entry.leader = ranked[leaders[i]].alert_id;
    ++entries[entry.leader].related;
  }
  return entries;
}

}  // namespace etcdmon::alert

#include "alert/words/conclusion/entries.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/occurrences.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/words/headline/headline.hpp"

namespace etcdmon::alert {

namespace {

using model::EndedProblem;
using model::StatusEntry;

const model::Verdict* verdict_about(const Problem& problem, const model::ClusterView& cluster) {
  for (const auto& verdict : cluster.assessment.verdicts) {
    if (rule_of(verdict) == problem.rule && verdict.subject == problem.subject) return &verdict;
  }
  return nullptr;
}

// Whether the summary of its verdict says the same as its headline.
bool is_told_by_headline(const Problem& problem) {
  using enum HeadlineKind;
  const bool is_down = problem.kind == kMemberDown || problem.kind == kOneMoreFailure;
  return problem.kind == kDatabaseFull || (is_down && problem.start == StartProgress::kNone);
}

// nullopt: enough members are up, so the summary of the verdict says what is wrong.
std::optional<std::string> evidence_of_lost_quorum(const model::Assessment& assessment) {
  const auto& quorum = assessment.quorum;
  if (quorum.available >= quorum.quorum_size) return std::nullopt;
  return fmt::format("{} of {} members {} up, and {} {} needed.{}", quorum.available, quorum.voters,
                     quorum.available == 1 ? "is" : "are", quorum.quorum_size,
                     quorum.quorum_size == 1 ? "is" : "are",
                     assessment.service.reads == false ? " Linearizable reads fail too." : "");
}

// Verdicts that are no problem: notices, and those whose alerts are pending while all is healthy.
void add_other_verdicts(const model::ClusterView& cluster, const Problems& problems,
                        std::vector<Problem>& listed) {
  const auto now = cluster.assessment.at.wall;
  for (const auto& verdict : cluster.assessment.verdicts) {
    auto other = problem_of(rule_of(verdict), verdict.subject, verdict.severity, now);
    const auto is_same = [&other](const Problem& known) {
      return known.rule == other.rule && known.subject == other.subject;
    };
    const bool is_minor =
        verdict.check == model::Check::kMemberRestarted ||
        (verdict.severity == model::Severity::kInfo && !problems.present.empty() &&
         cluster.assessment.healthy) ||
        (cluster.maintenance && is_expected(*cluster.maintenance, other.rule, other.subject, now));
    if (is_minor || std::ranges::any_of(problems.present, is_same) ||
        std::ranges::any_of(problems.ended, is_same))
      continue;
    other.summary = verdict.summary;
    listed.push_back(std::move(other));
  }
}

// Of the records, and of the alerts that have none. The record of a loss has no end to show.
std::vector<const Problem*> ended_problems_of(const model::ClusterView& cluster,
                                              const Problems& problems) {
  const auto records = cluster.problems ? std::span(*cluster.problems) : std::span<const Problem>();
  std::vector<const Problem*> ended;
  std::set<std::string_view> recorded;
  for (const auto& record : records) {
    if (!record.until || is_loss(record)) continue;
    recorded.insert(record.alert_id);
    if (!record.is_planned && is_worth_recording(record)) ended.push_back(&record);
  }
  for (const auto& problem : problems.ended) {
    // Without another problem, the headline names a loss.
    const bool is_headline = is_loss(problem) && problems.present.empty();
    if (!is_headline && !recorded.contains(problem.alert_id)) ended.push_back(&problem);
  }
  return ended;
}

bool belong_together(const Problem& one, const Problem& other) {
  if (!one.incident.empty() && !other.incident.empty()) return one.incident == other.incident;
  return one.since <= other.until && other.since <= one.until;
}

// The worst problem of the last disturbance. Symptoms outlast a failure, so they do not count as a
// later one. nullptr: nothing has ended since `from`.
const Problem* last_ended(std::span<const Problem* const> ended, WallTime from) {
  const auto recency = [](const Problem* one) {
    return std::pair(kinds::kFailures.has(ref_of(*one).kind), one->until);
  };
  const Problem* last = nullptr;
  for (const auto* const problem : ended) {
    if (problem->until >= from && (last == nullptr || recency(problem) > recency(last)))
      last = problem;
  }
  if (last == nullptr) return nullptr;
  const auto order = [](const Problem* one) {
    return std::pair(rank_of(*one), -one->until->time_since_epoch());
  };
  const auto* worst = last;
  for (const auto* const problem : ended) {
    if (belong_together(*problem, *last) && order(problem) < order(worst)) worst = problem;
  }
  return worst;
}

std::optional<WallTime> end_in_list(const Problem& problem) {
  return is_loss(problem) ? std::nullopt : problem.until;
}

bool are_entries_of(const model::AlertEntries& entries, std::span<const Problem> ranked,
                    std::span<const std::size_t> leaders) {
  return entries.size() == ranked.size() && std::ranges::all_of(entries, [&](const auto& item) {
           const auto& [id, entry] = item;
           const auto& problem = ranked[entry.place];
           const auto leader = leaders[entry.place];
           return problem.alert_id == id && entry.problem_ended_at == end_in_list(problem) &&
                  (leader == entry.place ? entry.leader.empty()
                                         : entry.leader == ranked[leader].alert_id);
         });
}

}  // namespace

std::vector<StatusEntry> status_entries(const model::ClusterView& cluster,
                                        const RankedView& ranked) {
  const auto& problems = ranked.problems;
  const auto& named = ranked.named;
  auto listed = problems.present;
  add_other_verdicts(cluster, problems, listed);
  const auto leaders = leaders_of(listed);
  std::vector<StatusEntry> entries;
  for (std::size_t i = 0; i < listed.size(); ++i) {
    const auto& problem = listed[i];
    const auto* const verdict = verdict_about(problem, cluster);
    const auto detail = verdict == nullptr ? std::string() : verdict->detail;
    auto text = leaders[i] == i && !problem.cause ? problem.summary : std::string();
    if (named && share_headline(problem, *named) && is_told_by_headline(problem))
      text = i == 0 || problem.kind != HeadlineKind::kDatabaseFull ? detail : std::string();
    else if (!text.empty() && problem.kind == HeadlineKind::kQuorumLost)
      text = evidence_of_lost_quorum(cluster.assessment).value_or(text);
    else if (!text.empty() && !detail.empty())
      text += " " + detail;
    const bool is_said = std::ranges::any_of(entries, [&](const StatusEntry& entry) {
      return entry.rule == problem.rule && entry.text.starts_with(problem.summary);
    });
    if (!text.empty() && !is_said)
      entries.push_back({problem.rule, problem.subject, problem.severity, std::move(text)});
  }
  return entries;
}

std::optional<EndedProblem> ended_problem(const model::ClusterView& cluster,
                                          const Problems& problems) {
  const auto& [present, ended] = problems;
  // The headline names a loss, and a problem from which the cluster has not recovered.
  if (cluster.assessment.healthy != true || !std::ranges::all_of(present, is_standing) ||
      (present.empty() && !ended.empty() && is_loss(ended.front())))
    return std::nullopt;
  const auto* const last =
      last_ended(ended_problems_of(cluster, problems), cluster.assessment.at.wall - kEndedIsShown);
  if (last == nullptr) return std::nullopt;
  return EndedProblem{last->rule, describe_past(*last), *last->until, last->is_end_unobserved};
}

std::vector<Problem> problems_of_alerts(const model::ClusterView& cluster) {
  std::vector<Problem> all;
  all.reserve(std::min(cluster.alerts->size(), catalogue().size()));
  for (const auto& alert : *cluster.alerts) {
    if (find_rule(alert->rule) != nullptr) all.push_back(problem_of(*alert, &cluster));
  }
  auto [ranked, ended] = rank_problems(std::move(all), cluster.assessment.at.wall);
  std::ranges::move(ended, std::back_inserter(ranked));
  return std::move(ranked);
}

SharedValue<model::AlertEntries> alert_entries(std::span<const Problem> ranked,
                                               const model::ClusterView* previous) {
  const auto leaders = leaders_of(ranked);
  if (previous != nullptr && are_entries_of(*previous->conclusion.alerts, ranked, leaders))
    return previous->conclusion.alerts;
  model::AlertEntries entries;
  for (std::size_t i = 0; i < ranked.size(); ++i) {
    auto& entry = entries[ranked[i].alert_id];
    entry.place = i;
    entry.problem_ended_at = end_in_list(ranked[i]);
    if (leaders[i] == i) continue;
    entry.leader = ranked[leaders[i]].alert_id;
    ++entries[entry.leader].related;
  }
  return entries;
}

}  // namespace etcdmon::alert

#include "etcdlog/causes.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <map>
#include <numeric>
#include <span>
#include <tuple>
#include <utility>

namespace etcdmon::etcdlog {

namespace {

using model::CauseKind;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr std::uint64_t set_of(std::initializer_list<CauseKind> kinds) {
  std::uint64_t set = 0;
  for (const auto kind : kinds) set |= std::uint64_t{1} << static_cast<unsigned>(kind);
  return set;
}

struct Consequences {
  std::uint64_t causes;  ///< a set_of()
  std::uint64_t effects;
};

// A log has no values to weigh, so only these pairs are linked. If several problems can explain
// another one, the earlier row wins.
std::span<const Consequences> consequences() {
  using enum CauseKind;
  constexpr auto kDisks = set_of({kDisk, kDiskFull});
  constexpr auto kSize = set_of({kDatabase, kCompaction, kDefragmentation});
  constexpr auto kSymptoms = set_of({kLatency, kLeader, kErrors});
  static constexpr auto kTable = std::to_array<Consequences>({
      {set_of({kChange}), set_of({kNetwork, kMember, kLeader, kErrors})},
      {set_of({kCertificate}), set_of({kCertificate, kNetwork, kMember, kLeader, kErrors})},
      {set_of({kClock}), set_of({kCertificate})},
      {kDisks, kDisks | set_of({kMember, kData, kNetwork}) | kSymptoms},
      {set_of({kCpu, kMemory, kLoad}), set_of({kMember, kNetwork}) | kSymptoms},
      {set_of({kNetwork}), set_of({kNetwork}) | kSymptoms},
      {set_of({kMember}), set_of({kMember, kNetwork}) | kSymptoms},
      {set_of({kData}), set_of({kData, kMember, kErrors})},
      {kSize, kSize | set_of({kLatency, kErrors})},
      {set_of({kLatency}), kSymptoms},
      {set_of({kLeader}), kSymptoms},
      {set_of({kOther}), set_of({kOther, kErrors})},
      {set_of({kErrors}), set_of({kErrors})},
  });
  return kTable;
}

// The number of rows, if it leads to nothing.
std::size_t row_of(CauseKind cause) {
  const auto rows = consequences();
  const auto row = std::ranges::find_if(
      rows, [cause](const Consequences& each) { return (each.causes & set_of({cause})) != 0; });
  return static_cast<std::size_t>(row - rows.begin());
}

bool leads_to(CauseKind cause, CauseKind effect) {
  const auto row = row_of(cause);
  return row < consequences().size() && (consequences()[row].effects & set_of({effect})) != 0;
}

bool share_member(const LoggedProblem& a, const LoggedProblem& b) {
  return a.members.empty() || b.members.empty() ||
         std::ranges::any_of(a.members, [&](const auto& member) {
           return std::ranges::binary_search(b.members, member);
         });
}

// What one member does to the others, beyond itself.
bool reaches_others(CauseKind effect) {
  return effect == CauseKind::kNetwork || effect == CauseKind::kLeader ||
         effect == CauseKind::kErrors || effect == CauseKind::kLatency;
}

// Normal operation: it matters only as an effect, such as an election after a crash.
bool is_ordinary(const LoggedProblem& problem) {
  const auto& message = *problem.message;
  return message.severity == model::Severity::kInfo ||
         (problem.first && problem.last && *problem.last - *problem.first < message.normal_for);
}

bool follows_in_time(const LoggedProblem& cause, const LoggedProblem& effect) {
  if (!cause.first || !cause.last || !effect.first) return true;
  // Clocks differ a little, and some warnings are written only when a slow step has ended.
  const seconds slack(is_ordinary(effect) ? 0 : 5);
  constexpr minutes kAftermath{2};
  return *cause.first <= *effect.first + slack && *cause.last + kAftermath >= *effect.first;
}

bool explains(const LoggedProblem& cause, const LoggedProblem& effect) {
  if (cause.message == effect.message || !follows_in_time(cause, effect) || is_ordinary(cause))
    return false;
  // A rejected visitor does not affect the members, and a harmless one would have come anyway.
  if (cause.is_of_visitor || (effect.is_of_visitor && is_ordinary(effect))) return false;
  if (!leads_to(cause.message->kind, effect.message->kind)) return false;
  if (reaches_others(effect.message->kind)) return true;
  // A slow disk can cost the leader, but it does not explain a damaged file or a crash.
  return cause.message->severity >= effect.message->severity && share_member(cause, effect);
}

auto time_order(const LoggedProblem& problem) {
  return problem.first.value_or(WallTime::min());
}

// Kinds can lead to each other, so a chain could be a circle. It is cut where it closes.
void link_to_roots(std::vector<LoggedProblem>& problems) {
  std::vector<std::size_t> visited_from(problems.size(), problems.size());
  for (std::size_t i = 0; i < problems.size(); ++i) {
    auto root = i;
    while (const auto cause = problems[root].cause) {
      visited_from[root] = i;
      if (visited_from[*cause] == i)
        problems[root].cause.reset();
      else
        root = *cause;
    }
    if (root != i) problems[i].cause = root;
  }
}

void add_episode(LoggedProblem& finding, const LoggedProblem& episode) {
  if (time_order(episode) < time_order(finding)) {
    finding.first = episode.first;
    finding.line = episode.line;
  }
  finding.last = std::max(finding.last, episode.last);
  finding.count += episode.count;
  finding.episodes += episode.episodes;
  std::vector<std::string> members;
  std::ranges::set_union(finding.members, episode.members, std::back_inserter(members));
  finding.members = std::move(members);
}

}  // namespace

void link_causes(std::vector<LoggedProblem>& problems) {
  for (auto& effect : problems) {
    effect.cause.reset();
    for (std::size_t i = 0; i < problems.size(); ++i) {
      const auto& cause = problems[i];
      if (!explains(cause, effect)) continue;
      const auto rank = [](const LoggedProblem& problem) {
        return std::tuple(row_of(problem.message->kind), time_order(problem));
      };
      // Of two that lead to each other, the earlier one is the cause.
      const bool mutual = explains(effect, cause);
      if (mutual && std::tuple(time_order(effect), effect.message) <
                        std::tuple(time_order(cause), cause.message))
        continue;
      if (!effect.cause || rank(cause) < rank(problems[*effect.cause])) effect.cause = i;
    }
  }
  link_to_roots(problems);
}

void merge_episodes(std::vector<LoggedProblem>& problems) {
  const bool has_problem = !std::ranges::all_of(problems, is_ordinary);
  std::vector<LoggedProblem> findings;
  std::map<std::tuple<const KnownMessage*, std::size_t, std::optional<std::size_t>>, std::size_t>
      places;
  const auto add = [&](const LoggedProblem& episode, std::optional<std::size_t> cause) {
    const auto [place, is_new] =
        places.try_emplace({episode.message, episode.variant, cause}, findings.size());
    if (is_new)
      findings.emplace_back(episode).cause = cause;
    else
      add_episode(findings[place->second], episode);
  };
  for (const auto& episode : problems) {
    // Without a problem, a log is explained by its events. A single line is always explained.
    const bool matters =
        has_problem ? !is_ordinary(episode) : episode.message->severity == model::Severity::kInfo;
    if (!episode.cause && (matters || problems.size() == 1)) add(episode, std::nullopt);
  }
  for (const auto& episode : problems) {
    if (!episode.cause) continue;
    const auto& root = problems[*episode.cause];
    add(episode, places.at({root.message, root.variant, std::nullopt}));
  }
  problems = std::move(findings);
}

std::vector<LoggedProblem> keep_important(std::vector<LoggedProblem>& problems, std::size_t limit) {
  const auto count = problems.size();
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, std::greater{}, [&](std::size_t i) {
    return std::tuple(problems[i].message->severity, !problems[i].cause, problems[i].count);
  });
  std::vector<LoggedProblem> others;
  std::vector<bool> kept(count, true);
  for (; order.size() > limit; order.pop_back()) {
    kept[order.back()] = false;
    others.push_back(problems[order.back()]);
  }

  std::vector<model::Severity> highest(count, model::Severity::kInfo);
  for (const auto i : order) {
    auto& cause = problems[i].cause;
    if (cause && !kept[*cause]) cause.reset();
    auto& severity = highest[cause.value_or(i)];
    severity = std::max(severity, problems[i].message->severity);
  }
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    const auto root = problems[i].cause.value_or(i);
    return std::tuple(-static_cast<int>(highest[root]), time_order(problems[root]), root, root != i,
                      time_order(problems[i]));
  });
  std::vector<LoggedProblem> important;
  std::vector<std::size_t> places(count);
  for (const auto i : order) {
    places[i] = important.size();
    auto& cause = important.emplace_back(std::move(problems[i])).cause;
    if (cause) cause = places[*cause];
  }
  problems = std::move(important);
  return others;
}

}  // namespace etcdmon::etcdlog

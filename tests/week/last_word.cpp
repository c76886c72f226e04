#include "week/last_word.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "week/problems.hpp"
#include "week/simulation.hpp"

namespace etcdmon::week {

namespace {

using model::Impact;

// The simulation observes a cluster that has not changed for half a minute only this often.
constexpr auto kObservedWithin = 10s;
constexpr auto kGroupInterval = 30s;
// This problem counts past events, which applications notice only for some time.
constexpr std::string_view kRepeatedElections = "the leader changes again and again";
constexpr auto kElectionDisturbs = 1min;

Impact impact_at(Level level) {
  return level == Level::kWritesFail ? Impact::kWritesFail
         : level == Level::kSomeFail ? Impact::kSomeFail
         : level == Level::kSlow     ? Impact::kSlow
                                     : Impact::kNone;
}

// What the channel says about the cluster, from each time on.
std::map<WallTime, Impact> words_of(const Simulation& week, const std::string& channel,
                                    const std::string& cluster) {
  std::map<WallTime, Impact> words{{WallTime::min(), Impact::kNone}};
  std::map<std::string, Impact> pages;
  for (const auto* const message : week.inbox().notifications(channel)) {
    if (message->alerts.front().cluster != cluster) continue;
    auto& said = words[message->created_at] = message->impact;
    if (channel != "pagerduty") continue;
    std::map<std::string, Impact> shown;
    for (const auto& alert : message->alerts) {
      const auto& key = model::page_key(alert);
      if (alert.resolved && !alert.fires_elsewhere) pages.erase(key);
      // A slow disk has no impact of its own, but means slow requests.
      if (!alert.resolved)
        shown[key] = std::max(shown[key], std::min(std::max(alert.impact, Impact::kSlow), said));
    }
    for (const auto& [key, impact] : shown) pages[key] = impact;
    for (const auto& [key, impact] : pages) said = std::max(said, impact);
  }
  return words;
}

bool holds_in(const Problem& problem, const ClusterState& state, const std::string& member) {
  const auto* const own = state.find(member);
  return problem.of_member ? own != nullptr && problem.holds(state, own)
                           : problem.holds(state, nullptr);
}

// When the next message was due, and had not been sent; nullopt: never.
std::optional<WallTime> first_overdue(const Problem& problem, const std::string& member,
                                      const std::vector<Truth::Moment>& history,
                                      const std::map<WallTime, Impact>& words, const auto& is_muted,
                                      WallTime end) {
  const auto impact = impact_at(problem.level);
  const auto wait =
      problem.sent_after + kObservedWithin + (impact == Impact::kSlow ? kGroupInterval : 0s);
  auto since = history.front().since;
  WallTime elected_at{};
  for (std::size_t i = 0; i < history.size(); ++i) {
    const auto until = i + 1 < history.size() ? history[i + 1].since : end;
    if (!holds_in(problem, history[i].state, member)) since = until;
    if (i > 0 && history[i].state.elections > history[i - 1].state.elections)
      elected_at = history[i].since;
    for (auto at = std::max(since, history[i].since); at < until; at += 1s) {
      if (problem.name == kRepeatedElections && at - elected_at > kElectionDisturbs) since = at;
      if (std::prev(words.upper_bound(at))->second >= impact || is_muted(at)) since = at;
      if (at - since > wait) return at;
    }
  }
  return std::nullopt;
}

}  // namespace

std::vector<Mistake> untrue_last_words(const Simulation& week, const std::string& channel) {
  std::vector<Mistake> mistakes;
  for (const auto& cluster : week.truth().clusters()) {
    const auto& history = week.truth().history(cluster);
    const auto words = words_of(week, channel, cluster);
    const auto is_muted = [&](WallTime at) { return week.check().is_muted(channel, cluster, at); };
    std::set<std::string> members;
    for (const auto& moment : history) {
      for (const auto& member : moment.state.members) members.insert(member.name);
    }
    for (const auto& problem : all_problems()) {
      if (problem.level < Level::kSlow || problem.sent_after > 1h) continue;
      for (const auto& member : problem.of_member ? members : std::set<std::string>{""}) {
        const auto due = first_overdue(problem, member, history, words, is_muted, week.now());
        if (!due) continue;
        const auto kind = fmt::format("the last word is untrue: {}", problem.name);
        mistakes.push_back({kind, fmt::format("{} {}: {} {} {}", to_rfc3339(*due), channel, kind,
                                              cluster, member)});
      }
    }
  }
  return mistakes;
}

}  // namespace etcdmon::week

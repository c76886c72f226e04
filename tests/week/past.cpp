#include "week/past.hpp"

#include <algorithm>
#include <ranges>

namespace etcdmon::week {

bool Past::held(WallTime from, WallTime until, const Predicate& condition) const {
  for (const auto& moment : std::views::reverse(history)) {
    if (moment.since <= until && condition(moment.state)) return true;
    if (moment.since <= from) return false;
  }
  return false;
}

std::vector<Episode> Past::episodes(const Predicate& condition, Duration pause) const {
  std::vector<Episode> found;
  for (std::size_t i = 0; i < history.size() && history[i].since <= now; ++i) {
    if (!condition(history[i].state)) continue;
    const auto end = i + 1 < history.size() ? std::min(now, history[i + 1].since) : now;
    if (!found.empty() && history[i].since - found.back().end <= pause)
      found.back().end = end;
    else
      found.push_back({history[i].since, end});
  }
  return found;
}

double Past::mean(WallTime until, Duration window,
                  const std::function<double(const ClusterState&)>& value) const {
  const auto from = std::max<WallTime>(until - window, history.front().since);
  if (from >= until) return 0;
  double sum = 0;
  auto end = until;
  for (const auto& moment : std::views::reverse(history)) {
    if (moment.since >= end) continue;
    const auto begin = std::max(moment.since, from);
    sum += value(moment.state) * std::chrono::duration<double>(end - begin).count();
    end = begin;
  }
  return sum / std::chrono::duration<double>(until - from).count();
}

}  // namespace etcdmon::week

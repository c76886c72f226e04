// alert/routing/difference.hpp: how the problems of a group differ from what one channel has been
// told. Pure.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "alert/routing/news.hpp"

namespace etcdmon::alert {

struct BadNews {
  Item item;
  News news = News::kNew;
};

/// A message has either bad or good news, and the bad news comes first: one that begins with
/// "Resolved" has no new problem.
struct Differences {
  std::vector<BadNews> worse;
  std::vector<Item> ended;         ///< its end is news; empty while there is bad news
  std::vector<Item> acknowledged;  ///< since the last message
  /// Have begun or ended without being news. Only channels that take updates show that.
  std::vector<Item> updated;
  std::vector<Item> listed;  ///< what a message shows as firing, including `worse`
  /// The threads of `ended`, each with whether the message closes it: nothing of it is listed.
  std::map<std::string_view, bool> ended_threads;
  bool got_worse = false;  ///< `worse` concerns a thread that the channel knows
  bool is_urgent = false;  ///< it does not wait for `group_interval`
  /// Until then, a message would be premature good news: an outage that keeps returning has a
  /// pause.
  WallTime held_until{};

  bool has_news() const { return !worse.empty() || !ended.empty() || !acknowledged.empty(); }
};

/// What a channel opens and closes as a whole: an incident, or the alert of a group that has one.
inline std::string_view thread_of(const std::string& incident, const Group& group) {
  return group.only_alert.empty() ? incident : group.only_alert;
}

/// Whether the reader is to take the alert for present. One that only outlasts its cause is not.
bool is_present(Item item, const Policy& policy, WallTime now);
/// Whether another alert keeps the problem going for this reader, although `ended` is over.
bool continues(Item ended, const Policy& policy, WallTime now);

Differences find_difference(std::span<const RoutedProblem> problems, const Policy& policy,
                            Timer& timer);

}  // namespace etcdmon::alert

// alert/routing/channel_news.hpp: the difference between the alerts of a group and what one channel
// was sent.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

/// A notification has either bad or good news, and the bad news comes first: one that begins with
/// "Resolved" has no new problem.
struct ChannelNews {
  using Entries = std::vector<GroupEntry*>;

  std::string channel;
  Entries worse;             ///< have a problem that the channel does not know
  Entries better;            ///< have ended, and so has their problem
  Entries acknowledged;      ///< since the last notification
  bool got_worse = false;    ///< `worse` concerns an incident that the channel knows
  bool is_urgent = false;    ///< it does not wait for `group_interval`
  bool is_revision = false;  ///< `worse` has only new answers to known problems
  RingingAlerts ringing{};   ///< those of `worse` that need a new page

  Entries firing;  ///< what a notification shows as firing, including `worse`
  /// Have changed without a new problem. Only channels that take updates show that.
  Entries updated;
  /// Something may become news then without an event.
  std::optional<SteadyTime> delayed_until;

  bool has_news() const { return !worse.empty() || !better.empty() || !acknowledged.empty(); }
};

struct ChannelView {
  std::string channel;
  bool in_route = true;  ///< of the group; otherwise it only waits for the ends of its alerts
  ChannelFilter filter;
  Duration dedup_window{0};
  Now now;
  const KnownElsewhere* elsewhere = nullptr;  ///< nullptr: only this group counts
};

/// What a channel opens and closes as a whole: the key of an incident, or the id of a single alert.
const std::string& thread_of(const NotificationGroup& group, const GroupEntry& entry);

/// `contexts` has one for each entry of the group.
ChannelNews find_news(NotificationGroup& group, const ChannelView& view, const Contexts& contexts);

}  // namespace etcdmon::alert

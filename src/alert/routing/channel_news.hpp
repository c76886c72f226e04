// alert/routing/channel_news.hpp: what has changed in a group since the last message to a channel.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

/// Alerts of a group, from the point of view of one channel.
struct ChannelNews {
  using Entries = std::vector<GroupEntry*>;

  std::string channel;
  Entries known;  ///< fire, and the channel was notified

  // News. The first two are also in `known`.
  Entries worse;         ///< make their incident worse than the channel knows
  Entries acknowledged;  ///< since the last message
  Entries fresh;         ///< fire, and open an incident on this channel or make it worse
  Entries resolved;      ///< with their incident, or with what it meant for applications
  bool raises = false;   ///< `fresh` makes an open incident worse
  /// Make their incident critical, or more severe than a pager knows. They are also in another
  /// list.
  Entries louder;

  // No reason to notify: the incident is known and gets no worse.
  Entries joined;     ///< fire, and the channel was not notified
  Entries changed;    ///< of the known ones: more severe than in the last message
  Entries ended;      ///< resolved, while others of their incident fire
  Entries unnoticed;  ///< resolved, and the channel knows nothing of their incident any more
  /// Fire, and are milder than the cause, which has ended: their incident ends without them. They
  /// are news if they outlast the dedup window.
  Entries aftereffects;

  /// Alerts that fire or end again within the dedup window are news then, unless they change back.
  std::optional<SteadyTime> delayed_until;

  bool has_news() const {
    return !fresh.empty() || !worse.empty() || !louder.empty() || !resolved.empty() ||
           !acknowledged.empty();
  }
  bool has_firing() const { return !known.empty() || !fresh.empty() || !joined.empty(); }
  /// Something that an update shows.
  bool has_updates() const;
  /// News that does not wait for `group_interval`.
  bool is_urgent() const;
  bool got_worse() const;
  bool opens_incident() const;
  /// "ann and bob"; empty: there is no new acknowledgement.
  std::string acknowledged_by(const std::map<std::string, AlertContext>& contexts) const;
};

struct ChannelView {
  std::string channel;
  bool in_route = true;  ///< of the group; else it only waits for resolved messages
  ChannelFilter filter;
  Duration dedup_window{0};
  Now now;
};

/// `contexts` has one for each entry of the group.
ChannelNews find_news(NotificationGroup& group, const ChannelView& view,
                      const std::map<std::string, AlertContext>& contexts);

}  // namespace etcdmon::alert

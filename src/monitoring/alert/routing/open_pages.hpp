// alert/routing/open_pages.hpp: which page of a pager shows each alert, and when that page is
// resolved.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

/// A pager rings only for a key that is not open, so each new or worse problem gets a key of its
/// own. A page stays open while its channel knows one of its alerts. The record of a page is
/// SentAlert::page, which is saved with the groups.
///
/// Pure but for its state. Threads: the loop only.
class OpenPages {
 public:
  using Groups = std::map<std::string, NotificationGroup>;  ///< by key
  using GroupKeys = std::set<std::string>;

  /// The pages that were open before this time are unknown, so new ones avoid their keys.
  void set_state_lost(WallTime at) { state_lost_at_ = at; }

  /// Call it after a restart and after a reload. Pages follow a renamed channel. If their
  /// destination is gone, they are resolved, and their alerts are news again. Returns the groups
  /// that have changed.
  GroupKeys follow_destinations(Groups& groups, const RoutingOptions& options, Now now);

  /// The alert of `entry` belongs to `incident` now. If it was sent with another one, it leaves its
  /// pages.
  void note_incident(const NotificationGroup& group, GroupEntry& entry, const std::string& incident,
                     const RoutingOptions& options);
  /// The messages that resolve the pages left since the last call. They need assign().
  std::vector<model::Notification> take_left(const Groups& groups, Now now);
  /// The messages that resolve the pages of former destinations.
  std::vector<model::Notification> take_retired() { return std::exchange(retired_, {}); }

  /// Sets the destination of a message to a pager, and the page of each alert. `related` has all
  /// groups that may share its pages. Returns the groups that have changed.
  GroupKeys assign(model::Notification& message, const RingingAlerts& ringing,
                   const std::vector<NotificationGroup*>& related,
                   const ChannelFilter& pager) const;

 private:
  struct Left {
    std::string dedup_key;
    std::vector<model::NotifiedAlert> alerts;
  };
  std::map<std::pair<std::string, std::string>, Left> left_;  ///< by group key and channel
  std::vector<model::Notification> retired_;
  std::optional<WallTime> state_lost_at_;
};

}  // namespace etcdmon::alert

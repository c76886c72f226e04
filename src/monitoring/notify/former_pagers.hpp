// notify/former_pagers.hpp: notifications for a pager whose key or channel is no longer configured.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/routing/route.hpp"
#include "base/log.hpp"
#include "notify/channel.hpp"
#include "store/outbox.hpp"

namespace etcdmon::notify {

/// The rule of the notice about a page that the monitor cannot resolve.
inline constexpr std::string_view kPageLeftOpen = "PageLeftOpen";

/// Whether the channel of the notification no longer leads to its destination.
bool is_for_former_pager(const model::Notification& notification,
                         const alert::RoutingOptions& routing);

/// Sends the resolved notification of a former destination. False: it was not delivered.
using ResolvePages = std::function<Task<bool>(model::Notification)>;

/// Handles such a notification, and returns those that are to be queued in its place. If the
/// channel was renamed, that is the same notification. Otherwise its pages are resolved, or named
/// on the channel that gets their alerts now. Its triggers are dropped, since the router sends
/// firing alerts to the new destination.
Task<std::vector<model::Notification>> redirect(model::Notification notification,
                                                const alert::RoutingOptions& routing,
                                                ResolvePages resolve, WallTime now);

/// Keeps the credentials of former destinations, in memory only.
///
/// Threads:  the loop only.
/// Lifetime: the outbox and the routing options outlive it; it outlives its coroutines.
class FormerPagers {
 public:
  struct Dependencies {
    store::Outbox& outbox;
    const alert::RoutingOptions& routing;  ///< the current ones, also after a reload
    bool is_outbox_shared = false;         ///< with other monitors
    const Clock& clock;
    Logger logger;
  };

  explicit FormerPagers(Dependencies dependencies) : parts_(std::move(dependencies)) {}

  void remember(std::string destination, std::unique_ptr<Channel> channel);
  bool takes(const model::Notification& notification) const;
  /// Tries the former destination once: its key may be revoked, and new pages must not wait.
  /// Errors: those of Outbox::push().
  Task<Result<void>> handle(model::Notification notification);
  /// Handles what waits for a channel that is no longer enabled. Returns how many have left its
  /// queue.
  Task<std::size_t> drain(std::string channel);

 private:
  Task<bool> resolve(model::Notification notification);

  Dependencies parts_;
  std::map<std::string, std::unique_ptr<Channel>> channels_;  ///< by destination
};

}  // namespace etcdmon::notify

// alert/routing/ended_outages.hpp: finds the pages whose outage is over, although they are open.
#pragma once

#include <optional>

#include "alert/routing/group.hpp"

namespace etcdmon::alert {

/// Sets SentPage::outage_ended, and `changed` if that is new. Returns when the next outage will
/// have been over for long enough; nullopt: none is ending.
std::optional<WallTime> mark_ended_outages(NotificationGroup& group, const Contexts& contexts,
                                           WallTime now, bool& changed);

}  // namespace etcdmon::alert

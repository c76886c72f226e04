// alert/routing/accepted_loss.hpp: an operator's decision to give up lost data.
#pragma once

#include <string>
#include <string_view>

#include "alert/routing/notification_router.hpp"

namespace etcdmon::alert {

/// The ID of the last loss that was accepted while its alert has been firing; empty: none. The
/// decision is a note of the alert's incident, and is saved and shared with it.
std::string accepted_loss(const NotificationRouter& router, std::string_view cluster);

}  // namespace etcdmon::alert

// notify/pending_outages.hpp: outages whose alerts have not fired, which cause no events.
#pragma once

#include "alert/engine_state.hpp"
#include "alert/routing/notification_router.hpp"
#include "base/clock.hpp"

namespace etcdmon::notify {

/// Call it after each step of an engine, so that incidents also count short outages.
void note_pending_outages(const alert::EngineState& state, Now now,
                          alert::NotificationRouter& router);

}  // namespace etcdmon::notify

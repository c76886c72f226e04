// top/live.hpp: the interactive screen, from the first frame to `q`.
#pragma once

#include "top/cluster_data.hpp"
#include "top/detail/poller.hpp"
#include "top/screen.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

Scene scene_of(const Answers& answers, const Now& now);

/// Returns the signal that ended it; 0 if the user did.
int run_live(Screen& screen, Poller& poller, State state, bool ascii);

}  // namespace etcdmon::top

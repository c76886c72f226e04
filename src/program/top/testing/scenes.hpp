// top/testing/scenes.hpp: a cluster of three members, healthy and with one member down.
#pragma once

#include "top/cluster_data.hpp"

namespace etcdmon::top::testing_scenes {

/// Sets the local time zone to UTC.
void use_utc();

/// 14:32:07, all is well.
Scene healthy();
/// 03:25:12, infra3 has refused connections for 17 minutes.
Scene member_down();

}  // namespace etcdmon::top::testing_scenes

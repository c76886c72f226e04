// cli/target/v2_store.hpp: asks a cluster whether it has data that no snapshot contains.
#pragma once

#include "app/settings.hpp"
#include "membership/member_settings.hpp"

namespace etcdmon::cli {

/// Asks the first configured endpoint that answers. Blocks for at most two seconds for each.
membership::V2Store ask_v2_store(const app::ClusterSettings& cluster);

}  // namespace etcdmon::cli

// cli/command/confirmation.hpp: asks before a command changes something.
#pragma once

#include <string_view>

namespace etcdmon::cli {

/// Asks at the terminal. Without one, it refuses and says to pass --yes. `action`: "confirm the
/// plan".
bool is_confirmed(std::string_view action);

}  // namespace etcdmon::cli

// replay/replay.hpp: plays a recording through the judge, the default rules and the headline.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::replay {

/// Errors: throws std::runtime_error for an invalid line.
std::string timeline_of(std::string_view recording);

}  // namespace etcdmon::replay

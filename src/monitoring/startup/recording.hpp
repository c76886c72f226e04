// startup/recording.hpp: the facts of a survey as JSON, so that tests can diagnose them again.
#pragma once

#include <string>

#include "startup/facts.hpp"

namespace etcdmon::startup {

/// It has the members' logs, which may contain secrets. It lacks `commands`.
std::string to_recording(const StartFacts& facts);

}  // namespace etcdmon::startup

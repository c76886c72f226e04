// cli/target/connection_hint.hpp: adds the flag that fixes a failed connection to a message.
#pragma once

#include <string>

#include "base/connection_fix.hpp"

namespace etcdmon::cli {

/// The error's message, and the fix in a line of its own if a flag helps.
inline std::string with_connection_hint(const Error& error) {
  const auto fix = connection_fix(error.reason);
  return fix.empty() ? error.message : error.message + '\n' + std::string(fix);
}

}  // namespace etcdmon::cli

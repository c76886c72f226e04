// cli/target/connection_hint.hpp: adds the flag that fixes a failed connection to a message.
#pragma once

#include <string>

#include "base/connection_fix.hpp"

namespace etcdmon::cli {

/// `message` must be about a call to etcd. It is unchanged if no flag helps.
inline std::string with_connection_hint(std::string message) {
  if (const auto fix = connection_fix(message); !fix.empty()) message.append("\n").append(fix);
  return message;
}

}  // namespace etcdmon::cli

#include "os/child.hpp"

#include <string>

#include <fmt/format.h>

#include "os/signals.hpp"

namespace etcdmon::os {

std::string to_string(ExitStatus status) {
  if (status.signal == 0) return fmt::format("exit code {}", status.code);
  return "killed by " + signal_name(status.signal);
}

}  // namespace etcdmon::os

#include "cli/command/login_name.hpp"

#include <cstdlib>

#include "os/permissions.hpp"

namespace etcdmon::cli {

std::string login_name() {
  if (const char* sudo = std::getenv("SUDO_USER"); sudo != nullptr && *sudo != '\0') return sudo;
  return os::user_name();
}

}  // namespace etcdmon::cli

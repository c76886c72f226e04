#include "os/user_terminal.hpp"

namespace etcdmon::os {

// Only programs that read the console themselves ask for a passphrase on Windows.

std::shared_ptr<void> keep_terminal_settings() {
  return nullptr;
}

std::optional<std::string> ask_hidden(std::string_view /*prompt*/,
                                      const std::atomic<bool>& /*stop*/) {
  return std::nullopt;
}

}  // namespace etcdmon::os

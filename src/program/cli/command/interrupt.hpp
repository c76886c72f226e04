// cli/command/interrupt.hpp: Ctrl-C for commands that must clean up.
#pragma once

#include <atomic>

#include "os/signals.hpp"

namespace etcdmon::cli {

/// While it exists, the first SIGINT or SIGTERM sets stop(), the second skip_cleanup(), and the
/// third ends the process. SIGHUP only sets stop(). Only one may exist at a time.
class Interrupt {
 public:
  Interrupt();

  static std::atomic<bool>& stop();
  std::atomic<bool>& skip_cleanup();

 private:
  os::StopRequests requests_;
};

}  // namespace etcdmon::cli

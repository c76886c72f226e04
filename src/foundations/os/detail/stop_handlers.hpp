// os/detail/stop_handlers.hpp: connects StopRequests with the platform.
#pragma once

#include <memory>

#include "os/signals.hpp"

namespace etcdmon::os::detail {

/// Destroying the result restores the previous handlers.
std::shared_ptr<void> install_stop_handlers(const StopRequests::Options& options);
/// Called by those handlers. False: it is a duplicate.
bool count_stop_request(int signal);

}  // namespace etcdmon::os::detail

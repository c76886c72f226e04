// ctl/terminal/interruptible_write.hpp: blocking writes that signals can end.
#pragma once

#include <string_view>

#include "os/signals.hpp"

namespace etcdmon::ctl {

/// Blocks until everything is written. Returns false if the reader is gone, or if a signal arrived
/// (see os::StopRequests) and the reader does not read.
bool write_all(int descriptor, std::string_view text);

/// The signal that ended the last write_all(): SIGPIPE if the reader is gone, as with `| head`; 0
/// if it was not ended by a signal.
int signal_that_ended_output();

/// Resets signal_that_ended_output(), for the next command.
void forget_ended_output();

}  // namespace etcdmon::ctl

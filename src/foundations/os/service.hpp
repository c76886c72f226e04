// os/service.hpp: runs the program under a service manager that must be talked to.
#pragma once

#include <functional>

namespace etcdmon::os {

/// Returns the exit code of `program`. If the service manager of Windows has started this process,
/// it is told when the program runs and ends, and its request to stop becomes kSigTerm. The working
/// directory is then the program's own, and each line of standard error goes to the event log.
int run_program(const std::function<int()>& program);

/// Ends the process from within run_program(), without destructors. After std::_Exit(), Windows
/// would consider a service to have crashed, and restart it.
[[noreturn]] void end_program(int exit_code);

}  // namespace etcdmon::os

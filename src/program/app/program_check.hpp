// app/program_check.hpp: finds out whether this machine can run a program.
#pragma once

#include <string>

#include "base/result.hpp"

namespace etcdmon::app {

/// Errors: `program` does not exist, is not executable, or is a script whose interpreter does not
/// exist. It is not started.
Result<void> check_program(const std::string& program);

}  // namespace etcdmon::app

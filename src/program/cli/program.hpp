// cli/program.hpp: the entry point of the program.
#pragma once

namespace etcdmon::cli {

/// Runs the command, and returns its exit code. Never throws.
int run(int argc, char** argv);

}  // namespace etcdmon::cli

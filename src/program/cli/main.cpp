#include <cstdlib>

#include "cli/program.hpp"
#include "os/process.hpp"
#include "os/service.hpp"

int main(int argc, char** argv) {
  etcdmon::os::prepare_process({argv, static_cast<std::size_t>(argc)});
  // To a test, a crashed daemon looks like a timeout, which the gate would retry.
  if (const char* const log = std::getenv("ETCDMON_CRASH_LOG")) etcdmon::os::record_crashes(log);
  return etcdmon::os::run_program([=] { return etcdmon::cli::run(argc, argv); });
}

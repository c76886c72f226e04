#include "os/service.hpp"

#include <cstdlib>

namespace etcdmon::os {

// Here, a service is an ordinary process.
int run_program(const std::function<int()>& program) {
  return program();
}

void end_program(int exit_code) {
  std::_Exit(exit_code);
}

}  // namespace etcdmon::os

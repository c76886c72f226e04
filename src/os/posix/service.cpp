#include "os/service.hpp"

namespace etcdmon::os {

// Here, a service is an ordinary process.
int run_program(const std::function<int()>& program) {
  return program();
}

}  // namespace etcdmon::os

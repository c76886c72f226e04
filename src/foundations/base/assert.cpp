#include "base/assert.hpp"

#include <cstdlib>

#include <fmt/format.h>

#include "base/standard_streams.hpp"
#include "os/terminal.hpp"

namespace etcdmon {

void assertion_failed(const char* expression, const char* file, int line) {
  write_standard_stream(
      os::kStderr,
      fmt::format("etcd-monitor: broken invariant: {} ({}:{}). This is a bug; please report it.\n",
                  expression, file, line));
  std::abort();
}

}  // namespace etcdmon

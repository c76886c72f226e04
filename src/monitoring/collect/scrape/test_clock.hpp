// collect/scrape/test_clock.hpp: for tests: times relative to the start of the test.
#pragma once

#include "base/clock.hpp"

namespace etcdmon::collect::test {

/// The test starts 1000 hours after the boot of the machine.
inline SteadyTime at(Duration since) {
  return SteadyTime{} + std::chrono::hours(1000) + since;
}

}  // namespace etcdmon::collect::test

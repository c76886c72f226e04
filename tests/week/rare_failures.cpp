// The output of RandomFaults.CauseTrueMessages names the seeds of each kind. To see one of them:
//   ETCDMON_FIRST_SEED=4785 ETCDMON_SEQUENCES=1 ETCDMON_SHOW_RARE=1 week_test
#include "week/known_failures.hpp"

namespace etcdmon::week {

std::span<const RareFailure> rare_failures() {
  static const std::vector<RareFailure> kFailures{};
  return kFailures;
}

}  // namespace etcdmon::week

// The child processes of `etcd-monitor demo`.
#include "distribution/detail/known.hpp"

namespace etcdmon::distribution::detail {

const Distribution& demo() {
  static constexpr Distribution kDistribution{
      .name = "demo",
      .note = "The demo cannot start a member again: end the demo, and run it again."};
  return kDistribution;
}

}  // namespace etcdmon::distribution::detail

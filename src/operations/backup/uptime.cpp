#include "backup/uptime.hpp"

namespace etcdmon::backup {

std::optional<Duration> time_between(const Uptime& earlier, const Uptime& later) {
  if (earlier.boot.empty() || earlier.boot != later.boot || earlier.time > later.time)
    return std::nullopt;
  return later.time - earlier.time;
}

}  // namespace etcdmon::backup

// model/quota.hpp: when etcd considers a database full.
#pragma once

#include <cstdint>

namespace etcdmon::model {

/// etcd's default for `--max-request-bytes`.
inline constexpr std::int64_t kLargestWrite = 3LL << 19U;

/// A write that does not fit raises the NOSPACE alarm, so a full database may still be smaller than
/// its quota by the size of the largest write. A `quota` of 0 is unknown, and proves nothing.
constexpr bool reaches_quota(std::int64_t bytes, std::int64_t quota) {
  return quota > 0 && bytes + kLargestWrite >= quota;
}

/// From this share of the quota on, it is worth discarding the history to free space.
constexpr bool nears_quota(std::int64_t bytes, std::int64_t quota) {
  constexpr std::int64_t kPercent = 65;
  return quota > 0 && bytes * 100 >= quota * kPercent;
}

}  // namespace etcdmon::model

// ctl/analysis/throttled_read.hpp: reads many keys without slowing the cluster down.
#pragma once

#include <cstddef>
#include <cstdint>

#include "ctl/context/command_context.hpp"

namespace etcdmon::ctl {

/// Page size. Larger pages delay the member's other readers.
inline constexpr std::size_t kSmallPageBytes = 1U << 20U;

/// A follower among --endpoints, to spare the leader; if there is none, any endpoint.
Task<NamedConnection> connect_to_follower(CommandContext& context);

/// Limits the number of keys that are read per second.
class ReadRateLimit {
 public:
  /// 0: no limit.
  explicit ReadRateLimit(std::int64_t keys_per_second) : rate_(keys_per_second) {}

  /// Counts keys that were read, and waits if there were too many.
  Task<> count(std::int64_t keys);

 private:
  std::int64_t rate_;
  std::int64_t keys_ = 0;
  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

}  // namespace etcdmon::ctl

// ctl/analysis/throttled_read.hpp: reads many keys without slowing the cluster down.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "ctl/analysis/read_pace.hpp"
#include "ctl/context/command_context.hpp"

namespace etcdmon::wire {
class RangeResponse;
}  // namespace etcdmon::wire

namespace etcdmon::ctl {

/// Page size. Larger pages delay the member's other readers.
inline constexpr std::size_t kSmallPageBytes = 1U << 20U;

/// A follower among --endpoints, to spare the leader; if none responds, any endpoint.
Task<NamedConnection> connect_to_follower(CommandContext& context);

/// A member that is being read.
struct PacedSource {
  etcd::ClusterConnection* connection = nullptr;
  ReadPace pace{};
  bool needs_pauses = false;   ///< as its last page has shown
  bool has_two_pages = false;  ///< they were requested together
};

/// The pauses of one command between its pages: as --rate says, or else as each member's pace does.
/// The pace costs a member up to one page of /metrics a second.
///
/// Lifetime: the context must outlive it.
class ReadThrottle {
 public:
  ReadThrottle(CommandContext& context, const FlagValues& flags);

  /// `received`: when `page` has arrived. `requests`: all that were sent to `source` for pages.
  Task<> pause_after(const wire::RangeResponse& page, SteadyTime requested, std::int64_t requests,
                     PacedSource& source, SteadyTime received = std::chrono::steady_clock::now());

 private:
  CommandContext& context_;
  std::optional<std::int64_t> rate_;  ///< keys per second of all members together; 0: no limit
  std::int64_t keys_ = 0;
  SteadyTime begun_ = std::chrono::steady_clock::now();
};

}  // namespace etcdmon::ctl

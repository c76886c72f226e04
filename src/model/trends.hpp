// model/trends.hpp: how a member differs from its own recent past.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"

namespace etcdmon::model {

/// The values that are compared with their baseline. Recordings store the numbers.
enum class Indicator : std::uint8_t {
  // The work of clients, per second.
  kLogins,
  kLeases,
  kWrites,
  kReads,
  kStreams,  ///< that were opened
  kEvents,
  kReceivedBytes,
  kSentBytes,
  // Resources.
  kWatchers,
  kDescriptors,
  kCpuCores,
  kMemory,
};
inline constexpr std::size_t kIndicators = static_cast<std::size_t>(Indicator::kMemory) + 1;

/// A value that is far above its baseline.
struct Rise {
  Indicator indicator{};
  double usual = 0;
  double now = 0;
  SteadyTime since;
};

/// Resident memory of a process that has exited, in bytes.
struct MemoryBeforeExit {
  double usual = 0;
  double last = 0;
  SteadyTime at;  ///< of its last metrics
};

/// As of the member's last metrics, which may be old.
struct MemberTrends {
  std::vector<Rise> rises{};
  /// Of its last processes, if the memory of each had grown; the newest last.
  std::vector<MemoryBeforeExit> exits{};
  std::vector<MemberId> snapshot_receivers{};  ///< it is sending them a snapshot
};

}  // namespace etcdmon::model

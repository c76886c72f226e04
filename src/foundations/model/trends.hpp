// model/trends.hpp: how a member differs from its own recent past.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::model {

/// The values that are compared with their baseline. Recordings store the numbers.
enum class Indicator : std::uint8_t {
  // The work of clients.
  kLogins,
  kLeases,
  kWrites,
  kReads,
  kOtherRequests,
  kStreams,
  kEvents,
  kReceivedBytes,
  kSentBytes,
  kWatchers,
  kDownloads,  ///< of snapshots, within the last minute
  // Resources.
  kDescriptors,
  kCpuCores,
  kMemory,
};

struct IndicatorDefinition {
  std::string_view name;
  std::string_view unit;  ///< as in CauseEvidence
  /// A smaller rise is noise. Those of the clients' work cost etcd roughly the same.
  double least;
};
/// In the order of Indicator.
inline constexpr auto kIndicators = std::to_array<IndicatorDefinition>({
    {"logins", "per_second", 1},
    {"lease requests", "per_second", 20},
    {"writes", "per_second", 20},
    {"reads", "per_second", 50},
    {"requests other than reads and writes", "per_second", 50},
    {"new watch or lease streams", "per_second", 20},
    {"watch events", "per_second", 500},
    {"incoming data", "bytes_per_second", 1e6},
    {"outgoing data", "bytes_per_second", 1e6},
    {"watchers", "", 500},
    {"snapshot downloads", "", 0.5},
    {"open file descriptors", "", 100},
    {"CPU cores in use", "", 0.05},
    {"memory usage", "bytes", 50e6},
});
static_assert(kIndicators.size() == static_cast<std::size_t>(Indicator::kMemory) + 1);

/// A value that is far above its baseline.
struct Rise {
  Indicator indicator{};
  double usual = 0;
  double now = 0;
  SteadyTime since;

  const IndicatorDefinition& definition() const {
    return kIndicators.at(static_cast<std::size_t>(indicator));
  }
  /// Comparable between indicators.
  double size() const { return (now - usual) / definition().least; }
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

  /// nullptr: it has not risen.
  const Rise* find(Indicator indicator) const {
    for (const auto& rise : rises) {
      if (rise.indicator == indicator) return &rise;
    }
    return nullptr;
  }
};

}  // namespace etcdmon::model

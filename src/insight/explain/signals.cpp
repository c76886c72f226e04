#include "insight/explain/signals.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::insight {

namespace {

using model::CauseKind;
using model::Metric;
using enum ValueUnit;
using std::chrono::seconds;

// Few operations fit into a shorter step, so its median would follow a single slow one.
constexpr seconds kWholeMinute{60};

constexpr std::array kSignals = std::to_array<Signal>({
    {.metric = Metric::kDbQuota,
     .name = "database quota",
     .cause = CauseKind::kChange,
     .unit = kBytes,
     .least = 1e6,
     .change = Signal::Change::kAny},
    {.metric = Metric::kWriteRequestRate,
     .name = "write requests",
     .cause = CauseKind::kLoad,
     .unit = kPerSecond,
     .least = 2,
     .of_members = false,
     .may_climb = true},
    // Also known if /metrics cannot be read.
    {.metric = Metric::kRevision,
     .name = "key changes",
     .cause = CauseKind::kLoad,
     .unit = kPerSecond,
     .least = 2,
     .of_members = false,
     .change = Signal::Change::kFaster},
    {.metric = Metric::kReadRequestRate,
     .name = "read requests",
     .cause = CauseKind::kLoad,
     .unit = kPerSecond,
     .least = 10,
     .of_members = false,
     .may_climb = true},
    {.metric = Metric::kLeaseRequestRate,
     .name = "lease requests",
     .cause = CauseKind::kLoad,
     .unit = kPerSecond,
     .least = 10,
     .of_members = false,
     .may_climb = true},
    {.metric = Metric::kOtherRequestRate,
     .name = "other requests",
     .cause = CauseKind::kLoad,
     .unit = kPerSecond,
     .least = 10,
     .of_members = false,
     .may_climb = true},
    {.metric = Metric::kClientReceiveRate,
     .name = "data received from clients",
     .cause = CauseKind::kLoad,
     .unit = kBytesPerSecond,
     .least = 200e3,
     .of_members = false},
    {.metric = Metric::kWatchers,
     .name = "watchers",
     .cause = CauseKind::kLoad,
     .least = 100,
     .of_members = false,
     .may_climb = true},
    {.metric = Metric::kLeases,
     .name = "leases",
     .cause = CauseKind::kLoad,
     .least = 100,
     .of_members = false,
     .may_climb = true},
    {.metric = Metric::kClientConnections,
     .name = "client connections",
     .cause = CauseKind::kLoad,
     .least = 50,
     .of_members = false,
     .may_climb = true},
    {.metric = Metric::kClientSendRate,
     .name = "data sent to clients",
     .cause = CauseKind::kLargeReads,
     .unit = kBytesPerSecond,
     .least = 1e6},
    {.metric = Metric::kCompactRevision,
     .name = "revisions removed by compaction",
     .cause = CauseKind::kCompaction,
     .least = 50e3,
     .of_members = false,
     .change = Signal::Change::kStep},
    {.metric = Metric::kScrapeDuration,
     .name = "response time",
     .cause = CauseKind::kLatency,
     .unit = kSeconds,
     .least = 0.1},
    {.metric = Metric::kResidentMemory,
     .name = "memory",
     .cause = CauseKind::kMemory,
     .unit = kBytes,
     .least = 300e6},
    {.metric = Metric::kPeerRttP99,
     .name = "p99 network round trip",
     .cause = CauseKind::kNetwork,
     .unit = kSeconds,
     .least = 0.05},
    {.metric = Metric::kWalFsyncP50,
     .name = "median fsync time",
     .cause = CauseKind::kDisk,
     .unit = kSeconds,
     .least = 0.01,
     .step = kWholeMinute},
    {.metric = Metric::kWalFsyncP99,
     .name = "p99 fsync time",
     .cause = CauseKind::kDisk,
     .unit = kSeconds,
     .least = 0.05},
    {.metric = Metric::kBackendCommitP99,
     .name = "p99 commit time",
     .cause = CauseKind::kDisk,
     .unit = kSeconds,
     .least = 0.1},
    {.metric = Metric::kDbSize,
     .name = "database size",
     .cause = CauseKind::kDatabase,
     .unit = kBytes,
     .least = 10e6,
     .of_members = false},
    {.metric = Metric::kOpenFds,
     .name = "open file descriptors",
     .cause = CauseKind::kLoad,
     .least = 200},
    {.metric = Metric::kHeartbeatFailureRate,
     .name = "late heartbeats",
     .cause = CauseKind::kLeader,
     .unit = kPerSecond,
     .least = 0.1},
    {.metric = Metric::kProposalsPending,
     .name = "pending proposals",
     .cause = CauseKind::kLatency,
     .least = 10,
     .of_members = false},
    {.metric = Metric::kApplyLag,
     .name = "apply backlog",
     .cause = CauseKind::kLatency,
     .least = 100},
    {.metric = Metric::kProbeReadP50,
     .name = "median read latency",
     .cause = CauseKind::kLatency,
     .unit = kSeconds,
     .least = 0.02,
     .of_members = false,
     .step = kWholeMinute},
    {.metric = Metric::kServerWriteP99,
     .name = "p99 write latency",
     .cause = CauseKind::kLatency,
     .unit = kSeconds,
     .least = 0.1,
     .of_members = false},
    {.metric = Metric::kSlowWatchers,
     .name = "slow watchers",
     .cause = CauseKind::kLatency,
     .least = 5},
    {.metric = Metric::kErrorRatio,
     .name = "failed requests",
     .cause = CauseKind::kErrors,
     .unit = kShare,
     .least = 0.02,
     .of_members = false},
});

}  // namespace

std::span<const Signal> signals() {
  return kSignals;
}

std::string text_of_value(ValueUnit unit, double value) {
  const auto bytes = static_cast<std::uint64_t>(std::max(0.0, value));
  switch (unit) {
    case kNumber:
      return human_number(value);
    case kSeconds:
      return human_duration(std::chrono::duration<double>(value));
    case kBytes:
      return human_bytes(bytes);
    case kPerSecond:
      return human_rate(value);
    case kBytesPerSecond:
      return human_bytes(bytes) + " per second";
    case kShare:
      return human_percent(100 * value);
  }
  return human_number(value);
}

}  // namespace etcdmon::insight

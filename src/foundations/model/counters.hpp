// model/counters.hpp: what a member has done since this monitor began to watch it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>

#include "base/clock.hpp"

namespace etcdmon::model {

/// Requests and errors are those of the member's clients, without the monitor's own.
enum class Counted : std::uint8_t {
  kRangeRequests,
  kPutRequests,
  kDeleteRequests,
  kTxnRequests,
  kLeaseRequests,
  kOtherRequests,
  kReadRequests,
  kWriteRequests,
  kUnavailableErrors,
  kDeadlineExceededErrors,
  kCanceledErrors,
  kResourceExhaustedErrors,
  kOtherErrors,
  kCpuSeconds,
  kClientReceivedBytes,
  kClientSentBytes,
  kPeerReceivedBytes,
  kPeerSentBytes,
  kHostReceivedBytes,
  kHostSentBytes,
  kPuts,
  kRanges,
  kDeletes,
  kTxns,
  kProposalsCommitted,
  kProposalsApplied,
  kProposalsFailed,
  kSlowApplies,
  kSlowReadIndexes,
  kReadIndexesFailed,
  kHeartbeatFailures,
  kEvents,
  kCount
};

enum class TimedOperation : std::uint8_t {
  kWalFsync,
  kBackendCommit,
  kApply,
  kServerRead,
  kServerWrite,
  kPeerRtt,
  kProbeRead,
  kProbeWrite,
  kCount
};

struct DurationHistogram {
  static constexpr std::size_t kMostBounds = 14;

  /// Seconds, increasing, without +Inf; a constant table. Empty: the operation is not measured.
  std::span<const double> bounds{};
  std::array<std::uint64_t, kMostBounds + 1> counts{};  ///< not cumulative; +Inf follows the bounds
  double sum = 0;                                       ///< seconds
};

/// All values begin at 0, and keep growing across restarts of etcd.
struct MemberCounters {
  MemberCounters() { totals.fill(std::numeric_limits<double>::quiet_NaN()); }

  /// By Counted. NaN: not reported.
  std::array<double, static_cast<std::size_t>(Counted::kCount)> totals;
  /// By TimedOperation.
  std::array<DurationHistogram, static_cast<std::size_t>(TimedOperation::kCount)> histograms{};
  /// Leases granted since the member started, less all that ended; a lower bound of Metric::kLeases
  /// that needs no permission. NaN: not reported.
  double least_leases = std::numeric_limits<double>::quiet_NaN();
  /// After these times, the values from etcd's page and from node_exporter's are stale. A counter
  /// that stands still would claim that nothing happens.
  SteadyTime page_current_until = SteadyTime::min();
  SteadyTime host_current_until = SteadyTime::min();

  /// NaN: not reported, or stale.
  double total(Counted counted, SteadyTime now) const {
    const bool is_of_host =
        counted == Counted::kHostReceivedBytes || counted == Counted::kHostSentBytes;
    return now <= (is_of_host ? host_current_until : page_current_until)
               ? totals[static_cast<std::size_t>(counted)]
               : std::numeric_limits<double>::quiet_NaN();
  }
  /// nullptr: not measured, or stale.
  const DurationHistogram* histogram(TimedOperation operation, SteadyTime now) const {
    const auto& found = histograms[static_cast<std::size_t>(operation)];
    const bool is_probe =
        operation == TimedOperation::kProbeRead || operation == TimedOperation::kProbeWrite;
    return !found.bounds.empty() && (is_probe || now <= page_current_until) ? &found : nullptr;
  }
};

}  // namespace etcdmon::model

// prefixes/writes/sample.hpp: reads some revisions of a member, and estimates all writes from them.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "prefixes/writes/sample_schedule.hpp"
#include "prefixes/writes/tally.hpp"
#include "snapshot/kubernetes.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
class WatchObserver;
}  // namespace etcdmon::etcd
namespace etcdmon::wire {
class WatchResponse;
}

namespace etcdmon::prefixes {

/// For ClusterConnectionOptions::max_message. etcd also sends the revisions after the planned ones.
inline constexpr std::size_t kMaxSampleMessage = 32U << 20U;

struct WriteEstimate {
  WriteTally tally{};
  double read_writes = 0;  ///< the writes that it is estimated from
  double put_bytes = 0;    ///< the bytes without those of deletions, as etcd counts them
  /// `tally` by the minutes of the plan; empty if the plan has only one.
  std::vector<WriteTally> minutes{};
};

/// Pure. `read` has the events from `plan.first` on; those after `plan.last` are ignored.
WriteEstimate estimate_writes(const ReadPlan& plan, const wire::WatchResponse& read,
                              snapshot::WriterClock& clock);

struct ReadRevisions {
  std::shared_ptr<const wire::WatchResponse> events{};
  Duration took{0};  ///< since etcd confirmed the watch: without connecting and logging in
};

/// Reads the revisions of `plan` with a watch that ends afterwards, and is not repeated if it
/// fails. Cost: etcd holds up writes while it reads from `plan.first` to the present, about 2 ms
/// for 100 small revisions or for 1 MB. `observer` may be null. Errors: kDeadlineExceeded;
/// kOutOfRange: they were compacted; kPermissionDenied;
///         kResourceExhausted: they are too large; those of the connection.
Task<Result<ReadRevisions>> read_revisions(etcd::ClusterConnection& connection,
                                           const ReadPlan& plan, etcd::WatchObserver* observer,
                                           Deadline deadline);

}  // namespace etcdmon::prefixes

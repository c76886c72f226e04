// recovery/notices/losses.hpp: finds out under which prefixes keys have disappeared.
#pragma once

#include <cstdint>
#include <string>

#include "async/task.hpp"
#include "recovery/notices/deletion.hpp"
#include "recovery/notices/emptied_folder.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
}

namespace etcdmon::recovery {

struct LossQuery {
  Fall fall{};
  double limit = 0;  ///< percent; the prefixes of a smaller deletion are not needed
  std::string benchmark_prefix{};
  std::string kubernetes_root{};  ///< the API server's --etcd-prefix; empty: a usual one, if any
};

/// Compares the number of keys of each prefix before the fall with the present one.
///
/// First counts all keys and the short-lived Kubernetes resources, which settles most falls. Then
/// it costs two local reads of the index for each of at most 200 prefixes, and ends after 8 s with
/// what it has found. Outside Kubernetes, it also reads 500 names and 16 values of each prefix that
/// lost keys, to see their leases. The member works for it half of the time at most. Errors: those
/// of Kv::get; kOutOfRange: the revision before the fall was compacted.
Task<Result<Losses>> read_losses(etcd::ClusterConnection& connection, LossQuery query);

/// The keys in `folder` that are not meant to disappear, at `revision`; 0: now. The reads are
/// linearizable, because a member that lags would still have the deleted keys.
///
/// Cost: a page of names for each 1,000 keys, for 8 s at most; before 3.6, etcd also reads their
/// values. The member works for it half of the time at most.
/// Errors: those of Kv::get; kResourceExhausted: the folder has more than `most` keys.
Task<Result<KeyNames>> read_lasting_names(etcd::ClusterConnection& connection, std::string folder,
                                          std::int64_t revision, std::int64_t most);

}  // namespace etcdmon::recovery

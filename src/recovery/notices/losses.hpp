// recovery/notices/losses.hpp: finds out under which prefixes keys have disappeared.
#pragma once

#include <cstdint>
#include <string>

#include "async/task.hpp"
#include "recovery/notices/deletion.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
}

namespace etcdmon::recovery {

/// Compares the number of keys of each prefix at `revision` with the present one.
///
/// Costs two local reads of the index for each of at most 200 prefixes, and ends after 8 s with
/// what it has found. Outside Kubernetes, it also reads 16 values of each prefix that lost keys, to
/// see their leases. The member works for it half of the time at most.
/// Errors: those of Kv::get; kOutOfRange: `revision` was compacted.
Task<Result<Losses>> read_losses(etcd::ClusterConnection& connection, std::int64_t revision,
                                 std::string benchmark_prefix);

}  // namespace etcdmon::recovery

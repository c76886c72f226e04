// prefixes/prefix_writes.hpp: finds out which keys clients write, by a watch of some seconds.
#pragma once

#include <string>

#include "async/task.hpp"
#include "base/result.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/rapid_growth.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
}

namespace etcdmon::prefixes {

/// The endpoint of a follower, or of the only member; empty: none answers.
std::string choose_watched_member(const model::ClusterView& view);

/// Watches all keys through `connection` for five seconds, or until 8 MB have arrived. Values are
/// only measured, and searched for the name of their writer.
/// Errors: those with which the member refuses the watch. An unreachable member is not one.
Task<Result<WriteSample>> watch_writes(etcd::ClusterConnection& connection);
/// The same for the writes from revision `first` to `last`, which etcd reads from its history.
Task<Result<WriteSample>> read_past_writes(etcd::ClusterConnection& connection, std::int64_t first,
                                           std::int64_t last);

}  // namespace etcdmon::prefixes

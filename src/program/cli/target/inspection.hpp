// cli/target/inspection.hpp: the state and the endpoints of a cluster before a benchmark or
// a backup.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "base/result.hpp"
#include "bench/spec.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::cli {

/// Observes the cluster for a moment: its health, its quota and its request rate. Blocks.
/// Errors: unusable TLS settings; kCancelled when `stop` is set.
Result<model::ClusterViewPtr> inspect_cluster(const app::Settings& settings,
                                              const app::ClusterSettings& cluster,
                                              const std::atomic<bool>& stop,
                                              std::vector<std::string>& warnings);

/// Sets the endpoints of the run, and how to connect and log in. For a run on the leader or on the
/// followers, and where none is configured, these are the endpoints of all members in `view`.
/// Errors: kInvalidArgument.
Result<void> set_connection(bench::RunSpec& spec, const app::ClusterSettings& cluster,
                            const model::ClusterView& view);

}  // namespace etcdmon::cli

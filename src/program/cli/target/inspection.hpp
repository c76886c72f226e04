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

/// Whether a view has what the caller needs, although some members have not responded.
using IsSufficient = bool (*)(const model::ClusterView&);

/// Observes the cluster for a moment: its health, its quota and its request rate. Blocks: an
/// unhealthy cluster is observed for 5 s. If a member is silent and the view `is_sufficient`, 1 s
/// is enough.
/// Errors: unusable TLS settings; kCancelled when `stop` is set.
Result<model::ClusterViewPtr> inspect_cluster(const app::Settings& settings,
                                              const app::ClusterSettings& cluster,
                                              const std::atomic<bool>& stop,
                                              std::vector<std::string>& warnings,
                                              IsSufficient is_sufficient = nullptr);

/// Sets the endpoints of the run, and how to connect and log in. For a run on the leader or on the
/// followers, and where none is configured, these are the endpoints of all members in `view`.
/// Errors: kInvalidArgument.
Result<void> set_connection(bench::RunSpec& spec, const app::ClusterSettings& cluster,
                            const model::ClusterView& view);

}  // namespace etcdmon::cli

// top/local_monitor.hpp: monitors clusters in this process, for `top --endpoints`.
#pragma once

#include "app/settings.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "top/detail/poller.hpp"

namespace etcdmon::top {

/// Monitors the clusters of the settings in a thread of its own, until the process ends. Returns a
/// function that answers like the API of a monitor without storage. It changes nothing in etcd.
/// Errors: those of cluster_options().
Result<FetchPage> monitor_endpoints(const app::Settings& settings, const Logger& logger);

}  // namespace etcdmon::top

// collect/monitoring_options.hpp: how often clusters are monitored, and by what requests.
#pragma once

#include <chrono>

#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::collect {

/// The options of the section `monitoring` of the configuration, the same for all clusters.
struct MonitoringOptions {
  std::chrono::milliseconds pulse_interval{1'000};  ///< 0: no pulse
  std::chrono::milliseconds health_check_interval{30'000};
  std::chrono::milliseconds metrics_interval{10'000};
  std::chrono::milliseconds election_timeout{1'000};  ///< etcd's --election-timeout
  std::chrono::milliseconds hash_check_interval{std::chrono::hours(6)};  ///< 0: no hash checks
  bool latency_probe = true;
  bool write_probe = false;
  Bytes max_body{16U << 20U};  ///< of a /metrics page

  static const config::Schema& schema();
};

}  // namespace etcdmon::collect

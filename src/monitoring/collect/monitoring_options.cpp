#include "collect/monitoring_options.hpp"

namespace etcdmon::collect {

using config::field;
using namespace std::chrono_literals;
using namespace literals;

const config::Schema& MonitoringOptions::schema() {
  using T = MonitoringOptions;
  static const auto kSchema = config::Schema::of<T>(
      "Monitoring",
      {field("pulse_interval", &T::pulse_interval,
             "Interval between Status calls to each member; 0 turns them off.")
           .off_or_min(100ms)
           .max(1min)
           .applies_live()
           .flag_named("pulse-interval"),
       field("health_check_interval", &T::health_check_interval,
             "Interval between full health checks of a cluster.")
           .min(1s)
           .max(1h)
           .applies_live()
           .flag_named("health-check-interval"),
       field("metrics_interval", &T::metrics_interval,
             "Interval between scrapes of a member's /metrics.")
           .min(1s)
           .max(1h)
           .applies_live()
           .flag_named("metrics-interval"),
       field("election_timeout", &T::election_timeout,
             "The --election-timeout of etcd. It determines how quickly a loss of quorum or a "
             "split brain is reported.")
           .min(50ms)
           .max(50s)
           .applies_live()
           .flag_named("election-timeout"),
       field("hash_check_interval", &T::hash_check_interval,
             "Interval between comparisons of the members' data; 0 turns them off.")
           .off_or_min(10s)
           .max(30 * 24h)
           .applies_live(),
       field("latency_probe", &T::latency_probe,
             "Measure write latency with a write that changes nothing, and send additional probes "
             "for P95 and P99.")
           .applies_live()
           .flag_named("latency-probe"),
       field("write_probe", &T::write_probe,
             "Measure write latency with a transaction that passes through raft but changes "
             "nothing, on every member at each health check.")
           .applies_live()
           .flag_named("write-probe"),
       field("max_body", &T::max_body, "Maximum size of a /metrics page; larger ones are rejected.")
           .min(64_KiB)
           .max(1_GiB)
           .flag_named("max-body")});
  return kSchema;
}

}  // namespace etcdmon::collect

// model/probe_latencies.hpp: how long reads and writes of a cluster take, by the monitor's probes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace etcdmon::model {

/// One kind of probe. The samples of all voters count together.
struct ProbeLatency {
  std::uint64_t samples = 0;  ///< in the window
  std::optional<double> p50_ms, p95_ms, p99_ms;
  std::string unavailable;  ///< why there are no new samples; empty: there are

  bool operator==(const ProbeLatency&) const = default;
};

struct ProbeLatencies {
  ProbeLatency read;
  ProbeLatency write;

  bool operator==(const ProbeLatencies&) const = default;
};

}  // namespace etcdmon::model

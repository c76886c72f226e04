// bench/load/growth_sampler.hpp: samples latency and server size while the workload `scale` writes
// its keys.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "bench/cluster/cluster_client.hpp"
#include "bench/load/load_generator.hpp"
#include "bench/result.hpp"

namespace etcdmon::bench {

/// Threads: one.
class GrowthSampler {
 public:
  GrowthSampler(const RunSpec& spec, ClusterClient& cluster) : spec_(spec), cluster_(cluster) {}

  /// To be called every 100 ms. Takes a sample at the first whole second after each step, and at
  /// the end of the pass.
  void update(const LoadGenerator::Status& status);
  std::vector<ServerSample> take_samples() { return std::move(samples_); }

 private:
  const RunSpec& spec_;
  ClusterClient& cluster_;
  std::uint64_t steps_ = 0;
  std::size_t last_second_ = 0;
  std::vector<ServerSample> samples_;
};

}  // namespace etcdmon::bench

#include "bench/load/growth_sampler.hpp"

#include <algorithm>

namespace etcdmon::bench {

void GrowthSampler::update(const LoadGenerator::Status& status) {
  const auto seconds = status.totals.current().seconds;
  const auto next = spec_.ops * (steps_ + 1) / spec_.workload_options.steps;
  if (!status.is_finished && (status.ended_operations < next || seconds == last_second_)) return;
  last_second_ = seconds;
  steps_ = status.ended_operations * spec_.workload_options.steps / spec_.ops;
  const auto latency = status.totals.sample();
  ServerSample sample{.at = status.elapsed - spec_.warm_up,
                      .keys = latency.succeeded,
                      .p50 = latency.p50,
                      .p99 = latency.p99};
  if (const auto members = cluster_.members()) {
    for (const auto& member : *members) {
      sample.db_size = std::max(sample.db_size, member.status.db_size);
      sample.db_size_in_use =
          std::max(sample.db_size_in_use, member.status.db_size_in_use.value_or(0));
    }
  }
  sample.resident = cluster_.resident_memory();
  samples_.push_back(sample);
}

}  // namespace etcdmon::bench

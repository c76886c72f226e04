// api/metrics/member_counters.hpp: the counters and histograms of members on /metrics.
#pragma once

#include <cstddef>
#include <span>

#include "api/metrics/exposition.hpp"
#include "api/metrics/prometheus.hpp"

namespace etcdmon::api {

std::size_t count_counter_families();

/// `family`: below count_counter_families().
void begin_counter_family(ExpositionWriter& writer, std::size_t family);
/// A member that does not respond has no samples.
void append_counter_samples(ExpositionWriter& writer, std::size_t family,
                            std::span<const ClusterExposition::Labelled> clusters);

}  // namespace etcdmon::api

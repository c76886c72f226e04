// benchmarks/records.hpp: ended benchmarks as events of the event log.
#pragma once

#include <cstddef>
#include <optional>

#include "base/result.hpp"
#include "bench/report/trend.hpp"
#include "benchmarks/run.hpp"
#include "store/history/events.hpp"

namespace etcdmon::benchmarks {

/// Results above this size are stored without their details: about 8 hours of measurement.
inline constexpr std::size_t kMaxStoredBenchmark = 4U << 20U;

store::EventLogEntry to_event(const BenchmarkRun& run);
/// Errors: kDataLoss.
Result<BenchmarkRun> parse_benchmark(const store::EventLogEntry& event);

/// The run in the form that later runs are compared with; nullopt: it did not finish.
std::optional<bench::report::PastRun> to_past_run(const BenchmarkRun& run);

}  // namespace etcdmon::benchmarks
